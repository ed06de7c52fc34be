#include "broker/control/leader_lease.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {

LeaderLease::LeaderLease(EventLoop* loop, Micros duration, std::function<void()> renew)
    : loop_(loop),
      renew_(std::move(renew)),
      duration_(duration),
      awake_at_(loop->Now()),
      asking_since_(awake_at_) {
  QCHECK(duration_ > Micros(0));
  Tick();
}

MonoTime LeaderLease::Wake() {
  const MonoTime now = loop_->Now();
  const Micros gap = now - std::exchange(awake_at_, now);
  if (gap <= 2 * duration_ / 3) return now;
  stood_still_ = std::max(stood_still_, gap);
  // If the controller stood still with this process, its next response would prove nothing.
  valid_until_ = MonoTime();
  woke_at_ = asking_since_ = now;
  renew_();
  return now;
}

void LeaderLease::Tick() {
  timer_ = loop_->RunAfter(duration_ / 3, [this] {
    Tick();
    Wake();
    MaybeRelease();
  });
}

void LeaderLease::Stop() {
  loop_->Cancel(std::exchange(timer_, TimerId::kNone));
  waiting_.clear();
}

bool LeaderLease::IsHeld() { return Wake() < valid_until_ && applied_ >= needed_; }

bool LeaderLease::MayAcknowledge() {
  if (IsHeld()) return true;
  const Micros patience = std::clamp(stood_still_, kMinPatience, kMaxPatienceAfterStall);
  return awake_at_ >= asking_since_ + std::max(duration_, patience);
}

void LeaderLease::Await(Task task) {
  waiting_.push_back(std::move(task));
  if (waiting_.size() == 1) renew_();
}

void LeaderLease::OnGrant(const Grant& grant) {
  const MonoTime now = Wake();
  QCHECK(grant.sent <= now);
  if (grant.sent < woke_at_) return;
  asking_since_ = grant.sent;
  stood_still_ = Micros(0);
  if (grant.duration > Micros(0)) duration_ = grant.duration;
  // An index may never be reached if its controller is replaced, so a later one can lower it.
  needed_ = now >= valid_until_ ? grant.index : std::min(needed_, grant.index);
  valid_until_ = grant.is_fenced ? MonoTime() : grant.sent + duration_;
  MaybeRelease();
}

void LeaderLease::OnApplied(LogIndex index) {
  applied_ = index;
  MaybeRelease();
}

void LeaderLease::MaybeRelease() {
  if (waiting_.empty() || !MayAcknowledge()) return;
  for (Task& task : std::exchange(waiting_, {})) task();
}

}  // namespace quorate
