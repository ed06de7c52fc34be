#include "broker/replica/leader/trim_waiters.h"

#include <algorithm>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

void TrimWaiters::Add(Offset needed, Micros patience, TrimDone done) {
  loop_->AssertOnLoop();
  QCHECK_GE(needed, Offset(0));
  waiters_.emplace(needed, Waiter{loop_->Now() + patience, std::move(done)});
  ArmTimer();
}

void TrimWaiters::OnLowWatermark(Offset low_watermark) {
  low_watermark_ = low_watermark;
  while (!waiters_.empty() && waiters_.begin()->first <= low_watermark) {
    TrimDone done = std::move(waiters_.begin()->second.done);
    waiters_.erase(waiters_.begin());
    done({absl::OkStatus(), low_watermark});
  }
}

void TrimWaiters::Refuse(const absl::Status& why) {
  for (auto& [needed, waiter] : std::exchange(waiters_, {})) waiter.done({why, kNoOffset});
}

void TrimWaiters::ArmTimer() {
  if (waiters_.empty()) return;
  const auto first = std::min_element(waiters_.begin(), waiters_.end(), [](auto& a, auto& b) {
    return a.second.deadline < b.second.deadline;
  });
  timer_.RunAt(first->second.deadline, [this] { OnTimer(); });
}

void TrimWaiters::OnTimer() {
  std::vector<TrimDone> expired;
  for (auto it = waiters_.begin(); it != waiters_.end();) {
    if (it->second.deadline > loop_->Now()) {
      ++it;
      continue;
    }
    expired.push_back(std::move(it->second.done));
    it = waiters_.erase(it);
  }
  ArmTimer();
  for (TrimDone& done : expired) {
    done({kafka::KafkaStatus(kafka::KafkaError::kRequestTimedOut), low_watermark_});
  }
}

}  // namespace quorate
