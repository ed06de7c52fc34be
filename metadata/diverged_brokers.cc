#include "metadata/diverged_brokers.h"

#include "absl/strings/str_format.h"
#include "metadata/deleted_topics.h"
#include "metadata/features.h"
#include "metadata/kinds.h"

namespace quorate {

std::map<NodeId, std::string> DivergedBrokers(const MetadataImage& image) {
  std::map<NodeId, std::string> brokers;
  if (FeatureLevel(image, kMetadataLevelFeature, 0) >= kQuarantineLevel) return brokers;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      for (const NodeId broker : state.recovery.diverged)
        brokers.emplace(broker, absl::StrFormat("%s/%d", topic.name, index.value()));
    }
  }
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(image)) {
    for (int index = 0; index < topic.partitions_size(); ++index) {
      for (const int32_t broker : topic.partitions(index).recovery().diverged())
        brokers.emplace(NodeId(broker), absl::StrFormat("%s/%d", topic.name(), index));
    }
  }
  return brokers;
}

}  // namespace quorate
