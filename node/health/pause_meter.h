// node/health/pause_meter.h
//
// PauseMeter notices that the process did not run: it was stopped by a signal, frozen with its
// container, or its machine was suspended. An fsync that spans such a pause says nothing about the
// disk. The evidence is a late timer on a loop that never waits for a disk.
//
// Thread-safe.
#pragma once

#include "base/clock.h"
#include "base/guard.h"
#include "base/mutex.h"

namespace quorate {

class EventLoop;

// Destroy it after the loop has stopped, or on its thread.
class PauseMeter {
 public:
  // A pause is measured too short by at most this much.
  static constexpr Millis kPeriod{100};

  // `loop` outlives this.
  explicit PauseMeter(EventLoop* loop);

  // For how much of the last `span` the process has run.
  Micros RunningTime(Micros span) const;

 private:
  void Tick();

  EventLoop* const loop_;
  Guard guard_;

  mutable Mutex mu_;
  MonoTime due_ ABSL_GUARDED_BY(mu_) = MonoTime::Max();  // of the next tick
  // The last time that a tick was late by a period or more.
  MonoTime pause_begin_ ABSL_GUARDED_BY(mu_);
  MonoTime pause_end_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
