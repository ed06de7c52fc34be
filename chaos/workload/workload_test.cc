// The workload against simulated nodes: no sockets, no real time.
#include "chaos/workload/workload.h"

#include <gtest/gtest.h>

#include <chrono>

#include "base/fault_point.h"
#include "base/sim/process.h"
#include "base/sim/sim_network.h"
#include "base/sim/sim_rpc.h"
#include "sim/cluster/run_log.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

constexpr char kClients[] = "clients";

// Three nodes, and the clients on a host of their own.
class Stand {
 public:
  Stand() : scenario_(Quiet()) {
    internet_.AddHost(kClients);
    for (int i = 1; i <= 3; ++i) {
      nodes_.push_back(std::make_unique<SimNode>(
          Surroundings{world_, internet_, exchange_, scenario_, node_verdict_, log_}, NodeId(i)));
      nodes_.back()->StartLater(Micros(0));
    }
    WorkloadOptions options;
    options.name = "test";
    for (const auto& node : nodes_) options.bootstrap.push_back({node->host(), 9092});
    workload_ = std::make_unique<Workload>(process_.loop(), network_, options);
  }
  ~Stand() {
    for (const auto& node : nodes_) node->Crash(SimNode::End::kProcess);
    nodes_.clear();
    process_.Kill();
  }

  void RunFor(Micros time) { world_.RunUntil(world_.now() + time); }
  // As LiveWorkload does. Returns what did not come true.
  std::string Go(std::vector<Phase> (Workload::*which)()) {
    std::string all;
    for (const Phase& phase : (workload_.get()->*which)()) {
      world_.RunAs(process_, [&phase] { phase.begin(); });
      if (!phase.missing) continue;
      const MonoTime end = world_.now() + workload_->PatienceFor(phase);
      std::string missing = phase.missing();
      for (; !missing.empty() && world_.now() < end; missing = phase.missing()) RunFor(Millis(20));
      if (missing.empty()) continue;
      workload_->OnBroken(phase, missing);
      all += missing + "\n";
    }
    return all;
  }
  // One node after the other loses the others, then its process, and comes back.
  void KillEachBehindACut() {
    for (const auto& node : nodes_) {
      workload_->OnFailure("kill");
      for (const auto& other : nodes_) {
        if (other == node) continue;
        links_.Cut(node->host(), other->host());
        links_.Cut(other->host(), node->host());
      }
      RunFor(Millis(300));
      node->Crash(SimNode::End::kProcess);
      links_.HealAll();
      node->StartLater(seconds(1));
      RunFor(seconds(8));
    }
  }

  Workload& workload() { return *workload_; }

 private:
  static Scenario Quiet() {
    ScenarioOptions options;
    options.nodes = 3;
    options.points = false;
    options.kinds.emplace();
    return MakeScenario(1, options);
  }

  const Scenario scenario_;
  World world_{1};
  Links links_{world_};
  Internet internet_{links_};
  RpcExchange exchange_{links_};
  RunLog log_{world_, /*loud=*/false};
  Verdict node_verdict_;
  Process process_{world_, kClients, 1};
  SimNetwork network_{internet_, process_};
  std::unique_ptr<Workload> workload_;
  std::vector<std::unique_ptr<SimNode>> nodes_;
};

TEST(WorkloadTest, FindsNothingInAClusterThatKeepsItsPromises) {
  Stand stand;
  ASSERT_EQ(stand.Go(&Workload::Opening), "");
  stand.KillEachBehindACut();
  EXPECT_EQ(stand.Go(&Workload::Closing), "");
  const WorkloadOutcome outcome = stand.workload().Outcome();
  for (const Violation& one : outcome.violations) ADD_FAILURE() << one.checker << ": " << one.text;
  EXPECT_GT(outcome.written, 1'000u);
  EXPECT_GT(outcome.read, outcome.written);
  EXPECT_GT(outcome.commits, 50u);
  EXPECT_GT(outcome.transactions, 20u);
  ASSERT_FALSE(outcome.gaps.empty());
  EXPECT_EQ(outcome.gaps.back().kind, "kill");
  EXPECT_EQ(outcome.gaps.back().failures, 3u);
  EXPECT_GT(outcome.gaps.back().longest, Millis(300));
}

TEST(WorkloadTest, FindsRecordsThatOnlyTheirLeaderHad) {
  const ScopedMutants mutant("ack-before-isr");
  Stand stand;
  ASSERT_EQ(stand.Go(&Workload::Opening), "");
  stand.KillEachBehindACut();
  stand.Go(&Workload::Closing);
  EXPECT_GT(stand.workload().Outcome().violation_count, 0u);
}

TEST(WorkloadTest, FindsTransactionsThatCountBeforeTheirEnd) {
  const ScopedMutants mutant("show-open-transactions");
  Stand stand;
  ASSERT_EQ(stand.Go(&Workload::Opening), "");
  stand.RunFor(seconds(10));
  stand.Go(&Workload::Closing);
  const WorkloadOutcome outcome = stand.workload().Outcome();
  ASSERT_FALSE(outcome.violations.empty());
  EXPECT_EQ(outcome.violations[0].checker, "transactions");
}

}  // namespace
}  // namespace quorate::sim
