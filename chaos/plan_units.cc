#include "chaos/plan_units.h"

#include <algorithm>
#include <utility>

#include "base/random.h"

namespace quorate::chaos {

std::vector<PlanUnit> UnitsOf(const std::vector<PlanStep>& plan) {
  std::vector<PlanUnit> units;
  for (const PlanStep& step : plan) {
    if (!step.continues || units.empty()) units.emplace_back();
    units.back().push_back(step);
  }
  return units;
}

std::vector<std::string> LinesOf(const std::vector<PlanStep>& plan) {
  std::vector<std::string> lines;
  for (const PlanUnit& unit : UnitsOf(plan)) {
    const std::string& scenario = unit.front().scenario;
    if (!scenario.empty()) lines.push_back("begin " + scenario);
    for (const PlanStep& step : unit) lines.push_back(step.line);
    if (!scenario.empty()) lines.emplace_back("end");
  }
  return lines;
}

Micros OwnTimeOf(const std::vector<PlanStep>& plan) {
  Micros now{0};
  Micros end{0};
  for (const PlanStep& step : plan) {
    now += absl::ToChronoMicroseconds(step.time);
    end = std::max(end, now + step.background_time());
  }
  return end;
}

std::vector<Micros> PausesBefore(const std::vector<PlanStep>& plan, Micros time) {
  using enum PlanStep::Kind;
  const int64_t units = std::ranges::count(plan, false, &PlanStep::continues);
  std::vector<Micros> pauses(plan.size() + 1, time / (units + 1));
  for (size_t i = 0; i < plan.size(); ++i) {
    if (plan[i].kind == kWait || plan[i].continues) pauses[i] = Micros(0);
    if (plan[i].kind == kWait || (plan[i].kind == kBacklog && i + 1 < plan.size()))
      pauses[i + 1] = Micros(0);
  }
  return pauses;
}

void Shuffle(uint64_t seed, std::vector<PlanStep>* plan) {
  const auto is_lone_wait = [](const PlanStep& step) {
    return step.kind == PlanStep::Kind::kWait && step.scenario.empty();
  };
  if (std::ranges::any_of(*plan, is_lone_wait)) return;
  std::vector<PlanUnit> units = UnitsOf(*plan);
  SeededRandom random(seed);
  for (size_t i = units.size(); i > 1; --i) std::swap(units[i - 1], units[random.Below(i)]);
  plan->clear();
  for (const PlanUnit& unit : units) plan->insert(plan->end(), unit.begin(), unit.end());
}

}  // namespace quorate::chaos
