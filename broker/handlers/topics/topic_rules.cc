#include "broker/handlers/topics/topic_rules.h"

#include "base/metadata_topic.h"
#include "metadata/partition_recovery.h"
#include "metadata/topic_name.h"

namespace quorate {

using kafka::KafkaError;

bool IsValidTopicName(std::string_view name) {
  return name != kMetadataTopic && TopicNameFault(name).empty();
}

const BrokerListener* LiveListener(const MetadataImage& image, NodeId broker,
                                   std::string_view listener) {
  const BrokerImage* found = image.FindBroker(broker);
  if (found == nullptr || found->fenced) return nullptr;
  return found->FindListener(listener);
}

NodeId AdminTarget(const MetadataImage& image, NodeId self, std::string_view listener) {
  if (LiveListener(image, self, listener) != nullptr) return self;
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker.fenced && broker.FindListener(listener) != nullptr) return id;
  }
  return kNoNode;
}

std::vector<int32_t> OfflineReplicas(const MetadataImage& image, const PartitionState& partition) {
  std::vector<int32_t> out;
  for (NodeId id : partition.replicas) {
    const BrokerImage* const broker = image.FindBroker(id);
    const bool is_there = broker != nullptr && !broker->fenced &&
                          broker->HasDirectoryOf(partition) && !IsUnreadableOn(*broker, partition);
    if (!is_there) out.push_back(id.value());
  }
  return out;
}

LeaderView LeaderFor(const MetadataImage& image, const PartitionState& partition,
                     std::string_view listener) {
  const BrokerImage* leader =
      partition.leader == kNoNode ? nullptr : image.FindBroker(partition.leader);
  if (leader == nullptr || leader->fenced) return {KafkaError::kLeaderNotAvailable, kNoNode};
  if (leader->FindListener(listener) == nullptr) return {KafkaError::kListenerNotFound, kNoNode};
  return {KafkaError::kNone, partition.leader};
}

std::optional<std::string> RackOf(const BrokerImage& broker) {
  if (broker.rack.empty()) return std::nullopt;
  return broker.rack;
}

}  // namespace quorate
