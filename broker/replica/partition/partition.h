// broker/replica/partition/partition.h
//
// Partition is one replica on this broker. It holds the name, the settings and the high watermark,
// which exist in every state, and connects the parts that do the work:
//
//   ReplicaLifecycle  the replica's state (replica_state.h) and all transitions; start there
//   LogHandle           the log, and the queue in which writes and jobs wait for it
//   LeaderRole        the ISR, and the requests that wait for the followers
//   FollowerRole      fetches from the leader, and its responses
//   PartitionAppends  produce requests
//   PartitionReads    fetch requests and offset lookups
//   LogMaintenance    compaction, retention, repairs and full disks
//
// AssignedReplicas is its only owner, and destroys it in a task of its own once its log is idle.
// Tasks and jobs reach it through its guard, and never keep it alive.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/guard.h"
#include "broker/replica/follower/follower_role.h"
#include "broker/replica/leader/leader_role.h"
#include "broker/replica/partition/log_maintenance.h"
#include "broker/replica/partition/partition_appends.h"
#include "broker/replica/partition/partition_reads.h"
#include "broker/replica/partition/replica_lifecycle.h"

namespace quorate {

class Partition final : public CheckpointSource,
                        private LogHandle::Owner,
                        private LeaderRole::Owner {
 public:
  // `found_at_start`: the broker had this replica before.
  Partition(PartitionEnv* env, LogName name, ReplicaConfig config, bool found_at_start = false);

  PartitionRef ref() { return {this, guard_}; }
  const Guard& guard() const { return guard_; }
  ReplicaLifecycle& lifecycle() { return lifecycle_; }
  const ReplicaLifecycle& lifecycle() const { return lifecycle_; }
  const LogHandle& handle() const { return handle_; }
  LeaderRole& leader() { return leader_; }
  FollowerRole& follower() { return follower_; }
  PartitionAppends& appends() { return appends_; }
  PartitionReads& reads() { return reads_; }
  LogMaintenance& maintenance() { return maintenance_; }

  const TopicPartition& id() const { return id_; }
  const LogName& log_name() const override { return name_; }
  const ReplicaConfig& config() const { return config_; }
  // Whether the replica is in one of `States`, such as replica::Leading.
  template <typename... States>
  bool Is() const {
    return lifecycle_.current().Is<States...>();
  }
  // The partition's newest metadata: its leader, epochs, ISR and directories.
  const PartitionState& metadata() const { return lifecycle_.metadata(); }
  LeaderHint hint() const { return {metadata().leader, metadata().leader_epoch}; }
  Offset high_watermark() const override { return high_watermark_; }
  // Null while the log is closed or the pool has it.
  const Log* log() const { return handle_.log(); }
  // Null unless the replica is Leading.
  const LeaderState* leader_state() const { return leader_.state(); }
  // The path of the log directory; empty if it is unknown.
  const std::string& directory() const;
  // nullopt while log() is null.
  std::optional<PartitionPositions> Positions() const;
  // OK if this replica leads in `current_leader_epoch` (kNoLeaderEpoch: any), else a Kafka error.
  absl::Status CheckLeader(LeaderEpoch current_leader_epoch) const;

  void UpdateConfig(const ReplicaConfig& config);

  // --- For the parts ---

  // Raises the high watermark, and completes the requests that waited for it.
  // REQUIRES: it is higher than before, and within the log.
  void SetHighWatermark(Offset high_watermark) override;
  // Replaces the high watermark of a log that was opened or truncated. It may fall.
  void ResetHighWatermark(Offset high_watermark) { high_watermark_ = high_watermark; }
  // The response to an append that is rejected for `why`.
  AppendOutcome Refusal(absl::Status why) const override;
  // Its positions have moved, and go into the next checkpoint.
  void MarkDirty() { env_->logs->checkpoints().MarkDirty(this, guard_); }

 private:
  // CheckpointSource
  std::optional<LogPositions> CheckpointPositions() const override;
  void OnCheckpointed(uint64_t truncation_count) override;
  // LogHandle::Owner, LeaderRole::Owner
  void OnFlushed(const absl::Status& status) override;
  void OnLogged() override;
  ListOffsetsOutcome OffsetFor(const ListOffsetsQuery& query) const override;
  void OnProposalsEnded() override { reads_.watches().StirSessions(); }

  // As CheckLeader, but an Offline replica is treated like any other that does not lead.
  absl::Status CheckEpochAndRole(LeaderEpoch current_leader_epoch) const;

  PartitionEnv* const env_;
  const LogName name_;
  const TopicPartition id_;
  const std::shared_ptr<TopicTraffic> traffic_;  // shared with the topic's other partitions
  ReplicaConfig config_;
  Offset high_watermark_{0};  // In [log start offset, log end offset] while the log is open.

  ReplicaLifecycle lifecycle_;
  LogHandle handle_;
  LogMaintenance maintenance_;
  LeaderRole leader_;
  FollowerRole follower_;
  PartitionAppends appends_;
  PartitionReads reads_;
  Guard guard_;
};

}  // namespace quorate
