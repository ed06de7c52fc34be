// broker/replica/fetch/fetch_watches.h
//
// FetchWatches knows the parked fetches that wait for news of one partition, and wakes those that
// are concerned. It also tells the sessions in which the partition rests.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <utility>

#include "absl/container/btree_map.h"
#include "base/ids.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

// Names a partition's entry in a waiting fetch.
using WatchKey = std::pair<FetchId, uint32_t>;
// In place of an entry: a partition that rested in the fetch's session.
inline constexpr uint32_t kRestingEntry = std::numeric_limits<uint32_t>::max();

// The high watermark in a follower's fetch if the follower does not wait for newer ones.
inline constexpr Offset kHighWatermarkUntold{std::numeric_limits<int64_t>::max()};

// True if a follower that sent `fetch` has to learn `high_watermark`: it has records that it does
// not know to be committed.
bool LacksHighWatermark(const FetchPartition& fetch, Offset high_watermark);

class FetchWatches {
 public:
  // `wake` makes a fetch read the partition again, but not within the call.
  explicit FetchWatches(std::function<void(WatchKey)> wake) : wake_(std::move(wake)) {}

  void Add(WatchKey key, bool follower, const FetchPartition& fetch) {
    watches_[key] = {follower, fetch.fetch_offset, fetch.high_watermark};
  }
  void Remove(WatchKey key) { watches_.erase(key); }
  // The next news of any kind stirs `partition` in `session`, once.
  void AddSession(const std::shared_ptr<SessionPartitions>& session,
                  const TopicPartition& partition);

  // The log grew: wakes followers, which also take uncommitted records.
  void OnAppend();
  void OnHighWatermark(Offset high_watermark);
  // The role changed, or the like.
  void WakeAll();
  // Ends the rest of the partition in all sessions.
  void StirSessions();

 private:
  struct Watch {
    bool follower = false;
    Offset fetch_offset{0};
    Offset known_high_watermark{0};  // the follower's
  };
  struct Rest {
    std::weak_ptr<SessionPartitions> session;
    TopicPartition partition;
  };

  const std::function<void(WatchKey)> wake_;
  absl::btree_map<WatchKey, Watch> watches_;
  absl::btree_map<int32_t, Rest> rests_;  // by session id
  size_t most_rests_ = 0;                 // then those of sessions that have ended go
};

}  // namespace quorate
