// metadata/partition_recovery.h
//
// The rules of PartitionRecovery: which records a leader may lack, and which replicas are excluded
// from elections until their broker restarts or their disk is back.
//
// Pure.
#pragma once

#include "base/ids.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

// The leader has every committed record of this leader epoch and of later ones. A leader that was
// not proven complete may have lacked those of earlier epochs. 0: there was none.
LeaderEpoch FirstCompleteEpoch(const PartitionState& state);

// The replicas that held every committed record, and are not known to have lost any.
ReplicaList IntactCandidates(const PartitionState& state);

// True if the partition has no leader, and its replicas' reports of their logs can give it one.
bool IsElectedByLogs(const PartitionState& state);

// No record was committed in a later leader epoch.
LeaderEpoch LastCommitEpoch(const PartitionState& state);

// True if a later leader has reported that it commits a log without records of `epoch`.
bool IsSkippedEpoch(LeaderEpoch epoch, const PartitionState& state);

// True if the running process of `broker` has reported that it cannot use its log.
bool IsUnreadableOn(const BrokerImage& broker, const PartitionState& state);

// True if `broker` would be eligible again with the disk that it had before.
bool HasWrongDisk(NodeId broker, const PartitionRecovery& recovery);

// Drops the exclusions of brokers that have no replica any more. Once there is a leader, it also
// drops those for wrong disks: the right disk lacks what that leader commits. A replica that is in
// sync has no longer diverged.
void DropObsoleteExclusions(PartitionState* state);

pb::Recovery RecoveryToProto(const PartitionRecovery& recovery);
// Leaves out exclusions that this version does not understand.
PartitionRecovery RecoveryFromProto(const pb::Recovery& recovery);

}  // namespace quorate
