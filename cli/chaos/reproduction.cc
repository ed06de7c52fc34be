#include "cli/chaos/reproduction.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>

#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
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

}  // namespace

Reproduction FindReproduction(const RunOptions& options, const std::vector<chaos::PlanStep>& plan,
                              const PlanOutcome& outcome) {
  constexpr int64_t kLeadMs = 1000;  // the last commit before a failure belongs to it
  const json findings = ParseOwnJson(outcome.verdict)["findings"];
  const json& finding =
      *std::ranges::find_if(findings, [](const json& one) { return !one.contains("accepted"); });
  const auto begun = std::ranges::count_if(outcome.steps_ago_ms, [&finding](int64_t ago) {
    return ago + kLeadMs >= finding.value("before_ms", int64_t{0});
  });
  const MonoTime deadline =
      PosixClock().Now() + Micros(static_cast<int64_t>(options.shrink_minutes * 60e6));
  std::string ended;
  const auto shows = [&](const std::vector<size_t>& steps) -> std::optional<bool> {
    std::vector<chaos::PlanStep> fewer;
    fewer.reserve(steps.size());
    for (const size_t step : steps) fewer.push_back(plan[step]);
    SayOnStderr(
        absl::StrFormat("Shrinking the plan: a run with %d of its %d faults (Ctrl-C ends this)",
                        steps.size(), plan.size()));
    const auto again = RunPlan(WithFewerSteps(options, steps.size(), plan.size()), fewer, deadline);
    ended = again.ok() ? again->not_judged : std::string(again.status().message());
    return ended.empty() ? std::optional(HasSameFinding(again->verdict, finding)) : std::nullopt;
  };
  const chaos::ShrunkPlan shrunk =
      chaos::ShrinkPlan(plan.size(), std::max<size_t>(begun, 1) - 1, shows);
  Reproduction found;
  for (const size_t step : shrunk.steps) found.steps.push_back(plan[step].line);
  found.is_minimal = shrunk.is_minimal;
  found.summary = found.steps.empty()
                      ? "The first finding also occurs without any fault"
                      : absl::StrFormat("The first finding is reproduced by %d of %s",
                                        found.steps.size(), Counted(std::ssize(plan), "fault"));
  if (!ended.empty()) found.summary += " (fewer may suffice: " + ended + ")";
  if (!found.steps.empty())
    found.command =
        RunCommandFor(WithFewerSteps(options, found.steps.size(), plan.size()), found.steps);
  return found;
}

}  // namespace quorate
