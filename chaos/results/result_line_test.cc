#include "chaos/results/result_line.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace quorate::chaos {
namespace {

// The line of a clean run, with the fields of `changes` in its verdict.
std::string LineOfRunWith(const char* changes) {
  auto verdict = nlohmann::json::parse(
      R"({"findings": [], "clients": 2, "records_written": 9,
          "events": [{"at_ms": 5, "until_ms": 1505}], "faults_injected": 1,
          "results_checked": true})");
  verdict.update(nlohmann::json::parse(changes));
  return ResultLineOfVerdict(verdict.dump());
}

TEST(ResultLineTest, ARunWithoutAnOpenFindingPasses) {
  EXPECT_EQ(LineOfRunWith("{}"),
            "PASSED: 0 findings; 2 clients, 9 distinct records written, 1 fault injected; longest "
            "fault 1.5 s");
  EXPECT_TRUE(LineOfRunWith(R"({"findings": [{"accepted": "known"}]})")
                  .starts_with("PASSED: 0 findings and 1 accepted;"));
  EXPECT_TRUE(LineOfRunWith(R"({"results_checked": false})").ends_with("; results not checked"));
}

TEST(ResultLineTest, AFindingFailsEvenARunThatIsOtherwiseInconclusive) {
  EXPECT_TRUE(LineOfRunWith(R"({"findings": [{}], "not_judged": "too few inputs"})")
                  .starts_with("FAILED: 1 finding;"));
}

TEST(ResultLineTest, AnInconclusiveRunSaysWhy) {
  EXPECT_EQ(LineOfRunWith(R"({"clients": 0, "records_written": 0})"),
            "INCONCLUSIVE: 0 findings; 0 clients, 0 distinct records written, 1 fault injected; "
            "longest fault 1.5 s; no "
            "client connected");
  EXPECT_TRUE(LineOfRunWith(R"({"not_judged": "too few inputs"})").ends_with("; too few inputs"));
}

}  // namespace
}  // namespace quorate::chaos
