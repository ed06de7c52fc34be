// sim/cluster/stage.h
//
// Stage: what a directed run does instead of random faults. A script moves time on, breaks and
// mends things at exact points, and waits for what must come; the clients, the checkers, the
// healing and the final reader of every run are there as always.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/sim/links.h"
#include "base/sim/sim_rpc.h"
#include "broker/replica/replica_requests.h"
#include "checking/producer.h"
#include "checking/verdict.h"
#include "metadata/metadata_image.h"
#include "sim/clients/mover.h"
#include "sim/clients/quota_changer.h"
#include "sim/cluster/cluster_view.h"
#include "sim/cluster/run_log.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

class Stage {
 public:
  struct Parts {
    World& world;
    Links& links;
    RpcExchange& exchange;
    const Scenario& scenario;
    std::vector<std::unique_ptr<SimNode>>& nodes;
    const ClusterView& view;
    const std::vector<PartitionName>& partitions;
    std::vector<std::unique_ptr<SimProducer>>& producers;
    Verdict& verdict;
    RunLog& log;
    Mover* mover;  // null unless the scenario has FaultKind::kMove
    std::vector<std::unique_ptr<SimConsumer>>& consumers;
    QuotaChanger* quotas;  // null unless the scenario has quota_samples
  };
  explicit Stage(const Parts& parts) : p_(parts) {}

  // Stops early once something is violated, as everything below does.
  void RunFor(Micros time);
  // Goes on until `condition` holds. False, and a violation, if that takes longer than `patience`.
  bool Wait(const std::string& what, const std::function<bool()>& condition,
            Micros patience = std::chrono::seconds(60));
  bool WaitForAllInSync();
  // Waits until the partition has a leader other than `old`.
  void WaitForAnotherLeader(const SimNode* old, size_t partition = 0);
  // Waits until a node other than `old` is the active controller.
  void WaitForAnotherController(const SimNode* old);
  // The scenario's outcome.
  void Expect(bool holds, const std::string& what);
  bool ok() const { return p_.verdict.ok(); }
  void Say(const std::string& text) { p_.log.FaultEnds(text, {}); }

  const Scenario& scenario() const { return p_.scenario; }
  const std::vector<std::unique_ptr<SimNode>>& nodes() const { return p_.nodes; }
  SimNode& node(int32_t id) { return *p_.nodes[static_cast<size_t>(id - 1)]; }
  SimNode* ActiveController();
  // Whether the partition has a leader, and that is not `old`.
  bool LeaderIsNot(const SimNode* old, size_t partition = 0);
  // By the newest image; nullptr if there is none. Of the first partition unless told; those of
  // KeysTopic come behind all that producers write to.
  const PartitionState* State(size_t partition = 0);
  TopicPartition Id(size_t partition = 0);
  SimNode* LeaderOf(size_t partition = 0);
  // A replica that neither leads the partition nor is the active controller, if there is one.
  SimNode* Follower(size_t partition = 0);
  std::optional<PartitionPositions> At(SimNode& node, size_t partition = 0);
  bool InIsr(const SimNode& node, size_t partition = 0);
  int32_t QuorumTerm();  // the highest that a node knows
  uint64_t Acked() const;
  const std::vector<std::unique_ptr<SimProducer>>& producers() const { return p_.producers; }
  SimConsumer& consumer(size_t index) { return *p_.consumers[index]; }
  QuotaChanger& quotas() { return *p_.quotas; }

  // Asks for a move of the first partition, or without `target` for its end, and waits for the
  // answer.
  void Move(std::optional<std::vector<int32_t>> target, int64_t bytes_per_second = 0);

  void CutBoth(const SimNode& a, const SimNode& b);
  void CutOneWay(const SimNode& from, const SimNode& to);
  void CutHosts(const std::string& from, const std::string& to) { p_.links.Cut(from, to); }
  // From all other nodes, both ways; clients still reach it.
  void Isolate(const SimNode& node);
  void HealLinks() { p_.links.HealAll(); }
  void HealLink(const SimNode& from, const SimNode& to) { p_.links.Heal(from.host(), to.host()); }
  void Weather(const LinkBehaviour& weather) { p_.links.set_behaviour(weather); }
  void DelayNextCall(const std::string& method, Micros by) {
    p_.exchange.DelayNextCall(method, by);
  }
  void Crash(SimNode& node, SimNode::End end);
  void Restart(SimNode& node, SimNode::End end, Micros after);
  void PauseProducers(bool paused);
  // One of them; writers of keys come behind the others.
  void PauseProducer(size_t producer, bool paused);
  void Hang(SimNode& node, Micros time);
  // Returns at once.
  void StallDisk(SimNode& node, Micros time);
  // Breaks its open calls to and from all nodes.
  void ResetCalls(SimNode& node);

 private:
  Parts p_;
  ImagePtr image_;  // keeps what State gave
};

}  // namespace quorate::sim
