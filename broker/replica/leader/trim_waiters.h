// broker/replica/leader/trim_waiters.h
//
// TrimWaiters has the requests that deleted records of a partition, until all in-sync replicas have
// deleted them, too: then no change of leaders brings the records back.
//
// Thread-compatible: owned by a Partition. The callback of an answer may make a new request.
#pragma once

#include <map>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"
#include "broker/replica/replica_requests.h"
#include "broker/replica/timer.h"

namespace quorate {

class TrimWaiters {
 public:
  explicit TrimWaiters(EventLoop* loop) : loop_(loop), timer_(loop) {}

  // `done` runs once all in-sync replicas begin at `needed` or above, or with REQUEST_TIMED_OUT
  // after `patience`.
  void Add(Offset needed, Micros patience, TrimDone done);
  bool empty() const { return waiters_.empty(); }

  // Every in-sync replica begins at `low_watermark` or above.
  void OnLowWatermark(Offset low_watermark);
  void Refuse(const absl::Status& why);

 private:
  struct Waiter {
    MonoTime deadline;
    TrimDone done;
  };
  void ArmTimer();
  void OnTimer();

  EventLoop* const loop_;
  std::multimap<Offset, Waiter> waiters_;  // by the offset that they need
  Offset low_watermark_ = kNoOffset;       // from the last call
  Timer timer_;
};

}  // namespace quorate
