// broker/replica/fetch/fetch_purgatory.h
//
// FetchPurgatory answers fetches at once, or parks them until one of exactly their partitions has
// news or their time is up. It never polls. A wake-up reads only the partition that has news, not
// the fetch's other partitions.
//
// Records that are not in memory are loaded first (cold_reads.h). Within its time, a fetch that has
// enough without them is answered without them. A consumer whose time is up, or that gave none,
// waits for them, since tools take an empty answer for the end of a partition.
//
// All fetches that are woken in one turn of the loop are handled in one posted task.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "base/guard.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_requests.h"
#include "broker/replica/timer.h"

namespace quorate {

class FetchPurgatory {
 public:
  // The partition, or null with the error's fields set in `*error`.
  using Resolver =
      std::function<Partition*(const TopicPartition& partition, FetchPartitionResult* error)>;

  FetchPurgatory(EventLoop* loop, Resolver resolver);

  // See ReplicaManager::Fetch. If a follower fetches while an older fetch of it is parked, the
  // older one is answered at once: a follower does this only to add partitions, and answers come in
  // order.
  FetchId Fetch(FetchSpec spec, FetchDone done);
  // See ReplicaManager::CancelFetch.
  void Cancel(FetchId id);
  // See ReplicaApi::CompleteFetchOf.
  void CompleteFetchOf(NodeId follower);
  // The partition watched under `key` has news.
  void Wake(WatchKey key);
  // Answers all parked fetches with the records that are in memory, as the broker stops. A
  // partition that waits for the disk gets NOT_LEADER_OR_FOLLOWER.
  void AnswerAll();

  int64_t parked_count() const { return static_cast<int64_t>(parked_.size()); }

 private:
  struct Parked {
    explicit Parked(EventLoop* loop) : timer(loop), verification_timer(loop) {}

    FetchSpec spec;
    FetchDone done;
    std::vector<PartitionRef> partitions;  // null: an error
    FetchResult result;
    int64_t bytes = 0;          // of records in result
    int64_t loading_bytes = 0;  // at most, of the entries that wait for the disk
    bool answer_now = false;
    bool is_overdue = false;      // its time is up
    std::vector<uint32_t> woken;  // indexes to read again
    Timer timer;
    int32_t verifying = 0;  // partitions
    bool may_await_verification = true;
    Timer verification_timer;
  };

  // Reads entry `index` again.
  static void Evaluate(Parked* fetch, uint32_t index);
  // Adds the entry for the next one of the spec's partitions; null: an error is its result.
  Partition* Resolve(Parked* fetch) const;
  // Reads the entries that were woken, and adds those that rested in its session and have news.
  void EvaluateWoken(FetchId id, Parked* fetch);
  static bool IsReady(const Parked& fetch);
  static bool AwaitsVerification(const Parked& fetch);
  void LimitVerificationWait(FetchId id, Parked* fetch);
  void OnTimeUp(FetchId id);
  // Answers the fetch, and counts the bytes that are sent.
  static void Finish(Parked* fetch, FetchDone done);
  void Drain();
  // Removes the fetch and answers it.
  void Answer(FetchId id, bool fail_loading = false);  // see AnswerAll
  std::unique_ptr<Parked> Take(FetchId id);

  EventLoop* const loop_;
  const Resolver resolver_;
  std::map<FetchId, std::unique_ptr<Parked>> parked_;
  std::map<NodeId, FetchId> by_follower_;  // a follower's latest parked fetch
  std::vector<FetchId> woken_;
  bool drain_posted_ = false;
  uint64_t last_id_ = 0;
  Guard guard_;
};

}  // namespace quorate
