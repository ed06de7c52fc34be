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
  EXPECT_NE(HtmlReport(verdict, "billing").find("2 failures"), std::string::npos);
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
