#include "metadata/partition_health.h"

#include <algorithm>

#include "metadata/config/topic_config.h"

namespace quorate {

int32_t MinInsyncReplicas(const MetadataImage& image, const std::string& topic,
                          const ConfigMap& static_broker) {
  const ResolvedConfig found = ResolveTopicConfigKey(image, topic, kNoNode, static_broker,
                                                     *FindTopicConfigKey("min.insync.replicas"));
  const bool dynamic =
      found.source != ConfigSource::kStaticBroker && found.source != ConfigSource::kDefault;
  if (dynamic || image.brokers().empty()) return std::stoi(found.value);
  int32_t smallest = INT32_MAX;
  for (const auto& [id, broker] : image.brokers()) {
    smallest = std::min(smallest, broker.min_insync_replicas);
  }
  return smallest;
}

PartitionHealth HealthOf(const PartitionState& partition, int32_t min_insync_replicas) {
  const size_t replicas = partition.replication_factor();
  const size_t in_sync = partition.isr.size();
  const size_t needed = std::min(static_cast<size_t>(std::max(min_insync_replicas, 1)), replicas);
  PartitionHealth health;
  health.offline = partition.leader == kNoNode;
  health.under_min_isr = in_sync < needed;
  health.at_min_isr = in_sync == needed;
  health.under_replicated = in_sync < replicas;
  return health;
}

}  // namespace quorate
