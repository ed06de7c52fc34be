// storage/read_back.h
//
// ReadBack reads segments of a log back after an unclean stop, batch by batch, up to the first one
// with a wrong CRC, offset or epoch. It rebuilds indexes and leader epochs at the same time.
//
//   [0,20)[20,35)[35,   50 ?            the batch at 50 is torn
//         from ------> end
//
// Follows alone decides which offset may come next: a batch begins exactly where the previous one
// ends, except after a gap that compaction left; a segment always begins where the previous one
// ends.
//
// Thread-compatible: lives while a log is opened.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/batch_reader.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log_types.h"
#include "storage/records/record_batch.h"
#include "storage/segment.h"

namespace quorate {

// By base offset.
using Segments = std::map<Offset, std::unique_ptr<Segment>>;

// Bytes that are read from a file at once.
inline constexpr size_t kReadBackChunk = 256 << 10;

// kDataLoss: `reader`, of `file`, found no valid batch in the flushed part.
absl::Status NoBatch(const File& file, const BatchReader& reader);

// Puts the leader epochs of all segments below `until` into `epochs`, by the headers of their
// batches. BLOCKS. ERRORS: kDataLoss with file and position: epochs after the damage are not known,
// and a table without them would give wrong answers to followers and voters; else as File.
absl::Status FindEpochs(const Segments& segments, Offset until, LeaderEpochCache* epochs);

// Whether the first or the last batch of an epoch in [begin, end) shows that `epochs`, which were
// read from a checkpoint, are stale or corrupt. A batch that cannot be read shows nothing. BLOCKS.
bool ContradictsEpochs(const Segments& segments, Offset begin, Offset end,
                       const LeaderEpochCache& epochs);

class ReadBack {
 public:
  // All arguments outlive this object. `epochs` has the epochs of the segments before. `gaps_to`:
  // offsets below it may be missing.
  ReadBack(const LogConfig& config, const Segments& segments, Offset gaps_to,
           LeaderEpochCache* epochs)
      : config_(config), segments_(segments), gaps_to_(gaps_to), epochs_(epochs) {}

  // A batch is bad unless it has the epoch that `epoch_for` returns for its last offset, if any.
  using EpochFor = std::function<std::optional<LeaderEpoch>(Offset)>;
  void ExpectEpochs(EpochFor epoch_for) { epoch_for_ = std::move(epoch_for); }

  // Flushed batches that are corrupt are skipped where possible, and added to `skipped`.
  void SkipCorrupt(std::vector<CorruptRange>* skipped) { skipped_ = skipped; }

  // Reads from the segment with base `from` to the end, or to the first bad batch, which is not an
  // error. `flushed`: the recovery point. The segments learn which batches lie above it, and lose
  // what an unsynced cut has left behind their last batch.
  // REQUIRES: there is such a segment. BLOCKS. ERRORS: as File.
  absl::Status Run(Offset from, Offset flushed);

  // OK if the log is whole up to the recovery point.
  // ERRORS: kDataLoss with file and position: the bad batch had been flushed, so it is not a torn
  // tail.
  absl::Status CheckReachesFlushed() const;

  // One past the last record that is good.
  Offset end() const { return end_; }

  struct Bad {
    Segment* segment = nullptr;
    int64_t position = 0;  // where the batch begins in its file
    std::string why;
  };
  // nullopt: all is good.
  const std::optional<Bad>& bad() const { return bad_; }

  int64_t segments_read() const { return segments_read_; }
  int64_t bytes_read() const { return bytes_read_; }

 private:
  absl::Status ReadSegment(Segment* segment);
  // Returns the position after the corrupt batches at `position`; nullopt: they end the log.
  absl::StatusOr<std::optional<int64_t>> MaybeSkip(Segment* segment, int64_t position,
                                                   std::string_view why);
  // Why `batch`, at `position`, cannot be the next one of `segment`; empty if it can.
  std::string Misfit(const RecordBatchView& batch, const Segment& segment, int64_t position) const;
  bool Follows(Offset base) const { return base == end_ || (base > end_ && base <= gaps_to_); }

  const LogConfig& config_;
  const Segments& segments_;
  const Offset gaps_to_;
  LeaderEpochCache* const epochs_;
  EpochFor epoch_for_;  // may be empty
  Offset flushed_{0};
  std::vector<CorruptRange>* skipped_ = nullptr;  // null: nothing is skipped
  Offset end_{0};
  LeaderEpoch last_epoch_ = kNoLeaderEpoch;
  std::optional<Bad> bad_;
  int64_t segments_read_ = 0;
  int64_t bytes_read_ = 0;
};

}  // namespace quorate
