#include "broker/group/group_write_queue.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"
#include "broker/group/consumer_records.h"

namespace quorate {

std::vector<LogRecord> GroupWriteQueue::StartAppend(size_t bytes_max) {
  // Bounds the responses that one turn of the loop sends.
  constexpr size_t kMaxWaiters = 64;
  QCHECK_EQ(in_flight_, size_t{0});
  std::vector<LogRecord> records;
  size_t bytes = 0;
  size_t waiters = 0;
  for (Entry& entry : entries_) {
    bytes += BatchBytesOf(entry.records);
    waiters += entry.waiters.size();
    if (in_flight_ > 0 && (bytes > bytes_max || waiters > kMaxWaiters)) break;
    std::ranges::move(entry.records, std::back_inserter(records));
    ++in_flight_;
  }
  return records;
}

std::vector<GroupWaiter> GroupWriteQueue::FinishAppend() {
  std::vector<GroupWaiter> waiters;
  for (; in_flight_ > 0; --in_flight_) {
    std::ranges::move(entries_.front().waiters, std::back_inserter(waiters));
    entries_.pop_front();
  }
  return waiters;
}

std::vector<GroupWaiter> GroupWriteQueue::Abandon() {
  in_flight_ = entries_.size();
  return FinishAppend();
}

void WakeAll(std::vector<GroupWaiter> waiters, kafka::KafkaError outcome) {
  for (GroupWaiter& waiter : waiters) waiter(outcome);
}

}  // namespace quorate
