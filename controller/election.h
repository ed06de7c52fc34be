// controller/election.h
//
// Computes a partition's new leader, ISR and ELR when one of them has to change (KIP-966).
//
// ISR, ELR and last known ELR in one picture, for replicas {1,2,3} and min.insync.replicas 2:
//
//   isr 1,2,3            elr -       all fine
//   isr 1,2              elr -       3 fell out; commits go on without it, it is not safe to elect
//   isr 1                elr 2       2 fell out; nothing commits from here, so 2 misses nothing
//   isr -                elr 1,2     1 fell out too; either may lead once it is back
//   isr -                elr 1       2 came back without a clean shutdown: last known elr 2
//
// A move from {1,2,3} to {4,2,3} (KIP-455), which ends within the change that allows it:
//
//   replicas 4,2,3,1     adding 4, removing 1     isr 2,3,1
//   replicas 4,2,3       isr 4,2,3                4 came in sync; a new leader epoch
//
// Invariant kept: a fenced broker is in no ISR; ISR and ELR are disjoint; the leader is in the ISR.
//
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "metadata/metadata_image.h"

namespace quorate {

namespace pb {
class MetadataRecord;
}

// The topic's configs that matter here.
struct ElectionRules {
  int32_t min_insync_replicas = 1;
  bool unclean = false;          // unclean.leader.election.enable
  bool compare_logs = false;     // an unclean election asks the replicas (log_election.h)
  bool note_diverged = false;    // fills PartitionRecovery::diverged
  bool keep_candidates = false;  // see candidates.h
};

// True if this replica may lead and be in an ISR: its broker is registered, not fenced, not
// shutting down, has the replica's log directory, and has not reported the log as unreadable.
using CanLead = std::function<bool(NodeId)>;
// The rule in `image` for the replicas of `partition`. Both outlive the result.
CanLead CanLeadIn(const MetadataImage& image, const PartitionState& partition);

// The requested change; all other changes follow from it.
struct PartitionChange {
  ReplicaList isr;            // the new ISR, a subset of replicas
  ReplicaList lost;           // replicas with a faulty disk: they leave ISR and ELR
  bool lost_all = false;      // these lack all records: last known only if no others are
  bool recovered = false;     // the leader says it recovered from an unclean election
  bool prefer_first = false;  // the first replica takes over if it is in the ISR and can lead
  bool unclean = false;  // an operator allows an unclean election, whatever the topic's configs are
  // The new log directory of one replica, if that changes; zero: its broker chooses.
  struct Place {
    NodeId broker = kNoNode;
    Uuid directory;
  };
  std::optional<Place> place = std::nullopt;
  // Where the partition shall move, from the replicas that it had before any move. Replicas that
  // were coming and are not among `replicas` leave at once.
  struct Target {
    ReplicaList replicas;
    std::map<NodeId, Uuid> directories;  // of those that are new
    int64_t bytes_per_second = 0;
  };
  std::optional<Target> target = std::nullopt;
  std::vector<ReplicaExclusion> excluded = {};  // these leave the ISR
  ReplicaList reinstated = {};                  // eligible again: their right disks are back
  // The next leader is not proven complete, so its followers quarantine what they truncate.
  bool is_in_doubt = false;
  ReplicaList restarted = {};  // without a clean shutdown: they leave ISR and ELR
  bool is_confirmed = false;   // the leader has proposed `isr`, or all its members are running
  LeaderEpochRange skipped_epochs = {};  // as the leader reports them; empty: no change
  bool awaits_handover = false;          // a reassignment that removes the leader does not end yet
};

// `partition` with the replicas, directories and exclusions of `change`; nothing else is changed.
PartitionState Placed(PartitionState partition, const PartitionChange& change);

// The partition after `change`. The leader stays if it can. If not, the first replica leads that
// can: from the ISR, then from the ELR, then, if rules.unclean, from the last known ELR and from
// all replicas, unless their logs are awaited; or there is no leader. With rules.compare_logs, an
// unclean election between several replicas makes the partition await their logs instead. A move
// ends once all replicas that come are in sync, and as many of its target as min.insync.replicas
// asks for; all of the target, if more leave than come. The leader epoch also rises when a replica
// leaves or the replication factor changes: a leader counts with both. The result equals `old` if
// nothing changes. Source: Kafka's PartitionReassignmentReplicas.
PartitionState Next(const PartitionState& old, const PartitionChange& change,
                    const ElectionRules& rules, const CanLead& can_lead);

// The change record that leads from `old` to `next`, or nothing if they are equal.
std::optional<pb::MetadataRecord> ChangeRecord(const TopicPartition& tp, const PartitionState& old,
                                               const PartitionState& next);

// Members of `of` in the order of `replicas`.
ReplicaList InOrderOf(const ReplicaList& replicas, const ReplicaList& of);

}  // namespace quorate
