// storage/compaction.h
//
// Compaction keeps only the last record of each key. If that record deletes the key, it is removed
// later, too. Sealed segments are rewritten while the log is in use: a reader that starts at the
// log start gets the same last value of each key before, during and after a compaction.
//
//   [0,20)[20,35)[35,70)[70,90)[90,      compacted up to 70; now it may be up to 90
//    \---- clean ------/ dirty  active
//
//   Log::PrepareCompaction (loop) -> CompactionJob::Run, piece by piece (BlockingPool)
//     -> some segments are rewritten: Log::PrepareSwap (loop) -> SwapJob::Run (BlockingPool)
//     -> Log::CompleteSwap (loop) -> on with CompactionJob::Run
//     -> all are: Log::EndCompaction (loop)
//
// Besides the last record of each key, these stay:
// * the first and last offset and the leader epoch of each batch, so that offsets and epochs keep
//   their meaning. A batch that begins an epoch, or ends a segment, stays without records;
// * the headers of batches by which the log recognises a producer's retries, and its next sequence
//   number;
// * deletion markers and transaction markers, for delete.retention.ms after the removal of the
//   records that they ended, so that readers see them.
// Records of an aborted transaction are removed, and replace no older records. Records of a
// committed transaction are no longer marked as transactional, so they do not need its marker.
//
// CompactionJob and SwapJob are each owned by one thread at a time, and may outlive the log.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/batch_reader.h"
#include "storage/key_offsets.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log_types.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"
#include "storage/segment.h"

namespace quorate {

// A sealed segment, as it was when the job was made.
struct SegmentExtent {
  Offset base{0};
  Offset end{0};
  int64_t size = 0;  // bytes
};

// What a job is told of its log.
struct CompactionPlan {
  FileSystem* file_system = nullptr;
  std::string directory;
  int64_t segment_bytes = 0;  // rewritten segments are put together up to this size
  int32_t index_interval_bytes = 0;
  // In order and without gaps, from the first segment of the log on.
  std::vector<SegmentExtent> segments;
  Offset clean_to{0};
  Offset gaps_to{0};
  Offset purgeable_to{0};  // CompactionMarks::PurgeableTo
  LeaderEpochCache epochs;
  // Aborted transactions that overlap the part not compacted yet, by last offset.
  std::vector<AbortedTransaction> aborted;
  std::unordered_set<int64_t> producers;  // that the log knows
  // Last offsets, in order, of the batches by which the log recognises the producers' retries.
  std::vector<Offset> retriable;
  int64_t delete_retention_ms = 0;
  // Which log this is, and its truncation_count() when the plan was made.
  std::weak_ptr<const char> log;
  uint64_t truncations = 0;
};

// What a job did so far.
struct CompactionTally {
  int64_t bytes_read = 0;     // in the second pass, not in the one that reads keys
  int64_t bytes_written = 0;  // size of the batches that stay
  int64_t records_read = 0;
  int64_t records_written = 0;
  int64_t without_key = 0;  // removed records without a key
};

class CompactionJob {
 public:
  enum class Outcome {
    kMore,       // call again
    kRewritten,  // group() has a new segment: swap it in, then call again
    kDone,
  };

  CompactionJob(CompactionPlan plan, const KeyTableOptions& keys);
  CompactionJob(const CompactionJob&) = delete;
  CompactionJob& operator=(const CompactionJob&) = delete;
  // Removes the files that were written but not swapped in. BLOCKS.
  ~CompactionJob();

  // Works through about `bytes` of the log.
  // BLOCKS: reads, decompresses, writes and syncs.
  // ERRORS: kDataLoss (damage: the log cannot be compacted before it is repaired),
  // kResourceExhausted (no disk space; or one batch has more keys than the table holds), kNotFound
  // (a segment was deleted meanwhile); else as File. The log is unchanged, and the job must be
  // dropped.
  absl::StatusOr<Outcome> Run(int64_t bytes);

  // The segments that were rewritten as one. REQUIRES: Run gave kRewritten, and was not called
  // since.
  const std::vector<SegmentExtent>& group() const { return group_; }

  // Once the job is done, everything below this offset is compacted. It is below the end of the
  // plan if there were more keys than the table holds; the next job continues there.
  Offset end() const { return end_; }
  // Deletion markers or transaction markers below this offset may be missing in the rewritten
  // segments.
  Offset purged_to() const { return purged_to_; }
  // False if a batch cannot be decoded: it stays unchanged, with all its keys.
  bool readable() const { return readable_; }
  const CompactionTally& tally() const { return tally_; }
  const CompactionPlan& plan() const { return plan_; }

  // The new segment that replaces group(). REQUIRES: as group().
  std::unique_ptr<Segment> TakeOutput() { return std::move(output_); }

 private:
  // Reads the keys of the part not compacted yet; true when all are read, or the table is full.
  absl::StatusOr<bool> ReadKeys(int64_t* budget);
  // False if the table is full; no key of the batch is taken then.
  absl::StatusOr<bool> TakeKeys(const RecordBatchView& batch);
  // Rewrites segments up to the end of a group; true once the end is reached.
  absl::StatusOr<bool> Rewrite(int64_t* budget);
  void BeginGroup();
  absl::StatusOr<bool> FinishGroup();
  void RemoveOutput();

  // The next batch, checked, of the segments from source_ to `stop` (exclusive); nullptr if there
  // is none.
  absl::StatusOr<const RecordBatchView*> NextBatch(size_t stop);
  absl::Status Check(const RecordBatchView& batch);
  bool IsAborted(const RecordBatchView& batch) const;

  absl::Status TakeBatch(const RecordBatchView& batch);
  bool KeepsMarker(const RecordBatchView& batch);
  bool KeepsRecord(const Record& record);
  // `batch` has lost all its records; its header stays if its offsets or sequence are needed.
  absl::Status TakeEmptied(const RecordBatchView& batch, bool begins_epoch);
  absl::Status TakeFiltered(const RecordBatchView& batch, bool begins_epoch);
  // `header` (61 bytes) and `payload`.
  absl::Status Write(std::string_view header, std::string_view payload);
  absl::Status WriteOut();

  const CompactionPlan plan_;
  KeyOffsets keys_;
  std::map<ProducerId, std::vector<AbortedTransaction>> aborted_;  // by last offset
  std::unordered_map<int64_t, Offset> last_markers_;  // of producers, in the part not compacted yet
  bool keys_known_ = false;
  Offset end_{0};
  Offset purged_to_{0};
  bool readable_ = true;
  CompactionTally tally_;

  // Reading.
  size_t source_ = 0;  // of plan_.segments
  std::optional<BatchReader> reader_;
  std::string path_;  // that reader_ reads
  Offset next_{0};    // offset that the next batch begins at, or behind in a gap
  std::optional<RecordBatchView> batch_;

  // Writing: what plan_.segments[group_begin_, group_end_) become.
  size_t group_begin_ = 0;
  size_t group_end_ = 0;
  std::vector<SegmentExtent> group_;
  std::unique_ptr<Segment> output_;
  bool changed_ = false;                // the new segment differs from the old ones
  LeaderEpoch epoch_ = kNoLeaderEpoch;  // of the last batch, kept or removed
  std::string dropped_;                 // header of the last batch, if that was removed
  std::string buffer_;
  std::vector<BatchFacts> facts_;  // of the batches in buffer_
};

// Replaces segments by the one that was rewritten from them. Once a note about it is on the disk,
// the swap can only go forward: a start of the process finishes it.
class SwapJob {
 public:
  // DURABLE: when OK.
  // ERRORS: as FileSystem. If begun(), call it again after kResourceExhausted; any other error
  // fails the log.
  absl::Status Run();
  bool begun() const { return begun_; }

 private:
  friend class LogCompactor;
  FileSystem* file_system_ = nullptr;
  std::string directory_;
  std::vector<Offset> bases_;    // of the old segments; the first is that of the new one
  std::shared_ptr<File> marks_;  // synced first
  uint64_t marks_version_ = 0;
  std::unique_ptr<Segment> segment_;  // the new one
  Offset end_{0};
  bool begun_ = false;
};

// Finishes a swap that a crash has interrupted, if there is one. For the start of a log.
// BLOCKS. DURABLE: when OK. ERRORS: as FileSystem; kDataLoss (the note is damaged).
absl::Status FinishSwap(FileSystem* file_system, const std::string& directory);

}  // namespace quorate
