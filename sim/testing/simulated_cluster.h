// sim/testing/simulated_cluster.h
//
// Three simulated nodes, and a process for clients on a host of its own. Thread-compatible.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "base/sim/process.h"
#include "base/sim/sim_network.h"
#include "base/sim/sim_rpc.h"
#include "sim/cluster/run_log.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

// Its nodes start with its time. Call Stop before destroying the clients.
class SimulatedCluster {
 public:
  static constexpr int kNodes = 3;

  explicit SimulatedCluster(uint64_t seed = 1) : world_(seed) {
    internet_.AddHost(kClients);
    for (int id = 1; id <= kNodes; ++id) {
      nodes_.push_back(std::make_unique<SimNode>(
          Surroundings{world_, internet_, exchange_, scenario_, verdict_, log_}, NodeId(id)));
      nodes_.back()->StartLater(Micros(0));
    }
  }

  void Stop() {
    for (const auto& node : nodes_) {
      if (node->up()) node->Crash(SimNode::End::kProcess);
    }
    nodes_.clear();
    process_.Kill();
  }

  std::vector<Endpoint> Bootstrap() const {
    std::vector<Endpoint> servers;
    servers.reserve(nodes_.size());
    for (const auto& node : nodes_) servers.push_back({node->host(), 9092});
    return servers;
  }
  EventLoop& loop() { return process_.loop(); }
  Network& network() { return network_; }
  SimNode& node(int id) { return *nodes_.at(static_cast<size_t>(id - 1)); }
  MonoTime now() const { return world_.now(); }

  void RunFor(Micros time) { world_.RunUntil(world_.now() + time); }
  void RunAsClient(const std::function<void()>& task) {
    world_.RunAs(process_, [&task] { task(); });
  }
  // The node loses the others, then its process, and starts again a second later.
  void KillBehindACut(int id) {
    for (const auto& other : nodes_) {
      if (other.get() == &node(id)) continue;
      links_.Cut(node(id).host(), other->host());
      links_.Cut(other->host(), node(id).host());
    }
    RunFor(Millis(300));
    node(id).Crash(SimNode::End::kProcess);
    links_.HealAll();
    node(id).StartLater(std::chrono::seconds(1));
  }

 private:
  static constexpr char kClients[] = "clients";

  static Scenario Quiet() {
    ScenarioOptions options;
    options.nodes = kNodes;
    options.points = false;
    options.kinds.emplace();
    return MakeScenario(1, options);
  }

  const Scenario scenario_ = Quiet();
  World world_;
  Links links_{world_};
  Internet internet_{links_};
  RpcExchange exchange_{links_};
  RunLog log_{world_, /*loud=*/false};
  Verdict verdict_;
  Process process_{world_, kClients, 1};
  SimNetwork network_{internet_, process_};
  std::vector<std::unique_ptr<SimNode>> nodes_;
};

}  // namespace quorate::sim
