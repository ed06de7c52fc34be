#include "chaos/results/plan_coverage.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/str_join.h"

namespace quorate::chaos {

std::string WithPlanCoverage(const std::string& verdict, const std::vector<StepReport>& steps,
                             const std::string& shortfall) {
  using nlohmann::json;
  json parsed = json::parse(verdict);
  std::set<std::string> events;
  for (const json& event : parsed["events"]) events.insert(event.value("what", ""));
  const auto has_matched = [&events](const std::string& rule) { return events.contains(rule); };
  std::vector<std::string> missed;
  bool has_failure = false;
  for (const StepReport& step : steps) {
    if (!step.skipped.empty()) {
      missed.push_back("`" + step.line + "` (" + step.skipped + ")");
    } else if (!step.rules.empty() && std::ranges::none_of(step.rules, has_matched)) {
      missed.push_back("`" + step.line + "` (no request matched)");
    } else {
      has_failure |= step.is_failure;
    }
  }
  parsed["steps_happened"] = steps.size() - missed.size();
  if (!missed.empty()) {
    parsed["not_checked"].push_back("steps that did not happen: " + absl::StrJoin(missed, "; "));
    if (!has_failure && parsed["findings"].empty())
      parsed["not_judged"] = "no failure of the plan happened";
  }
  if (!shortfall.empty() && parsed["findings"].empty()) parsed["not_judged"] = shortfall;
  return parsed.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

}  // namespace quorate::chaos
