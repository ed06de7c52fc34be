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

}  // namespace

std::string WithPlanCoverage(const std::string& verdict, const std::vector<StepReport>& steps,
                             const std::string& shortfall,
                             const std::vector<std::string>& left_out) {
  json parsed = ParseOwnJson(verdict);
  std::set<std::string> events;
  for (const json& event : parsed["events"]) events.insert(event.value("what", ""));
  const auto has_matched = [&events](const std::string& rule) { return events.contains(rule); };
  std::vector<std::string> missed;
  bool has_failure = false;
  json happened = json::array();
  for (size_t i = 0; i < steps.size(); ++i) {
    const StepReport& step = steps[i];
    if (step.is_wait) continue;
    if (!step.skipped.empty()) {
      missed.push_back("`" + step.line + "` (" + step.skipped + ")");
    } else if (!step.rules.empty() && std::ranges::none_of(step.rules, has_matched)) {
      missed.push_back("`" + step.line + "` (no request matched)");
    } else {
      has_failure |= step.is_failure;
      happened.push_back(StepJson(parsed, steps, i));
    }
  }
  parsed["steps_happened"] = happened.size();
  parsed["steps"] = happened;
  if (!missed.empty()) {
    parsed["not_checked"].push_back("steps that did not happen: " + absl::StrJoin(missed, "; "));
    if (!has_failure && parsed["findings"].empty())
      parsed["not_judged"] = "no failure of the plan happened";
  }
  for (const std::string& what : left_out) parsed["not_checked"].push_back(what);
  const auto refused = std::ranges::find_if(steps, &StepReport::was_refused);
  if (refused != steps.end() && parsed["findings"].empty())
    parsed["not_judged"] = "`" + refused->line + "` was refused: " + refused->skipped;
  if (!shortfall.empty() && parsed["findings"].empty()) parsed["not_judged"] = shortfall;
  return parsed.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

}  // namespace quorate::chaos
