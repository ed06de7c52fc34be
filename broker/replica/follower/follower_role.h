// broker/replica/follower/follower_role.h
//
// FollowerRole is the side of one replica that faces its ReplicaFetcher. It says what to fetch, and
// applies the leader's responses to the log.
//
//   NextFetch --> HandleResponse --> the records are appended --> AfterWrite --> AfterFlush
//                               '--> the logs diverge: the replica is Truncating
//
// It acts only while the replica is Following. In any other state it fetches nothing and drops all
// responses, as it drops those to a fetch of an earlier leader epoch or another offset.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "broker/replica/follower/follower_progress.h"

namespace quorate {

class Partition;
class Throttle;

// The leader's response to the fetch of one partition.
struct LeaderResponse {
  absl::Status status;  // the response's error code
  Offset high_watermark = kNoOffset;
  Offset log_start_offset = kNoOffset;
  std::optional<EpochEndOffset> diverging;
  SharedBytes records;
  Offset times_right_from{INT64_MAX};  // LogTimes::right_from() of the leader
  Offset gaps_to{0};                   // and from its Log::compaction()
  Offset purged_to{0};
  Offset compacted_to{0};
  SharedBytes trimmed_producers;  // see FetchPartitionResult
};

// The replication of a Partition from its leader.
class FollowerRole {
 public:
  enum class Result {
    kApplied,  // The response was applied, or rightly dropped.
    kRetry,    // The next fetch of this partition has to wait for a backoff.
  };
  using Done = absl::AnyInvocable<void(Result)>;

  // `partition` owns this object, and keeps the other arguments alive.
  FollowerRole(PartitionEnv* env, Partition& partition, LogHandle& handle);

  // True if a write has to end, or the WAL has to make room, before NextFetch may be called.
  bool MustAwaitWrite() const;
  // Runs `done` when that has happened. REQUIRES: MustAwaitWrite().
  void AfterWrite(Task done);
  // True if some records are not yet stored as the durability level asks.
  bool MustFlush() const;
  // Runs `done` when more of them may be stored. It replaces the task of an earlier call.
  // REQUIRES: MustFlush().
  void AfterFlush(Task done);
  // More records are durable, or no more can become so.
  void MaybeResumeFetch();
  // Ends the wait of AfterFlush.
  void ResumeFetch() {
    if (after_flush_) std::exchange(after_flush_, nullptr)();
  }
  // nullopt if the replica may not fetch now.
  std::optional<FetchPartition> NextFetch() const;
  // The throttle that the next fetch has to pass; null: none.
  Throttle* FetchThrottle() const;
  // Applies the response between two writes. `done` runs once its records are written, perhaps
  // within the call.
  void HandleResponse(const FetchPartition& fetch, const LeaderResponse& response, Done done);

  FollowerProgress& progress() { return progress_; }

 private:
  const Log* log() const { return handle_.log(); }
  bool MayFetch() const;
  // Returns nullopt if the response continues the log, and its records and offsets are to be taken.
  std::optional<Result> CheckResponse(const FetchPartition& fetch, const LeaderResponse& response);
  // Handles the response to a poll of the leader's log start offset (FollowerProgress::AllowPoll).
  Result HandlePollResponse(const LeaderResponse& response);
  Result HandleDivergence(const EpochEndOffset& leaders);
  Result HandleOutOfRange(const LeaderResponse& response);
  void AppendRecords(const LeaderResponse& response, Done done);
  // `appended` is nullopt if the leader has removed tombstones whose records this log may have.
  Result OnAppended(const LeaderResponse& response, LeaderEpoch epoch,
                    const std::optional<absl::StatusOr<AppendResult>>& appended);
  void FollowOffsets(const LeaderResponse& response);
  // Deletes the records that the leader has deleted, whose log begins at `leaders`.
  void FollowLogStart(Offset leaders);
  // Quarantines the log, and returns true, if it may have lost records below the leader's log
  // start, where the two can no longer be compared.
  bool QuarantineIfIncomparable(Offset leaders_start);
  Result Truncate(const replica::Truncating& truncation);

  PartitionEnv* const env_;
  Partition& partition_;
  LogHandle& handle_;
  FollowerProgress progress_;
  Task after_flush_;  // of AfterFlush
};

}  // namespace quorate
