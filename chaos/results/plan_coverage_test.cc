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
  EXPECT_EQ(CoverageIn(verdict).not_checked.back(),
            "steps that did not happen: `b` (no request matched); `c` (no group)");
  EXPECT_FALSE(nlohmann::json::parse(verdict).contains("not_judged"));
  EXPECT_NE(HtmlReport(verdict, "billing").find("2 faults injected"), std::string::npos);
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
  const std::string page = HtmlReport(
      WithPlanCoverage(VerdictJson(evidence, judged, at(30)),
                       {{"add fetch", "", {"fetch -> close"}, true, "Fetches fail", 25'000},
                        {"program kill-after end-txn", "", {}, true, "A <kill>", 20'000}}),
      "billing");
  for (const char* part :
       {"2 faults injected", "<td>1</td><td>0:14</td><td>Fetches fail</td>",
        "<td>2</td><td>0:12</td><td>A &lt;kill&gt;</td>", "After fault 2: A &lt;kill&gt;"})
    EXPECT_NE(page.find(part), std::string::npos) << part << " is not in " << page;
  EXPECT_EQ(page.find("<td>3</td>"), std::string::npos);
  EXPECT_EQ(page.find("silence after"), std::string::npos);
}

TEST(PlanCoverageTest, ARunWithoutAFailureIsNotGreen) {
  const std::string verdict =
      VerdictAfterOneRule({{"input backlog", "", {}, false}, {"b", "", {"fetch -> close"}}});
  EXPECT_NE(JunitReport(verdict, "billing").find("<error message=\"no failure"), std::string::npos);
  EXPECT_EQ(HtmlReport(verdict, "billing").find("sum good"), std::string::npos);
}

TEST(PlanCoverageTest, AFindingCountsWithoutAFailure) {
  Verdict judged;
  judged.findings.emplace_back();
  const std::string verdict = VerdictAfterOneRule({{"c", "no group", {}}}, judged);
  EXPECT_FALSE(nlohmann::json::parse(verdict).contains("not_judged"));
}

}  // namespace
}  // namespace quorate::chaos
