// broker/replica/partition/partition_env.h
//
// PartitionEnv has what all partitions of a broker share: the ReplicaManagerEnv that the broker
// provides, and the parts of the ReplicaManager.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/network.h"
#include "broker/readings/traffic.h"
#include "broker/replica/backup_barriers.h"
#include "broker/replica/fetch/redirects.h"
#include "broker/replica/leader/isr_updater.h"
#include "broker/replica/leader/leader_state.h"
#include "broker/replica/log_dirs/log_dirs_env.h"
#include "broker/replica/partition/role_lines.h"
#include "broker/replica/partition_table.h"

namespace quorate {

class FetchPurgatory;
class LeaderFetchers;
class LogManager;
class Observers;
class Repairer;
class RetentionLog;
class TimeChecker;
struct Throttles;

// The environment of ReplicaManager. All pointers outlive it.
struct ReplicaManagerEnv : DiskEnv {
  // Validates large and compressed batches; null: the loop does, and `pool` the slowest ones.
  BlockingPool* validation_pool = nullptr;
  Network* network = nullptr;
  IsrUpdater* isr_updater = nullptr;
  // A log directory failed (fsync error, EIO): its partitions answer KAFKA_STORAGE_ERROR from now
  // on. The broker decides what follows.
  std::function<void(const std::string& directory, const absl::Status& why)> on_directory_failed;
  // One that has only hung is in use again. May be empty.
  std::function<void(const std::string& directory)> on_directory_returned;
  // The total and the usable bytes of the disk under a log directory, or -1; BLOCKS. May be empty.
  std::function<std::pair<int64_t, int64_t>(const std::string& directory)> disk_bytes;
  // Called when an operation waits until all nodes have this metadata level (metadata/kinds.h). May
  // be empty.
  std::function<void(int32_t level)> on_level_needed;
  // This broker begins to lead a partition in which transactions are open. May be empty. Called as
  // a task of its own.
  std::function<void(const TopicPartition&)> on_open_transactions;
  // False if this broker may have lost its leaderships without knowing it. Then `await_lease` runs
  // a task later, once that is settled. Both may be empty.
  std::function<bool()> holds_lease;
  std::function<void(Task)> await_lease;
  // Whether the active controller has lately confirmed this broker and its metadata. Otherwise its
  // ISRs and ACLs may be outdated, and its followers serve no consumers. Empty: always.
  std::function<bool()> is_confirmed;
};

// It belongs to the ReplicaManager, and outlives the partitions.
struct PartitionEnv : ReplicaManagerEnv {
  const PartitionTable::Map* partitions = nullptr;  // those on this broker
  LogManager* logs = nullptr;
  FetchPurgatory* purgatory = nullptr;
  TimeChecker* times = nullptr;
  Repairer* repairer = nullptr;
  RetentionLog* retention_log = nullptr;
  Throttles* throttles = nullptr;
  LeaderFetchers* fetchers = nullptr;
  Observers* observers = nullptr;
  NodeId broker = kNoNode;
  Micros lag_max{0};
  bool directories_known = false;   // the metadata can name a replica's log directory
  bool candidates_known = false;    // the metadata has kCandidatesLevel
  bool may_use_wal = false;         // the metadata has kWalLevel
  bool predicts_handovers = false;  // the active controller announces none
  bool follows_shutdown = false;    // the broker's last process began a controlled shutdown
  std::function<BrokerView(NodeId)> brokers;
  // Returns the address of a broker's replication listener; nullopt: unknown.
  std::function<std::optional<Endpoint>(NodeId)> endpoint_of;
  Redirects redirects;
  RoleLines role_lines;
  TrafficBook traffic;
  BackupBarriers barriers;
  // Sums over all partitions.
  int64_t logs_opened = 0;
  int64_t logs_opening = 0;
  int64_t isr_shrinks = 0;
  int64_t isr_expands = 0;
  int64_t failed_isr_updates = 0;
  int64_t truncations = 0;
  int64_t disk_changes = 0;
};

}  // namespace quorate
