// broker/share/share_state.h
//
// The stored state of a share partition: what one share group has done with one partition.
//
//   offsets   0 .. 9    10 11 12 13      14 15     16 ..
//             done      acknowledged     available, delivered twice     never stored: available
//                       ^ start
//
// Pure. Source: KIP-932.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"
#include "broker/share/log_history.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Names a share partition.
struct ShareKey {
  std::string group;
  TopicPartition partition;

  // "group:topicId:partition", whose hash selects the share coordinator.
  std::string ToString() const;
  auto operator<=>(const ShareKey&) const = default;
};

// As in Kafka, which expects a UUID.
inline bool IsValidShareMemberId(const std::string& id) { return !id.empty() && id.size() <= 36; }

// The values are stored; kAcquired never is.
enum class DeliveryState : int8_t {
  kAvailable = 0,
  kAcquired = 1,
  kAcknowledged = 2,
  kArchived = 4,
};
constexpr bool IsFinal(DeliveryState state) { return state >= DeliveryState::kAcknowledged; }

// Records in the same state.
struct ShareBatch {
  int64_t first = 0;
  int64_t last = 0;  // inclusive
  DeliveryState state = DeliveryState::kAvailable;
  int16_t deliveries = 0;
  bool operator==(const ShareBatch&) const = default;
};

// What a share coordinator stores for one key.
struct ShareState {
  int32_t state_epoch = 0;                    // rises when the offsets are reset; 0: no state
  LeaderEpoch leader_epoch = kNoLeaderEpoch;  // of the last leader that read it
  int64_t start = -1;                         // -1: share.auto.offset.reset decides
  std::vector<ShareBatch> batches = {};       // sorted, disjoint, and none below `start`
  // Of the last leader that read it, or else of the leader at the reset. Empty in Kafka's
  // records.
  LogHistory history = {};

  // Adds a change. The start only rises, and a record only gains deliveries or becomes final, so a
  // change that comes twice or late undoes nothing.
  void Merge(int64_t new_start, const std::vector<ShareBatch>& changes);
  // Forgets what it says about offsets from `end` on.
  void CutAt(int64_t end);
  // The final records from `start` on, at most INT32_MAX.
  int32_t CompleteCount() const;
  bool operator==(const ShareState&) const = default;
};

// Convert from and to Kafka's arrays of state batches.
template <typename Wire>
std::vector<ShareBatch> FromWireBatches(const std::vector<Wire>& wire) {
  std::vector<ShareBatch> batches;
  batches.reserve(wire.size());
  for (const Wire& one : wire) {
    // Kafka's state 3 is on its way to a dead-letter topic.
    const DeliveryState state = one.delivery_state < 2    ? DeliveryState::kAvailable
                                : one.delivery_state == 2 ? DeliveryState::kAcknowledged
                                                          : DeliveryState::kArchived;
    batches.push_back({one.first_offset, one.last_offset, state, one.delivery_count});
  }
  return batches;
}
template <typename Wire>
void ToWireBatches(const std::vector<ShareBatch>& batches, std::vector<Wire>* wire) {
  for (const ShareBatch& one : batches)
    wire->push_back({one.first, one.last, static_cast<int8_t>(one.state), one.deliveries});
}

}  // namespace quorate
