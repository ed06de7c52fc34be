// broker/readings/broker_readings.h
//
// BrokerReadings is what a broker's loop tells of itself when metrics or the console ask: one value
// that goes to another loop.
//
// Values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/metrics.h"
#include "base/uuid.h"
#include "broker/readings/audit_counts.h"
#include "broker/readings/traffic.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Requests of one kind.
struct ApiReading {
  std::string_view name;  // as in Apache Kafka's metrics: "Produce", "FetchConsumer"
  int64_t requests = 0;
  // Error codes by name in all answers, "NONE" too: an answer has one for each thing asked for.
  std::map<std::string_view, int64_t> errors;
  TimeHistogram times;  // from the request to the answer
};

// How much one type of quota has throttled all clients, or one account.
struct ThrottleReading {
  std::string_view quota;  // "producer_byte_rate"
  std::string user;
  std::string client_id;
  Micros time{0};
};

struct ListenerReading {
  std::string name;
  size_t connections = 0;
};

// One partition's replica here, with an open log.
struct ReplicaReading {
  TopicPartition id;
  bool leads = false;
  Offset log_start{0};
  Offset high_watermark{0};
  int64_t bytes = 0;
};

// Where a consumer group is in one partition.
struct GroupPosition {
  std::string topic;
  PartitionIndex partition;
  Offset committed = kNoOffset;  // kNoOffset: nothing, though a member has the partition
  // Of the partition, as its leader says; kNoOffset: it did not.
  Offset begin = kNoOffset;
  Offset end = kNoOffset;  // the high watermark
  // In a share group, `committed` is the start offset, and this many later records are done.
  int64_t complete = 0;

  // What the group reads next; kNoOffset: nobody knows.
  Offset next() const { return committed != kNoOffset ? committed : begin; }
};

// A group that is coordinated here.
struct GroupReading {
  std::string id;
  int64_t members = 0;
  std::vector<GroupPosition> positions;
  // Only a group of the consumer type (KIP-848) has these.
  struct Consumer {
    int64_t epoch;
    int64_t target_epoch;
    int64_t classic_members;
    int64_t revoking_members;
  };
  std::optional<Consumer> consumer = std::nullopt;
  // Only the positions that this broker stores for a share group; its members are not known here.
  bool is_share_state = false;
  const char* managed_type = nullptr;  // "share" or "streams", at the group's coordinator
};

// How much of what there is many of is asked for.
struct ReadingLimits {
  size_t replicas = 0;
  size_t positions = 0;   // of groups
  bool with_ends = true;  // false: positions are without `begin` and `end`, and nobody is asked
};

struct BrokerReadings {
  bool active = false;  // it serves clients
  // Of the logs here: read back after a start, and still to be read.
  int64_t logs_opened = 0;
  int64_t logs_opening = 0;

  std::vector<ApiReading> apis;
  std::vector<ListenerReading> listeners;
  int64_t request_bytes = 0;      // received and not answered
  int64_t request_bytes_max = 0;  // above that, clients wait
  int64_t parked_fetches = 0;
  int64_t isr_shrinks = 0;
  int64_t isr_expands = 0;
  int64_t failed_isr_updates = 0;
  int64_t scrubbed_bytes = 0;
  int64_t damaged_places = 0;
  int64_t mended_places = 0;
  std::vector<ThrottleReading> throttle_totals;
  std::vector<ThrottleReading> throttled_clients;
  int64_t quota_accounts = 0;
  int64_t delayed_connections = 0;
  int64_t rejected_connections = 0;
  AuditCounts audit;

  TopicTraffic traffic;  // of all topics, also deleted ones
  std::vector<std::pair<Uuid, TopicTraffic>> topics;

  // Only if asked for, and no more than asked for.
  std::vector<ReplicaReading> replicas;
  int64_t replicas_left_out = 0;
  std::vector<GroupReading> groups;
  int64_t positions_left_out = 0;
};

}  // namespace quorate
