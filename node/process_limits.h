// node/process_limits.h
//
// What the process of a node itself keeps to.
//
// A value.
#pragma once

#include <chrono>

#include "base/clock.h"

namespace quorate {

struct ProcessLimits {
  Micros disk_stall = std::chrono::minutes(1);  // the longest that one operation may take
  bool exits_on_stall = false;                  // true if `disk_stall` was set explicitly
  Micros certificate_check = std::chrono::minutes(1);
};

}  // namespace quorate
