// broker/replica/maintenance/time_checker.h
//
// TimeChecker reads, once and in the background, the batches that were stored before leaders
// checked each record. Until then retention by time keeps these batches, as their headers may have
// too old a time (storage/late_times.h). The server's log names batches that cannot be decoded.
//
// Thread-compatible: owned by the data loop. One piece of one log is read at a time.
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/guard.h"
#include "storage/late_times.h"

namespace quorate {

class EventLoop;

class Partition;

class TimeChecker {
 public:
  TimeChecker(EventLoop* loop, BlockingPool* pool) : loop_(loop), pool_(pool) {}
  TimeChecker(const TimeChecker&) = delete;
  TimeChecker& operator=(const TimeChecker&) = delete;

  // If a part of the partition's log is still unchecked, it is read when its turn comes.
  void Add(const std::shared_ptr<Partition>& partition);

 private:
  struct Read {
    TimeCheck check;
    absl::Status status;
  };
  void Next();
  void OnRead(const std::shared_ptr<Partition>& partition, const Read& read);

  EventLoop* const loop_;
  BlockingPool* const pool_;
  std::deque<std::pair<const Partition*, std::weak_ptr<Partition>>> queue_;
  std::set<const Partition*> queued_;  // in queue_, or being read
  bool reading_ = false;               // or pausing after it
  Guard guard_;
};

}  // namespace quorate
