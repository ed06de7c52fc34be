// base/clock.h
//
// Clock gives the two kinds of time. Everything that waits or measures uses monotonic time. Wall
// time stamps records and log lines; whoever deletes by such a stamp asks AgeNow, as wall clocks
// jump. A node's wall clock is the cluster's (cluster_clock.h).
#pragma once

#include <chrono>
#include <cstdint>

namespace quorate {

using Micros = std::chrono::microseconds;
using Millis = std::chrono::milliseconds;

// A point on a clock that never goes back. Comparable only within one process (or one simulated
// node); the zero point means nothing.
class MonoTime {
 public:
  constexpr MonoTime() = default;
  constexpr explicit MonoTime(Micros since_zero) : since_zero_(since_zero) {}
  constexpr Micros since_zero() const { return since_zero_; }
  constexpr auto operator<=>(const MonoTime&) const = default;
  constexpr MonoTime operator+(Micros d) const { return MonoTime(since_zero_ + d); }
  constexpr MonoTime operator-(Micros d) const { return MonoTime(since_zero_ - d); }
  constexpr Micros operator-(MonoTime other) const { return since_zero_ - other.since_zero_; }
  static constexpr MonoTime Max() { return MonoTime(Micros::max()); }

 private:
  Micros since_zero_{0};
};

// Milliseconds since 1970-01-01 UTC, as in records. May jump either way.
using WallMillis = int64_t;
inline constexpr WallMillis kDayMs = 24 * 60 * 60 * 1000;

// Thread-safe.
class Clock {
 public:
  virtual ~Clock() = default;
  virtual MonoTime Now() const = 0;
  virtual WallMillis WallNow() const = 0;
  // By how much what was stamped `written` is to be taken for older than it is by WallNow(), or
  // younger (< 0): time that did not pass does not count (cluster_clock.h), and somebody may try
  // out what becomes of old things.
  virtual Millis AddedAge(WallMillis written) const {
    static_cast<void>(written);
    return Millis(0);
  }
};

// Now, for whoever tells ages: retention, compaction, expiry. A value; `clock` outlives it.
class AgeNow {
 public:
  AgeNow(WallMillis now) : now_(now) {}  // NOLINT(google-explicit-constructor): a plain time does
  explicit AgeNow(const Clock& clock) : now_(clock.WallNow()), clock_(&clock) {}

  // The time to compare `written` with.
  WallMillis For(WallMillis written) const {
    return clock_ == nullptr ? now_ : now_ + clock_->AddedAge(written).count();
  }
  WallMillis now() const { return now_; }

 private:
  WallMillis now_;
  const Clock* clock_ = nullptr;
};

}  // namespace quorate
