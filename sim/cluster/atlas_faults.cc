// Which faults may happen together. Part of FaultInjector (fault_injector.h).
#include <algorithm>
#include <utility>

#include "base/fault_point.h"
#include "controller/level_gate.h"
#include "metadata/partition_recovery.h"
#include "sim/cluster/fault_injector.h"

namespace quorate::sim {
namespace {

// True if a replica has all committed records besides that on `node`, and no other
// machine's disk is known to have failed the partition.
bool CanSpareReplica(const PartitionState& state, NodeId node) {
  return !Without(IntactCandidates(state), node).empty() &&
         Without(state.recovery.damaged, node).empty() &&
         std::ranges::all_of(state.recovery.exclusions,
                             [node](const ReplicaExclusion& one) { return one.broker == node; });
}

// Also for the topics that no checker watches. One with a single replica may stay offline.
bool IsFullyReplicated(const MetadataImage& image) {
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const bool can_recover = state.leader != kNoNode || IsElectedByLogs(state);
      if (can_recover && state.isr.size() < state.replicas.size()) return false;
    }
  }
  return true;
}

}  // namespace

bool FaultInjector::KeepsCandidates() {
  if (const ImagePtr image = targets_.view.NewestImage())
    keeps_candidates_ |= KnowsCandidates(*image);
  return keeps_candidates_;
}

bool FaultInjector::Wounded() {
  if (beyond_ || stuck_ != nullptr) return true;
  const bool away = targets_.returner != nullptr && targets_.returner->busy();
  if (wounded_ != nullptr && !away && !wounded_->doomed() && targets_.view.AllInSync() &&
      IsFullyReplicated(*targets_.view.NewestImage()) && Rotten().empty() && rotten_ == nullptr) {
    std::exchange(wounded_, nullptr)->set_has_corruption(false);
  }
  return wounded_ != nullptr;
}

bool FaultInjector::MayEndProcess() {
  return !beyond_ && stuck_ == nullptr && (KeepsCandidates() || !Wounded());
}

bool FaultInjector::MayHappen(FaultKind kind) {
  using enum FaultKind;
  switch (kind) {
    case kSlowDisk:
    case kPause:
    case kFlippedBit:
    case kDescriptors:
    case kRot:
      return true;
    case kFailedDirectory:
    case kFailedSync:
    case kReadError:
    case kFullDisk:
      return !Wounded();
    default:
      return MayEndProcess();
  }
}

bool FaultInjector::MayDamage(const SimNode& node) {
  if (!MayEndProcess() || (Wounded() && wounded_ != &node) || disk_full_) return false;
  if (targets_.mover != nullptr && targets_.mover->busy()) return false;
  if (!KeepsCandidates()) {
    return std::ranges::none_of(targets_.nodes, &SimNode::doomed) && targets_.view.AllInSync();
  }
  const ImagePtr image = targets_.view.NewestImage();
  if (image == nullptr || IsDamageUndecided(node, *image)) return false;
  for (const auto& other : targets_.nodes) {
    if (other->DiskFails() || other->Progress().commit > image->index()) return false;
  }
  return std::ranges::all_of(targets_.view.partitions(), [&](const PartitionName& name) {
    // A topic is deleted only while all its replicas are in sync.
    const PartitionState* const state = image->FindPartition(IdIn(image.get(), name));
    return state == nullptr || CanSpareReplica(*state, node.id());
  });
}

bool FaultInjector::IsDamageUndecided(const SimNode& node, const MetadataImage& image) {
  if (unreadable_ == nullptr || unreadable_ == &node) return false;
  if (unreadable_->disk().failed_reads() == failed_reads_before_) return false;
  const bool is_uncommitted = std::ranges::any_of(
      targets_.nodes, [&](const auto& voter) { return voter->Progress().end > image.index(); });
  if (!is_uncommitted && !unreadable_->DiskFails()) unreadable_ = nullptr;
  return is_uncommitted;
}

bool FaultInjector::MayLosePages(const SimNode& node) {
  return !targets_.scenario.has_os_topic || MayDamage(node);
}

bool FaultInjector::MayLoseMetadata(const SimNode& node) const {
  const Scenario& scenario = targets_.scenario;
  if (scenario.dynamic_voters) return MayLoseVoter(node);
  if (!node.is_controller() || MUTANT("vote-with-any-disk")) return true;
  return std::ranges::all_of(targets_.nodes, [this](const auto& other) {
    if (!other->is_controller()) return true;
    const SimNode::QuorumProgress progress = other->Progress();
    return progress.has_committed_voters && other->voters().is_static() &&
           LostVoters(other->voters()) == 0;
  });
}

bool FaultInjector::MayRevertMetadata(const SimNode& node) const {
  const auto may_vote = [this](const SimNode& one) {
    return one.is_controller() || targets_.scenario.dynamic_voters;
  };
  if (!may_vote(node)) return true;
  const SimNode::QuorumProgress own = node.Progress();
  return std::ranges::all_of(targets_.nodes, [&](const auto& other) {
    if (other.get() == &node || !may_vote(*other)) return true;
    const SimNode::QuorumProgress theirs = other->Progress();
    return std::pair(theirs.durable_term, theirs.durable_end) >= std::pair(own.term, own.end);
  });
}

}  // namespace quorate::sim
