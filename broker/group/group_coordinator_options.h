// broker/group/group_coordinator_options.h
//
// What a GroupCoordinator and its parts get at their construction.
//
// Values.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "base/blocking_pool.h"
#include "base/random.h"
#include "broker/control/image_view.h"
#include "broker/coordinator/coordinator_log.h"
#include "broker/group/consumer_options.h"
#include "metadata/internal_topics.h"

namespace quorate {

// The coordinator's settings.
struct GroupCoordinatorOptions {
  GroupLimits limits;
  ConsumerGroupOptions consumers;
  size_t offset_metadata_max_bytes = 4096;                   // offset.metadata.max.bytes
  Micros offsets_retention = std::chrono::hours(24 * 7);     // offsets.retention.minutes
  Micros offsets_check_interval = std::chrono::minutes(10);  // offsets.retention.check.interval.ms
  int32_t topic_partitions = 50;                             // offsets.topic.num.partitions
  int16_t topic_replication_factor = 3;                      // offsets.topic.replication.factor
  CoordinatorLogOptions log{.topic = std::string(kOffsetsTopic)};
};

// All pointers outlive the coordinator.
struct GroupCoordinatorEnv {
  EventLoop* loop = nullptr;
  Random* random = nullptr;
  TopicLog* log = nullptr;  // of kOffsetsTopic
  ImageView* images = nullptr;
  // Gets the reason of each rebalance, and must not call back. May be empty.
  std::function<void(const GroupEvent& event)> on_event = nullptr;
  BlockingPool* pool = nullptr;  // for the assignors and patterns of consumer groups
  // With these, the image gives the configs of kOffsetsTopic.
  NodeId node_id = kNoNode;
  ConfigMap static_configs = {};
};

}  // namespace quorate
