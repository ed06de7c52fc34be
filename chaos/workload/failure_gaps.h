// chaos/workload/failure_gaps.h
//
// Puts each gap down to the latest failure at the time when it had lasted for kLeastGap.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "checking/gap_log.h"

namespace quorate::sim {

inline constexpr Micros kLeastGap = Millis(100);
inline constexpr char kBeforeAnyFailure[] = "before any failure";

// What one kind of failure came to.
struct FailureGaps {
  std::string kind;
  size_t failures = 0;  // how often it happened
  size_t gaps = 0;      // 0: the lengths below are 0, too
  Millis p50{0};
  Millis p99{0};
  Millis longest{0};
};

// The kinds of failures, in the order of time.
using FailureTimes = std::vector<std::pair<MonoTime, std::string>>;

// By kind, in the order in which they first happened.
std::vector<FailureGaps> GapsByFailure(const std::vector<PartitionGap>& gaps,
                                       const FailureTimes& failures);

}  // namespace quorate::sim
