// broker/control/growing_timeout.h
//
// GrowingTimeout is the timeout of a call that waits for a metadata commit. It doubles whenever it
// is exceeded, and follows the measured time back down, so that slow disks only delay the call.
//
// Pure.
#pragma once

#include <algorithm>

#include "base/clock.h"
#include "broker/control/controller_channel.h"

namespace quorate {

// Between `shortest` and eight times that.
class GrowingTimeout {
 public:
  explicit GrowingTimeout(Micros shortest) : shortest_(shortest), timeout_(shortest) {}

  // For the call that begins now. One call at a time.
  ControllerChannel::Options Begin(MonoTime now) {
    begun_ = now;
    return {.deadline = now + timeout_, .attempt_timeout = timeout_};
  }
  // It has ended, with or without a response.
  void End(MonoTime now) { timeout_ = std::clamp(2 * (now - begun_), shortest_, 8 * shortest_); }

 private:
  const Micros shortest_;
  Micros timeout_;
  MonoTime begun_;
};

}  // namespace quorate
