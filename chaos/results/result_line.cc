#include "chaos/results/result_line.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/printable.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

int64_t CountOpenFindings(const json& verdict) {
  return std::ranges::count_if(verdict["findings"],
                               [](const json& one) { return !one.contains("accepted"); });
}

// Why the absence of findings proves nothing; empty if it does.
std::string WhyInconclusive(const json& verdict) {
  if (verdict.contains("not_judged")) return verdict.value("not_judged", "");
  return verdict.value("clients", int64_t{0}) == 0 ? "no client connected" : "";
}

TestOutcome OutcomeOfParsed(const json& verdict) {
  if (CountOpenFindings(verdict) > 0) return TestOutcome::kFailed;
  return WhyInconclusive(verdict).empty() ? TestOutcome::kPassed : TestOutcome::kInconclusive;
}

}  // namespace

std::string ResultLine(TestOutcome outcome, const std::string& figures) {
  if (outcome == TestOutcome::kPassed) return "PASSED: " + figures;
  return (outcome == TestOutcome::kFailed ? "FAILED: " : "INCONCLUSIVE: ") + figures;
}

TestOutcome OutcomeOfVerdict(const std::string& verdict) {
  return OutcomeOfParsed(ParseOwnJson(verdict));
}

std::string ResultLineOfVerdict(const std::string& verdict) {
  const json parsed = ParseOwnJson(verdict);
  const int64_t open = CountOpenFindings(parsed);
  std::string figures = Counted(open, "finding");
  if (const int64_t accepted = std::ssize(parsed["findings"]) - open; accepted > 0)
    absl::StrAppendFormat(&figures, " and %d accepted", accepted);
  absl::StrAppendFormat(
      &figures, "; %s, %s written, %s injected",
      Counted(parsed.value("clients", int64_t{0}), "client"),
      Counted(parsed.value("records_written", int64_t{0}), "distinct record"),
      Counted(parsed.value("steps_happened", int64_t{std::ssize(parsed["events"])}), "fault"));
  if (const int64_t unchecked = parsed.value("records_not_judged", int64_t{0}); unchecked > 0)
    figures += "; " + Counted(unchecked, "record") + " not checked";
  const TestOutcome outcome = OutcomeOfParsed(parsed);
  if (outcome == TestOutcome::kInconclusive) figures += "; " + WhyInconclusive(parsed);
  if (outcome == TestOutcome::kPassed && !parsed.value("results_checked", true))
    figures += "; results not checked";
  return ResultLine(outcome, figures);
}

}  // namespace quorate::chaos
