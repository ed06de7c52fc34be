// chaos/plan_units.h
//
// A unit of a plan is a scenario, or a step outside any. Plans are paced, shuffled and shrunk by
// their units.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "chaos/plan.h"

namespace quorate::chaos {

using PlanUnit = std::vector<PlanStep>;  // never empty

std::vector<PlanUnit> UnitsOf(const std::vector<PlanStep>& plan);

// Lines that ParsePlan reads as these steps, without their titles.
std::vector<std::string> LinesOf(const std::vector<PlanStep>& plan);

// How long the steps take without pauses, until the last of their faults has ended.
Micros OwnTimeOf(const std::vector<PlanStep>& plan);

// The pause before each step, and then the one after the last step. The units share `time` equally.
// There is no pause beside a `wait`, nor after a backlog, which the next step has to meet.
std::vector<Micros> PausesBefore(const std::vector<PlanStep>& plan, Micros time);

// Puts the units in an order that follows from `seed`. A plan that waits outside its scenarios has
// an order that matters, and stays as it is.
void Shuffle(uint64_t seed, std::vector<PlanStep>* plan);

}  // namespace quorate::chaos
