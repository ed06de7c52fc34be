// broker/replica/partition/partition_reads.h
//
// PartitionReads serves the fetches and offset lookups of one replica, and tracks the fetches that
// wait for it. The leader serves them. A follower serves consumers while it is in sync (KIP-392),
// and tools and repairs that ask for any replica.
//
//   Admit --> ReadFor --> (watches --> ReadFor)* --> CountRead, LetRest
//
// Thread-compatible: owned by a Partition, in every role.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "broker/replica/fetch/cold_reads.h"
#include "broker/replica/fetch/fetch_watches.h"
#include "broker/replica/fetch/quarantined_reads.h"
#include "broker/replica/fetch/verified_reads.h"
#include "broker/replica/leader/leader_role.h"

namespace quorate {

class Partition;
class Throttle;

// The read path of a Partition.
class PartitionReads {
 public:
  // `partition` owns this object, and keeps the other arguments alive.
  PartitionReads(PartitionEnv* env, Partition& partition, LogHandle& handle, TopicTraffic* traffic);

  // Checks whether the partition may serve `fetch`. For a follower, its fetch offset acknowledges
  // the records below. Call it once per request, before ReadFor.
  void Admit(const FetchSpec& spec, const FetchPartition& fetch);
  struct ReadLimit {
    int64_t max_bytes = 0;
    bool at_least_one = false;  // one batch, whatever its size
    bool may_load = true;       // records that are not in memory
  };
  // The present result for `fetch`. Sets `answer_now` if the fetch must not wait any longer:
  // because of an error, a divergence, or a new high watermark.
  FetchPartitionResult ReadFor(const FetchSpec& spec, const FetchPartition& fetch, ReadLimit limit,
                               bool* answer_now);
  // If `result`, for `fetch`, is still right and there is nothing more to read, sets `is_quiet`
  // and has the next news told to the session. REQUIRES: `spec` has one.
  void LetRest(const FetchSpec& spec, const FetchPartition& fetch, FetchPartitionResult* result);
  // Counts a fetch whose response has `result`.
  void CountRead(const FetchSpec& spec, const FetchPartitionResult& result);
  void CountDelivered(int64_t bytes, int64_t records);
  // Reads outside a fetch, in any role. See ReplicaManager::ReadVerified.
  using ReadDone = absl::AnyInvocable<void(absl::StatusOr<LogReadResult>)>;
  void ReadVerified(const VerifiedReads::Request& request, ReadDone done);
  bool MayTrust(Offset offset) const { return verified_reads_.MayTrust(offset); }
  void OnRepaired() { verified_reads_.OnRepaired(); }
  // Committed records are about to be removed: those that consumers have yet to get are not sent.
  void RevokeRecords();
  // The delayed fetches. FetchPurgatory::Wake is called when ReadFor may have a new result for one.
  FetchWatches& watches() { return watches_; }

  // `done` runs within the call, with two exceptions. A lookup by timestamp runs on the read pool.
  // The end of the log has to be above all acknowledged records, including those with acks=1, so it
  // may wait a short time for the high watermark.
  void FindOffset(const ListOffsetsQuery& query, OffsetDone done);
  // The result for `query` in the current state. `found`: by a lookup of its timestamp.
  using Found = absl::StatusOr<std::optional<TimestampedOffset>>;
  ListOffsetsOutcome OffsetFor(const ListOffsetsQuery& query,
                               const Found& found = std::nullopt) const;
  EpochEndOutcome EndOffsetFor(const EpochEndQuery& query) const;

 private:
  const Log* log() const { return handle_.log(); }
  absl::Status CheckLookup(const ListOffsetsQuery& query) const;
  absl::Status CheckFetch(const FetchSpec& spec, const FetchPartition& fetch) const;
  // Returns `result` with the error `why`, and with the leader if the fetcher should go there.
  FetchPartitionResult Reject(const FetchSpec& spec, const FetchPartition& fetch, absl::Status why,
                              FetchPartitionResult result) const;
  // Whether this replica is a follower in the ISR that has compared its log with its leader's, and
  // still hears from that leader.
  bool IsInSyncFollower() const;
  // Whether such a follower has the offset of a consumer's `fetch`. Only the leader may tell a
  // consumer that its offset is wrong, since the consumer then resets its position.
  bool ServesAsFollower(const FetchSpec& spec, const FetchPartition& fetch) const;
  // The follower to which this leader sends the consumer; kNoNode: it serves the consumer itself.
  NodeId RedirectFor(const FetchSpec& spec, const FetchPartition& fetch);
  // The exclusive end of the records that the fetcher may get.
  Offset VisibleEnd(const FetchSpec& spec, const FetchPartitionResult& result) const;
  // Adds the batches in [from, upper) to `result`, unless a throttle holds them back, or they are
  // not in memory or not verified yet.
  absl::Status ReadRecords(const FetchSpec& spec, Offset from, Offset upper, ReadLimit limit,
                           FetchPartitionResult* result);
  // For a repair of the leader's batch that this follower lacks, because its log was replaced.
  void ReadQuarantined(const FetchPartition& fetch, FetchPartitionResult* result);
  // The throttle that records for this follower have to pass; null: none.
  Throttle* ThrottleFor(NodeId follower) const;
  // Wakes the delayed fetches when `throttle` is free.
  void WaitFor(Throttle* throttle);
  // Whether a follower outside the ISR lacks this leader's oldest records. It has to copy the log
  // again before it joins, because as a later leader it would make the others delete them.
  bool StartsTooLate(const FetchSpec& spec, const FetchPartition& fetch) const;
  std::optional<EpochEndOffset> Divergence(const FetchSpec& spec,
                                           const FetchPartition& fetch) const;

  PartitionEnv* const env_;
  Partition& partition_;
  const LogHandle& handle_;
  LeaderRole& leading_;
  TopicTraffic* const traffic_;
  FetchWatches watches_;
  ColdReads cold_reads_;
  VerifiedReads verified_reads_;
  std::unique_ptr<QuarantinedReads> quarantined_;  // null until a repair asks
  std::shared_ptr<std::atomic<bool>> revoked_;  // in the slices of consumers; null until one reads
  bool waits_for_throttle_ = false;
};

}  // namespace quorate
