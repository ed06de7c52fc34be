// broker/replica/fetch/session_partitions.h
//
// SessionPartitions has the partitions of one fetch session. A request reads only those that are
// awake, so it costs what has changed, however many there are.
//
//   awake ---- an answer had nothing to tell of it, and it is quiet -----> resting
//         <--- Stir: it has news; Set: the fetcher asks anew; WakeAll ----
//
// FetchSessionCache owns it. FetchPurgatory has each quiet partition call Stir at its next news
// (FetchWatches), and adds what is stirred to the request that waits.
//
// Thread-compatible: used on the data loop.
#pragma once

#include <cstdint>
#include <list>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "base/ids.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

class SessionPartitions {
 public:
  explicit SessionPartitions(int32_t session_id) : session_id_(session_id) {}
  int32_t session_id() const { return session_id_; }

  // --- For FetchSessionCache ---

  void Set(const FetchPartition& request);
  void Forget(const TopicPartition& partition);
  bool empty() const { return index_.empty(); }
  void WakeAll();
  // Those that are awake, in serving order. No earlier request is the waiter any more.
  std::vector<FetchPartition> BeginRequest();
  // Remembers an answer, and returns whether the fetcher has to hear of it: see
  // FetchSessionCache::Finish. `is_latest`: no other request has begun since its own.
  bool Note(const FetchPartitionResult& answer, bool is_latest);

  // --- For FetchPurgatory and FetchWatches ---

  // The partition is quiet. True if the caller has to see to it that its next news calls Stir.
  bool Arm(const TopicPartition& partition);
  // Returns the parked fetch that has to hear of it; kNone: there is none.
  FetchId Stir(const TopicPartition& partition);
  FetchId waiter() const { return waiter_; }
  void set_waiter(FetchId fetch) { waiter_ = fetch; }
  // Those that were resting when the latest request began, and have had news since.
  bool has_stirred() const { return !stirred_.empty(); }
  std::vector<FetchPartition> TakeStirred() { return std::exchange(stirred_, {}); }

 private:
  struct Cached {
    FetchPartition request;
    // As last answered; kNoOffset: nothing, or an error.
    Offset high_watermark = kNoOffset;
    Offset log_start_offset = kNoOffset;
    bool is_armed = false;
    bool rests = false;  // only if it is armed
  };
  using Place = std::list<Cached>::iterator;

  // To the end of the one list, or of the other.
  void Move(Place place, bool rests);

  const int32_t session_id_;
  std::list<Cached> awake_;  // in serving order
  std::list<Cached> resting_;
  absl::flat_hash_map<TopicPartition, Place> index_;
  std::vector<FetchPartition> stirred_;
  FetchId waiter_ = FetchId::kNone;
};

}  // namespace quorate
