// controller/move_control.h
//
// MoveControl begins and cancels moves of partitions, and drains and removes brokers. A move is a
// part of its partition's state, and ends by itself (election.h).
//
// Thread-compatible: owned by the controller loop. Source: KIP-455.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "absl/status/status.h"
#include "controller/broker_reports.h"
#include "controller/change_set.h"
#include "controller/cluster_control.h"
#include "controller/controller_config.h"
#include "controller/directory_choice.h"
#include "controller/partition_lookup.h"
#include "controller/replication_control.h"

namespace quorate {

namespace pb {
class ChangeBrokerRequest;
class MovePartitionsRequest;
class MovePartitionsResponse;
class MovePartitionsRequest_Partition;
}  // namespace pb

class MoveControl {
 public:
  // All outlive this. `lookup` belongs to the image from which every ChangeSet starts.
  MoveControl(const ControllerConfig* config, const ReplicationControl* replication,
              const ClusterControl* cluster, const PartitionLookup* lookup,
              const BrokerReports* reports)
      : config_(*config),
        replication_(*replication),
        cluster_(*cluster),
        lookup_(*lookup),
        reports_(*reports) {}

  // Fills one response entry per partition. A new target replaces that of a move under way; brokers
  // of a target may be down. ERRORS there: UNKNOWN_TOPIC_OR_PARTITION, NO_REASSIGNMENT_IN_PROGRESS,
  // INVALID_REPLICATION_FACTOR; INVALID_REPLICA_ASSIGNMENT, also if only replicas that would leave
  // at once have all records, unless the topic allows unclean elections; UNSUPPORTED_VERSION until
  // an upgrade is finished; REQUEST_TIMED_OUT if a later request may have overtaken this one.
  void Move(const pb::MovePartitionsRequest& request, ChangeSet* changes,
            pb::MovePartitionsResponse* response);
  // This controller becomes active, with the metadata log ending at `index`.
  void Activate(LogIndex index);

  // ERRORS: RESOURCE_NOT_FOUND for an unknown broker (BROKER_ID_NOT_REGISTERED would be about the
  // caller), UNSUPPORTED_VERSION as above, INVALID_REQUEST; for a removal POLICY_VIOLATION, with
  // what has to happen first.
  absl::Status ChangeBroker(const pb::ChangeBrokerRequest& request, const QuorumStatus& quorum,
                            ChangeSet* changes) const;

  // Begins moves that even out the numbers of replicas, as far as quorate.balance allows, while all
  // brokers are up and nothing else moves.
  void MaybeBalance(ChangeSet* changes);

 private:
  absl::Status MoveOne(const TopicPartition& tp, const pb::MovePartitionsRequest& request,
                       const pb::MovePartitionsRequest_Partition& asked, DirectoryChoice* choice,
                       ChangeSet* changes) const;
  // True if the partition's reassignment may have changed since `request` was made.
  bool IsLate(const TopicPartition& tp, const pb::MovePartitionsRequest& request) const;
  absl::Status Begin(const TopicPartition& tp, PartitionChange::Target target,
                     DirectoryChoice* choice, ChangeSet* changes) const;
  absl::Status CheckRemoval(const MetadataImage& image, NodeId broker) const;

  const ControllerConfig& config_;
  const ReplicationControl& replication_;
  const ClusterControl& cluster_;
  const PartitionLookup& lookup_;
  const BrokerReports& reports_;
  std::map<NodeId, size_t> planned_for_;  // replicas of each broker when no plan was found
  LogIndex active_since_{0};
  std::map<TopicPartition, LogIndex> reassigned_at_;  // the log's end after the last request
};

}  // namespace quorate
