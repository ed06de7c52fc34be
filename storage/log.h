// storage/log.h
//
// Log is one replica's sequence of record batches on disk: a data partition, or the metadata log
// (where offset = log index and leader epoch = term). It keeps segments, indexes, leader epochs,
// producer state and the transaction index in step.
//
//   log start        flushed end          end
//      v                 v                 v
//   [0,20)[20,35)[35,   50              , 61)      the last segment is the active one
//
// Thread-compatible: owned by one loop. Calls marked BLOCKS wait for the disk: on a loop make them
// only where that is acceptable (start, truncation after a failover), or run them on the
// BlockingPool while nothing else touches the log. All others work on the page cache.
//
// Log is a facade over the components in log/, and runs their writes on the calling thread. An
// owner that must not wait for the disk runs them itself, over state() (base/disk_work.h).
//
// The owner of the log has the high watermark: each read is bounded by an offset that the caller
// gives, and the log does not know which records are committed.
//
// On disk: one directory, format in storage/FORMAT.md. A log that never held a record has no
// directory and no files.
//
// After a failed sync or an unrepairable write the log is failed for good: appends, truncations
// and flushes return kUnavailable, reads go on.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/compaction_marks.h"
#include "storage/log/log_state.h"
#include "storage/log_types.h"
#include "storage/records/record_batch.h"
#include "storage/scrub.h"

namespace quorate {

class CompactionJob;
class LoadJob;
class SwapJob;
struct KeyTableOptions;

class Log {
 public:
  // Loads the log in `directory`, or prepares an empty one (creates nothing yet).
  //
  // After an unclean stop every batch from the segment of the recovery point on is read back (CRC,
  // offsets, epochs); the log is cut at the first bad batch above the recovery point, and
  // everything after it, valid or not, is removed for good. Indexes, epochs, producer state and the
  // transaction index are rebuilt for what was read.
  // BLOCKS: recovery reads at most the segments above the recovery point.
  // DURABLE: when OK, the removed batches cannot come back. Those above the recovery point are
  // written again and flushed. Without space for that, flushed_end_offset() stays at the recovery
  // point, and appends and flushes return kResourceExhausted until one of them has made up for it.
  // ERRORS: kDataLoss (with file and position): there is damage below the recovery point, or the
  // log ends below it or below the log start, or a segment is missing; no record is changed then.
  // kFailedPrecondition: the directory belongs to another topic id. kUnavailable: a write or a sync
  // has failed. Else as FileSystem.
  static absl::StatusOr<std::unique_ptr<Log>> Open(FileSystem* file_system, std::string directory,
                                                   const LogOpenOptions& options);
  ~Log();
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  // --- Positions ---

  // Earliest offset exposed.
  Offset log_start_offset() const { return state_.bounds.start; }
  // One past the last record.
  Offset end_offset() const { return state_.bounds.end; }
  // Exclusive end of the records that are known to be on disk; the recovery point. <= end_offset().
  Offset flushed_end_offset() const { return state_.bounds.flushed; }
  // The log start offset that log-start-offset-checkpoint may hold: never above
  // flushed_end_offset(), so that the checkpoint cannot outlive the records it points at.
  Offset checkpointable_log_start() const {
    return std::min(state_.bounds.start, state_.bounds.flushed);
  }
  bool empty() const { return state_.bounds.start == state_.bounds.end; }
  // Bytes of all segments.
  int64_t size_bytes() const;
  size_t segment_count() const;
  // Bytes in the file of each segment, by base offset.
  std::map<Offset, int64_t> SegmentSizes() const;
  // Base offset of the first segment that begins above `offset`; the end of the log if there is
  // none.
  Offset SegmentBehind(Offset offset) const;
  // Rises by one whenever records may have been cut off the end.
  uint64_t truncation_count() const { return state_.bounds.truncations; }
  // OK, or why the log failed for good.
  const absl::Status& failure() const { return state_.failure; }
  const std::string& directory() const { return state_.directory; }
  const LogConfig& config() const { return state_.config; }
  const LogRecovery& recovery() const { return recovery_; }
  // REQUIRES: the ranges of LogConfig.
  void UpdateConfig(const LogConfig& config);

  // --- Appending ---

  // Appends the pieces in order as leader of `epoch`: assigns offsets from end_offset() on, patches
  // offsets and epoch (into copies of the headers; payloads go to disk from the callers' buffers),
  // gathers the pieces in as few writes as possible. One result per piece, in order. Each piece is
  // appended as a whole or not at all; a refused piece does not affect the others. Visible to Read
  // at once; DURABLE: after a flush with target() >= the new end.
  // REQUIRES: epoch >= the latest epoch of the log.
  // ERRORS, per piece: kInvalidArgument (malformed; more than one batch or a control batch from a
  // client; larger than a segment), kDataLoss (CRC), kResourceExhausted (batch too large: see
  // IsBatchTooLarge; or no disk space: retriable), kUnavailable (the log failed). A refusal because
  // of the producer's state is a verdict, not an error.
  std::vector<absl::StatusOr<AppendResult>> AppendAsLeader(std::span<const LeaderAppend> pieces,
                                                           LeaderEpoch epoch, const AgeNow& now);
  absl::StatusOr<AppendResult> AppendAsLeader(const LeaderAppend& piece, LeaderEpoch epoch,
                                              const AgeNow& now);

  // Appends batches fetched from the leader, keeping offsets and epochs. All or nothing within one
  // segment; after an error the batches of earlier segments stay (see end_offset()). An incomplete
  // batch at the end is ignored. `max_epoch`: the epoch in which the fetch was made; batches of a
  // later epoch are refused; kNoLeaderEpoch = any. `times_right_from`: from this offset on, the
  // times in the leader's batch headers are right (late_times.h). An empty log also takes a first
  // batch that begins below its end and reaches beyond it (a log start in the middle of a batch).
  // Gaps are accepted as far as compaction() allows.
  // ERRORS: kInvalidArgument (malformed, epoch goes back or above max_epoch), kDataLoss (CRC),
  // kOutOfRange (does not begin at end_offset()), kResourceExhausted, kUnavailable.
  absl::StatusOr<AppendResult> AppendAsFollower(const SharedBytes& batches, WallMillis now,
                                                LeaderEpoch max_epoch = kNoLeaderEpoch,
                                                Offset times_right_from = Offset(0));

  // Reserves disk space for `bytes` more bytes, until the end of the segment.
  // ERRORS: kResourceExhausted (too little space), kUnavailable, else as FileSystem.
  absl::Status ReserveSpace(int64_t bytes);

  // --- Reading ---

  // Reads whole batches, `max_bytes` at most, from the batch that holds `from` on, or from the next
  // one if that batch was compacted away. All their records are below `upper` (exclusive: HW, LSO
  // or end_offset()). With `at_least_one` the first batch is returned whatever its size. The slices
  // stay readable when retention deletes their segment. A truncation below next_offset takes the
  // bytes away (the sender sees a short file) or later replaces them by others: so owners either do
  // not truncate records that others may be reading, or rely on the receiver's check of CRC and
  // epoch.
  // ERRORS: kOutOfRange if `from` is below log_start_offset() or above end_offset(); kDataLoss if
  // there is no valid batch at the position.
  absl::StatusOr<LogReadResult> Read(Offset from, Offset upper, int64_t max_bytes,
                                     bool at_least_one) const;

  // As Read, but it stops at the first batch that was not validated lately (verify_job.h).
  absl::StatusOr<LogReadResult> ReadTrusted(Offset from, Offset upper, int64_t max_bytes,
                                            bool at_least_one, MonoTime now) const;
  // The batches that were appended since the last call count as validated at `now`.
  void TrustAppended(MonoTime now) const;
  // The batches from the segment of `from` on need another verification.
  void Distrust(Offset from) const;

  // What has to come from the disk before Read(from, ..., max_bytes) can be made and sent without
  // waiting, and what is worth loading ahead (load_job.h). Run the job on the BlockingPool, pass it
  // to CompleteLoad on the loop, and ask again: the first job may load only the index. Any call
  // may come in between. REQUIRES: max_bytes > 0.
  LoadJob PrepareLoad(Offset from, int64_t max_bytes, MonoTime now) const;
  void CompleteLoad(const LoadJob& job, MonoTime now) const;

  // The first record with timestamp >= `timestamp` (and offset in [log start, upper)); nullopt if
  // there is none.
  // BLOCKS: reads and maybe decompresses one batch of a possibly cold segment.
  absl::StatusOr<std::optional<TimestampedOffset>> OffsetForTimestamp(WallMillis timestamp,
                                                                      Offset upper) const;
  // The first record with the largest timestamp of the log; nullopt in an empty log. BLOCKS: as
  // above.
  absl::StatusOr<std::optional<TimestampedOffset>> MaxTimestamp() const;

  // From which offset on the times in the batch headers are right.
  const LogTimes& times() const { return state_.times; }
  LogTimes& times() { return state_.times; }

  // --- Leader epochs ---

  // The epoch of the last record, or a later one given by AssignEpoch; nullopt if none is known.
  // For a vote, do not use this but the epoch of the last record, EpochAt(end_offset() - 1), or for
  // a log without records the epoch of the snapshot at its start.
  std::optional<LeaderEpoch> latest_epoch() const;
  // Notes that `epoch` begins at `start` (default: the end). A new leader calls it at its election,
  // before any record; after TruncateFullyAndStartAt the log's owner calls it with the epoch that
  // it knows. Older epochs are ignored. An epoch that has no record yet is lost by an unclean stop.
  void AssignEpoch(LeaderEpoch epoch);
  // Like AssignEpoch, but with a wrong start offset: only for a mutant.
  void MisassignEpoch(LeaderEpoch epoch, Offset start);
  // The largest known epoch <= `epoch` and its end (exclusive; end_offset() for the latest one).
  // For an epoch before all known ones, or above the latest: see LeaderEpochCache::EndOffsetFor.
  // ERRORS: kNotFound if `epoch` precedes every known epoch.
  absl::StatusOr<EpochEndOffset> EndOffsetFor(LeaderEpoch epoch) const;
  // The epoch of the record at `offset`; nullopt if unknown.
  std::optional<LeaderEpoch> EpochAt(Offset offset) const;
  const LeaderEpochCache& epochs() const { return state_.epochs; }

  // --- Producers and transactions ---

  const LogProducers& producers() const { return state_.producers; }
  LogProducers& producers() { return state_.producers; }
  // The log's topic was deleted and restored; in the meantime its producers may have written to
  // another topic with the same name. BLOCKS. DURABLE: when OK. ERRORS: as FileSystem; the note
  // then counts only until the log is closed.
  absl::Status NoteAbsence();
  // Aborted transactions that overlap [from, upper), by last offset.
  absl::StatusOr<std::vector<AbortedTransaction>> AbortedTransactions(Offset from,
                                                                      Offset upper) const;

  // --- Truncating and deleting ---

  // Cuts the log so that end_offset() <= `end`: a batch that holds `end` is removed as a whole.
  // Epochs, indexes, producer state, transaction index and flushed_end_offset() follow. A no-op
  // when end >= end_offset(), except that epochs that begin at or above it are forgotten. Below the
  // log start it is TruncateFullyAndStartAt(end). If the cut is in a compacted part, the state of
  // producers before it is not known: then all records are removed, and the log keeps its start
  // offset.
  // BLOCKS: syncs the cut, so that the removed records cannot come back under later ones.
  // DURABLE: when OK. ERRORS: kResourceExhausted (no space or no file descriptor for the note that
  // is written before the cut: nothing has changed), kUnavailable (the log is failed from then on;
  // IsDamage(failure()) says whether damage hid the place of the cut or the state of producers).
  absl::Status TruncateTo(Offset end);

  // Drops everything; the log then starts and ends at `offset`, without epochs, producers or
  // transactions. BLOCKS, DURABLE, ERRORS: as TruncateTo.
  absl::Status TruncateFullyAndStartAt(Offset offset);

  // Raises the log start (DeleteRecords, the leader's start, a snapshot); returns whether it moved.
  // The next DeleteOldSegments removes the segments below it. The owner writes the new log start to
  // its checkpoint (checkpointable_log_start()).
  // ERRORS: kOutOfRange if `offset` > end_offset().
  absl::StatusOr<bool> IncrementLogStartOffset(Offset offset);

  // Removes from the log the segments that `policy` does not keep, oldest first, and returns their
  // files for removal. If the active segment has to go too, a new one is begun first. Raises the
  // log start. If only the unflushed producer snapshot of the next segment knows the producers of a
  // segment, the segment stays until a flush (snapshot_pending); the owner of an idle log has to
  // start one.
  absl::StatusOr<RemovalJob> DeleteOldSegments(const RetentionPolicy& policy, const AgeNow& now);

  bool snapshot_pending() const { return !state_.snapshots.pending.empty(); }

  // Begins a new segment at end_offset(), unless the active one is empty.
  absl::Status Roll(WallMillis now);

  // --- Compaction (compaction.h) ---

  const CompactionMarks& compaction() const { return state_.marks.get(); }
  // Whether the log is worth compacting. May read the indexes of segments that are not compacted
  // yet.
  CompactionNeed NeedsCompaction(const CompactionPolicy& policy, const AgeNow& now) const;
  // Null if nothing may be compacted.
  // ERRORS: as FileSystem; kDataLoss (a transaction index).
  absl::StatusOr<std::shared_ptr<CompactionJob>> PrepareCompaction(const CompactionPolicy& policy,
                                                                   const KeyTableOptions& keys,
                                                                   const AgeNow& now) const;
  // Prepares the swap of the segment that `job` has rewritten. Run the SwapJob on the BlockingPool,
  // then pass it to CompleteSwap on the loop. Until then the log must not be truncated, flushed or
  // closed; everything else is allowed.
  // REQUIRES: no flush is under way. ERRORS: kAborted (the log was cut or replaced since), else as
  // File.
  absl::StatusOr<std::shared_ptr<SwapJob>> PrepareSwap(CompactionJob* job);
  // Takes the result of the job, and returns the old files for removal. If the job failed after it
  // had begun, the log fails for good.
  RemovalJob CompleteSwap(SwapJob* job, const absl::Status& status);
  // `job` is done, and all that it rewrote was swapped in.
  void EndCompaction(const CompactionJob& job, WallMillis now);

  // Takes the leader's compaction marks before its batches are appended: these may have gaps below
  // `gaps_to`. False if this log may still have records whose deletion markers the leader has
  // already removed: then the log has to be fetched anew from its start. `begun_since`: this log
  // was empty after that removal, and has only records of this leader. ERRORS: as File; nothing may
  // be appended then.
  absl::StatusOr<bool> FollowCompaction(Offset gaps_to, Offset purged_to, bool begun_since = false);
  // Compaction marks wait for a flush.
  bool compaction_to_flush() const {
    return state_.marks.needs_flush() && !state_.segments.empty();
  }

  // --- Scrubbing (scrub.h) ---

  // The next batches to read back, from `from` on: about `bytes`, or one larger batch. nullopt if
  // no flushed batch below `upper` is left. If the segment of `from` was removed, or a truncation
  // may have moved the place, the job starts at the beginning of that segment, or of the next
  // existing one.
  // ERRORS: as FileSystem::Open.
  absl::StatusOr<std::optional<ScrubJob>> PrepareScrub(const ScrubPlace& from, Offset upper,
                                                       int64_t bytes) const;

  // Overwrites the damaged batches at `place` with `batches`, which another replica has from
  // place.next on: as many as are needed to reach the next undamaged batch.
  // DURABLE: after a flush, or, if a file is returned, after its Sync. A flush does not depend on
  // that Sync, and its failure does not concern other records.
  // ERRORS: kAborted (the log was cut since), kFailedPrecondition (`batches` do not fit into the
  // place), kInvalidArgument and kDataLoss (`batches` are damaged themselves); nothing is changed
  // then. Else as File; the damage stays.
  absl::StatusOr<std::shared_ptr<File>> Mend(const ScrubPlace& place, std::string_view batches);

  // The place at which a scrub continues if the damage at `place` stays.
  ScrubPlace Behind(const ScrubPlace& place) const;

  // Whether `place`, from a job of this log, is still valid: the log was not cut since, and the
  // segment still exists.
  bool Holds(const ScrubPlace& place) const;

  // --- Durability ---

  // True if something waits for a flush.
  bool needs_flush() const;
  // Makes a job that flushes everything appended so far. Run it on the BlockingPool, then pass it
  // to CompleteFlush on the loop. REQUIRES: no other job of this log is under way.
  FlushJob PrepareFlush();
  // Takes the result of `job`. OK: flushed_end_offset() rises to the job's target, unless the log
  // was truncated in the meantime. After an error the log fails for good, with one exception: if
  // only the files beside the records found no space, failure() stays OK, and the flush has to be
  // repeated.
  void CompleteFlush(const FlushJob& job, const absl::Status& status);
  // The owner wrote flushed_end_offset() and checkpointable_log_start() to its checkpoints when
  // truncation_count() was `count`.
  // Removes the note that a truncation left for recovery (storage/FORMAT.md#truncation-mark), if it
  // is no longer needed.
  void RecoveryPointCheckpointed(uint64_t count);
  // PrepareFlush, Run, CompleteFlush in one. BLOCKS.
  absl::Status Flush();

  // Closes the log. `clean`: flushes, writes indexes, producer snapshot and epochs, frees reserved
  // space; the owner may then record a clean shutdown. Not clean: only stops. Nothing but
  // destruction may follow. BLOCKS if clean. REQUIRES: no flush under way.
  absl::Status Close(bool clean);

  // True for the kResourceExhausted of a batch above max_batch_bytes (never retriable), false for a
  // full disk.
  static bool IsBatchTooLarge(const absl::Status& status);

  // For the components in log/. REQUIRES: one DiskWork at a time, and no call above that changes
  // files or asks needs_flush() meanwhile.
  LogState& state() { return state_; }
  const LogState& state() const { return state_; }

 private:
  Log(FileSystem* file_system, std::string directory, const LogConfig& config)
      : state_(file_system, std::move(directory), config) {}

  LogState state_;
  LogRecovery recovery_;
};

}  // namespace quorate
