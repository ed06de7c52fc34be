#include "metadata/deleted_topics.h"

#include <algorithm>
#include <utility>

#include "metadata/kinds.h"

namespace quorate {

std::vector<pb::DeletedTopicRecord> DeletedTopics(const MetadataImage& image) {
  constexpr int kKind = pb::MetadataRecord::kDeletedTopic;
  std::vector<pb::DeletedTopicRecord> topics;
  for (auto it = image.entries().LowerBound(EntryKey{kKind, ""});
       it != image.entries().end() && it->first.kind == kKind; ++it) {
    pb::MetadataRecord record = ParseEntry(it->second);
    topics.push_back(std::move(*record.mutable_deleted_topic()));
  }
  return topics;
}

bool IsDeletedTopic(const MetadataImage& image, const Uuid& id) {
  return !id.is_zero() && !image.entries().empty() &&
         image.entries().contains(EntryKey{pb::MetadataRecord::kDeletedTopic, id.ToString()});
}

std::map<std::string, LeaderEpoch> LastEpochsOfDeleted(const MetadataImage& image) {
  std::map<std::string, LeaderEpoch> epochs;
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(image)) {
    LeaderEpoch& last = epochs[topic.name()];
    for (const auto& partition : topic.partitions()) {
      last = std::max(last, LeaderEpoch(partition.leader_epoch()));
    }
  }
  return epochs;
}

bool TouchesDeletedTopics(const MetadataDelta& delta) {
  return delta.TouchesKind(pb::MetadataRecord::kDeletedTopic);
}

}  // namespace quorate
