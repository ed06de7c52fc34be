// broker/group/consumer_options.h
//
// The settings of consumer groups (KIP-848): the broker's, and those that result for one group.
//
// Values.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "broker/coordinator/bug_switches.h"
#include "broker/group/group.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The broker's group.consumer.* settings.
struct ConsumerGroupOptions {
  bool enabled = true;      // group.coordinator.rebalance.protocols
  bool may_upgrade = true;  // group.consumer.migration.policy
  bool may_downgrade = true;
  std::vector<std::string> assignors = {"uniform", "range"};  // not empty; the first is the default
  bool offload_assignor = true;
  size_t max_size = INT32_MAX;
  Micros session_timeout = std::chrono::seconds(45);
  Micros min_session_timeout = std::chrono::seconds(45);
  Micros max_session_timeout = std::chrono::seconds(60);
  Micros heartbeat_interval = std::chrono::seconds(5);
  Micros min_heartbeat_interval = std::chrono::seconds(5);
  Micros max_heartbeat_interval = std::chrono::seconds(15);
  Micros assignment_interval = std::chrono::seconds(1);
  Micros min_assignment_interval{0};
  Micros max_assignment_interval = std::chrono::seconds(15);
  Micros regex_refresh_interval = std::chrono::minutes(10);
};

// The broker's defaults, overridden by a group's configs within the broker's bounds.
struct ConsumerTimings {
  Micros session_timeout{0};
  Micros heartbeat_interval{0};
  Micros assignment_interval{0};
};
ConsumerTimings TimingsFor(const ConsumerGroupOptions& options, const MetadataImage& image,
                           std::string_view group_id);

// What a consumer group knows of the world during one call. No pointer is null.
struct ConsumerContext {
  GroupTime time;
  ImagePtr image;
  uint64_t topics_version = 1;  // rises when a topic is created, deleted, renamed or resized
  ConsumerTimings timings;
  size_t batch_bytes_max = 0;  // for the records of one append, as BatchBytesOf counts them
  const ConsumerGroupOptions* options = nullptr;
  const GroupLimits* classic_limits = nullptr;
  CoordinatorBugSwitches bugs;
};

}  // namespace quorate
