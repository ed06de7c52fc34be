// The part of ReplicationControl that follows brokers and their disks: which replicas leave the ISR
// and the ELR, and which are eligible again.
#include <algorithm>
#include <functional>
#include <vector>

#include "base/fault_point.h"
#include "controller/broker_reports.h"
#include "controller/replication_control.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// A replica in a directory that is gone is no reason to do without the one on `broker`.
bool HasOtherCompleteReplica(const MetadataImage& image, const PartitionState& state,
                             NodeId broker) {
  const auto counts = [&](NodeId id) {
    const BrokerImage* const other = image.FindBroker(id);
    return id != broker && (other == nullptr || other->HasDirectoryOf(state));
  };
  return std::ranges::any_of(IntactCandidates(state), counts);
}

// The broker has read a directory that failed later, and has compared its logs with that.
bool WasAbsentAtStart(const BrokerImage& broker, const PartitionState& state) {
  const Uuid directory = state.DirectoryOf(broker.id);
  return !directory.is_zero() && std::ranges::count(broker.log_directories, directory) == 0;
}

}  // namespace

std::vector<ReplicaExclusion> ReplicationControl::Disks::ExclusionsFor(
    NodeId broker, const PartitionState& state) const {
  std::vector<ReplicaExclusion> exclusions;
  const auto notes = expected.find(state.DirectoryOf(broker));
  if (notes == expected.end()) return exclusions;
  for (const Uuid& process : notes->second) {
    exclusions.push_back({broker, ReplicaExclusion::Reason::kWrongDisk, process});
  }
  return exclusions;
}

const ReplicationControl::Disks::Found* ReplicationControl::Disks::RightDiskOf(
    NodeId broker, const PartitionState& state) const {
  const auto disk = found.find(state.DirectoryOf(broker));
  if (disk == found.end()) return nullptr;
  const ReplicaExclusion wanted{broker, ReplicaExclusion::Reason::kWrongDisk,
                                disk->second.noted_by};
  return std::ranges::count(state.recovery.exclusions, wanted) > 0 ? &disk->second : nullptr;
}

bool ReplicationControl::MustVerify(const MetadataImage& image, const TopicPartition& tp,
                                    NodeId broker) const {
  const PartitionState& state = *image.FindPartition(tp);
  if (state.replicas.size() == 1) return false;
  return RulesFor(image, image.FindTopic(tp.topic_id)->name).keep_candidates ||
         HasOtherCompleteReplica(image, state, broker);
}

void ReplicationControl::RemoveBroker(NodeId broker, const Disks& disks, ChangeSet* changes) const {
  const auto visit = [this, broker, disks](const TopicPartition& tp, const PartitionState& old,
                                           ChangeSet* slice) {
    const Leaving leaving = disks.Of(old.DirectoryOf(broker));
    if (leaving == Leaving::kFenced && !Contains(old.isr, broker)) return;
    PartitionChange change{.isr = Without(old.isr, broker), .lost = {}};
    if (leaving == Leaving::kUnclean && MustVerify(slice->image(), tp, broker)) {
      change.restarted = {broker};
    } else if (leaving == Leaving::kDiskChanged) {
      change.lost = {broker};
      change.lost_all = true;
      const bool is_only_copy =
          old.replicas.size() == 1 && AwaitsLogs(old) && !HasWrongDisk(broker, old.recovery);
      if (Contains(IntactCandidates(old), broker) || is_only_copy) {
        change.excluded = disks.ExclusionsFor(broker, old);
      }
    }
    Update(tp, old, change, slice);
  };
  Sweep(std::bind_front(&PartitionLookup::PartitionsOf, &lookup_, broker), visit, changes);
}

PartitionChange ReplicationControl::ChangeForPlace(
    const MetadataImage& image, const PartitionState& state, NodeId broker,
    const pb::AlterPartitionRequest_Partition& report) const {
  const BrokerImage& reporter = *image.FindBroker(broker);
  PartitionChange change{.isr = state.isr, .lost = {}};
  change.place = {broker, Uuid::FromBytes(report.directory())};
  if (report.begins_anew() || reporter.HasFailed(change.place->directory)) {
    change.isr = Without(state.isr, broker);
  }
  if (report.begins_anew()) {
    change.lost = {broker};
    change.lost_all = true;
  } else if (WasAbsentAtStart(reporter, state) && !Contains(state.isr, broker) &&
             Contains(IntactCandidates(state), broker) && !MUTANT("begin-anew-at-once")) {
    // An operator has moved the log off a disk that is gone. Nothing shows that it is complete.
    change.is_in_doubt = !HasOtherCompleteReplica(image, state, broker);
    if (!change.is_in_doubt) change.lost = {broker};
  }
  return change;
}

void ReplicationControl::RemoveFailed(NodeId broker, ChangeSet* changes) const {
  const BrokerImage failing = *changes->image().FindBroker(broker);
  const auto visit = [this, broker, failing](const TopicPartition& tp, const PartitionState& old,
                                             ChangeSet* slice) {
    if (!Contains(old.isr, broker) || !failing.HasFailed(old.DirectoryOf(broker))) {
      return;
    }
    Update(tp, old, {.isr = Without(old.isr, broker), .lost = {}}, slice);
  };
  Sweep(std::bind_front(&PartitionLookup::PartitionsOf, &lookup_, broker), visit, changes);
}

void ReplicationControl::RemoveStalled(NodeId broker, ChangeSet* changes) const {
  const auto visit = [this, broker](const TopicPartition& tp, const PartitionState& old,
                                    ChangeSet* slice) {
    if (reports_->ShouldFailOver(broker, old))
      Update(tp, old, {.isr = Without(old.isr, broker), .lost = {}}, slice);
  };
  Sweep(std::bind_front(&PartitionLookup::PartitionsOf, &lookup_, broker), visit, changes);
}

void ReplicationControl::Reinstate(NodeId broker, const Disks& disks, ChangeSet* changes) const {
  if (MUTANT("distrust-for-good")) return;
  const auto visit = [this, broker, disks](const TopicPartition& tp, const PartitionState& old,
                                           ChangeSet* slice) {
    const Disks::Found* const disk = disks.RightDiskOf(broker, old);
    if (disk == nullptr) return;
    PartitionChange change{.isr = old.isr, .lost = {}, .reinstated = {broker}};
    if (Contains(old.recovery.damaged, broker) || Contains(old.recovery.unverified, broker)) {
      // Even a clean shutdown does not show that the process before it ended cleanly.
      if (MustVerify(slice->image(), tp, broker)) change.restarted = {broker};
    } else if (!disk->clean && HasOtherCompleteReplica(slice->image(), old, broker)) {
      return;
    }
    Update(tp, old, change, slice);
  };
  Sweep(std::bind_front(&PartitionLookup::leaderless, &lookup_), visit, changes);
}

}  // namespace quorate
