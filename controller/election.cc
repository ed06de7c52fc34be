#include "controller/election.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "controller/candidates.h"
#include "metadata/entry_records.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

size_t NeededOf(size_t replicas, const ElectionRules& rules) {
  return std::min(static_cast<size_t>(std::max(rules.min_insync_replicas, 1)), replicas);
}

ReplicaList InSyncOrEligible(const PartitionState& partition) {
  ReplicaList all = partition.isr;
  all.insert(all.end(), partition.elr.begin(), partition.elr.end());
  return all;
}

// Makes ELR and last known ELR fit the ISR of `next`. `before` are the replicas that were in sync
// or eligible until now.
void SettleElr(const ReplicaList& before, const ReplicaList& lost, const ElectionRules& rules,
               PartitionState* next) {
  const size_t needed = NeededOf(next->replication_factor(), rules);
  ReplicaList elr;
  ReplicaList last_known;
  if (next->isr.size() < needed) {
    for (NodeId id : next->replicas) {
      if (Contains(next->isr, id)) continue;
      if (Contains(before, id) && !Contains(lost, id) && !MUTANT("forget-eligible-replicas")) {
        elr.push_back(id);
      } else if (Contains(before, id) || Contains(next->last_known_elr, id)) {
        last_known.push_back(id);
      }
    }
  }
  next->elr = std::move(elr);
  next->last_known_elr = std::move(last_known);
}

NodeId FirstThatCanLead(const ReplicaList& order, const ReplicaList& among,
                        const CanLead& can_lead) {
  for (NodeId id : order) {
    if (Contains(among, id) && can_lead(id)) return id;
  }
  return kNoNode;
}

// Picks the leader of `next`, whose ISR and ELR are settled; adjusts them to the pick.
void Elect(const ElectionRules& rules, const CanLead& can_lead, PartitionState* next) {
  next->leader = FirstThatCanLead(next->replicas, next->isr, can_lead);
  if (next->leader != kNoNode) return;
  const NodeId eligible = FirstThatCanLead(next->replicas, next->elr, can_lead);
  if (eligible != kNoNode) {
    const ReplicaList before = InSyncOrEligible(*next);
    next->leader = eligible;
    next->isr = {eligible};
    SettleElr(before, {}, rules, next);
    return;
  }
  if (!rules.unclean || AwaitsLogs(*next)) return;
  if (rules.compare_logs && (std::ranges::count_if(next->replicas, can_lead) > 1 ||
                             std::ranges::any_of(next->recovery.unverified, can_lead))) {
    next->isr.clear();
    next->elr.clear();
    next->last_known_elr.clear();
    next->leader_recovering = true;
    return;
  }
  NodeId any = FirstThatCanLead(next->replicas, next->last_known_elr, can_lead);
  if (any == kNoNode) any = FirstThatCanLead(next->replicas, next->replicas, can_lead);
  if (any == kNoNode) return;
  next->leader = any;
  next->isr = {any};
  next->elr.clear();
  next->last_known_elr.clear();
  next->leader_recovering = true;
}

// Each replica keeps its directory, unless `others` names one.
void SetReplicas(ReplicaList replicas, const std::map<NodeId, Uuid>& others,
                 PartitionState* partition) {
  std::vector<Uuid> directories;
  for (const NodeId id : replicas) {
    const auto other = others.find(id);
    directories.push_back(other == others.end() ? partition->DirectoryOf(id) : other->second);
  }
  const auto is_unknown = [](const Uuid& id) { return id.is_zero(); };
  if (std::all_of(directories.begin(), directories.end(), is_unknown)) directories.clear();
  partition->replicas = std::move(replicas);
  partition->directories = std::move(directories);
}

bool MayEndMove(const PartitionState& partition, const ElectionRules& rules,
                const CanLead& can_lead) {
  const PartitionMove& move = partition.move;
  if (move.empty() || MUTANT("end-moves-early")) return !move.empty();
  const ReplicaList target = partition.Target();
  const auto is_ready = [&](NodeId id) { return Contains(partition.isr, id) && can_lead(id); };
  const auto ready = static_cast<size_t>(std::count_if(target.begin(), target.end(), is_ready));
  const bool shrinks = move.removing.size() > move.adding.size();
  return std::all_of(move.adding.begin(), move.adding.end(), is_ready) &&
         ready >= (shrinks ? target.size() : NeededOf(target.size(), rules));
}

void EndMove(const ElectionRules& rules, const CanLead& can_lead, PartitionState* next) {
  next->isr = Without(next->isr, next->move.removing);
  SetReplicas(next->Target(), {}, next);
  next->move = {};
  SettleElr(InSyncOrEligible(*next), {}, rules, next);
  if (!Contains(next->isr, next->leader)) Elect(rules, can_lead, next);
}

}  // namespace

ReplicaList InOrderOf(const ReplicaList& replicas, const ReplicaList& of) {
  ReplicaList out;
  for (NodeId id : replicas) {
    if (Contains(of, id)) out.push_back(id);
  }
  return out;
}

CanLead CanLeadIn(const MetadataImage& image, const PartitionState& partition) {
  return [&image, &partition](NodeId id) {
    const BrokerImage* broker = image.FindBroker(id);
    return broker != nullptr && broker->IsActive() && broker->HasDirectoryOf(partition) &&
           !IsUnreadableOn(*broker, partition);
  };
}

PartitionState Placed(PartitionState partition, const PartitionChange& change) {
  if (const auto& target = change.target) {
    const ReplicaList original = partition.Original();
    PartitionMove move{Without(target->replicas, original), Without(original, target->replicas)};
    if (!move.empty()) move.bytes_per_second = target->bytes_per_second;
    ReplicaList replicas = target->replicas;
    replicas.insert(replicas.end(), move.removing.begin(), move.removing.end());
    SetReplicas(std::move(replicas), target->directories, &partition);
    partition.move = std::move(move);
  }
  if (const auto& place = change.place) {
    SetReplicas(partition.replicas, {{place->broker, place->directory}}, &partition);
  }
  std::vector<ReplicaExclusion>& exclusions = partition.recovery.exclusions;
  // There is a leader that works, from which unreadable logs are copied again.
  if (change.recovered) exclusions.clear();
  for (const ReplicaExclusion& exclusion : change.excluded) {
    partition.isr = Without(partition.isr, exclusion.broker);
    if (std::ranges::count(exclusions, exclusion) > 0) continue;
    std::erase_if(exclusions, [&exclusion](const ReplicaExclusion& one) {  // of earlier processes
      return one.broker == exclusion.broker && one.reason == exclusion.reason &&
             one.reason == ReplicaExclusion::Reason::kUnreadable;
    });
    exclusions.push_back(exclusion);
  }
  return partition;
}

PartitionState Next(const PartitionState& old, const PartitionChange& change,
                    const ElectionRules& rules, const CanLead& can_lead) {
  PartitionState next = Placed(old, change);
  ReplicaList ineligible = change.lost;
  ineligible.insert(ineligible.end(), change.restarted.begin(), change.restarted.end());
  next.isr = Without(InOrderOf(next.replicas, change.isr), ineligible);
  if (change.recovered) next.leader_recovering = false;
  ReplicaList complete = InSyncOrEligible(old);
  for (const NodeId id : change.reinstated) {
    if (!AwaitsLogs(old) && !Contains(change.restarted, id)) {
      complete.push_back(id);
      continue;
    }
    // The logs still decide, but no longer wait for a disk.
    std::erase_if(next.recovery.exclusions, [&](const ReplicaExclusion& one) {
      return one.reason == ReplicaExclusion::Reason::kWrongDisk &&
             (one.broker == id || AwaitsLogs(old));
    });
  }
  SettleElr(complete, ineligible, rules, &next);
  if (change.lost_all) {
    // An unclean election shall find a replica that has records before one whose disk is new.
    ReplicaList others = Without(next.last_known_elr, change.lost);
    if (!others.empty()) next.last_known_elr = std::move(others);
  }
  const NodeId first = next.replicas.front();
  if (change.prefer_first && first != next.leader && Contains(next.isr, first) && can_lead(first)) {
    next.leader = first;
  } else if (!Contains(next.isr, next.leader) || !can_lead(next.leader)) {
    Elect(rules, can_lead, &next);
  }
  const bool waits = change.awaits_handover && Contains(next.move.removing, next.leader);
  if (!waits && MayEndMove(next, rules, can_lead)) EndMove(rules, can_lead, &next);
  // A leader opens its log anew on another disk, and forgets by that what it knew in its epoch.
  const Uuid disk = old.DirectoryOf(old.leader);
  const bool changes_disk = !disk.is_zero() && next.DirectoryOf(old.leader) != disk;
  if (next.leader != old.leader || changes_disk ||
      next.replication_factor() != old.replication_factor() ||
      !Without(old.replicas, next.replicas).empty()) {
    ++next.leader_epoch;
  }
  if (next.leader != kNoNode && next.leader_recovering &&
      !Contains(Without(complete, ineligible), next.leader)) {
    next.recovery.unclean_epoch = next.leader_epoch;
  }
  if (change.is_in_doubt) next.recovery.unclean_epoch = old.leader_epoch + 1;
  ReplicaList& diverged = next.recovery.diverged;
  if (!rules.note_diverged) {
    diverged.clear();
  } else if (next.recovery.unclean_epoch != old.recovery.unclean_epoch) {
    for (const NodeId id : Without(old.replicas, diverged)) diverged.push_back(id);
  }
  DropObsoleteExclusions(&next);
  if (rules.keep_candidates) {
    const bool has_min_isr = next.isr.size() >= NeededOf(next.replication_factor(), rules);
    SettleCandidates(old, change, has_min_isr, &next);
  }
  if (!(next == old)) ++next.partition_epoch;
  return next;
}

std::optional<pb::MetadataRecord> ChangeRecord(const TopicPartition& tp, const PartitionState& old,
                                               const PartitionState& next) {
  if (next == old) return std::nullopt;
  pb::MetadataRecord record;
  auto* out = record.mutable_partition_change();
  out->set_topic_id(tp.topic_id.ToBytes());
  out->set_partition(tp.partition.value());
  if (next.leader_epoch != old.leader_epoch) out->set_leader(next.leader.value());
  if (next.replicas != old.replicas) {
    FillReplicas(next.replicas, out->mutable_replicas()->mutable_values());
  }
  if (next.move != old.move) FillMove(next.move, out->mutable_move());
  if (next.recovery != old.recovery) *out->mutable_recovery() = RecoveryToProto(next.recovery);
  if (next.isr != old.isr) FillReplicas(next.isr, out->mutable_isr()->mutable_values());
  if (next.elr != old.elr) FillReplicas(next.elr, out->mutable_elr()->mutable_values());
  if (next.last_known_elr != old.last_known_elr) {
    FillReplicas(next.last_known_elr, out->mutable_last_known_elr()->mutable_values());
  }
  if (next.leader_recovering != old.leader_recovering) {
    out->set_leader_recovering(next.leader_recovering);
  }
  if (next.directories != old.directories) {
    auto* const directories = out->mutable_directories();
    for (const Uuid& id : next.directories) directories->add_values(id.ToBytes());
  }
  return record;
}

}  // namespace quorate
