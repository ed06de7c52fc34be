#include "sim/cluster/watcher.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/sim/process.h"
#include "broker/broker.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_manager.h"
#include "metadata/partition_health.h"
#include "metadata/replay.h"
#include "raft/raft_node.h"
#include "sim/cluster/cluster_view.h"

namespace quorate::sim {
namespace {

// What TopicMaker asks for.
constexpr int32_t kMinIsr = 2;
constexpr size_t kReplicas = 3;
constexpr char kMetadataLog[] = "the metadata log";
// In a sparse run: this long after the latest event worth a line the looks become rare.
constexpr Micros kCalm = std::chrono::seconds(5);

std::string Text(const ReplicaList& list) {
  return "[" + absl::StrJoin(NumbersOf(list), " ") + "]";
}

// Nothing in the run's plan damages what is on a disk.
bool HasSoundDisks(const Scenario& scenario) {
  return !scenario.script && !scenario.faults.excess && !scenario.leader_rots &&
         !scenario.faults.Has(FaultKind::kFlippedBit) &&
         !scenario.faults.Has(FaultKind::kDamagedFile) &&
         !scenario.faults.Has(FaultKind::kReadError) && !scenario.faults.Has(FaultKind::kRot);
}

// After an unclean election or a rescue, the next process may take an empty log for missing, and
// offer the election a whole log that was quarantined as "<name>.<8 digits>.stray" (BringBack).
bool MayGiveWayToQuarantinedLog(const SimDisk& disk, const std::string& directory,
                                const std::string& name) {
  if (disk.Exists(directory + "/" + name)) return false;
  const std::string prefix = "/" + name + ".";
  return std::ranges::any_of(disk.Copy(directory).directories, [&](const std::string& path) {
    return path.size() == prefix.size() + 8 + kStraySuffix.size() && path.starts_with(prefix) &&
           path.ends_with(kStraySuffix);
  });
}

}  // namespace

Watcher::Watcher(World& world, const Scenario& scenario,
                 const std::vector<std::unique_ptr<SimNode>>& nodes,
                 const std::vector<PartitionName>& partitions, bool fences_in_steps,
                 Verdict& verdict, RunLog& log)
    : world_(world),
      scenario_(scenario),
      fences_in_steps_(fences_in_steps),
      nodes_(nodes),
      log_(log),
      leaders_(verdict),
      watermarks_(verdict),
      metadata_(verdict),
      snapshots_(verdict),
      terms_(verdict),
      commits_(verdict, scenario.nodes, scenario.controllers),
      isr_shapes_(verdict, kMinIsr, kReplicas),
      isr_supersets_(verdict),
      followers_(verdict),
      broker_epochs_(verdict),
      votes_(verdict),
      recoveries_(verdict, HasSoundDisks(scenario)),
      leader_completeness_(verdict),
      voter_sets_(verdict),
      stalls_(verdict, 3 * Millis(scenario.heartbeat_ms), RaftConfig().election_timeout),
      activities_(static_cast<size_t>(scenario.nodes)),
      active_(static_cast<size_t>(scenario.nodes)),
      seen_(static_cast<size_t>(scenario.nodes)),
      seen_index_(static_cast<size_t>(scenario.nodes), -1),
      restored_(static_cast<size_t>(scenario.nodes)),
      restored_at_(static_cast<size_t>(scenario.nodes), -1) {
  for (const PartitionName& name : partitions) {
    Watched& watched = partitions_.emplace_back();
    watched.name = name;
    watched.text = name.ToString();
    watched.flushes = name.topic != "os";
    watched.ends.assign(static_cast<size_t>(scenario.nodes), -1);
    watched.seen.resize(static_cast<size_t>(scenario.nodes));
  }
}

void Watcher::Start() {
  if (stopped_) return;
  for (const auto& node : nodes_) {
    if (node->before_end) continue;
    node->before_end = [this](SimNode& ending) { OnProcessEnds(ending); };
    node->on_wipe = [this](SimNode& wiped) {
      recoveries_.OnWipe(wiped.id().value());
      for (Watched& one : partitions_) one.reverted_in[wiped.id()] = one.state.leader_epoch;
    };
    node->on_revert = [this](SimNode& reverted) {
      terms_.OnDiskLost(reverted.id().value());
      votes_.OnDiskLost(reverted.id().value());
      voter_sets_.OnDiskReverted(reverted.replica_key());
    };
  }
  Look();
  const bool calm = scenario_.profile == Profile::kSparse && !log_.entries().empty() &&
                    world_.now() - log_.entries().back().at > kCalm;
  const Micros pause(calm ? 500'000 : world_.random().Between(2'000, 6'000));
  world_.LookAfter(world_.now() + pause, [this] { Start(); });
}

void Watcher::Look() {
  bool changed = false;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const Process* const process = nodes_[i]->process();
    // Down, it may have been up since the last look.
    const Activity now{nodes_[i]->incarnation(), process == nullptr ? 0 : process->activity()};
    active_[i] = std::exchange(activities_[i], now) != now;
  }
  for (size_t i = 0; i < nodes_.size(); ++i) {
    if (!active_[i]) continue;
    const auto& node = nodes_[i];
    commits_.OnDiskLost(node->id().value(), node->lost_durable_end());
    if (!node->up()) {
      commits_.OnDurableEnd(node->id().value(), node->durable_end());
      std::optional<SeenQuorum>& seen = seen_[i];
      changed = changed || seen.has_value();
      seen.reset();
      continue;
    }
    stalls_.OnStand(node->id().value(), node->TakeLongestStand());
    changed = LookAtQuorum(*node) || changed;
    LookAtImage(*node);
    recoveries_.OnScrub(node->id().value(), node->broker().replicas().repairer().corrupt_places());
  }
  if (changed) LookAtCommits();
  for (Watched& watched : partitions_) {
    if (watched.id) LookAtPartition(watched);
  }
}

void Watcher::LookAtCommits() {
  if (scenario_.dynamic_voters) {
    std::set<std::set<int32_t>> sets;
    for (const auto& node : nodes_) {
      std::set<int32_t> voters;
      for (NodeId voter : node->voters().nodes()) voters.insert(voter.value());
      sets.insert(std::move(voters));
    }
    commits_.OnVoters(std::move(sets));
  }
  for (const auto& node : nodes_) {
    if (node->up()) commits_.Check(node->id().value(), node->raft().commit_index().value());
  }
}

void Watcher::OnAnswer(const Process& server, std::string_view method, MonoTime arrived) {
  if (stopped_ || method != "Raft.Vote") return;
  for (const auto& node : nodes_) {
    if (node->process() != &server || !node->WasQuick(arrived)) continue;
    stalls_.OnVote(node->id().value(), world_.now() + world_.spent() - arrived);
  }
}

void Watcher::OnProcessEnds(SimNode& node) {
  const int32_t id = node.id().value();
  // While a snapshot is being installed the core has it already, the disk perhaps not yet.
  const RaftNode& raft = node.raft();
  const int64_t core_end = raft.log_end_index().value();
  recoveries_.OnEnd(
      id, kMetadataLog,
      std::min(raft.core().durable_end().value(), raft.log().flushed_end_offset().value()),
      node.died_in_write() ? INT64_MAX : std::max(core_end, raft.log().end_offset().value()));
  for (const Watched& watched : partitions_) {
    if (!watched.id) continue;
    const Partition* const partition = node.broker().replicas().Find(*watched.id);
    const Log* const log = partition == nullptr ? nullptr : partition->log();
    const bool may_have_left =
        partition != nullptr && partition->metadata().leader_epoch < watched.left_before;
    if (may_have_left ||
        (partition != nullptr && partition->handle().job() == LogHandle::Job::kTruncate)) {
      recoveries_.OnCut(id, watched.text);
      continue;
    }
    if (log == nullptr) {
      LookAtClosedLog(watched, node);
      continue;
    }
    if (on_log_start) {
      on_log_start(id, partition->leader_state() != nullptr, watched.name,
                   log->log_start_offset().value());
    }
    const std::optional<SeenReplica>& seen = watched.seen[static_cast<size_t>(id - 1)];
    const bool cut_now =
        !log->failure().ok() && (!seen || seen->truncations != log->truncation_count());
    if (cut_now) {  // died in the middle of a truncation
      recoveries_.OnCut(id, watched.text);
    } else {
      const bool may_grow =
          node.died_in_write() || partition->handle().is_writing() || !log->failure().ok() ||
          MayGiveWayToQuarantinedLog(node.disk(), partition->directory(), watched.text);
      recoveries_.OnEnd(id, watched.text, partition->handle().durable_end().value(),
                        may_grow ? INT64_MAX : log->end_offset().value(), partition->directory());
    }
  }
}

bool Watcher::LookAtQuorum(SimNode& node) {
  const RaftNode& raft = node.raft();
  const raft::RaftCore& core = raft.core();
  SeenQuorum now{.incarnation = node.incarnation(),
                 .key = node.replica_key(),
                 .leader = raft.leader(),
                 .role = core.role(),
                 .voted_for = core.hard_state().voted_for,
                 .persisting = raft.persisting(),
                 .log_start = core.log_start(),
                 .commit = raft.commit_index(),
                 .durable_end = core.durable_end(),
                 .log_end = raft.log_end_index(),
                 .truncations = core.truncations(),
                 .snapshots = raft.snapshots(),
                 .installed = raft.snapshots_installed(),
                 .image = node.broker().images().image()->index()};
  std::optional<SeenQuorum>& seen = seen_[static_cast<size_t>(node.id().value() - 1)];
  if (seen == now) return false;
  seen = std::move(now);
  LookAtVotes(node);
  LookAtSnapshots(node);
  return true;
}

void Watcher::LookAtVotes(SimNode& node) {
  const int32_t id = node.id().value();
  const RaftNode& raft = node.raft();
  const QuorumLeader leader = raft.leader();
  raft::ReplicaKey& key = seen_keys_[id];
  if (key != node.replica_key()) {
    if (key.node != kNoNode) {
      terms_.OnDiskLost(id);
      votes_.OnDiskLost(id);
    }
    key = node.replica_key();
  }
  terms_.OnTerm(id, node.incarnation(), leader.term.value(), leader.leader == node.id());
  metadata_.OnCommitIndex(id, node.incarnation(), raft.commit_index().value(),
                          raft.log_end_index().value());
  commits_.OnDurableEnd(id, node.durable_end());
  if (raft.core().truncations() == 0) {
    recoveries_.OnOpened(id, kMetadataLog, raft.log().recovery().end.value());
  } else {
    recoveries_.OnCut(id, kMetadataLog);
  }
  if (!raft.persisting()) {  // else nobody has heard of its newest state
    votes_.OnState(id, node.incarnation(), raft.core().term().value(),
                   raft.core().hard_state().voted_for.node.value());
  }
  voter_sets_.OnCore(raft.core(), raft.persisting());
  if (leader.leader == kNoNode) return;
  leaders_.OnRaftLeader(id, leader.term.value(), leader.leader.value());
  if (leader.term.value() <= shown_term_) return;
  shown_term_ = leader.term.value();
  log_.Add({.kind = RunLogEntry::Kind::kQuorum,
            .text = absl::StrFormat("node %d leads the quorum in term %d", leader.leader.value(),
                                    shown_term_),
            .nodes = {leader.leader.value()}});
}

void Watcher::LookAtSnapshots(SimNode& node) {
  const RaftNode& raft = node.raft();
  if (raft.persisting()) return;  // the core may be ahead of its files
  std::vector<SnapshotChecker::Snapshot> snapshots;
  for (const raft::SnapshotId& id : raft.snapshots()) {
    snapshots.push_back({id.end.value(), id.term.value()});
  }
  snapshots_.OnLog(node.id().value(), node.incarnation(), raft.core().log_start().value(),
                   raft.commit_index().value(), snapshots);
  const size_t i = static_cast<size_t>(node.id().value() - 1);
  const std::pair<uint64_t, int64_t> restored(node.incarnation(), raft.snapshots_installed());
  if (restored != restored_[i] && !snapshots.empty()) restored_at_[i] = snapshots.back().end;
  if (raft.snapshots_installed() > restored_[i].second && restored.first == restored_[i].first) {
    log_.Add({.kind = RunLogEntry::Kind::kQuorum,
              .text = absl::StrFormat("node %d installed the snapshot at %d", node.id().value(),
                                      restored_at_[i]),
              .nodes = {node.id().value()}});
  }
  restored_[i] = restored;
  const ImagePtr& image = node.broker().images().image();
  if (restored_at_[i] < 0 || image->index().value() < restored_at_[i]) return;
  restored_at_[i] = -1;
  snapshots_.OnRestored(node.id().value(), image->index().value(), image->hash().ToString(),
                        ComputeHash(*image).ToString());
}

void Watcher::LookAtImage(SimNode& node) {
  const ImagePtr& image = node.broker().images().image();
  const int64_t index = image->index().value();
  int64_t& seen = seen_index_[static_cast<size_t>(node.id().value() - 1)];
  if (index == seen) return;
  seen = index;
  metadata_.OnImage(node.id().value(), index, image->hash().ToString());
  if (index <= newest_index_) return;
  newest_index_ = index;
  OnNewestImage(*image);
}

void Watcher::OnNewestImage(const MetadataImage& image) {
  registered_.clear();
  for (const auto& [id, broker] : image.brokers()) {
    registered_[id.value()] = broker.epoch;
    // A rescue brings back old registrations; those that it gives out are beyond all.
    if (broker.fenced &&
        RescuesBefore(image.index()) > RescuesBefore(LogIndex(broker.epoch.value()))) {
      continue;
    }
    broker_epochs_.OnRegistration(id.value(), broker.epoch.value(), broker.incarnation.ToString());
  }
  for (Watched& watched : partitions_) {
    const TopicPartition id = IdIn(&image, watched.name);
    const PartitionState* state = image.FindPartition(id);
    if (state == nullptr) continue;
    watched.id = id;
    watched.told = true;
    OnState(watched, image, *state);
  }
}

void Watcher::OnState(Watched& watched, const MetadataImage& image, const PartitionState& state) {
  if (watched.state == state) return;
  for (const NodeId left : Without(watched.state.replicas, state.replicas)) {
    recoveries_.OnCut(left.value(), watched.text);
    watched.left_before = state.leader_epoch;
    ++watched.replicas_moved;
  }
  if (!watched.state.replicas.empty() && watched.state.move != state.move) {
    log_.Add({.kind = RunLogEntry::Kind::kIsr,
              .text = absl::StrFormat("%s: replicas %s, coming %s, leaving %s", watched.text,
                                      Text(state.replicas), Text(state.move.adding),
                                      Text(state.move.removing)),
              .nodes = NumbersOf(state.replicas),
              .partition = watched.text});
  }
  if (watched.state.isr != state.isr || watched.state.elr != state.elr ||
      watched.state.recovery != state.recovery) {
    log_.Add({.kind = RunLogEntry::Kind::kIsr,
              .text = absl::StrFormat(
                  "%s: ISR %s, ELR %s, unverified %s, damaged %s, leader %d in epoch %d",
                  watched.text, Text(state.isr), Text(state.elr), Text(state.recovery.unverified),
                  Text(state.recovery.damaged), state.leader.value(), state.leader_epoch.value()),
              .nodes = NumbersOf(state.isr),
              .partition = watched.text});
  }
  watched.state = state;
  std::set<int32_t> fenced;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced && !fences_in_steps_) fenced.insert(id.value());
  }
  isr_shapes_.OnState(
      watched.name, image.index().value(),
      {NumbersOf(state.replicas), NumbersOf(state.isr), NumbersOf(state.elr), state.leader.value(),
       state.leader_epoch.value(), state.partition_epoch.value(), state.Target().size()},
      fenced);
}

void Watcher::LookAtClosedLog(const Watched& watched, SimNode& node) {
  const Partition* const partition = node.broker().replicas().Find(*watched.id);
  if (partition == nullptr || partition->log() != nullptr) return;
  if (partition->handle().job() == LogHandle::Job::kTruncate)
    recoveries_.OnCut(node.id().value(), watched.text);
  if (partition->lifecycle().damage().was_replaced()) OnFetchedAnew(watched, node);
}

void Watcher::OnFetchedAnew(const Watched& watched, SimNode& node) {
  // A log that was moving between two disks is lost with the one that is away.
  if (node.WasMovingFromAbsentDisk(*watched.id, watched.text)) {
    return recoveries_.OnCut(node.id().value(), watched.text);
  }
  // After an election without proof, a log that retention has made incomparable is quarantined.
  if (IsTrimmedTopic(watched.name.topic) && watched.state.recovery.unclean_epoch > LeaderEpoch(0)) {
    return recoveries_.OnCut(node.id().value(), watched.text);
  }
  recoveries_.OnSetAside(node.id().value(), watched.text);
}

std::optional<Watcher::SeenReplica> Watcher::See(const Watched& watched, SimNode& node) const {
  if (!node.up()) return std::nullopt;
  const Partition* const partition = node.broker().replicas().Find(*watched.id);
  const auto at = partition == nullptr ? std::nullopt : partition->Positions();
  if (!at) return std::nullopt;
  SeenReplica seen{.incarnation = node.incarnation(),
                   .broker_epoch = node.broker().epoch(),
                   .at = *at,
                   .truncations = partition->log()->truncation_count(),
                   .opened_end = partition->log()->recovery().end,
                   .fetched_anew = partition->lifecycle().damage().was_replaced(),
                   .partition_epoch{},
                   .maximal_isr = 0,
                   .fetched = 0};
  const LeaderState* const leading = partition->leader_state();
  if (!at->is_leader || leading == nullptr) return seen;
  seen.partition_epoch = leading->partition_epoch();
  for (NodeId replica : watched.state.replicas) {
    const uint64_t bit = uint64_t{1} << replica.value();
    if (leading->InMaximalIsr(replica)) seen.maximal_isr |= bit;
    if (leading->ReplicaEnd(replica).value_or(kNoOffset) != kNoOffset) seen.fetched |= bit;
  }
  return seen;
}

void Watcher::LookAtPartition(Watched& watched) {
  bool changed = std::exchange(watched.told, false);
  const bool all = changed;  // the newest image says who counts
  for (size_t i = 0; i < nodes_.size(); ++i) {
    if (!active_[i] && !all) continue;
    if (nodes_[i]->up() && nodes_[i]->died_in_write())
      continue;  // OnProcessEnds compares with before
    std::optional<SeenReplica> now = See(watched, *nodes_[i]);
    // Now, as a process that stops in order lets go of its partitions before it ends.
    if (!now && nodes_[i]->up()) LookAtClosedLog(watched, *nodes_[i]);
    if (now == watched.seen[i]) continue;
    changed = true;
    if (!now && nodes_[i]->up() && watched.seen[i]->at.is_leader && on_log_start) {
      on_log_start(nodes_[i]->id().value(), true, watched.name, -1);
    }
    watched.seen[i] = now;
    if (watched.seen[i]) LookAtReplica(watched, *nodes_[i], *watched.seen[i]);
  }
  if (!changed) return;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const std::optional<SeenReplica>& replica = watched.seen[i];
    if (replica && replica->at.is_leader) LookAtLeader(watched, *nodes_[i], *replica);
  }
}

void Watcher::LookAtReplica(Watched& watched, SimNode& node, const SeenReplica& replica) {
  const PartitionPositions& at = replica.at;
  const int32_t id = node.id().value();
  if (replica.fetched_anew) {
    OnFetchedAnew(watched, node);
  } else if (replica.truncations == 0) {
    recoveries_.OnOpened(id, watched.text, replica.opened_end.value(),
                         node.broker().replicas().DirectoryOf(*watched.id));
  } else {
    recoveries_.OnCut(id, watched.text);
  }
  watermarks_.OnPositions(
      id, node.incarnation(), watched.name,
      {at.is_leader, at.leader_epoch.value(), at.log_start_offset.value(),
       at.high_watermark.value(), at.durable_end_offset.value(), at.end_offset.value()});
  if (on_log_start) on_log_start(id, at.is_leader, watched.name, at.log_start_offset.value());
  int64_t& end = watched.ends[static_cast<size_t>(id - 1)];
  if (at.end_offset.value() < end) {
    log_.Add({.kind = RunLogEntry::Kind::kCut,
              .text = absl::StrFormat("node %d has %s up to %d, no longer %d", id, watched.text,
                                      at.end_offset.value(), end),
              .nodes = {id},
              .partition = watched.text,
              .from = end,
              .to = at.end_offset.value()});
  }
  end = at.end_offset.value();
}

void Watcher::LookAtLeader(Watched& watched, SimNode& node, const SeenReplica& seen) {
  const PartitionPositions& at = seen.at;
  const int32_t id = node.id().value();
  const int32_t epoch = at.leader_epoch.value();
  leaders_.OnPartitionLeader(watched.name, epoch, id);
  leader_completeness_.OnLeader(watched.name, epoch, id, at.end_offset.value(), world_.now());
  if (epoch > watched.shown_epoch) {
    watched.shown_epoch = epoch;
    log_.Add({.kind = RunLogEntry::Kind::kLeader,
              .text = absl::StrFormat("node %d leads %s in epoch %d, offsets up to %d, high "
                                      "watermark %d",
                                      id, watched.text, epoch, at.end_offset.value(),
                                      at.high_watermark.value()),
              .nodes = {id},
              .partition = watched.text});
  }
  if (watched.state.leader != node.id() || watched.state.leader_epoch != at.leader_epoch) return;
  // The answer to an AlterPartition may come before the image that has it.
  if (seen.partition_epoch > watched.state.partition_epoch) return;
  IsrSupersetChecker::Leader leader{id, epoch, at.high_watermark.value(), {}};
  for (NodeId replica : watched.state.replicas) {
    if (seen.maximal_isr >> replica.value() & 1) leader.maximal_isr.insert(replica.value());
  }
  std::vector<IsrSupersetChecker::Member> members;
  for (NodeId member : watched.state.isr) {
    const size_t i = static_cast<size_t>(member.value() - 1);
    // What it held when it died is not seen, and the leader may have heard of it.
    if (nodes_[i]->up() && nodes_[i]->died_in_write()) continue;
    const std::optional<SeenReplica>& held = watched.seen[i];
    const auto registered = registered_.find(member.value());
    if (member == node.id() || !held || held->at.leader_epoch != at.leader_epoch ||
        registered == registered_.end() || registered->second != held->broker_epoch) {
      continue;
    }
    members.push_back(
        {member.value(),
         (watched.flushes ? held->at.durable_end_offset : held->at.end_offset).value()});
  }
  isr_supersets_.OnLeader(watched.name, leader, NumbersOf(watched.state.isr), members);
  LookAtFollowers(watched, node, seen);
}

void Watcher::LookAtFollowers(const Watched& watched, SimNode& node, const SeenReplica& leader) {
  // What it appended just before it died is not seen, and a follower may have it.
  if (node.up() && node.died_in_write()) return;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const std::optional<SeenReplica>& held = watched.seen[i];
    const int32_t follower = nodes_[i]->id().value();
    if (!held || held->at.is_leader || held->at.leader_epoch != leader.at.leader_epoch ||
        (leader.fetched >> follower & 1) == 0) {
      continue;
    }
    // The fetch that this leader has seen may be from before the follower's disk was reverted.
    const auto reverted = watched.reverted_in.find(nodes_[i]->id());
    if (reverted != watched.reverted_in.end() && leader.at.leader_epoch <= reverted->second &&
        !Contains(watched.state.isr, nodes_[i]->id())) {
      continue;
    }
    followers_.OnEnds(watched.name, leader.at.leader_epoch.value(), node.id().value(),
                      leader.at.end_offset.value(), follower, held->at.end_offset.value());
  }
}

NodeId Watcher::LeaderOf(const PartitionName& partition) const {
  for (const Watched& watched : partitions_) {
    if (watched.name == partition) return watched.state.leader;
  }
  return kNoNode;
}

uint64_t Watcher::replicas_moved() const {
  uint64_t moved = 0;
  for (const Watched& watched : partitions_) moved += watched.replicas_moved;
  return moved;
}

IdleMoment Watcher::Moment() const {
  IdleMoment moment;
  moment.seconds = static_cast<double>(world_.now().since_zero().count()) / 1e6;
  moment.events = world_.events_run();
  moment.term = shown_term_;
  for (const Watched& watched : partitions_) {
    moment.in_sync += static_cast<int64_t>(watched.state.isr.size());
    moment.replicas += static_cast<int64_t>(watched.state.replicas.size());
    moment.is_moving = moment.is_moving || !watched.state.move.empty();
    if (watched.name.topic != kShareStateTopic) continue;
    int64_t end = 0;
    for (const auto& node : nodes_) {
      if (const auto seen = See(watched, *node)) end = std::max(end, seen->at.end_offset.value());
    }
    moment.share_state_end += end;
  }
  return moment;
}

}  // namespace quorate::sim
