// storage/time_lookup.h
//
// TimeLookup finds the first record of a log at or after a time. It may have to read the indexes of
// many segments and decompress a batch, so it works on a snapshot, and can run on a pool.
//
// A value; may outlive the log. It changes no file.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "absl/status/statusor.h"
#include "storage/late_times.h"
#include "storage/log/log_state.h"

namespace quorate {

// One lookup.
class TimeLookup {
 public:
  // Among the records below `upper`. Without `timestamp`, the first record with the largest one.
  TimeLookup(const LogState& log, std::optional<WallMillis> timestamp, Offset upper);

  // True if no segment can have such a record, so that Run does not block.
  bool empty() const { return segments_.empty(); }
  // nullopt if there is no such record. BLOCKS. ERRORS: kDataLoss; else as File.
  absl::StatusOr<std::optional<TimestampedOffset>> Run() const;
  // Tells the log what Run has read. Returns false if the result does not count, because the log
  // has lost records or segments meanwhile.
  bool Complete(const LogState& log) const;
  // The offset of the batch whose wrong CRC made Run fail, if that was the cause.
  std::optional<Offset> suspect() const { return suspect_; }

 private:
  absl::StatusOr<std::optional<TimestampedOffset>> OffsetForTimestamp(WallMillis timestamp,
                                                                      Offset upper) const;
  absl::StatusOr<std::optional<TimestampedOffset>> MaxTimestamp() const;
  // The first record with time >= `timestamp` from `position` of a segment on. `by_header`: skips
  // batches whose header has an older time.
  absl::StatusOr<std::optional<TimestampedOffset>> FirstSince(const Segment& segment,
                                                              int64_t position,
                                                              WallMillis timestamp, Offset upper,
                                                              bool by_header) const;

  std::optional<WallMillis> timestamp_;
  Offset start_;
  Offset end_;
  Offset gaps_to_;
  LateTimes late_;
  SegmentList segments_;  // without those that are known to be older
  std::weak_ptr<const char> log_;
  uint64_t rewrites_;
  mutable std::optional<Offset> suspect_;
};

}  // namespace quorate
