// broker/group/group_write_queue.h
//
// GroupWriteQueue orders the records of a group whose state runs ahead of the log, and holds the
// responses that have seen that state. At most one append is in flight, so no record can enter the
// log after one that it depends on has failed.
//
//   Add --> units --> StartAppend --> FinishAppend --> the waiters up to that append
//
// Pure. Each connection's limit on unanswered requests bounds it.
#pragma once

#include <list>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "broker/coordinator/coordinator_fold.h"
#include "proto/kafka/error.h"

namespace quorate {

// Called once: with kNone, or with the reason why the group's state was dropped.
using GroupWaiter = absl::AnyInvocable<void(kafka::KafkaError)>;

void WakeAll(std::vector<GroupWaiter> waiters, kafka::KafkaError outcome);

// The uncommitted records of one group.
class GroupWriteQueue {
 public:
  // A unit is never split. REQUIRES: it is not empty.
  void Add(std::vector<LogRecord> unit) { entries_.push_back({std::move(unit), {}}); }
  // Waits for all units so far. REQUIRES: !empty().
  void Wait(GroupWaiter waiter) { entries_.back().waiters.push_back(std::move(waiter)); }

  // The first unit, and those that fit behind it. REQUIRES: !empty(), and no append is in flight.
  std::vector<LogRecord> StartAppend(size_t bytes_max);
  std::vector<GroupWaiter> FinishAppend();
  // Drops all records, and returns all waiters.
  std::vector<GroupWaiter> Abandon();

  bool empty() const { return entries_.empty(); }
  bool is_all_in_flight() const { return in_flight_ == entries_.size(); }

 private:
  // A unit, with the responses that need nothing later.
  struct Entry {
    std::vector<LogRecord> records;
    std::vector<GroupWaiter> waiters;
  };
  std::list<Entry> entries_;  // unlike a deque, it takes no memory when empty
  size_t in_flight_ = 0;      // the first entries
};

}  // namespace quorate
