#include "broker/replica/follower/move_speed.h"

#include <algorithm>
#include <utility>

namespace quorate {

void MoveSpeed::Count(const Copying& copying, int sign) {
  const auto add = [sign](auto& counts, auto key) {
    if ((counts[key] += sign) == 0) counts.erase(key);
  };
  for (const NodeId broker : copying.brokers) add(by_broker_, broker);
  add(by_speed_, copying.bytes_per_second);
}

void MoveSpeed::Follow(const MetadataImage& image, const MetadataDelta& delta) {
  for (const Uuid& topic : delta.topics_deleted) {
    auto it = moves_.lower_bound({topic, PartitionIndex(0)});
    for (; it != moves_.end() && it->first.topic_id == topic; it = moves_.erase(it)) {
      Count(it->second, -1);
    }
  }
  for (const TopicPartition& id : delta.partitions) {
    if (const auto old = moves_.extract(id); !old.empty()) Count(old.mapped(), -1);
    const PartitionState* const state = image.FindPartition(id);
    if (state == nullptr || state->move.bytes_per_second == 0 || state->leader == kNoNode) continue;
    Copying copying{Without(state->move.adding, state->isr), state->move.bytes_per_second};
    if (copying.brokers.empty()) continue;
    Count(copying, 1);
    moves_.emplace(id, std::move(copying));
  }
  const auto up = std::count_if(by_broker_.begin(), by_broker_.end(),
                                [&image](const auto& one) { return image.IsUnfenced(one.first); });
  share_ = by_speed_.empty() ? INT64_MAX : by_speed_.begin()->first / std::max<int64_t>(up, 1);
}

}  // namespace quorate
