// controller/deleted_topics_control.h
//
// DeletedTopicsControl remembers a deleted topic while its brokers keep its records, and can
// restore it as the same topic:
//
//   topic --Keep--> deleted --Restore--> topic
//                      |--RemoveExpired, MakeSpace--> gone for good
//
// Until then it keeps track of the replicas that have every acknowledged record: a replica that
// lost its disk, or whose broker stopped uncleanly, does not count as in sync when the topic is
// restored.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"
#include "controller/change_set.h"
#include "controller/controller_config.h"
#include "controller/replication_control.h"
#include "raft/metadata_quorum.h"

namespace quorate {

namespace pb {
class DeletedTopicRecord;
class RestoreTopicsRequest;
class RestoreTopicsRequest_Topic;
class RestoreTopicsResponse;
class RestoreTopicsResponse_Topic;
}  // namespace pb

class DeletedTopicsControl {
 public:
  // All pointers outlive this object.
  DeletedTopicsControl(const ControllerConfig* config, const ReplicationControl* replication,
                       const MetadataQuorum* quorum, const Clock* clock)
      : config_(*config), replication_(*replication), quorum_(*quorum), clock_(*clock) {}

  // Remembers `topic`, which the same unit of `changes` removes. Returns until when the topic can
  // be restored, by the wall clock; 0 if it cannot: because no topics are kept, because a node
  // could not follow the log, or because the topic is too large for any batch.
  WallMillis Keep(const TopicImage& topic, ChangeSet* changes) const;

  // Fills one response entry per topic, in the request's order; each succeeds or fails by itself.
  // If a newer topic has the name, it is deleted in the same unit, so that one topic has the name
  // at any time; the newer topic is kept under another name, closed, until it is restored. A
  // partition without a complete replica is restored without a leader.
  void Restore(const pb::RestoreTopicsRequest& request, ChangeSet* changes,
               pb::RestoreTopicsResponse* response) const;

  // `broker` comes back with `disks`. After an unclean stop its replicas may lack acknowledged
  // records, except those in `kept`; after the change of a directory they lack all records of it.
  static void LoseReplica(NodeId broker, const ReplicationControl::Disks& disks,
                          const std::set<TopicPartition>& kept, ChangeSet* changes);
  // Undoes that for a partition's last complete replica, if its right disk is among `disks`.
  static void Reinstate(NodeId broker, const ReplicationControl::Disks& disks, ChangeSet* changes);

  // Why a deleted topic could lack records without `broker`, to follow "broker N"; or empty.
  static std::string WhyNeeded(const MetadataImage& image, NodeId broker);

  // Forgets the deleted topics whose time is over, so that brokers remove their records, and the
  // markers that are owed to topics that cannot come back.
  void RemoveExpired(ChangeSet* changes) const;
  // Forgets the topic that was deleted first, among those that `broker` has on a disk without room.
  // Returns false if there is none.
  static bool MakeSpace(NodeId broker, ChangeSet* changes);
  // How long until the next deleted topic expires; nullopt: there is none.
  std::optional<Micros> UntilNextExpiry(const MetadataImage& image) const;

 private:
  absl::Status RestoreOne(const pb::DeletedTopicRecord& topic, ChangeSet* changes,
                          pb::RestoreTopicsResponse_Topic* out) const;
  absl::Status Displace(const TopicImage& newer, ChangeSet* changes,
                        pb::RestoreTopicsResponse_Topic* out) const;
  // As Keep, but under the name `name` and with `closed`.
  WallMillis KeepAs(const std::string& name, bool closed, const TopicImage& topic,
                    ChangeSet* changes) const;
  // Time left to restore the topic; negative once it is over.
  Millis Left(const pb::DeletedTopicRecord& topic) const;

  const ControllerConfig& config_;
  const ReplicationControl& replication_;
  const MetadataQuorum& quorum_;
  const Clock& clock_;
};

}  // namespace quorate
