// chaos/service/work_time.h
//
// WorkTime is the time over which a run spreads its inputs. A long `wait` counts as a short one, so
// that an outage of minutes does not use up the inputs that the other faults need.
//
// Pure.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/clock.h"

namespace quorate::chaos {

// See the top of this file.
class WorkTime {
 public:
  static constexpr Micros kLongestWait = std::chrono::seconds(5);

  // For each wait of the plan, before the first one begins.
  void Expect(Micros wait) { idle_ += IdlePartOf(wait); }
  // An expected one does not take place.
  void Cancel(Micros wait) { idle_ -= IdlePartOf(wait); }
  // REQUIRES: it was expected.
  void BeginWait(MonoTime now, Micros wait) {
    idle_before_ = IdleUntil(now);
    begin_ = now;
    wait_ = wait;
  }

  // It never goes back.
  MonoTime At(MonoTime now) const { return now - IdleUntil(now); }
  // What counts of the time that the plan has left.
  Micros Remaining(MonoTime now, Micros left) const {
    return std::max(left - (idle_ - IdleUntil(now)), Micros(0));
  }

 private:
  static Micros IdlePartOf(Micros wait) { return std::max(wait - kLongestWait, Micros(0)); }
  Micros IdleUntil(MonoTime now) const {
    if (wait_ <= kLongestWait) return idle_before_;
    const std::chrono::duration<double> passed = std::min(now - begin_, wait_);
    return idle_before_ + std::chrono::duration_cast<Micros>(IdlePartOf(wait_) * (passed / wait_));
  }

  Micros idle_{0};         // of all waits
  Micros idle_before_{0};  // of those before the latest one
  MonoTime begin_;         // of the latest one
  Micros wait_{0};
};

}  // namespace quorate::chaos
