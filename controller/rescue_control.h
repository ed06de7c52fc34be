// controller/rescue_control.h
//
// RescueControl elects the leaders of partitions that await their logs
// (metadata/partition_health.h). Of all replicas, the one whose last record has the highest leader
// epoch, and then the highest offset, has every record that was acknowledged.
//
// What brokers have told is kept in memory: they repeat it until there is a leader.
//
// Thread-compatible: owned by the controller loop. Source: KIP-966, unclean recovery.
#pragma once

#include <map>
#include <utility>

#include "controller/change_set.h"
#include "controller/replication_control.h"

namespace quorate {

namespace pb {
class ElectLeadersResponse;
class TellLogsRequest;
}  // namespace pb

class RescueControl {
 public:
  // `replication` outlives this.
  explicit RescueControl(const ReplicationControl* replication) : replication_(*replication) {}

  // Elects once all replicas of a partition have told, under their present registrations. If the
  // topic allows unclean elections, those that cannot lead now, cannot read their logs or are on a
  // wrong disk are not waited for. Among equal logs, a replica that a reassignment adds comes last.
  void OnLogs(const pb::TellLogsRequest& request, ChangeSet* changes);

  // Allows one unclean election of each partition for which `accepted` has no error. Another
  // controller does not know of it, and waits for all replicas.
  void AllowUnclean(const pb::ElectLeadersResponse& accepted, const MetadataImage& image);

 private:
  struct Told {
    BrokerEpoch broker_epoch = kNoBrokerEpoch;
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
    std::pair<LeaderEpoch, Offset> end;  // a negative offset: the log cannot be read
  };
  void MaybeElect(const TopicPartition& tp, const PartitionState& state, ChangeSet* changes);

  const ReplicationControl& replication_;
  std::map<TopicPartition, std::map<NodeId, Told>> told_;
  std::map<TopicPartition, LeaderEpoch> unclean_in_;  // by AllowUnclean
};

}  // namespace quorate
