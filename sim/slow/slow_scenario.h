// sim/slow/slow_scenario.h
//
// What a seed of Profile::kSlow decides: fsyncs of up to 1 s and round trips of up to 300 ms, from
// the first start to the last check, on nodes with their default timeouts.
//
// Pure.
#pragma once

#include <cstdint>

#include "sim/cluster/scenario.h"

namespace quorate::sim {

Scenario MakeSlowScenario(uint64_t seed, const ScenarioOptions& options);

}  // namespace quorate::sim
