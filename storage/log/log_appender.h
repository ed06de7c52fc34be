// storage/log/log_appender.h
//
// LogAppender appends the batches of one call to a log. On the owner's thread it checks them,
// assigns offsets and stages them; one step then reserves space and writes all that is staged.
// Readers see the batches only when that step has ended. A write that the listener defers
// (tail_buffer.h) takes no step.
//
//   Stage* --> Commit: [ reserve, note epochs, pwritev ] --> publish the end offset
//
// Producer state changes while batches are staged, so that later ones see earlier ones, and is put
// back if the write fails.
//
// Thread-compatible: lives in the DiskWork of one append.
#pragma once

#include <array>
#include <cstdint>
#include <forward_list>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/status/statusor.h"
#include "base/disk_work.h"
#include "storage/log/log_state.h"

namespace quorate {

// One append. Log documents the results and errors.
class LogAppender {
 public:
  using Results = absl::InlinedVector<absl::StatusOr<AppendResult>, 1>;

  // `log` and `pieces` outlive the work.
  static DiskWork<Results> AsLeader(LogState& log, std::span<const LeaderAppend> pieces,
                                    LeaderEpoch epoch, AgeNow now);
  static DiskWork<absl::StatusOr<AppendResult>> AsFollower(LogState& log, SharedBytes batches,
                                                           WallMillis now, LeaderEpoch max_epoch,
                                                           Offset times_right_from);
  static DiskWork<absl::Status> ReserveSpace(LogState& log, int64_t bytes);
  static bool IsBatchTooLarge(const absl::Status& status);

 private:
  // The batches that need room in the active segment.
  struct Extent {
    int64_t bytes = 0;
    size_t batches = 0;
    Offset last;
    WallMillis max_timestamp = kNoTimestamp;
  };
  using Header = std::array<char, kBatchHeaderBytes>;
  // What goes into one write at the end of the active segment. Most have one batch, or a few.
  struct Staged {
    absl::InlinedVector<std::string_view, 9> pieces;
    Header first_header;  // a patched copy
    std::forward_list<Header> later_headers;
    absl::InlinedVector<BatchFacts, 4> batches;
    std::vector<std::pair<size_t, DecidedTransaction>> decided;  // with the batch's number
    absl::InlinedVector<LogProducers::Before, 1> undo;
    absl::InlinedVector<size_t, 4> results;  // the caller's pieces that fail if this write does
    int64_t bytes = 0;
    bool may_be_deferred = true;

    void Clear();
  };

  // `results`: of a leader's pieces; null for a follower.
  LogAppender(LogState& log, WallMillis now, Results* results)
      : log_(log), now_(now), results_(results), next_(log.bounds.end) {}

  // Returns the batches to append; none if `result` has another verdict than kAccept.
  absl::StatusOr<BatchViews> Judge(const LeaderAppend& piece, size_t index, AppendResult* result);
  absl::StatusOr<bool> AcceptProducers(const BatchViews& batches, const LeaderAppend& piece,
                                       size_t index, AppendResult* result);
  void StageLeaderBatch(const RecordBatchView& batch, const LeaderAppend& piece, LeaderEpoch epoch);
  // Returns the whole batch at the start of `bytes`, if it may follow one of `last_epoch`.
  absl::StatusOr<std::optional<RecordBatchView>> NextFollowerBatch(std::string_view bytes,
                                                                   LeaderEpoch last_epoch,
                                                                   LeaderEpoch max_epoch) const;
  absl::Status CheckFollows(Offset base) const;
  // Lets an empty log begin at `base`, below its start.
  DiskWork<absl::Status> RestartAt(Offset base);
  void StageFollowerBatch(const RecordBatchView& batch, AppendResult* result);
  void StageProducer(const RecordBatchView& batch, Offset base, WallMillis timestamp,
                     uint64_t connection);

  // How long after a segment's first record the next segment begins, ms.
  int64_t LifeOf(Offset segment) const;
  // REQUIRES: the log has a segment.
  bool MustRoll(const Extent& extent, const AgeNow& now) const;
  // Creates the first segment, or commits and rolls.
  DiskWork<absl::Status> MakeRoom();
  // Writes what is staged, and publishes it.
  DiskWork<absl::Status> Commit();
  // Leaves what is staged to the listener and the log's tail, if that needs no other change on the
  // disk and the listener agrees.
  bool MaybeDefer();
  SegmentWrite StagedWrite() const;
  // The epochs to note before the write; nullopt if the note has them.
  std::optional<LeaderEpochCache> EpochsToNote() const;
  void Publish();
  void Undo(const absl::Status& why);

  LogState& log_;
  const WallMillis now_;
  Results* const results_;
  Offset next_;  // of the next record
  Staged staged_;
};

}  // namespace quorate
