#include "chaos/plan_units.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <set>

#include "chaos/scenarios.h"
#include "chaos/service/work_time.h"

namespace quorate::chaos {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;

std::vector<std::string> TwoScenarios() {
  return {"program kill",         "begin zone", "do pause 1 --for 20s",
          "do pause 2 --for 30s", "wait 5s",    "end",
          "begin zone",           "do kill 3",  "end"};
}

TEST(PlanUnitsTest, AScenarioIsOneUnitWithoutPauses) {
  const std::vector<PlanStep> plan = ParsePlan(TwoScenarios()).value();
  EXPECT_EQ(UnitsOf(plan).size(), 3U);
  EXPECT_EQ(LinesOf(plan), TwoScenarios());
  EXPECT_EQ(OwnTimeOf(plan), seconds(30));
  EXPECT_THAT(PausesBefore(plan, seconds(4)),
              ElementsAre(seconds(1), seconds(1), seconds(0), seconds(0), seconds(0), seconds(1)));
}

TEST(PlanUnitsTest, ShufflingKeepsAScenarioTogetherAndAPlanWithItsOwnWaitsInOrder) {
  std::set<std::string> first_lines;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    std::vector<PlanStep> plan = ParsePlan(TwoScenarios()).value();
    Shuffle(seed, &plan);
    first_lines.insert(plan.front().line);
    const auto zone = std::ranges::find(plan, "do pause 1 --for 20s", &PlanStep::line);
    EXPECT_EQ(zone[2].line, "wait 5s");
    plan = ParsePlan({"do kill 1", "wait 1s", "do kill 2"}).value();
    Shuffle(seed, &plan);
    EXPECT_THAT(LinesOf(plan), ElementsAre("do kill 1", "wait 1s", "do kill 2"));
  }
  EXPECT_EQ(first_lines.size(), 3U);
}

TEST(PlanUnitsTest, RejectsWhatCannotBeCarriedOut) {
  for (const char* const wrong :
       {"begin", "begin open", "end", "nodes 0", "nodes 10", "do outage all",
        "do reject-writes all", "do stop 1 --linger 9s", "do stop 1 --new-address silent",
        "do kill 1 --new-address yes", "do pause 1 --warm-up 1s", "dependency db error",
        "dependency db error 1s --status 200"}) {
    EXPECT_FALSE(ParsePlan({"do kill 1", wrong}).ok()) << wrong;
  }
  EXPECT_FALSE(ParsePlan({"begin a", "begin b", "do kill 1", "end"}).ok());
}

TEST(PlanUnitsTest, ALingeringBrokerStaysDownAtLeastAsLong) {
  const auto plan = ParsePlan({"do kill 1 --linger 9s --new-address silent --warm-up 2s"}).value();
  EXPECT_EQ(plan[0].timing.Query(), "&for=9s&linger=9s&warm-up=2s&new-address=silent");
  EXPECT_EQ(OwnTimeOf(plan), seconds(11));
}

TEST(PlanUnitsTest, EachScenarioIsOneUnitOnAnyCluster) {
  for (int nodes = 1; nodes <= kMaxPlanNodes; ++nodes) {
    std::vector<std::vector<std::string>> scenarios = DefaultScenarios(nodes);
    for (const char* const name : kScenarios) scenarios.push_back(Scenario(name, nodes).value());
    for (const auto& lines : scenarios) EXPECT_EQ(UnitsOf(ParsePlan(lines).value()).size(), 1U);
  }
  EXPECT_FALSE(Scenario("meteor", 3).ok());
}

TEST(WorkTimeTest, ALongWaitCountsAsAShortOne) {
  constexpr Micros kShort = WorkTime::kLongestWait;
  WorkTime time;
  time.Expect(20 * kShort);
  time.Expect(kShort / 2);
  const MonoTime begin(seconds(100));
  EXPECT_EQ(time.Remaining(begin, 22 * kShort), 3 * kShort);
  time.BeginWait(begin, 20 * kShort);
  EXPECT_EQ(time.At(begin + 10 * kShort), begin + kShort / 2);
  time.BeginWait(begin + 21 * kShort, kShort / 2);
  EXPECT_EQ(time.At(begin + 22 * kShort), begin + 3 * kShort);
  EXPECT_EQ(time.Remaining(begin + 21 * kShort, kShort), kShort);
}

}  // namespace
}  // namespace quorate::chaos
