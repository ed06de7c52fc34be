// chaos/verify/cause_finder.h
//
// Finds the cause of a gap among the events of its time. The first of these that fits counts:
//
//   the test stalled or was throttled; a leader or a follower failed, whichever came first; an
//   injected fault; an error; a slow leader
//
// A cause has to fit the beginning of the gap. A later event that prolongs it is added to the text.
//
// Pure.
#pragma once

#include <vector>

#include "chaos/verify/absence.h"
#include "chaos/verify/gap_cause.h"

namespace quorate::verify {

// The part of `gap` in which the test's own process did not run.
Micros StalledIn(const Observation& observation, const PartitionGap& gap);

// `absences` are those of `observation`.
GapCause FindCause(const Observation& observation, const std::vector<Absence>& absences,
                   const PartitionGap& gap);

}  // namespace quorate::verify
