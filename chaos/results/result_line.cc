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

std::string WhyInconclusive(const json& verdict) {
  if (verdict.contains("not_judged")) return verdict.value("not_judged", "");
  return verdict.value("clients", int64_t{0}) == 0 ? "no client connected" : "";
}

TestOutcome OutcomeOfParsed(const json& verdict) {
  if (CountOpenFindings(verdict) > 0) return TestOutcome::kFailed;
  return WhyInconclusive(verdict).empty() ? TestOutcome::kPassed : TestOutcome::kInconclusive;
}

std::string LengthText(Micros time) {
  return absl::StrFormat("%g s", static_cast<double>(time / Millis(1)) / 1000);
}

// Without a plan, only the times of the proxy's events are known.
std::string LimitsIn(const json& verdict) {
  if (verdict.contains("limits")) return verdict.value("limits", "");
  int64_t longest_ms = 0;
  for (const json& event : verdict["events"])
    longest_ms = std::max(longest_ms,
                          event.value("until_ms", int64_t{0}) - event.value("at_ms", int64_t{0}));
  return "longest fault " + LengthText(Millis(longest_ms));
}

}  // namespace

void FaultLimits::Add(const FaultLimits& other) {
  delay = std::max(delay, other.delay);
  outage = std::max(outage, other.outage);
  write_outage = std::max(write_outage, other.write_outage);
  dependency_outage = std::max(dependency_outage, other.dependency_outage);
}

std::string FaultLimits::Text() const {
  std::string text =
      "longest delay " + LengthText(delay) + ", longest outage " + LengthText(outage);
  if (write_outage > Micros(0)) text += ", of writes " + LengthText(write_outage);
  if (dependency_outage > Micros(0)) text += ", of a dependency " + LengthText(dependency_outage);
  return text;
}

std::string DoubtOfVerdict(const std::string& verdict) {
  return WhyInconclusive(ParseOwnJson(verdict));
}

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
      &figures, "; %s, %s written, %s injected; %s",
      Counted(parsed.value("clients", int64_t{0}), "client"),
      Counted(parsed.value("records_written", int64_t{0}), "distinct record"),
      Counted(parsed.value("faults_injected", int64_t{std::ssize(parsed["events"])}), "fault"),
      LimitsIn(parsed));
  if (const int64_t unchecked = parsed.value("records_not_judged", int64_t{0}); unchecked > 0)
    figures += "; " + Counted(unchecked, "record") + " not checked";
  const TestOutcome outcome = OutcomeOfParsed(parsed);
  if (outcome == TestOutcome::kInconclusive) figures += "; " + WhyInconclusive(parsed);
  if (outcome == TestOutcome::kPassed && !parsed.value("results_checked", true))
    figures += "; results not checked";
  return ResultLine(outcome, figures);
}

}  // namespace quorate::chaos
