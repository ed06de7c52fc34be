// broker/share/share_options.h
//
// The settings of share groups and of the share coordinator.
//
// Values.
#pragma once

#include <chrono>
#include <cstdint>

#include "broker/group/consumer_options.h"

namespace quorate {

// The broker's group.share.* settings.
struct ShareGroupOptions : MemberOptions {
  ShareGroupOptions() { max_size = 200; }

  Micros initialize_retry_interval = std::chrono::seconds(30);
  Micros lock_duration = std::chrono::seconds(30);
  Micros min_lock_duration = std::chrono::seconds(15);
  Micros max_lock_duration = std::chrono::seconds(60);
  int32_t delivery_limit = 5;
  int32_t min_delivery_limit = 2;
  int32_t max_delivery_limit = 10;
  int32_t max_locks = 2000;  // of one share partition
  int32_t min_max_locks = 100;
  int32_t max_max_locks = 4000;
  size_t max_sessions = 2000;
};

// The broker's share.coordinator.* settings.
struct ShareStateOptions {
  int32_t topic_partitions = 50;
  int16_t topic_replication_factor = 3;
  int16_t topic_min_isr = 2;
  int32_t topic_segment_bytes = 100 << 20;
  int32_t updates_per_snapshot = 500;
  Micros prune_interval = std::chrono::minutes(5);
  Micros cold_snapshot_interval = std::chrono::minutes(5);
  Micros write_timeout = std::chrono::seconds(5);
};

}  // namespace quorate
