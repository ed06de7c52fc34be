// storage/verify/epoch_note.h
//
// EpochNote is a checksummed copy of a log's latest leader epochs. It is written, without a sync,
// before the first batch of an epoch, so recovery can verify the epochs of unflushed batches too.
//
// Invariant: a flush stores sequence() in the manifest. A note with a lower sequence number than
// the manifest's was left by a power loss, and any other note is right about all flushed batches.
//
// Thread-compatible: owned by a Log. On disk: in flush-mark, storage/FORMAT.md#leader-epochs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "base/ids.h"
#include "storage/flush_mark.h"
#include "storage/leader_epoch_cache.h"

namespace quorate {

class EpochNote {
 public:
  static constexpr size_t kMaxEpochs = 32;

  // `mark` outlives this object.
  explicit EpochNote(FlushMark* mark) : mark_(mark) {}

  // Reads the note if the mark is open. Without a manifest the note is void, because a release that
  // does not maintain it may have used the log. BLOCKS. ERRORS: as File.
  absl::Status Load(std::optional<int64_t> manifest_sequence);
  // Stores the last kMaxEpochs of `epochs`. ERRORS: as FileSystem; the note is then void.
  absl::Status Write(const LeaderEpochCache& epochs);

  // Empty if the note is void.
  const LeaderEpochCache& epochs() const { return epochs_; }
  // Rises with every Write.
  int64_t sequence() const { return sequence_; }

 private:
  FlushMark* const mark_;
  LeaderEpochCache epochs_;
  int64_t sequence_ = 0;
};

}  // namespace quorate
