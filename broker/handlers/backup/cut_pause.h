// broker/handlers/backup/cut_pause.h
//
// CutPause is one broker's part of a cut: it stops its high watermarks for a moment, and postpones
// cleanup while the backup copies. Both end by themselves, so a lost command harms nothing.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/timer_id.h"
#include "broker/replica/backup_barriers.h"

namespace quorate {

class EventLoop;

// One pause at a time.
class CutPause {
 public:
  static constexpr Millis kDefaultPause{200};  // the least that a cut asks for
  static constexpr Millis kMinInterval{1000};
  static constexpr Millis kMaxHold{60'000};  // further cuts do not extend it

  // Both outlive it.
  CutPause(EventLoop* loop, BackupBarriers* barriers) : loop_(loop), barriers_(barriers) {}

  // Commits stop until Resume, but for at most `limit`.
  // ERRORS of both: kUnavailable within kMinInterval of the last pause's start, or within that
  // pause's length of its end, so that commits run for at least half of the time.
  absl::Status CheckReady() const;
  absl::Status Pause(int64_t id, bool holds_cleanup, Micros limit = kDefaultPause);
  // ERRORS: kUnavailable if the pause `id` has not lasted until now.
  absl::Status Resume(int64_t id);
  void ReleaseCleanup();

 private:
  void EndPause();

  EventLoop* const loop_;
  BackupBarriers* const barriers_;
  std::optional<int64_t> pause_id_;
  MonoTime paused_at_;
  Micros limit_{0};  // of the last pause
  MonoTime ready_at_;
  TimerId pause_timer_ = TimerId::kNone;
  TimerId hold_timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate
