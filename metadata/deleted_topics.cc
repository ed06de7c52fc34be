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

std::string DisplacedNameOf(std::string_view name) {
  constexpr size_t kLongest = 249 - 24;
  return std::string(name.substr(0, kLongest)) + kDisplacedSuffix;
}

bool MayHaveMadeWayFor(std::string_view displaced, std::string_view name) {
  const std::string base = DisplacedNameOf(name);
  if (!displaced.starts_with(base)) return false;
  const std::string_view number = displaced.substr(base.size());
  return number.empty() || (number.size() > 1 && number[0] == '-' &&
                            number.find_first_not_of("0123456789", 1) == std::string_view::npos);
}

}  // namespace quorate
