// broker/streams/streams_options.h
//
// The settings of streams groups.
//
// Values.
#pragma once

#include <chrono>
#include <cstdint>

#include "broker/group/consumer_options.h"

namespace quorate {

// The broker's group.streams.* settings.
struct StreamsGroupOptions : MemberOptions {
  Micros initial_delay = std::chrono::seconds(3);
  int32_t standby_replicas = 0;
  int32_t max_standby_replicas = 2;
  // The members are told these.
  Micros task_offset_interval = std::chrono::minutes(1);
  Micros min_task_offset_interval = std::chrono::seconds(15);
  int64_t acceptable_recovery_lag = 10'000;
};

}  // namespace quorate
