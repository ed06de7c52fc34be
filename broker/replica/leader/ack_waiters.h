// broker/replica/leader/ack_waiters.h
//
// AckWaiters has the appends that are in a partition's log but not answered yet. Appends with acks
// = -1 wait until the high watermark has passed them or their time is up; appends with acks = 1 may
// wait for a flush (flush.messages), and for the broker's lease.
//
// Thread-compatible: owned by a Partition. The callback of an answer may append again.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"
#include "broker/replica/replica_requests.h"
#include "broker/replica/timer.h"

namespace quorate {

class AckWaiters {
 public:
  // `refusal` turns the reason of a failure into the outcome of an append.
  AckWaiters(EventLoop* loop, std::function<AppendOutcome(absl::Status)> refusal)
      : loop_(loop), refusal_(std::move(refusal)), timer_(loop) {}

  // The append is answered with `outcome` once the high watermark is at `needed`, or refused with
  // REQUEST_TIMED_OUT at `deadline`.
  void WaitForReplicas(Offset needed, MonoTime deadline, AppendOutcome outcome, AppendDone done);
  // The same, but OnLease answers it too, and it needs no min.insync.replicas.
  void WaitForLease(Offset needed, MonoTime deadline, AppendOutcome outcome, AppendDone done);
  // The append is answered with `outcome` once the log is flushed up to `needed`.
  void WaitForFlush(Offset needed, AppendOutcome outcome, AppendDone done);

  bool waits_for_replicas() const { return !by_high_watermark_.empty(); }

  // The high watermark is `high_watermark`. `enough`: at least min.insync.replicas are in sync; if
  // not, the waiting appends are answered with that error.
  void OnHighWatermark(Offset high_watermark, bool enough);
  // Answers, in order, the appends that wait for a flush and for which `held` returns true.
  void OnFlushed(absl::FunctionRef<bool(Offset needed)> held);

  // Answers, in order, the appends that wait for the lease.
  void OnLease();

  // Refuses the appends that only replicas can answer, or all appends.
  void RefuseReplicas(const absl::Status& why);
  void RefuseAll(const absl::Status& why);

 private:
  struct Waiter {
    AppendOutcome outcome;
    AppendDone done;
    MonoTime deadline;
    bool for_lease = false;
  };
  // Removes those of by_high_watermark_ that do, or do not, wait for the lease.
  std::vector<Waiter> Take(bool for_lease);
  void ArmTimer(MonoTime due);
  void OnTimer();

  EventLoop* const loop_;
  const std::function<AppendOutcome(absl::Status)> refusal_;
  std::multimap<Offset, Waiter> by_high_watermark_;  // by the high watermark they need
  std::multimap<Offset, Waiter> by_flushed_end_;     // by the flushed end they need; no deadline
  Timer timer_;
  MonoTime timer_due_;
};

}  // namespace quorate
