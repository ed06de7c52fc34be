#include "base/backoff.h"

#include <algorithm>

#include "base/check.h"
#include "base/random.h"

namespace quorate {

Micros Backoff::After(int64_t failures) const {
  QCHECK_GE(failures, 1);
  Micros pause = first;
  for (; failures > 1 && pause > Micros(0) && pause < max; --failures)
    pause = pause > max / 2 ? max : 2 * pause;
  return std::min(pause, max);
}

Micros Backoff::JitteredAfter(int64_t failures, Random& random) const {
  const int64_t pause = After(failures).count();
  return Micros(random.Between(pause / 2, pause));
}

}  // namespace quorate
