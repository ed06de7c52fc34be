#include "raft/fork/commit_point.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"

namespace quorate {

CommitPoint::~CommitPoint() { env_.loop->Cancel(timer_); }

void CommitPoint::Update() {
  QCHECK_GE(core_.commit_index(), committed_);
  committed_ = core_.commit_index();
  const LogIndex point = std::min(committed_, core_.durable_end());
  if (point > stored()) {
    IgnoreError(file_->Write(Offset(point.value())), "the next step tries again");
  }
  // A single voter has no peers that could continue without its records.
  if (core_.voters().size() == 1) {
    released_ = committed_;
    return;
  }
  MaybeSync();
  MaybeArmTimer();
}

void CommitPoint::MaybeSync() {
  if (syncing_ || synced_ >= stored()) return;
  syncing_ = true;
  env_.pool_for_syncs()->RunThen(
      env_.loop, [file = file_->file()] { return file->Sync(); },
      guard_.Wrap([this, point = stored()](const absl::Status& status) {
        syncing_ = false;
        if (steps_->state().failed) return;
        // The next write replaces a whole slot, so a full disk loses only this point.
        if (!status.ok() && !absl::IsResourceExhausted(status)) return steps_->Fail(status);
        synced_ = point;
        MaybeSync();
        Release(point);
      }));
}

void CommitPoint::MaybeArmTimer() {
  if (timer_ != TimerId::kNone || released_ >= committed_) return;
  timer_ = env_.loop->RunAfter(kMaxDelay, guard_.Wrap([this, end = committed_] {
    timer_ = TimerId::kNone;
    Release(end);
  }));
}

void CommitPoint::Release(LogIndex end) {
  released_ = std::max(released_, end);
  if (released_ >= committed_) env_.loop->Cancel(std::exchange(timer_, TimerId::kNone));
  MaybeArmTimer();
  on_released_();
}

}  // namespace quorate
