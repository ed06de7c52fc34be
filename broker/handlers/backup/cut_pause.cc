#include "broker/handlers/backup/cut_pause.h"

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"

namespace quorate {

absl::Status CutPause::CheckReady() const {
  if (!pause_id_ && loop_->Now() >= ready_at_) return absl::OkStatus();
  return absl::UnavailableError("it has paused for another cut within the last second");
}

absl::Status CutPause::Pause(int64_t id, bool holds_cleanup) {
  Q_RETURN_IF_ERROR(CheckReady());
  QCHECK(!barriers_->commits.is_closed());
  pause_id_ = id;
  ready_at_ = loop_->Now() + kMinInterval;
  barriers_->commits.Close();
  pause_timer_ = loop_->RunAfter(kMaxPause, guard_.Wrap([this] { EndPause(); }));
  if (holds_cleanup && !barriers_->cleanup.is_closed()) {
    barriers_->cleanup.Close();
    hold_timer_ = loop_->RunAfter(kMaxHold, guard_.Wrap([this] { ReleaseCleanup(); }));
  }
  return absl::OkStatus();
}

absl::Status CutPause::Resume(int64_t id) {
  if (pause_id_ != id)
    return absl::UnavailableError("the cut took longer than its pause of 200 ms");
  EndPause();
  return absl::OkStatus();
}

void CutPause::EndPause() {
  QCHECK(pause_id_.has_value());
  pause_id_.reset();
  loop_->Cancel(std::exchange(pause_timer_, TimerId::kNone));
  barriers_->commits.Open();
}

void CutPause::ReleaseCleanup() {
  loop_->Cancel(std::exchange(hold_timer_, TimerId::kNone));
  barriers_->cleanup.Open();
}

}  // namespace quorate
