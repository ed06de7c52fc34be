// broker/replica/follower/throttle.h
//
// Throttle lets bytes pass at a rate. Whoever sends first asks whether it is free, or waits for its
// turn; then it pays, and the throttle is busy for as long as these bytes take.
//
// Thread-compatible: owned by the data loop. Source: KIP-73.
#pragma once

#include <cstdint>
#include <deque>

#include "base/clock.h"
#include "base/task.h"
#include "broker/replica/timer.h"

namespace quorate {

class Throttle {
 public:
  static constexpr int64_t kNoLimit = INT64_MAX;

  explicit Throttle(EventLoop* loop) : loop_(loop), timer_(loop) {}

  // Bytes a second; 0 counts as 1. What is still owed is paid at the new rate.
  void SetRate(int64_t rate);
  bool limits() const { return rate_ != kNoLimit; }
  // How many bytes to send at a time, so that they flow evenly.
  int32_t portion() const;

  bool is_free() const;
  // Negative `bytes` give back what was paid in advance.
  void Pay(int64_t bytes);
  // Runs `task` later, once the throttle is free and all tasks before it have run. The caller has
  // at most one task waiting for each partition.
  void WhenFree(Task task);

 private:
  void Arm();

  EventLoop* const loop_;
  int64_t rate_ = kNoLimit;
  MonoTime free_at_;
  std::deque<Task> waiting_;
  Timer timer_;
};

}  // namespace quorate
