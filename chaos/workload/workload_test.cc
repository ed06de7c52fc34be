// The workload against simulated nodes: no sockets, no real time.
#include "chaos/workload/workload.h"

#include <gtest/gtest.h>

#include <chrono>

#include "base/fault_point.h"
#include "sim/testing/simulated_cluster.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

class Stand : public SimulatedCluster {
 public:
  Stand() {
    WorkloadOptions options;
    options.name = "test";
    options.bootstrap = Bootstrap();
    workload_ = std::make_unique<Workload>(loop(), network(), options);
  }
  ~Stand() { Stop(); }

  // As LiveWorkload does. Returns what did not come true.
  std::string Go(std::vector<Phase> (Workload::*which)()) {
    std::string all;
    for (const Phase& phase : (workload_.get()->*which)()) {
      RunAsClient(phase.begin);
      if (!phase.missing) continue;
      const MonoTime end = now() + workload_->PatienceFor(phase);
      std::string missing = phase.missing();
      for (; !missing.empty() && now() < end; missing = phase.missing()) RunFor(Millis(20));
      if (missing.empty()) continue;
      workload_->OnBroken(phase, missing);
      all += missing + "\n";
    }
    return all;
  }
  void KillEachBehindACut() {
    for (int id = 1; id <= kNodes; ++id) {
      workload_->OnFailure("kill");
      KillBehindACut(id);
      RunFor(seconds(8));
    }
  }

  Workload& workload() { return *workload_; }

 private:
  std::unique_ptr<Workload> workload_;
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
