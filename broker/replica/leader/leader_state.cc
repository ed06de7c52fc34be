#include "broker/replica/leader/leader_state.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

bool Holds(const std::vector<NodeId>& list, NodeId id) {
  return std::find(list.begin(), list.end(), id) != list.end();
}

// The controller certainly did not carry the proposal out, and did not carry out an earlier copy of
// it either.
bool IsRefusal(KafkaError error) {
  return error == KafkaError::kIneligibleReplica || error == KafkaError::kOperationNotAttempted;
}

}  // namespace

LeaderState::LeaderState(NodeId self, const TopicPartition& partition, const PartitionState& state,
                         Offset epoch_start, Offset high_watermark, Micros lag_max, MonoTime now,
                         InheritedTail tail)
    : self_(self),
      partition_(partition),
      leader_epoch_(state.leader_epoch),
      epoch_start_(epoch_start),
      lag_max_(lag_max),
      replication_factor_(state.replication_factor()),
      high_watermark_(high_watermark),
      partition_epoch_(state.partition_epoch),
      leader_recovering_(state.leader_recovering),
      is_isr_unconfirmed_(state.recovery.is_isr_unconfirmed),
      tail_(tail) {
  SetReplicas(state, now);
  isr_.assign(state.isr.begin(), state.isr.end());
}

void LeaderState::SetReplicas(const PartitionState& state, MonoTime now) {
  std::vector<Replica> next;
  next.reserve(state.replicas.size());
  for (const NodeId id : state.replicas) {
    if (id == self_) continue;
    if (const Replica* known = Find(id)) {
      next.push_back(*known);
    } else {
      next.emplace_back().id = id;
      if (Contains(state.isr, id)) next.back().caught_up = now;
    }
    next.back().directory = state.DirectoryOf(id);
  }
  replicas_ = std::move(next);
}

void LeaderState::Update(const PartitionState& state, MonoTime now) {
  QCHECK_EQ(state.leader_epoch, leader_epoch_);
  if (state.partition_epoch < partition_epoch_) return;
  SetReplicas(state, now);
  if (state.partition_epoch == partition_epoch_) return;
  for (Replica& replica : replicas_) {
    // Whoever was taken out has to catch up anew before it holds anything back, by a fetch that
    // comes after this.
    if (!InIsr(replica.id) || Contains(state.isr, replica.id)) continue;
    replica.caught_up = MonoTime();
    replica.ForgetFetches();
  }
  partition_epoch_ = state.partition_epoch;
  leader_recovering_ = state.leader_recovering;
  is_isr_unconfirmed_ = state.recovery.is_isr_unconfirmed;
  if (state.recovery.skipped_epochs.end == leader_epoch_) tail_.OnReported();
  isr_.assign(state.isr.begin(), state.isr.end());
  pending_.reset();
}

LeaderState::Replica* LeaderState::Find(NodeId id) {
  for (Replica& replica : replicas_) {
    if (replica.id == id) return &replica;
  }
  return nullptr;
}

const LeaderState::Replica* LeaderState::Find(NodeId id) const {
  return const_cast<LeaderState*>(this)->Find(id);
}

FetchVerdict LeaderState::RecordFetch(NodeId id, BrokerEpoch epoch, Offset fetch_offset,
                                      Offset held_end, Offset leader_end, MonoTime now,
                                      BrokerLookup brokers) {
  QCHECK_LE(held_end, fetch_offset);
  Replica* replica = Find(id);
  if (replica == nullptr) return FetchVerdict::kNotAReplica;
  if (epoch < replica->epoch || epoch < brokers(id).epoch) return FetchVerdict::kStaleBrokerEpoch;
  if (epoch > replica->epoch) {
    // Another incarnation: what the last one held says nothing of this one.
    const bool first = replica->epoch == kNoBrokerEpoch;
    replica->epoch = epoch;
    replica->ForgetFetches();
    if (!first) replica->caught_up = MonoTime();
  }
  // A fetch beyond our end is about to be told where it diverges; it holds no more than we do.
  if (fetch_offset > leader_end) return FetchVerdict::kAccepted;
  std::optional<Received> received;
  if (fetch_offset >= leader_end) {
    received = {leader_end, now};
  } else if (replica->leader_end_then != kNoOffset && fetch_offset >= replica->leader_end_then) {
    received = {replica->leader_end_then, replica->last_fetch};
  }
  // The oldest one is kept, because under steady load the newest is never held yet.
  for (const std::optional<Received>& one : {std::exchange(replica->flushing, {}), received}) {
    if (one.has_value() && held_end >= one->end) {
      replica->caught_up = std::max(replica->caught_up, one->time);
    } else if (!replica->flushing.has_value()) {
      replica->flushing = one;
    }
  }
  replica->end = held_end;
  replica->last_fetch = now;
  replica->leader_end_then = leader_end;
  return FetchVerdict::kAccepted;
}

void LeaderState::ForgetFetch(NodeId id) {
  QCHECK(!InMaximalIsr(id));
  Replica* const replica = Find(id);
  if (replica == nullptr) return;
  replica->ForgetFetches();
  replica->caught_up = MonoTime();
}

void LeaderState::OnAppend(Offset end, MonoTime now) {
  for (Replica& replica : replicas_) {
    if (replica.end == end) replica.caught_up = now;
  }
}

bool LeaderState::IsCaughtUp(const Replica& replica, Offset leader_end, MonoTime now) const {
  if (replica.end == leader_end) return true;
  return replica.caught_up != MonoTime() && now - replica.caught_up <= lag_max_;
}

bool LeaderState::MayJoin(const Replica& replica, BrokerLookup brokers) const {
  const BrokerView broker = brokers(replica.id);
  for (const auto* const unusable : {broker.failed_directories, broker.stalled_directories}) {
    if (unusable != nullptr && std::ranges::count(*unusable, replica.directory) > 0) return false;
  }
  return (broker.active || MUTANT("admit-fenced-members")) &&
         (replica.epoch == broker.epoch || MUTANT("ignore-broker-epochs"));
}

bool LeaderState::AdvanceHighWatermark(Offset own_end, Offset leader_end, int32_t min_isr,
                                       MonoTime now, BrokerLookup brokers) {
  QCHECK_LE(own_end, leader_end);
  if (!HasMinIsr(min_isr) && !MUTANT("ignore-min-isr")) return false;
  if (is_isr_unconfirmed_) return false;
  Offset next = own_end;
  for (const Replica& replica : replicas_) {
    if (replica.end >= next) continue;
    const bool counts = InMaximalIsr(replica.id) ||
                        (replica.end != kNoOffset && IsCaughtUp(replica, leader_end, now) &&
                         MayJoin(replica, brokers));
    if (counts) next = replica.end;
  }
  if (next <= high_watermark_ || !tail_.OnReplicated(next)) return false;
  high_watermark_ = next;
  return true;
}

std::optional<IsrProposal> LeaderState::MaybePropose(Offset leader_end, MonoTime now,
                                                     BrokerLookup brokers) {
  if (pending_.has_value()) return std::nullopt;
  IsrProposal proposal;
  // An unclean leader says that it has recovered.
  bool changed = leader_recovering_ || is_isr_unconfirmed_ || has_epochs_to_report();
  for (const NodeId member : isr_) {
    if (member != self_) {
      const Replica* replica = Find(member);
      const bool lags = replica == nullptr ||
                        (brokers(member).fenced && !MUTANT("admit-fenced-members")) ||
                        !IsCaughtUp(*replica, leader_end, now);
      if (lags) {
        changed = true;
        continue;
      }
    }
    proposal.isr.push_back(IsrMember{member, kNoBrokerEpoch});
  }
  for (const Replica& replica : replicas_) {
    const bool reached = replica.end >= epoch_start_ || MUTANT("join-before-epoch-start");
    if (InIsr(replica.id) || !reached || replica.end < std::max(high_watermark_, join_from_))
      continue;
    // Whoever lags would be put out again at once.
    const bool caught_up =
        IsCaughtUp(replica, leader_end, now) || MUTANT("join-before-epoch-start");
    if (!MayJoin(replica, brokers) || !caught_up) continue;
    proposal.isr.push_back(IsrMember{replica.id, replica.epoch});
    changed = true;
  }
  if (!changed) return std::nullopt;
  proposal.partition = partition_;
  proposal.leader_epoch = leader_epoch_;
  proposal.partition_epoch = partition_epoch_;
  proposal.skipped_epochs = tail_.epochs_to_report();
  pending_ = proposal;
  return proposal;
}

ProposalFate LeaderState::OnOutcome(const IsrProposal& proposal, const IsrOutcome& outcome,
                                    MonoTime now) {
  // Overtaken by the image, or of another epoch.
  if (!pending_.has_value() || pending_->partition_epoch != proposal.partition_epoch ||
      proposal.leader_epoch != leader_epoch_) {
    return ProposalFate::kRefused;
  }
  if (!outcome.status.ok()) {
    if (!IsRefusal(kafka::ErrorFor(outcome.status))) return ProposalFate::kUnknown;
    pending_.reset();
    return ProposalFate::kRefused;
  }
  if (outcome.leader_epoch != leader_epoch_ || outcome.partition_epoch < partition_epoch_) {
    return ProposalFate::kUnknown;  // the image will tell
  }
  partition_epoch_ = outcome.partition_epoch;
  leader_recovering_ = outcome.leader_recovering;
  is_isr_unconfirmed_ = false;
  if (proposal.skipped_epochs > 0) tail_.OnReported();
  for (const NodeId member : outcome.isr) {
    Replica* replica = Find(member);
    if (replica != nullptr && !InIsr(member)) replica->caught_up = now;
  }
  isr_ = outcome.isr;
  pending_.reset();
  return ProposalFate::kCommitted;
}

bool LeaderState::IsReplicated(Offset end) const {
  return end <= high_watermark_ || std::ranges::all_of(replicas_, [&](const Replica& replica) {
           return replica.end >= end || !InMaximalIsr(replica.id);
         });
}

void LeaderState::ExpireFollowersBelow(Offset end) {
  const auto has_all = [&](const Replica& replica) {
    return replica.end >= end && InIsr(replica.id);
  };
  if (std::ranges::none_of(replicas_, has_all)) return;
  for (Replica& replica : replicas_) {
    if (replica.end < end) replica.caught_up = MonoTime();
  }
}

std::optional<MonoTime> LeaderState::NextLagCheck(Offset leader_end, MonoTime now) const {
  std::optional<MonoTime> first;
  for (const Replica& replica : replicas_) {
    if (replica.end == leader_end) continue;
    const MonoTime due = replica.caught_up + lag_max_ + Micros(1);
    if (!InIsr(replica.id) && due <= now) continue;
    if (!first.has_value() || due < *first) first = due;
  }
  return first;
}

std::optional<Offset> LeaderState::ReplicaEnd(NodeId id) const {
  const Replica* replica = Find(id);
  if (replica == nullptr) return std::nullopt;
  return replica->end;
}

bool LeaderState::InIsr(NodeId broker) const { return Holds(isr_, broker); }

bool LeaderState::IsBehind(NodeId id, Offset leader_end, MonoTime now) const {
  const Replica* const replica = Find(id);
  return replica != nullptr && !InMaximalIsr(id) && !IsCaughtUp(*replica, leader_end, now);
}

bool LeaderState::InMaximalIsr(NodeId broker) const {
  if (InIsr(broker)) return true;
  if (!pending_.has_value()) return false;
  for (const IsrMember& member : pending_->isr) {
    if (member.broker == broker) return true;
  }
  return false;
}

}  // namespace quorate
