// broker/replica/fetch/redirects.h
//
// Redirects decides whether a leader sends a consumer to a follower once more. A follower can be in
// the ISR and still of no use: the consumer cannot reach it, or it has lost contact with the
// leader. The consumer would then go back and forth without reading.
//
//   redirected --returns without progress, twice--> kept for 10 s --> redirected
//                                                   (doubles each time, up to 5 min)
//
// Pure. Source: KIP-392.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "base/clock.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

// The consumers that a broker has sent to followers, for all of its partitions.
class Redirects {
 public:
  static constexpr Micros kMinHold = std::chrono::seconds(10);
  static constexpr Micros kMaxHold = std::chrono::minutes(5);
  // Clients ask the leader again every five minutes. An entry that is unused for this long belongs
  // to a closed connection, and is dropped.
  static constexpr Micros kMaxIdle = 2 * kMaxHold;
  // At this size all entries are dropped, which costs a stuck consumer two more redirects.
  static constexpr size_t kMaxEntries = 100'000;

  // Returns true, and notes the redirect, unless the leader has to serve this consumer itself.
  bool Allow(uint64_t connection, const FetchPartition& fetch, Offset high_watermark, MonoTime now);
  size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    Offset offset = kNoOffset;  // of the last redirect; kNoOffset: the consumer was kept since
    MonoTime sent_at;
    int returns = 0;  // without progress, in a row
    Micros hold{0};   // the last one
    MonoTime kept_until;
  };

  std::map<std::pair<uint64_t, TopicPartition>, Entry> entries_;
  MonoTime next_sweep_;
};

// Sends a consumer that names a rack back to `leader`, from a broker that does not lead and has
// set an error in `result`. Several clients ignore the error alone, and keep asking the follower.
// Some ignore a preferred replica beside an error, so that is cleared if the consumer has shown
// that it knows the leader.
void RedirectToLeader(const FetchSpec& spec, const FetchPartition& fetch, LeaderHint leader,
                      FetchPartitionResult* result);

}  // namespace quorate
