#include "cli/chaos/plan_choice.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/plan_units.h"
#include "chaos/results/poison.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/scenarios.h"
#include "cli/terminal/text_file.h"

namespace quorate {
namespace {

// The application gets so long to begin its work before a scenario.
constexpr double kMinutesBeforeScenario = 0.2;

// An explicit --minutes has room for a scenario only beyond the usual time of the pauses.
std::vector<std::string> DefaultPlanFor(RunOptions* options) {
  std::vector<std::string> lines = chaos::DefaultPlan();
  for (const auto& [name, address] : options->service->options.Dependencies()) {
    for (const char* const fault : {"disconnect", "lose", "hang 35s", "outage 35s", "error 5s"})
      lines.push_back(absl::StrFormat("dependency %s %s", name, fault));
  }
  std::vector<std::string> left_out;
  double spare_minutes = options->minutes - RunOptions().minutes;
  for (const std::vector<std::string>& scenario : chaos::DefaultScenarios(options->nodes)) {
    const std::vector<chaos::PlanStep> steps = chaos::ParsePlan(scenario).value();
    const double minutes =
        std::chrono::duration<double, std::ratio<60>>(chaos::OwnTimeOf(steps)).count();
    if (options->has_minutes && minutes > spare_minutes) {
      left_out.push_back(steps.front().scenario);
      continue;
    }
    lines.insert(lines.end(), scenario.begin(), scenario.end());
    spare_minutes -= minutes;
    if (options->has_minutes) options->minutes -= minutes;
  }
  if (!left_out.empty()) {
    options->left_out.push_back("scenarios of the default plan that do not fit into --minutes: " +
                                absl::StrJoin(left_out, ", "));
  }
  return lines;
}

absl::StatusOr<std::vector<std::string>> PlanLinesFor(RunOptions* options) {
  if (options->has_default_plan()) return DefaultPlanFor(options);
  if (!options->replay.source.empty()) {
    Q_ASSIGN_OR_RETURN(const chaos::IncidentScript script,
                       ReadReplay(options->replay, options->certificate.command_config));
    for (const std::string& what : script.not_reproduced)
      options->left_out.push_back("not reproduced: " + what);
    return script.lines;
  }
  std::vector<std::string> lines = options->steps;
  for (const std::string& name : options->scenarios) {
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> scenario,
                       chaos::Scenario(name, options->nodes));
    lines.insert(lines.end(), scenario.begin(), scenario.end());
  }
  return lines;
}

absl::StatusOr<std::vector<chaos::PlanStep>> ForServicesOf(
    const RunOptions& options, const std::vector<chaos::PlanStep>& plan) {
  std::vector<std::string> services;
  for (const chaos::ServiceProcess& one : options.service->options.Processes()) {
    if (!one.name.empty()) services.push_back(one.name);
  }
  std::vector<std::string> dependencies;
  for (const auto& [name, address] : options.service->options.Dependencies())
    dependencies.push_back(name);
  return chaos::ForServices(plan, services, dependencies);
}

absl::StatusOr<ChosenPlan> ReadChosenPlan(std::vector<std::string> file, RunOptions* options) {
  ChosenPlan plan{std::move(file), {}};
  if (options->plan.empty()) {
    Q_ASSIGN_OR_RETURN(plan.lines, PlanLinesFor(options));
  }
  for (const std::string_view poison : chaos::kPoisons) {
    if (options->service->options.poison) plan.lines.push_back("input " + std::string(poison));
  }
  Q_ASSIGN_OR_RETURN(plan.steps, chaos::ParsePlan(plan.lines));
  Q_ASSIGN_OR_RETURN(plan.steps, ForServicesOf(*options, plan.steps));
  for (const chaos::PlanStep& step : plan.steps) {
    if (step.kind == chaos::PlanStep::Kind::kEvent && !IsChaosEvent(step.what))
      return absl::InvalidArgumentError("`quorate chaos do` knows no " + Printable(step.what));
  }
  return plan;
}

std::string SourceOfPlan(const RunOptions& options) {
  if (!options.replay.source.empty()) return "--replay " + Printable(options.replay.source);
  if (!options.scenarios.empty()) return "--scenario";
  return options.plan.empty() ? "--step" : Printable(options.plan);
}

}  // namespace

absl::StatusOr<ChosenPlan> ChoosePlan(RunOptions* options) {
  std::vector<std::string> file;
  if (!options->plan.empty()) {
    Q_ASSIGN_OR_RETURN(file, ReadLines(options->plan));
  }
  absl::StatusOr<ChosenPlan> plan = ReadChosenPlan(std::move(file), options);
  if (!plan.ok()) {
    return absl::Status(plan.status().code(),
                        absl::StrFormat("%s, %s", SourceOfPlan(*options), plan.status().message()));
  }
  if (const int nodes = chaos::NodesOfPlan(plan->lines); nodes != 0 && !options->has_nodes)
    options->nodes = nodes;
  const auto is_in_scenario = [](const chaos::PlanStep& step) { return !step.scenario.empty(); };
  if (!options->has_minutes && is_in_scenario(plan->steps.front())) {
    options->minutes =
        kMinutesBeforeScenario * static_cast<double>(chaos::UnitsOf(plan->steps).size() + 1);
  }
  if (options->certificate.seed != 0 && options->steps.empty() && options->replay.source.empty())
    chaos::Shuffle(options->certificate.seed, &plan->steps);
  return plan;
}

}  // namespace quorate
