// broker/replica/maintenance/time_checker.h
//
// TimeChecker reads, once and in the background, the batches that were stored before leaders
// checked each record. Until then retention by time keeps these batches, as their headers may have
// too old a time (storage/late_times.h). The server's log names batches that cannot be decoded.
//
// Thread-compatible: owned by the data loop. One piece of one log is read at a time.
#pragma once

#include <deque>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "base/guard.h"
#include "broker/replica/partition_table.h"
#include "storage/late_times.h"

namespace quorate {

class EventLoop;

class TimeChecker {
 public:
  explicit TimeChecker(EventLoop* loop) : loop_(loop) {}
  TimeChecker(const TimeChecker&) = delete;
  TimeChecker& operator=(const TimeChecker&) = delete;

  // If a part of the partition's log is still unchecked, it is read when its turn comes.
  void Add(Partition& partition);

 private:
  void Next();
  void OnRead(Partition& partition, const TimeCheck& check, const absl::Status& status);

  EventLoop* const loop_;
  std::deque<std::pair<TopicPartition, PartitionRef>> queue_;
  std::set<TopicPartition> queued_;  // in queue_, or being read
  bool reading_ = false;             // or pausing after it
  Guard guard_;
};

}  // namespace quorate
