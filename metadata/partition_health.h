// metadata/partition_health.h
//
// The health of a partition, by its state in the metadata. Only this file defines
// "under-replicated" and similar terms; the names are those of Apache Kafka's tools and metrics.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>

#include "metadata/metadata_image.h"

namespace quorate {

// How many replicas have to be in sync so that a record of the topic is acknowledged with acks=all.
// If the value comes only from configuration files (`static_broker`: this node's), it is the
// smallest value of all brokers.
int32_t MinInsyncReplicas(const MetadataImage& image, const std::string& topic,
                          const ConfigMap& static_broker);

struct PartitionHealth {
  bool offline = false;           // it has no leader: it can be neither read nor written
  bool under_min_isr = false;     // acks=all is refused
  bool at_min_isr = false;        // one more replica out of sync, and acks=all is refused
  bool under_replicated = false;  // fewer are in sync than it has, without those that are coming

  bool ok() const { return !offline && !under_min_isr && !under_replicated; }
  bool operator==(const PartitionHealth&) const = default;
};

// `min_insync_replicas`: that of its topic; at most the number of the partition's replicas counts.
PartitionHealth HealthOf(const PartitionState& partition, int32_t min_insync_replicas);

// After a rescue of the metadata (node/rescue/rescue.h), and in an unclean election, nobody knows
// who is in sync: the partition has no leader until its replicas have reported their log ends.
inline bool AwaitsLogs(const PartitionState& state) {
  return state.leader_recovering && state.leader == kNoNode && state.isr.empty() &&
         state.elr.empty() && state.last_known_elr.empty();
}

}  // namespace quorate
