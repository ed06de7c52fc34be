#include "chaos/results/plan_coverage.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "chaos/report.h"
#include "chaos/verdict_json.h"

namespace quorate::chaos {
namespace {

std::string VerdictAfterOneRule(const std::vector<StepReport>& steps, const Verdict& judged = {}) {
  Evidence evidence;
  evidence.clients.emplace_back();
  evidence.failures = {{evidence.begin, "produce -> close", evidence.begin}};
  return WithPlanCoverage(VerdictJson(evidence, judged, evidence.begin), steps);
}

TEST(PlanCoverageTest, CountsOnlyTheStepsThatHappened) {
  const std::string verdict =
      VerdictAfterOneRule({{"a", "", {"fetch -> close", "produce -> close"}},
                           {"b", "", {"fetch -> close"}},
                           {"c", "no group", {}},
                           {"d", "", {}}});
  EXPECT_EQ(
      CoverageIn(verdict).not_checked.back(),
      "steps that did not happen: fault 2, `b` (no request matched); fault 3, `c` (no group)");
  EXPECT_FALSE(nlohmann::json::parse(verdict).contains("not_judged"));
  EXPECT_NE(HtmlOf(ReportOfVerdict(verdict, "billing")).find("2 faults injected"),
            std::string::npos);
}

TEST(PlanCoverageTest, TheReportListsEachStepOnceByItsTitleAndNamesItInAFinding) {
  Evidence evidence;
  const auto at = [&evidence](int seconds) { return evidence.begin + Millis(1000 * seconds); };
  evidence.clients.emplace_back();
  evidence.timeline.resize(31);
  evidence.failures = {{at(12), "end-txn -> silence after", at(12)},
                       {at(13), "kill the program", at(13)},
                       {at(14), "fetch -> close", at(15)}};
  Verdict judged;
  judged.findings.emplace_back().at = at(16);
  judged.findings[0].beside = "kill the program";
  const std::string page = HtmlOf(ReportOfVerdict(
      WithPlanCoverage(VerdictJson(evidence, judged, at(30)),
                       {{"input backlog", "", {}, false, "", 29'000},
                        {"x", "no group", {}, true, "", 28'000},
                        {"add fetch", "", {"fetch -> close"}, true, "Fetches fail", 25'000},
                        {"program kill-after end-txn", "", {}, true, "A <kill>", 20'000}}),
      "billing"));
  for (const char* part :
       {"2 faults injected", "<td>2</td><td>0:14</td><td>Fetches fail</td>",
        "<td>3</td><td>0:12</td><td>A &lt;kill&gt;</td>", "After fault 3:</b> A &lt;kill&gt;"})
    EXPECT_NE(page.find(part), std::string::npos) << part << " is not in " << page;
  EXPECT_EQ(page.find("<td>1</td>"), std::string::npos);
  EXPECT_EQ(page.find("silence after"), std::string::npos);
}

TEST(PlanCoverageTest, ARunWithoutAFailureIsNotGreen) {
  const std::string verdict =
      VerdictAfterOneRule({{"input backlog", "", {}, false}, {"b", "", {"fetch -> close"}}});
  EXPECT_NE(JunitOf(ReportOfVerdict(verdict, "billing")).find("<error message=\"no failure"),
            std::string::npos);
  EXPECT_EQ(HtmlOf(ReportOfVerdict(verdict, "billing")).find("sum good"), std::string::npos);
}

TEST(PlanCoverageTest, AFindingCountsWithoutAFailure) {
  Verdict judged;
  judged.findings.emplace_back();
  const std::string verdict = VerdictAfterOneRule({{"c", "no group", {}}}, judged);
  EXPECT_EQ(OutcomeOfVerdict(verdict), TestOutcome::kFailed);
}

TEST(PlanCoverageTest, OnlyFaultsThatHappenedCountAsTheLongest) {
  const std::string verdict = VerdictAfterOneRule(
      {{.line = "a", .skipped = "no write", .rules = {}, .limits = {.delay = Millis(40'000)}},
       {.line = "b", .skipped = "", .rules = {}, .limits = {Millis(300), Millis(70'000)}}});
  EXPECT_TRUE(ResultLineOfVerdict(verdict).find(
                  "1 fault injected; longest delay 0.3 s, longest outage 70 s") !=
              std::string::npos);
}

}  // namespace
}  // namespace quorate::chaos
