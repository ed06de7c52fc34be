// admin/log_dirs.h
//
// The log directories of brokers: what they hold, and moving replicas between them.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/disk_plan.h"
#include "admin/partial.h"
#include "client/broker_channel.h"
#include "proto/kafka/messages/describe_log_dirs.h"

namespace quorate {

// Of the broker that `client` is connected to. ERRORS: as BrokerChannel; a KafkaStatus of a
// refusal. Log directories that have failed are left out, and added to `failed`.
absl::StatusOr<std::vector<DiskLoad>> DiskLoadsAt(BrokerChannel& client,
                                                  std::vector<std::string>* failed = nullptr);

// All replicas of the broker, or those of `only`.
absl::StatusOr<kafka::DescribeLogDirsResponse> DescribeLogDirs(
    BrokerChannel& broker, const std::vector<PartitionName>* only = nullptr);

// The log directories of one broker together.
struct BrokerSpace {
  int64_t total_bytes = 0;  // 0: not known
  int64_t usable_bytes = 0;
  std::map<PartitionName, int64_t> replicas;  // their bytes
};

BrokerSpace SpaceIn(const kafka::DescribeLogDirsResponse& answer);

// One replica on disk.
struct ReplicaSize {
  int32_t partition = 0;
  int64_t bytes = 0;
  WallMillis oldest = 0;  // time of its first record; 0 or less: unknown
};
// On the brokers that respond.
Partial<std::vector<ReplicaSize>> ReplicaSizesOf(BrokerClients& clients, const std::string& topic);

// Starts to move replicas of the broker to these directories.
absl::StatusOr<PartitionResults> AlterLogDirs(BrokerChannel& broker,
                                              const std::map<PartitionName, std::string>& paths);

}  // namespace quorate
