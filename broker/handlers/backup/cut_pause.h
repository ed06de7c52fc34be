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
  static constexpr Millis kMaxPause{200};
  static constexpr Millis kMinInterval{1000};
  static constexpr Millis kMaxHold{60'000};  // further cuts do not extend it

  // Both outlive it.
  CutPause(EventLoop* loop, BackupBarriers* barriers) : loop_(loop), barriers_(barriers) {}

  // ERRORS of both: kUnavailable within kMinInterval of the last pause.
  absl::Status CheckReady() const;
  absl::Status Pause(int64_t id, bool holds_cleanup);
  // ERRORS: kUnavailable if the pause `id` has not lasted until now.
  absl::Status Resume(int64_t id);
  void ReleaseCleanup();

 private:
  void EndPause();

  EventLoop* const loop_;
  BackupBarriers* const barriers_;
  std::optional<int64_t> pause_id_;
  MonoTime ready_at_;
  TimerId pause_timer_ = TimerId::kNone;
  TimerId hold_timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate
