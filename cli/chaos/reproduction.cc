#include "cli/chaos/reproduction.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/json_parse.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "chaos/plan_units.h"
#include "chaos/shrink.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"

namespace quorate {
namespace {

using nlohmann::json;

// Keeps the time between two steps.
RunOptions WithFewerSteps(RunOptions options, size_t steps, size_t of) {
  options.minutes = std::ceil(100 * options.minutes * static_cast<double>(steps + 1) /
                              static_cast<double>(of + 1)) /
                    100;
  return options;
}

std::string RunCommandFor(const RunOptions& options, const std::vector<std::string>& steps) {
  std::string command =
      absl::StrFormat("quorate chaos run --minutes %g --shrink-minutes 0 ", options.minutes);
  for (const std::string& step : steps) command += "--step " + ShellWord(step) + " ";
  if (options.nodes != RunOptions().nodes)
    absl::StrAppendFormat(&command, "--nodes %d ", options.nodes);
  if (options.certificate.secure) command += "--secure ";
  if (options.certificate.seed != 0)
    absl::StrAppendFormat(&command, "--seed %d ", options.certificate.seed);
  chaos::ServiceOptions service = options.service->options;
  service.poison = false;  // its inputs are among the steps
  return command + service.Arguments();
}

bool HasSameFinding(const std::string& verdict, const json& finding) {
  return std::ranges::any_of(ParseOwnJson(verdict)["findings"], [&finding](const json& one) {
    return one["kind"] == finding["kind"] && one["topic"] == finding["topic"];
  });
}

// The position of the unit during or after which the finding began.
size_t SuspectOf(const json& finding, const std::vector<chaos::PlanStep>& plan,
                 const PlanOutcome& outcome) {
  constexpr int64_t kLeadMs = 1000;  // the last commit before a failure belongs to it
  size_t begun = 0;
  for (size_t i = 0; i < outcome.steps_ago_ms.size(); ++i) {
    const bool has_begun =
        outcome.steps_ago_ms[i] + kLeadMs >= finding.value("before_ms", int64_t{0});
    if (has_begun && !plan[i].continues) ++begun;
  }
  return std::max<size_t>(begun, 1) - 1;
}

// "fault 5 of 22", or "faults 5, 17, 18 of 22", as the run has numbered them.
std::string FaultNumbersOf(const std::vector<chaos::PlanUnit>& units,
                           const std::vector<size_t>& kept) {
  std::vector<int> numbers;
  int number = 0;
  for (size_t unit = 0; unit < units.size(); ++unit) {
    for (const chaos::PlanStep& step : units[unit]) {
      number += step.is_fault() ? 1 : 0;
      if (step.is_fault() && std::ranges::count(kept, unit) > 0) numbers.push_back(number);
    }
  }
  if (numbers.empty()) return "no fault";
  return absl::StrFormat("fault%s %s of %d", numbers.size() > 1 ? "s" : "",
                         absl::StrJoin(numbers, ", "), number);
}

// By default there is time to run the long faults a few times, and to wait for a stall after each.
Micros ShrinkTime(const RunOptions& options, const std::vector<chaos::PlanStep>& plan,
                  const chaos::PlanUnit& suspect) {
  constexpr Micros kStallWait = std::chrono::seconds(90);
  constexpr int kRuns = 3;
  const auto time = Micros(static_cast<int64_t>(options.shrink_minutes * 60e6));
  if (options.has_shrink_minutes || (suspect.front().scenario.empty() && !suspect.front().holds()))
    return time;
  return time +
         kRuns * (chaos::OwnTimeOf(options.has_default_plan() ? suspect : plan) + kStallWait);
}

}  // namespace

Reproduction FindReproduction(const RunOptions& options, const std::vector<chaos::PlanStep>& plan,
                              const PlanOutcome& outcome) {
  const json findings = ParseOwnJson(outcome.verdict)["findings"];
  const json& finding =
      *std::ranges::find_if(findings, [](const json& one) { return !one.contains("accepted"); });
  const std::vector<chaos::PlanUnit> units = chaos::UnitsOf(plan);
  const size_t suspect = SuspectOf(finding, plan, outcome);
  const MonoTime deadline = PosixClock().Now() + ShrinkTime(options, plan, units[suspect]);
  const auto steps_of = [&units](const std::vector<size_t>& kept) {
    std::vector<chaos::PlanStep> steps;
    for (const size_t unit : kept)
      steps.insert(steps.end(), units[unit].begin(), units[unit].end());
    return steps;
  };
  std::string ended;
  const auto shows = [&](const std::vector<size_t>& kept) -> std::optional<bool> {
    SayOnStderr("Shrinking the plan: a run with " + FaultNumbersOf(units, kept) +
                " (Ctrl-C ends this)");
    const auto again =
        RunPlan(WithFewerSteps(options, kept.size(), units.size()), steps_of(kept), deadline);
    ended = again.ok() ? again->not_judged : std::string(again.status().message());
    return ended.empty() ? std::optional(HasSameFinding(again->verdict, finding)) : std::nullopt;
  };
  const chaos::ShrunkPlan shrunk = chaos::ShrinkPlan(units.size(), suspect, shows);
  Reproduction found;
  found.steps = chaos::LinesOf(steps_of(shrunk.steps));
  found.is_minimal = shrunk.is_minimal;
  found.summary = found.steps.empty()
                      ? "The first finding also occurs without any fault"
                      : "The first finding is reproduced by " + FaultNumbersOf(units, shrunk.steps);
  if (!ended.empty()) found.summary += " (fewer may suffice: " + ended + ")";
  if (!found.steps.empty())
    found.command =
        RunCommandFor(WithFewerSteps(options, shrunk.steps.size(), units.size()), found.steps);
  return found;
}

}  // namespace quorate
