// chaos/verify/recorded_plan.h
//
// Pure.
#pragma once

#include <string>

#include "chaos/verify/observation.h"

namespace quorate::verify {

// The events as a plan of `quorate chaos run` (chaos/plan.h), with their real durations:
//
//   # Broker 101 left at 03:14:07.120
//   do stop 1 --for 8.2s
//   wait 15.4s
//
// The brokers become the nodes 1, 2, 3 in the order of their IDs.
std::string RecordedPlan(const Observation& observation);

}  // namespace quorate::verify
