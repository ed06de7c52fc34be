#include "chaos/results/plan_coverage.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/str_join.h"
#include "base/json_parse.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

// When a step took effect. An event that bears a step's rule or line belongs to that step, even if
// later ones have begun. Any other event belongs to the step that began last before it.
json StepJson(const json& verdict, const std::vector<StepReport>& steps, size_t index) {
  const auto start_of = [&](size_t step) {
    return std::max<int64_t>(verdict.value("duration_ms", int64_t{0}) - steps[step].ago_ms, 0);
  };
  const auto names = [](const std::string& what, const StepReport& step) {
    return what == step.line || std::ranges::count(step.rules, what) > 0;
  };
  const StepReport& step = steps[index];
  json out = {{"title", step.title.empty() ? step.line : step.title},
              {"line", step.line},
              {"at_ms", start_of(index)},
              {"until_ms", start_of(index)},
              {"events", json::array()}};
  for (const json& event : verdict["events"]) {
    const std::string what = event.value("what", "");
    const int64_t at = event.value("at_ms", int64_t{0});
    size_t owner = steps.size();
    const bool is_named =
        std::ranges::any_of(steps, [&](const StepReport& one) { return names(what, one); });
    for (size_t i = 0; i < steps.size() && start_of(i) <= at; ++i) {
      if (is_named ? names(what, steps[i]) : !steps[i].is_wait) owner = i;
    }
    if (owner != index) continue;
    if (out["events"].empty()) out["at_ms"] = at;
    out["until_ms"] = std::max(out["until_ms"].get<int64_t>(), event.value("until_ms", at));
    out["events"].push_back(what);
  }
  return out;
}

// Names the fault whose event the finding has beside it.
void AddFaultOf(const json& steps, json* finding) {
  constexpr int64_t kLeadMs = 1000;  // as in FailureBeside
  for (const json& step : steps) {
    if (!step.contains("fault") || std::ranges::count(step["events"], (*finding)["beside"]) == 0 ||
        (finding->contains("fault") &&
         step["at_ms"] > finding->value("at_ms", int64_t{0}) + kLeadMs))
      continue;
    (*finding)["fault"] = step["fault"];
    (*finding)["fault_title"] = step["title"];
  }
}

}  // namespace

std::string WithPlanCoverage(const std::string& verdict, const std::vector<StepReport>& steps,
                             const std::string& shortfall,
                             const std::vector<std::string>& left_out) {
  json parsed = ParseOwnJson(verdict);
  std::set<std::string> events;
  for (const json& event : parsed["events"]) events.insert(event.value("what", ""));
  const auto has_matched = [&events](const std::string& rule) { return events.contains(rule); };
  std::vector<std::string> missed;
  int64_t number = 0;
  int64_t injected = 0;
  FaultLimits limits;
  json happened = json::array();
  for (size_t i = 0; i < steps.size(); ++i) {
    const StepReport& step = steps[i];
    if (step.is_wait) continue;
    const std::string name =
        (step.is_failure ? "fault " + std::to_string(++number) + ", `" : "`") + step.line + "`";
    if (!step.skipped.empty()) {
      missed.push_back(name + " (" + step.skipped + ")");
    } else if (!step.rules.empty() && std::ranges::none_of(step.rules, has_matched)) {
      missed.push_back(name + " (no request matched)");
    } else {
      injected += step.is_failure ? 1 : 0;
      limits.Add(step.limits);
      happened.push_back(StepJson(parsed, steps, i));
      if (step.is_failure) happened.back()["fault"] = number;
    }
  }
  parsed.update({{"steps_happened", happened.size()},
                 {"steps", happened},
                 {"faults_injected", injected},
                 {"limits", limits.Text()},
                 {"longest_delay_ms", limits.delay / Millis(1)},
                 {"longest_outage_ms", limits.outage / Millis(1)}});
  for (json& finding : parsed["findings"]) AddFaultOf(happened, &finding);
  parsed["not_checked"].push_back(limits.Beyond());
  if (!missed.empty())
    parsed["not_checked"].push_back("steps that did not happen: " + absl::StrJoin(missed, "; "));
  for (const std::string& what : left_out) parsed["not_checked"].push_back(what);
  // A finding outranks these, unless the user accepts it.
  if (!missed.empty() && injected == 0) parsed["not_judged"] = "no failure of the plan happened";
  const auto refused = std::ranges::find_if(steps, &StepReport::was_refused);
  if (refused != steps.end())
    parsed["not_judged"] = "`" + refused->line + "` was refused: " + refused->skipped;
  if (!shortfall.empty()) parsed["not_judged"] = shortfall;
  return parsed.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

}  // namespace quorate::chaos
