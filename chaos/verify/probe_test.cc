// The probe against simulated nodes, with and without mistakes.
#include "chaos/verify/probe.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <optional>

#include "base/fault_point.h"
#include "chaos/verify/absence.h"
#include "chaos/verify/conclusion.h"
#include "checking/topic_maker.h"
#include "sim/testing/simulated_cluster.h"

namespace quorate::verify {
namespace {

using chaos::TestOutcome;
using sim::SimNode;
using std::chrono::seconds;
using ::testing::HasSubstr;

class ProbedCluster : public sim::SimulatedCluster {
 public:
  explicit ProbedCluster(int16_t acks = -1) {
    const sim::TopicPlan records{.name = "records", .partitions = kNodes, .replicas = kNodes};
    const sim::TopicPlan transactions{.name = "atomic", .partitions = kNodes, .replicas = kNodes};
    maker_.emplace(admin_, std::vector{records, transactions});
    RunAsClient([this] { maker_->Start(); });
    EXPECT_TRUE(Await([this] { return maker_->done(); }));
    probe_.emplace(loop(), network(),
                   ProbeOptions{"test", Bootstrap(), sim::PartitionsOf(records),
                                sim::PartitionsOf(transactions), acks});
    RunAsClient([this] { probe_->Start(); });
    EXPECT_TRUE(Await([this] { return probe_->PendingStart().text.empty(); }));
    RunAsClient([this] { probe_->Begin(); });
    RunFor(seconds(1));
  }
  ~ProbedCluster() { Stop(); }

  Conclusion Finish() {
    RunAsClient([this] { probe_->BeginAudit(); });
    Await([this] { return probe_->PendingAudit().text.empty(); });
    return ConcludeMaintenance(probe_->Finish());
  }
  void KillEachBehindACut() {
    for (int id = 1; id <= kNodes; ++id) {
      KillBehindACut(id);
      RunFor(seconds(8));
    }
  }

 private:
  bool Await(const std::function<bool()>& condition) {
    for (const MonoTime end = now() + seconds(40); now() < end; RunFor(Millis(20))) {
      if (condition()) return true;
    }
    return false;
  }

  SeededRandom random_{1};
  sim::SimClient admin_{{loop(), network(), random_}, "admin", Bootstrap(), {}};
  std::optional<sim::TopicMaker> maker_;
  std::optional<Probe> probe_;
};

TEST(ProbeTest, CrashesOfASoundClusterPassAndExplainTheirGaps) {
  ProbedCluster cluster;
  cluster.KillEachBehindACut();
  const Conclusion conclusion = cluster.Finish();
  for (const Violation& one : conclusion.observation.violations.kept()) ADD_FAILURE() << one.text;
  EXPECT_THAT(conclusion.observation.undecided, ::testing::IsEmpty());
  EXPECT_EQ(conclusion.outcome, TestOutcome::kPassed);
  EXPECT_EQ(conclusion.observation.checked.size(), 8U);
  EXPECT_EQ(std::ranges::count_if(AbsencesIn(conclusion.observation), &Absence::has_left), 3);
  EXPECT_GT(conclusion.LongestGap(), Millis(300));
  for (const ExplainedGap& gap : conclusion.gaps) {
    if (gap.length < Millis(300)) continue;
    EXPECT_THAT(gap.cause.kind,
                ::testing::AnyOf(GapCause::Kind::kLeaderLeft, GapCause::Kind::kFollowerLeft))
        << gap.Explanation();
  }
}

TEST(ProbeTest, WithoutAnyEventItIsInconclusive) {
  ProbedCluster cluster;
  const Conclusion conclusion = cluster.Finish();
  EXPECT_EQ(conclusion.outcome, TestOutcome::kInconclusive);
  EXPECT_THAT(conclusion.observation.undecided,
              ::testing::ElementsAre(HasSubstr("no broker left")));
}

TEST(ProbeTest, AClusterThatStaysDownHasOpenGapsAndNoLoss) {
  ProbedCluster cluster;
  for (int id = 1; id <= 2; ++id) cluster.node(id).Crash(SimNode::End::kProcess);
  cluster.RunFor(seconds(1));
  const Conclusion conclusion = cluster.Finish();
  EXPECT_EQ(conclusion.outcome, TestOutcome::kFailed);
  EXPECT_THAT(conclusion.observation.undecided,
              ::testing::Contains(HasSubstr("could not be read back")));
  EXPECT_EQ(conclusion.observation.violations.CountOf(Violation::Kind::kLost), 0);
  // Without a quorum, the metadata still has three replicas in sync.
  EXPECT_THAT(conclusion.observation.outages,
              ::testing::Contains(
                  ::testing::Field(&Outage::cause, HasSubstr("brokers 1 and 2 were away"))));
  EXPECT_TRUE(std::ranges::any_of(conclusion.gaps, &ExplainedGap::is_open));
}

TEST(ProbeTest, FindsWhatAcksOneLoses) {
  ProbedCluster cluster(/*acks=*/1);
  cluster.KillEachBehindACut();
  const Conclusion conclusion = cluster.Finish();
  EXPECT_EQ(conclusion.outcome, TestOutcome::kFailed);
  const Violations& violations = conclusion.observation.violations;
  EXPECT_EQ(violations.CountOf(Violation::Kind::kLost), violations.total());
}

TEST(ProbeTest, FindsAcknowledgementsBeforeReplication) {
  const ScopedMutants mutant("ack-before-isr");
  ProbedCluster cluster;
  cluster.KillEachBehindACut();
  const Violations violations = cluster.Finish().observation.violations;
  EXPECT_GT(violations.CountOf(Violation::Kind::kLost), 0);
}

}  // namespace
}  // namespace quorate::verify
