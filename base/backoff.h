// base/backoff.h
//
// Backoff is the pause before a retry. It doubles with each failure in a row, up to a limit.
//
//   constexpr Backoff kRetry{Millis(10), Millis(200)};
//   loop->RunAfter(kRetry.After(++failures_), ...);
//
// Pure.
#pragma once

#include <cstdint>

#include "base/clock.h"

namespace quorate {

class Random;

// The first pause and the longest. `max` prevails if it is the shorter one.
struct Backoff {
  Micros first{0};
  Micros max{0};

  // REQUIRES: `failures` is at least 1.
  Micros After(int64_t failures) const;
  // Between half of that and all of it, so that those who failed together do not retry together.
  Micros JitteredAfter(int64_t failures, Random& random) const;
};

}  // namespace quorate
