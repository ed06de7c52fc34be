#include "broker/handlers/backup/cut_pause.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"

namespace quorate {

absl::Status CutPause::CheckReady() const {
  if (!pause_id_ && loop_->Now() >= ready_at_) return absl::OkStatus();
  return absl::UnavailableError("it has just paused for another cut");
}

absl::Status CutPause::Pause(int64_t id, bool holds_cleanup, Micros limit) {
  Q_RETURN_IF_ERROR(CheckReady());
  QCHECK(!barriers_->commits.is_closed());
  pause_id_ = id;
  paused_at_ = loop_->Now();
  limit_ = limit;
  barriers_->commits.Close();
  pause_timer_ = loop_->RunAfter(limit, guard_.Wrap([this] { EndPause(); }));
  if (holds_cleanup && !barriers_->cleanup.is_closed()) {
    barriers_->cleanup.Close();
    hold_timer_ = loop_->RunAfter(kMaxHold, guard_.Wrap([this] { ReleaseCleanup(); }));
  }
  return absl::OkStatus();
}

absl::Status CutPause::Resume(int64_t id) {
  if (pause_id_ != id) {
    return absl::UnavailableError(
        absl::StrFormat("the cut took longer than its pause of %d ms, which grows up to "
                        "quorate.backup.pause.max.ms",
                        limit_ / Millis(1)));
  }
  EndPause();
  return absl::OkStatus();
}

void CutPause::EndPause() {
  QCHECK(pause_id_.has_value());
  pause_id_.reset();
  const MonoTime now = loop_->Now();
  ready_at_ = std::max(paused_at_ + kMinInterval, now + std::min(now - paused_at_, limit_));
  loop_->Cancel(std::exchange(pause_timer_, TimerId::kNone));
  barriers_->commits.Open();
}

void CutPause::ReleaseCleanup() {
  loop_->Cancel(std::exchange(hold_timer_, TimerId::kNone));
  barriers_->cleanup.Open();
}

}  // namespace quorate
