// From an observation to its causes, its verdict and its reports.
#include "chaos/verify/conclusion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "absl/strings/str_split.h"
#include "chaos/plan.h"
#include "chaos/verify/recorded_plan.h"
#include "chaos/verify/verify_pages.h"

namespace quorate::verify {
namespace {

using chaos::TestOutcome;
using enum ClusterEvent::Kind;
using ::testing::HasSubstr;
using ::testing::Not;

class ConclusionTest : public ::testing::Test {
 protected:
  ConclusionTest() {
    seen_.end = At(100'000);
    seen_.brokers = {101, 102, 103};
    seen_.partitions = {{partition_, 101, {101, 102, 103}}};
    seen_.least_gap = Millis(100);
  }

  static MonoTime At(int64_t ms) { return MonoTime(Millis(ms)); }
  void Happen(int64_t ms, ClusterEvent::Kind kind, int32_t broker, int32_t previous = kNoBroker) {
    seen_.events.push_back(
        {kind, At(ms), broker, kind >= kLeaderMoved ? partition_ : PartitionName(), 1, previous});
  }
  void AddGap(int64_t ms, int64_t length_ms, std::set<std::string> errors = {}) {
    seen_.gaps.push_back({PartitionGap::Kind::kWrites, partition_, At(ms), Millis(length_ms), false,
                          std::move(errors)});
  }
  std::string CauseOf(int64_t ms, int64_t length_ms, std::set<std::string> errors = {}) {
    seen_.gaps.clear();
    AddGap(ms, length_ms, std::move(errors));
    return ExplainGaps(seen_).at(0).Explanation();
  }
  void CrashTheLeader() {
    Happen(1000, kUnreachable, 101);
    Happen(10'000, kUnlisted, 101);
    Happen(10'000, kLeaderMoved, 102, 101);
    seen_.events.back().metadata_offset = 77;
    Happen(10'000, kLeftIsr, 101);
    Happen(20'000, kReachable, 101);
    Happen(21'000, kListed, 101);
  }

  const PartitionName partition_{"t", 0};
  Observation seen_;
};

TEST_F(ConclusionTest, ACrashIsNamedWithItsSuccessorAndItsRecord) {
  CrashTheLeader();
  EXPECT_EQ(CauseOf(950, 9100, {"connection failed"}),
            "the leader, broker 101, left at 00:00:01.000; broker 102 took over at 00:00:10.000 "
            "(connection failed, metadata offset 77)");
  EXPECT_EQ(CauseOf(15'000, 200), "broker 102 or one of its followers responded slowly")
      << "101 left long ago";
  EXPECT_THAT(CauseOf(15'000, 200, {"NOT_ENOUGH_REPLICAS"}), HasSubstr("a follower, broker 101"));
}

TEST_F(ConclusionTest, AHandoverIsToldFromAReturnToThePreferredLeader) {
  Happen(1000, kLeaderMoved, 102, 101);
  Happen(1000, kLeftIsr, 101);
  Happen(3000, kUnreachable, 101);
  Happen(8000, kReachable, 101);
  Happen(20'000, kLeaderMoved, 101, 102);
  Happen(23'000, kUnreachable, 102);
  EXPECT_THAT(CauseOf(950, 150),
              HasSubstr("to broker 102 at 00:00:01.000, before broker 101 left"));
  EXPECT_THAT(CauseOf(19'950, 150), Not(HasSubstr("left")));
}

TEST_F(ConclusionTest, AFollowerHoldsWritesBackUntilItLeavesTheIsr) {
  Happen(1000, kSilent, 103);
  Happen(10'000, kLeftIsr, 103);
  EXPECT_EQ(CauseOf(1000, 9000),
            "a follower, broker 103, stopped responding at 00:00:01.000; it left the ISR at "
            "00:00:10.000");
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kInconclusive)
      << "silence alone is no departure";
}

TEST_F(ConclusionTest, ADepartureCountsOnlyIfTheMetadataConfirmsIt) {
  Happen(1000, kUnreachable, 101);
  Happen(4000, kReachable, 101);
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kInconclusive);
  Happen(5000, kLeftIsr, 103);
  seen_.events.back().is_reassignment = true;
  Happen(6000, kUnreachable, 103);
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kInconclusive);
  Happen(7000, kReachable, 103);
  seen_.partitions[0].election = At(2000);
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kPassed);
}

TEST_F(ConclusionTest, AMoveOfLeadersOrARemovalPassesOnlyIfItWasAnnounced) {
  Happen(1000, kLeaderMoved, 102, 101);
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kInconclusive);
  EXPECT_EQ(ConcludeMaintenance(seen_, {.moves_only_leaders = true}).outcome, TestOutcome::kPassed);
  Happen(2000, kUnlisted, 101);
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kInconclusive);
  EXPECT_EQ(ConcludeMaintenance(seen_, {.removed_brokers = {101}}).outcome, TestOutcome::kPassed);
  EXPECT_EQ(ConcludeMaintenance(seen_, {.removed_brokers = {101, 102}}).outcome,
            TestOutcome::kInconclusive);
  Happen(3000, kListed, 101);
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kPassed);
  seen_.lagging[101] = 7;
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kInconclusive);
}

TEST_F(ConclusionTest, TheDefaultLimitCoversCommitsAndTransactions) {
  CrashTheLeader();
  seen_.commit_stall = {At(1000), At(32'000)};
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kPassed);
  seen_.transaction_stall = {At(1000), At(37'000)};
  EXPECT_EQ(ConcludeMaintenance(seen_).outcome, TestOutcome::kFailed);
}

TEST_F(ConclusionTest, ADepartureInTheMiddleOfAGapHasNotCausedIt) {
  Happen(5000, kUnreachable, 101);
  Happen(6000, kUnreachable, 102);
  AddGap(1000, 9000, {"MESSAGE_TOO_LARGE"});
  seen_.gaps.back().began_rejected = true;
  EXPECT_THAT(ExplainGaps(seen_).at(0).Explanation(),
              ::testing::StartsWith("requests to broker 101 failed; then the leader, broker 101"));
}

TEST_F(ConclusionTest, EachOfTwoQuickElectionsHasItsOwnGap) {
  Happen(1000, kLeaderMoved, 102, 101);
  Happen(1500, kLeaderMoved, 103, 102);
  Happen(1600, kUnreachable, 103);
  EXPECT_THAT(CauseOf(990, 120, {"connection failed"}), HasSubstr("from broker 101 to broker 102"));
  EXPECT_THAT(
      CauseOf(1450, 9000, {"connection failed"}),
      HasSubstr("from broker 102 to broker 103 at 00:00:01.500; broker 103 was unreachable"));
}

TEST_F(ConclusionTest, OfTwoFailuresTheFirstIsTheCause) {
  Happen(1000, kSilent, 102);
  Happen(1900, kReachable, 102);
  Happen(1900, kUnreachable, 101);
  EXPECT_THAT(CauseOf(1000, 1100, {"connection failed"}),
              ::testing::StartsWith("a follower, broker 102, stopped responding at 00:00:01.000; "
                                    "then the leader, broker 101, left"));
}

TEST_F(ConclusionTest, AQuotaIsNoViolationAndNoPass) {
  CrashTheLeader();
  AddGap(30'000, 6000);
  seen_.gaps.back().is_throttled = true;
  const Conclusion conclusion = ConcludeMaintenance(seen_, {Millis(5000)});
  EXPECT_EQ(conclusion.outcome, TestOutcome::kInconclusive);
  EXPECT_THAT(conclusion.gaps.at(0).cause.text, HasSubstr("quota"));
}

TEST_F(ConclusionTest, TheTestsOwnStallIsNoViolationAndNoPass) {
  CrashTheLeader();
  seen_.stalls = {{At(30'000), At(36'000)}};
  EXPECT_EQ(CauseOf(30'000, 6100), "this test did not get to run");
  EXPECT_EQ(ConcludeMaintenance(seen_, {Millis(5000)}).outcome, TestOutcome::kInconclusive);
  AddGap(950, 9100);
  EXPECT_EQ(ConcludeMaintenance(seen_, {Millis(5000)}).outcome, TestOutcome::kFailed);
}

TEST_F(ConclusionTest, TheRecordedPlanHasTheRealDurationsAndParses) {
  CrashTheLeader();
  Happen(30'000, kLeaderMoved, 101, 102);
  Happen(40'000, kUnreachable, 103);
  Happen(45'000, kReachable, 103);
  const auto plan = chaos::ParsePlan(absl::StrSplit(RecordedPlan(seen_), '\n'));
  ASSERT_TRUE(plan.ok()) << plan.status();
  std::vector<std::string> lines;
  for (const chaos::PlanStep& step : *plan) lines.push_back(step.line);
  EXPECT_THAT(lines, ::testing::ElementsAre("do kill 1 --for 20.0s --linger 9.0s", "wait 39.0s",
                                            "do stop 3 --for 5.0s", "wait 25.0s"));
}

TEST_F(ConclusionTest, ReportsKeepTextAsTextAndPassOnlyWhatWasChecked) {
  CrashTheLeader();
  AddGap(950, 9100, {"<b>"});
  seen_.checked = {Violation::Kind::kLost};
  const Conclusion conclusion = ConcludeMaintenance(seen_);
  const std::string junit = JunitOf(ReportOfConclusion(conclusion, "<i>"));
  EXPECT_THAT(junit, HasSubstr("no record is lost"));
  EXPECT_THAT(junit, Not(HasSubstr("transaction is broken")));
  for (const std::string& page : {junit, HtmlOf(ReportOfConclusion(conclusion, "<script>"))}) {
    EXPECT_THAT(page, HasSubstr("&lt;b&gt;"));
    EXPECT_THAT(page, Not(HasSubstr("<script>")));
  }
}

}  // namespace
}  // namespace quorate::verify
