#include "broker/replica/leader/ack_waiters.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

using kafka::KafkaError;
using kafka::KafkaStatus;

void AckWaiters::WaitForReplicas(Offset needed, MonoTime deadline, AppendOutcome outcome,
                                 AppendDone done) {
  loop_->AssertOnLoop();
  QCHECK_GT(needed, Offset(0));
  by_high_watermark_.emplace(needed, Waiter{std::move(outcome), std::move(done), deadline});
  ArmTimer(deadline);
}

void AckWaiters::WaitForLease(Offset needed, MonoTime deadline, AppendOutcome outcome,
                              AppendDone done) {
  loop_->AssertOnLoop();
  QCHECK_GT(needed, Offset(0));
  by_high_watermark_.emplace(
      needed, Waiter{std::move(outcome), std::move(done), deadline, /*for_lease=*/true});
  ArmTimer(deadline);
}

void AckWaiters::WaitForFlush(Offset needed, AppendOutcome outcome, AppendDone done) {
  loop_->AssertOnLoop();
  QCHECK_GT(needed, Offset(0));
  by_flushed_end_.emplace(needed, Waiter{std::move(outcome), std::move(done), MonoTime::Max()});
}

void AckWaiters::OnHighWatermark(Offset high_watermark, bool enough) {
  loop_->AssertOnLoop();
  absl::InlinedVector<Waiter, 2> ready;
  while (!by_high_watermark_.empty() && by_high_watermark_.begin()->first <= high_watermark) {
    ready.push_back(std::move(by_high_watermark_.begin()->second));
    by_high_watermark_.erase(by_high_watermark_.begin());
  }
  if (!ready.empty()) FAILPOINT("broker.before_ack");
  for (Waiter& waiter : ready) {
    if (!enough && !waiter.for_lease)
      waiter.outcome.status = KafkaStatus(KafkaError::kNotEnoughReplicasAfterAppend);
    waiter.done(std::move(waiter.outcome));
  }
}

void AckWaiters::OnFlushed(absl::FunctionRef<bool(Offset needed)> held) {
  while (!by_flushed_end_.empty() && held(by_flushed_end_.begin()->first)) {
    Waiter waiter = std::move(by_flushed_end_.begin()->second);
    by_flushed_end_.erase(by_flushed_end_.begin());
    waiter.done(std::move(waiter.outcome));
  }
}

std::vector<AckWaiters::Waiter> AckWaiters::Take(bool for_lease) {
  std::vector<Waiter> taken;
  for (auto it = by_high_watermark_.begin(); it != by_high_watermark_.end();) {
    if (it->second.for_lease != for_lease) {
      ++it;
      continue;
    }
    taken.push_back(std::move(it->second));
    it = by_high_watermark_.erase(it);
  }
  return taken;
}

void AckWaiters::OnLease() {
  for (Waiter& waiter : Take(/*for_lease=*/true)) waiter.done(std::move(waiter.outcome));
}

void AckWaiters::RefuseReplicas(const absl::Status& why) {
  for (Waiter& waiter : Take(/*for_lease=*/false)) waiter.done(refusal_(why));
}

void AckWaiters::RefuseAll(const absl::Status& why) {
  for (auto& [needed, waiter] : std::exchange(by_high_watermark_, {})) waiter.done(refusal_(why));
  for (auto& [needed, waiter] : std::exchange(by_flushed_end_, {})) waiter.done(refusal_(why));
}

void AckWaiters::ArmTimer(MonoTime due) {
  if (timer_.is_set() && timer_due_ <= due) return;
  timer_due_ = due;
  timer_.RunAt(due, [this] { OnTimer(); });
}

void AckWaiters::OnTimer() {
  const MonoTime now = loop_->Now();
  MonoTime next = MonoTime::Max();
  std::vector<AppendDone> expired;
  for (auto it = by_high_watermark_.begin(); it != by_high_watermark_.end();) {
    if (it->second.deadline > now) {
      next = std::min(next, it->second.deadline);
      ++it;
      continue;
    }
    expired.push_back(std::move(it->second.done));
    it = by_high_watermark_.erase(it);
  }
  if (!by_high_watermark_.empty()) ArmTimer(next);
  for (AppendDone& done : expired) done(refusal_(KafkaStatus(KafkaError::kRequestTimedOut)));
}

}  // namespace quorate
