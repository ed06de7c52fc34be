// storage/trusted_batches.h
//
// TrustedBatches remembers which batches of a segment were validated a moment ago, when they were
// appended or by a VerifyJob. Only those are sent without another check.
//
//   segment:  [ .......... | verified | verified | ......... | appended )
//                          '------ one run ------'
//
// Thread-compatible: owned by a Segment.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"

namespace quorate {

// A position between two batches of a segment.
struct BatchBoundary {
  int64_t position = 0;  // in the file, bytes
  Offset offset{0};      // one past the records before it
};

// The consecutive batches in [begin, end).
struct BatchRun {
  BatchBoundary begin;
  BatchBoundary end;
};

// The batches of one segment that need no check now.
class TrustedBatches {
 public:
  // How long a validation counts at most. It counts for at least kTrust - kMergeWindow.
  static constexpr Micros kTrust = std::chrono::seconds(5);
  // Adjacent runs that are validated within this time share an entry.
  static constexpr Micros kMergeWindow = std::chrono::seconds(1);
  // Beyond this, the oldest entry is dropped.
  static constexpr size_t kMaxEntries = 64;

  void Note(const BatchRun& run, MonoTime now);
  // The trusted batches around `offset`, as far forward as they are consecutive; nullopt if the
  // batch of `offset` needs a check.
  std::optional<BatchRun> RunAt(Offset offset, MonoTime now) const;

  // A validated batch was written at `begin`. The log has no clock, so its owner dates it later.
  void NoteWritten(const BatchBoundary& begin) {
    if (!undated_) undated_ = begin;
  }
  // Notes what was written since the last call, up to `end`. Returns true if that was the whole
  // segment, so that the same write may have begun in the previous one.
  bool DateWritten(const BatchBoundary& end, MonoTime now);

  // Frees the memory too.
  void Forget() { *this = TrustedBatches(); }

 private:
  // A run, and when it expires.
  struct Entry {
    BatchRun run;
    MonoTime until;
  };

  std::vector<Entry> entries_;  // oldest first
  std::optional<BatchBoundary> undated_;
};

}  // namespace quorate
