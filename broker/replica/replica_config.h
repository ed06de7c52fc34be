// broker/replica/replica_config.h
//
// ReplicaConfig: the topic's settings, in the form that replication and the log use.
//
// Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string_view>

#include "base/ids.h"
#include "broker/replica/leader/batch_intake.h"
#include "metadata/metadata_image.h"
#include "storage/log_types.h"

namespace quorate {

// The partitions of a topic whose replicas on this broker are named by a list of throttled ones.
class ThrottledPartitions {
 public:
  ThrottledPartitions() = default;
  // `list`: a valid value of leader.replication.throttled.replicas.
  ThrottledPartitions(std::string_view list, NodeId broker);

  bool Has(PartitionIndex partition) const {
    return all_ || (some_ != nullptr && some_->contains(partition.value()));
  }
  bool operator==(const ThrottledPartitions& other) const {
    return all_ == other.all_ &&
           (some_ && other.some_ ? *some_ == *other.some_ : some_ == other.some_);
  }

 private:
  bool all_ = false;
  // Shared, as each partition has a copy of its topic's config.
  std::shared_ptr<const std::set<int64_t>> some_;
};

struct ReplicaConfig {
  LogConfig log;
  bool deletes = true;                         // the policy allows to delete old records
  int64_t retention_ms = -1;                   // -1 = for ever, or not by deletion
  int64_t retention_bytes = -1;                // -1 = all
  std::optional<CompactionPolicy> compaction;  // nullopt: every record stays
  bool cleanup_paused = false;                 // neither retention nor compaction removes records
  int32_t min_isr = 1;
  bool closed = false;  // clients' records are refused
  // Durability level: true = flush-before-ack, false = os.
  bool flush_before_ack = true;
  // At `os`: if this many records are not flushed after an append, the append is answered after a
  // flush. No record stays unflushed for longer than flush_ms.
  int64_t flush_messages = INT64_MAX;
  int64_t flush_ms = INT64_MAX;
  IntakeRules intake;
  ThrottledPartitions throttled_as_leader;
  ThrottledPartitions throttled_as_follower;

  bool operator==(const ReplicaConfig&) const = default;
};

ReplicaConfig ResolveReplicaConfig(const MetadataImage& image, std::string_view topic,
                                   NodeId broker, const ConfigMap& static_config,
                                   int64_t preallocate_bytes);

}  // namespace quorate
