// chaos/workload/phase.h
#pragma once

#include <functional>
#include <string>

#include "base/clock.h"

namespace quorate::sim {

// One step of a workload: something is begun and has to come true. Both functions run on the
// clients' loop.
struct Phase {
  std::string promise;  // under which name it is a violation if it does not come true
  std::function<void()> begin;
  // What it still takes, as a sentence; empty once it came true. No function: at once.
  std::function<std::string()> missing;
  Micros patience{0};
};

}  // namespace quorate::sim
