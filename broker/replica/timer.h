// broker/replica/timer.h
//
// Timer runs at most one task later, and cancels it when its owner is destroyed.
//
// Thread-compatible: owned by its loop.
#pragma once

#include <algorithm>
#include <utility>

#include "base/event_loop.h"

namespace quorate {

// One pending task. Setting the timer again replaces that task.
class Timer {
 public:
  explicit Timer(EventLoop* loop) : loop_(loop) {}
  ~Timer() { Cancel(); }
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  template <typename Function>
  void RunAt(MonoTime due, Function task) {
    Cancel();
    id_ = loop_->RunAt(due, [this, task = std::move(task)]() mutable {
      id_ = TimerId::kNone;
      task();
    });
  }
  template <typename Function>
  void RunAfter(Micros delay, Function task) {
    const MonoTime now = loop_->Now();
    RunAt(now + std::min<Micros>(delay, MonoTime::Max() - now), std::move(task));
  }
  void Cancel() {
    if (is_set()) loop_->Cancel(std::exchange(id_, TimerId::kNone));
  }
  // False again while the task runs.
  bool is_set() const { return id_ != TimerId::kNone; }

 private:
  EventLoop* const loop_;
  TimerId id_ = TimerId::kNone;
};

}  // namespace quorate
