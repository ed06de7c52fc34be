// storage/log/log_reader.h
//
// LogReader finds records in a log: by offset, and those of aborted transactions.
//
// Thread-compatible: runs on the thread that owns the log, also while a step of a write runs.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "storage/log/log_state.h"

namespace quorate {

// A view of a log for one read. Log documents the results and errors.
class LogReader {
 public:
  // With `trusted_at`, Read returns only batches that are trusted at that time.
  explicit LogReader(const LogState& log, std::optional<MonoTime> trusted_at = std::nullopt)
      : log_(log), trusted_at_(trusted_at) {}

  absl::StatusOr<LogReadResult> Read(Offset from, Offset upper, int64_t max_bytes,
                                     bool at_least_one) const;
  absl::StatusOr<std::vector<AbortedTransaction>> AbortedTransactions(Offset from,
                                                                      Offset upper) const;

 private:
  // Returns whether the read goes on in the next segment.
  absl::StatusOr<bool> ReadSegment(const Segment& segment, Offset from, Offset upper,
                                   int64_t max_bytes, bool at_least_one,
                                   LogReadResult* result) const;

  const LogState& log_;
  const std::optional<MonoTime> trusted_at_;
};

}  // namespace quorate
