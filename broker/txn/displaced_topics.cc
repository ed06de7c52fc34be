#include "broker/txn/displaced_topics.h"

#include "base/check.h"
#include "metadata/deleted_topics.h"

namespace quorate {

void DisplacedTopics::OnImage(const MetadataImage& image, const MetadataDelta& delta,
                              WallMillis now) {
  if (!delta.topics_deleted.empty()) {
    std::erase_if(known_since_,
                  [&](const auto& known) { return image.FindTopicByName(known.first) == nullptr; });
  }
  for (const Uuid& id : delta.topics_created) {
    const TopicImage* const topic = image.FindTopic(id);
    QCHECK(topic != nullptr);
    if (topic->name.find(kDisplacedSuffix) != std::string::npos) known_since_[topic->name] = now;
  }
}

std::vector<TransactionPartition> DisplacedTopics::PartitionsFor(
    const MetadataImage& image, const TransactionPartition& partition, WallMillis began_at) const {
  std::vector<TransactionPartition> found;
  if (known_since_.empty()) return found;
  const std::string base = DisplacedNameOf(partition.topic);
  for (auto it = known_since_.lower_bound(base);
       it != known_since_.end() && it->first.starts_with(base); ++it) {
    const auto& [name, since] = *it;
    const TopicImage* const topic = image.FindTopicByName(name);
    if (topic == nullptr || !MayHaveMadeWayFor(name, partition.topic)) continue;
    const PartitionState* const state = topic->FindPartition(PartitionIndex(partition.partition));
    // A later transaction hardly has records there, so it does not wait for a leader.
    const WallMillis latest =
        state != nullptr && state->leader != kNoNode ? since + lag_.count() : since;
    if (state != nullptr && began_at <= latest) found.push_back({name, partition.partition});
  }
  return found;
}

}  // namespace quorate
