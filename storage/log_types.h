// storage/log_types.h
//
// Inputs and results of Log: its configuration, appends, reads, positions.
//
// Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/log_layout.h"
#include "base/network.h"
#include "base/uuid.h"
#include "storage/records/record_batch.h"

namespace quorate {

// Configuration of one log. May be replaced while the log is open; data on disk stays unchanged.
struct LogConfig : LogLayout {
  // Largest piece of disk space reserved ahead of the data, in bytes; pieces start small and grow
  // with the segment. 0 reserves nothing.
  int64_t preallocate_bytes = 16 << 20;
  // In a fast log, zeros follow small writes up to a multiple of so many bytes (zeros_ahead.h); 0:
  // never.
  int64_t zero_block_bytes = 0;
  // Largest batch accepted, whole, in bytes.
  int64_t max_batch_bytes = INT64_C(0x7fffffff);
  // A file beside the segments notes what was flushed (storage/FORMAT.md#recovery-points); without
  // it LogOpenOptions::recovery_point alone tells damage from a torn tail. Such a log is also
  // verified when it is opened (verify/log_verifier.h).
  bool flush_mark = false;
  // A producer silent for this long is forgotten (ms).
  int64_t producer_id_expiration_ms = INT64_C(24) * 3600 * 1000;

  bool operator==(const LogConfig&) const = default;
};

// Where a log begins and ends: see the accessors of Log. start <= end, flushed <= end.
struct LogBounds {
  Offset start{0};
  Offset end{0};      // exclusive
  Offset flushed{0};  // exclusive
  uint64_t truncations = 0;
};

// What LogOpenOptions::log_start_offset proves, compared with the log's own start marker.
enum class StartProof : uint8_t {
  kNone,        // it may be another topic's, and counts only up to the marker
  kLowerBound,  // the marker counts if it is higher
  kExact,       // it was stored by a clean shutdown, and the marker does not count
};

// Options of Open. All of them come from outside the log's directory.
struct LogOpenOptions {
  LogConfig config;
  // The last stop was clean: everything was flushed, and only the tail is read back.
  bool clean_shutdown = false;
  // Everything below this offset was flushed (recovery-point-offset-checkpoint); 0 if unknown. The
  // flush mark may be higher. After a clean shutdown the log must reach it.
  Offset recovery_point{0};
  // From log-start-offset-checkpoint; 0 if unknown. A log without segments starts (and ends) here.
  Offset log_start_offset{0};
  // Written to, or compared with, partition.metadata; a zero id leaves that file alone.
  Uuid topic_id;
  // The caller has just seen that the directory does not exist, so Open does not look again.
  bool is_absent = false;
  StartProof start_proof = StartProof::kLowerBound;
  // This release has opened the log before, so a manifest that is missing was lost, and a start
  // marker without a checksum is not its own.
  bool expects_manifest = false;
  // No other replica can replace this log. It then opens with flushed batches that are corrupt,
  // unless one of them may have ended a transaction. See LogRecovery::corrupt.
  bool is_only_replica = false;
};

// Flushed bytes of a segment that hold no valid batch, and the offsets that they had.
struct CorruptRange {
  Offset segment{0};
  int64_t begin = 0;  // bytes [begin, end) of the file
  int64_t end = 0;
  Offset first{0};  // offsets [first, next)
  Offset next{0};
  bool may_have_marker = true;
  std::string description;  // names the file, the offset and the defect
};

// The result of the recovery in Open, for log lines and metrics.
struct LogRecovery {
  int64_t segments = 0;
  int64_t segments_scanned = 0;
  int64_t bytes_scanned = 0;
  Offset end{0};  // of the log as it was opened
  // Bytes cut off the tail, including whole segments; 0 for an intact log.
  int64_t bytes_cut = 0;
  int64_t indexes_rebuilt = 0;
  // Why the tail was cut; empty if it was not.
  std::string cut_reason;
  // `quorate log repair` has removed records from it.
  bool was_repaired = false;
  // What recovery has left in place and skipped. Reads fail there, as at any corrupt batch.
  std::vector<CorruptRange> corrupt;
};

// Who appends as leader; this decides which batches are accepted.
enum class AppendOrigin {
  kClient,       // exactly one batch, no control batch, sequences checked
  kCoordinator,  // transaction markers and coordinators' records; no sequence check
  kRaft,         // the metadata log: any batches, no producer state
};

// One piece to append as leader: whole batches, back to back. Their base offsets and epochs are
// ignored.
struct LeaderAppend {
  SharedBytes batches;
  AppendOrigin origin = AppendOrigin::kClient;
  // If true, every batch gets log append time `now`, and a new CRC.
  bool stamp_log_append_time = false;
  // If set (and no log append time is stamped): the time of the newest record, which the batch's
  // header may have wrong. It is written into the header, with create time as its type. REQUIRES:
  // one batch.
  std::optional<WallMillis> newest_timestamp = std::nullopt;
  // For records of a transaction that is not open in this log: the end of this log when the
  // coordinator confirmed that the partition belongs to the transaction; kNoOffset if it was not
  // asked. Without a confirmation, or if a marker has ended the transaction since, the records are
  // refused (kNotInTransaction). For a marker of a transaction that no coordinator ends: the marker
  // is refused unless the transaction is open and its producer has written nothing from this offset
  // on. kNoOffset for all other markers. nullopt: neither is checked.
  std::optional<Offset> coordinator_asked_at = std::nullopt;
  // For a transaction's records: their producer begins each transaction with sequence 0 (KIP-890).
  // If the log does not know the producer and the sequence is not 0, earlier records of the
  // transaction were in this log and are lost.
  bool counts_from_zero = false;
  // For markers: the producer's epoch rises with each transaction (KIP-890), so a transaction that
  // begins in the marker's epoch is a later one. The marker then counts as already written
  // (kDuplicateForgotten).
  bool ends_older_epochs_only = false;
  // The client may have reordered its batches after an error. A sequence error then counts only
  // when it is repeated; before that, the verdict is kFirstInDoubt.
  bool may_be_reordered = false;
  uint64_t connection = 0;     // that a client's batch came by (first_batches.h)
  bool has_valid_crc = false;  // the caller has verified that of every batch
  // It is acknowledged only once it is durable, so it need not reach the page cache at once.
  bool may_be_deferred = false;
};

// How the producer's id, epoch and sequence compare with what the log knows.
enum class ProducerVerdict {
  kAccept,                 // appended
  kDuplicate,              // one of its last 5 batches: not appended, the old offsets are given
  kDuplicateForgotten,     // one of them, perhaps: not appended, offsets are kNoOffset
  kOutOfOrderSequence,     // not appended
  kReusedSequence,         // transactional, and no retry within its transaction; not appended
  kFirstInDoubt,           // an earlier batch may still arrive (first_batches.h); not appended
  kStaleProducerEpoch,     // fenced: a newer epoch was seen; not appended
  kStaleCoordinatorEpoch,  // a marker of a coordinator that was replaced; not appended
  kInvalidTxnState,        // transactional and plain batches mixed in one transaction; not appended
  kNotInTransaction,       // see LeaderAppend::coordinator_asked_at; not appended
};

struct AppendResult {
  ProducerVerdict verdict = ProducerVerdict::kAccept;
  // Offsets of the first and last record, both inclusive.
  Offset first_offset = kNoOffset;
  Offset last_offset = kNoOffset;
  // `now` when stamped with log append time (for a duplicate: then), else kNoTimestamp.
  WallMillis log_append_time = kNoTimestamp;
  // Largest record timestamp.
  WallMillis max_timestamp = kNoTimestamp;
  int64_t bytes = 0;
  // A new segment was begun. The owner should flush soon: sealed segments keep their index and
  // producer snapshot in memory until the flush.
  bool rolled = false;
};

// Batches read from the log.
struct LogReadResult {
  // Whole batches, back to back, in order; the first one holds the requested offset, so it may
  // begin below it. Empty if there is no batch in the range. At most one slice per segment.
  std::vector<FileSlice> slices;
  // Base offset of the first batch; the requested offset if empty.
  Offset first_offset{0};
  // One past the last returned record, where the next read continues; the requested offset if
  // empty.
  Offset next_offset{0};
  int64_t bytes = 0;

  // Copies the slices into one string, for senders that need bytes (Rpc).
  // BLOCKS: if the bytes are not in the page cache.
  // ERRORS: kUnavailable if the batches were truncated away in the meantime; else as File::ReadAt.
  absl::StatusOr<std::string> ToBytes() const;
};

// An epoch and where it ends (exclusive).
struct EpochEndOffset {
  LeaderEpoch epoch = kNoLeaderEpoch;
  Offset end_offset = kNoOffset;
  bool operator==(const EpochEndOffset&) const = default;
};

// A record found by time.
struct TimestampedOffset {
  Offset offset = kNoOffset;
  WallMillis timestamp = kNoTimestamp;
  LeaderEpoch epoch = kNoLeaderEpoch;
  bool operator==(const TimestampedOffset&) const = default;
};

// An aborted transaction: its records are in [first_offset, last_offset], the last one being the
// marker.
struct AbortedTransaction {
  ProducerId producer_id = kNoProducerId;
  Offset first_offset = kNoOffset;
  Offset last_offset = kNoOffset;
  // LSO when the marker was appended: no transaction that begins below it was undecided.
  Offset last_stable_offset = kNoOffset;
  bool operator==(const AbortedTransaction&) const = default;
};

// What retention may delete.
struct RetentionPolicy {
  int64_t retention_ms = -1;     // by largest record timestamp; -1 = keep for ever
  int64_t retention_bytes = -1;  // of the whole log; -1 = keep all
  // Only segments that end at or below this offset (the high watermark; for the metadata log
  // also the latest snapshot). Segments below the log start offset always go.
  Offset bound{0};
  // Clients may give records a time far in the future; until that time, the records count as new.
  bool has_future_times = false;
};

// What compaction may do, and when (compaction.h).
struct CompactionPolicy {
  // Only segments that end at or below this offset: the last stable offset, so that all
  // transactions there are decided.
  Offset bound{0};
  int64_t min_lag_ms = 0;          // a record younger than this stays
  int64_t max_lag_ms = INT64_MAX;  // an older one does not wait for min_dirty_ratio
  int64_t delete_retention_ms = INT64_C(24) * 3600 * 1000;  // see CompactionMarks::rounds
  // Of the bytes that may be compacted, the share not compacted yet from which on a compaction is
  // due; in [0, 1].
  double min_dirty_ratio = 0.5;
  bool operator==(const CompactionPolicy&) const = default;
};

struct CompactionNeed {
  double dirty_ratio = 0;  // as CompactionPolicy::min_dirty_ratio
  bool due = false;
};

// How many records retention deleted, by its two reasons.
struct DeletedRecords {
  int64_t too_old = 0;
  int64_t too_much = 0;  // the log was larger than it may be
};

// Files to remove, already renamed to *.deleted: run it on the BlockingPool. May outlive the log.
class RemovalJob {
 public:
  RemovalJob() = default;
  RemovalJob(FileSystem* file_system, std::string directory, std::vector<std::string> paths)
      : file_system_(file_system), directory_(std::move(directory)), paths_(std::move(paths)) {}
  bool empty() const { return paths_.empty(); }
  // Number of records in the files that readers could still see.
  DeletedRecords deleted;
  // BLOCKS: unlinking large files.
  absl::Status Run() const;

 private:
  FileSystem* file_system_ = nullptr;
  std::string directory_;
  std::vector<std::string> paths_;
};

// One flush of a log, independent of the log so that it can run on the BlockingPool; see
// Log::PrepareFlush. A value; may outlive the log.
class FlushJob {
 public:
  // Makes everything below target() durable.
  // BLOCKS: up to seconds.
  absl::Status Run() const;
  // Run in two halves, for many logs whose syncs a FileSystem::SyncAll after each makes cheap. The
  // first writes the small files under temporary names. The second syncs all files and renames
  // those. A sync of the log's directory and its parent has to follow.
  absl::Status WriteAside();
  absl::Status Install() const;
  // Exclusive end of what this flush covers.
  Offset target() const { return target_; }
  // Nothing to do: Run returns OK at once.
  bool empty() const { return files_.empty() && contents_.empty() && directories_.empty(); }

 private:
  friend class FlushPlanner;
  struct Contents {
    std::string path;
    std::string bytes;
  };
  FileSystem* file_system_ = nullptr;
  std::vector<std::shared_ptr<File>> files_;  // synced in order
  std::vector<Contents> contents_;            // small files, written atomically after the syncs
  std::vector<std::string> directories_;      // synced last
  std::optional<Contents> export_;            // written before contents_, without a sync
  Offset target_{0};
  absl::Status refused_;      // the log had failed already
  uint64_t truncations_ = 0;  // the log's truncation counter when the job was made
  uint64_t epoch_version_ = 0;
  uint64_t marks_version_ = 0;
  uint64_t times_version_ = 0;  // LogTimes::Version
  Offset times_checked_{0};
  std::vector<Offset> sealed_;     // whose indexes are in contents_
  std::vector<Offset> snapshots_;  // that are in contents_
  bool metadata_ = false;          // partition.metadata is in contents_
};

}  // namespace quorate
