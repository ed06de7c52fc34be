// storage/log/log_retention.h
//
// LogRetention raises the start of a log, and takes out the segments that a policy does not keep,
// oldest first. Their files are only renamed; a RemovalJob unlinks them.
//
// Invariant: the start marker is at or above the end of a segment before any of its files is
// renamed, and readers can no longer reach the segment by then.
//
// Thread-compatible: lives in the DiskWork of one pass.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/disk_work.h"
#include "storage/log/log_state.h"

namespace quorate {

// One pass of retention. Log documents the results and errors.
class LogRetention {
 public:
  // Touches no file, so it may be called during a step. StoreStart or a pass has to follow.
  static absl::StatusOr<bool> RaiseStart(LogState& log, Offset offset);
  // Moves the start marker to the log start.
  static DiskWork<absl::Status> StoreStart(LogState& log);
  // The pass raises the start only while `may_decide()`, which may change during a step.
  using MayDecide = std::function<bool()>;
  static DiskWork<absl::StatusOr<RemovalJob>> DeleteOldSegments(LogState& log,
                                                                RetentionPolicy policy, AgeNow now,
                                                                MayDecide may_decide = nullptr);

 private:
  enum class Removal : uint8_t { kNone, kBelowStart, kTooMuch, kTooOld };

  LogRetention(LogState& log, const RetentionPolicy& policy, const AgeNow& now)
      : log_(log), policy_(policy), now_(now), total_bytes_(log.segments.size_bytes()) {}

  // Returns whether the first segment was deleted, and the next one may be.
  DiskWork<absl::StatusOr<bool>> DeleteFirst();
  // Whether a segment that ends at `end` may be deleted, and why. It is no older than `tail_time`.
  absl::StatusOr<Removal> MayDelete(const Segment& segment, Offset end,
                                    const absl::StatusOr<WallMillis>& tail_time) const;
  absl::Status RenameFiles(const Segment& segment);

  LogState& log_;
  const RetentionPolicy policy_;
  const AgeNow now_;
  MayDecide may_decide_;
  int64_t total_bytes_;
  std::vector<std::string> renamed_;
  DeletedRecords deleted_;
};

}  // namespace quorate
