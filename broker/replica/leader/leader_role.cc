#include "broker/replica/leader/leader_role.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

constexpr Micros kOwnFlushPatience = std::chrono::seconds(1);
// How long the end of the log may wait for replicas to have what was acknowledged without them.
constexpr Micros kEndPatience = std::chrono::milliseconds(200);

}  // namespace

LeaderRole::LeaderRole(PartitionEnv* env, const TopicPartition& partition, const LogHandle& handle,
                       const ReplicaConfig& config, ReplicaState& current, Owner* owner)
    : env_(env),
      partition_(partition),
      handle_(handle),
      config_(config),
      owner_(owner),
      current_(current),
      isr_(env_, current, this),
      acks_(env_->loop, [this](absl::Status why) { return owner_->Refusal(std::move(why)); }),
      end_timer_(env_->loop),
      trims_(env_->loop),
      handover_timer_(env_->loop) {}

// --- The role ---

replica::Leading LeaderRole::Begin(const PartitionState& state) {
  env_->loop->AssertOnLoop();
  QCHECK(handle_.log() != nullptr);
  QCHECK_EQ(state.leader, env_->broker);
  InheritedTail tail;
  if (env_->candidates_known && state.replicas.size() > 1 && !MUTANT("hide-skipped-epochs")) {
    const std::optional<LeaderEpoch> last = handle_.log()->EpochAt(log_end() - 1);
    tail = InheritedTail(log_end(), last.value_or(state.leader_epoch), state.leader_epoch);
  }
  isr_.BeginEpoch();
  handover_.OnLeadership(log_end());
  handover_.NoteSuccessors(env_->broker, state);
  return {LeaderState(env_->broker, partition_, state, log_end(), owner_->high_watermark(),
                      env_->lag_max, env_->loop->Now(), tail)};
}

void LeaderRole::Update(const PartitionState& state) {
  env_->loop->AssertOnLoop();
  QCHECK(leads());
  const size_t before = progress().isr().size();
  progress().Update(state, env_->loop->Now());
  handover_.NoteSuccessors(env_->broker, state);
  isr_.CountChange(before);
  OnIsrChanged();
}

void LeaderRole::BeginHandover(Task on_ready) {
  handover_.Begin(std::move(on_ready));
  MaybeFinishHandover();
}

void LeaderRole::MaybeFinishHandover() {
  if (!handover_.has_begun() || !leads()) return;
  QCHECK_LE(handover_.needed(), log_end());
  progress().RequireForJoining(handover_.needed());
  if (!handover_.is_awaited()) return;
  if (OthersHoldAll()) return env_->loop->Post(handover_.TakeWaiter());
  if (handover_timer_.is_set()) return;
  handover_timer_.RunAfter(Handover::kFollowerTimeout, [this] {
    if (OthersHoldAll()) return;
    progress().ExpireFollowersBelow(handover_.needed());
    isr_.MaybePropose();
  });
}

void LeaderRole::EndHandover() {
  handover_.Cancel();
  handover_timer_.Cancel();
  if (!leads()) return;
  progress().RequireForJoining(Offset(0));
  ReleaseHeldAcks();
}

void LeaderRole::End() {
  env_->loop->AssertOnLoop();
  QCHECK(!leads());
  isr_.EndRole();
  const absl::Status why = KafkaStatus(KafkaError::kNotLeaderOrFollower);
  acks_.RefuseAll(why);
  CompleteEndQueries(/*all=*/true);
  trims_.Refuse(why);
}

bool LeaderRole::HasMinIsr() const {
  QCHECK(leads());
  return progress().HasMinIsr(config_.min_isr) || MUTANT("ignore-min-isr");
}

// --- The high watermark ---

void LeaderRole::OnFetch(const FetchSpec& spec, const FetchPartition& fetch) {
  env_->loop->AssertOnLoop();
  QCHECK(leads());
  QCHECK_LE(fetch.fetch_offset, log_end());
  const bool is_flushing = fetch.durable_offset >= Offset(0) && !MUTANT("ack-by-fetch-offset");
  const Offset held_end =
      is_flushing ? std::min(fetch.durable_offset, fetch.fetch_offset) : fetch.fetch_offset;
  const FetchVerdict verdict =
      progress().RecordFetch(spec.replica, spec.replica_epoch, fetch.fetch_offset, held_end,
                             log_end(), env_->loop->Now(), env_->brokers);
  if (verdict != FetchVerdict::kAccepted) return;
  role().log_starts[spec.replica] = fetch.log_start_offset;
  CompleteTrims();
  MaybeFinishHandover();
  if (!progress().InIsr(spec.replica)) isr_.MaybeProposeWhenReady();
  AdvanceHighWatermark();
}

void LeaderRole::BeforeAppend(Offset end) {
  QCHECK(leads());
  progress().OnAppend(end, env_->loop->Now());
}

void LeaderRole::AfterAppend() {
  AdvanceHighWatermark();
  isr_.ArmLagTimer();
}

void LeaderRole::AdvanceHighWatermark() {
  if (!leads()) return;
  if (env_->barriers.commits.is_closed()) {
    if (std::exchange(awaits_backup_, true)) return;
    return env_->barriers.commits.Await(guard_.Wrap([this] {
      awaits_backup_ = false;
      AdvanceHighWatermark();
    }));
  }
  if (progress().AdvanceHighWatermark(handle_.held_end(), log_end(), config_.min_isr,
                                      env_->loop->Now(), env_->brokers)) {
    owner_->SetHighWatermark(progress().high_watermark());
  } else if (progress().has_epochs_to_report()) {
    isr_.MaybeProposeWhenReady();
  }
}

void LeaderRole::OnIsrChanged() {
  if (!leads()) return;
  if (!HasMinIsr()) {
    // The high watermark stops, so appends cannot wait for it because of a predicted handover.
    if (!handover_.has_begun() && env_->holds_lease && env_->holds_lease()) acks_.OnLease();
    acks_.RefuseReplicas(KafkaStatus(KafkaError::kNotEnoughReplicasAfterAppend));
  }
  AdvanceHighWatermark();
  MaybeFinishHandover();
  CompleteTrims();
  isr_.MaybePropose();
  isr_.ArmLagTimer();
}

// --- Waiting requests ---

void LeaderRole::Acknowledge(AppendQueue::Entry&& append, Offset needed, AppendOutcome&& outcome) {
  env_->loop->AssertOnLoop();
  QCHECK_LE(needed, log_end());
  // The client's time is for the replicas. It does not end with the leader's own flush, which takes
  // its moment however little the client has.
  if (needed > handle_.durable_end() && handle_.MustFlush(needed)) {
    append.deadline = std::max(append.deadline, env_->loop->Now() + kOwnFlushPatience);
  }
  if (BUGGIFY("broker.ack_times_out_early", 0.003)) append.deadline = env_->loop->Now();
  if (append.request.acks != -1) {
    if (leads()) role().acked_end = std::max(role().acked_end, needed);
    handover_.NoteAcknowledged(needed);
  }
  if (append.request.acks == 1) {
    if (config_.flush_before_ack || !leads() || !handle_.MustFlush(needed))
      return AcknowledgeAlone(needed, append.deadline, std::move(outcome), std::move(append.done));
    acks_.WaitForFlush(needed, std::move(outcome),
                       [this, needed, deadline = append.deadline,
                        done = std::move(append.done)](AppendOutcome flushed) mutable {
                         AcknowledgeAlone(needed, deadline, std::move(flushed), std::move(done));
                       });
    return;
  }
  if (append.request.acks != -1 || needed <= owner_->high_watermark() || MUTANT("ack-before-isr")) {
    append.done(std::move(outcome));
    return;
  }
  if (!leads()) {  // a callback before this one ended the role
    append.done(owner_->Refusal(KafkaStatus(KafkaError::kNotLeaderOrFollower)));
    return;
  }
  acks_.WaitForReplicas(needed, append.deadline, std::move(outcome), std::move(append.done));
}

void LeaderRole::AcknowledgeAlone(Offset needed, MonoTime deadline, AppendOutcome outcome,
                                  AppendDone done) {
  if (!leads() || needed <= owner_->high_watermark()) return done(std::move(outcome));
  AcknowledgeWithLease(needed, deadline, std::move(outcome), std::move(done));
}

void LeaderRole::AcknowledgeTransactionalRetry(AppendQueue::Entry&& append, Offset needed,
                                               AppendOutcome&& outcome) {
  if (!leads()) return append.done(owner_->Refusal(KafkaStatus(KafkaError::kNotLeaderOrFollower)));
  // The followers' next fetches prove the leadership too.
  if (needed > owner_->high_watermark())
    return Acknowledge(std::move(append), needed, std::move(outcome));
  AcknowledgeWithLease(needed, append.deadline, std::move(outcome), std::move(append.done));
}

void LeaderRole::AcknowledgeWithLease(Offset needed, MonoTime deadline, AppendOutcome outcome,
                                      AppendDone done) {
  const bool holds_lease = !env_->holds_lease || env_->holds_lease();
  const bool hands_over =
      handover_.has_begun() || (env_->predicts_handovers && HasMinIsr() &&
                                handover_.IsPredicted(progress(), env_->loop->Now()));
  if (holds_lease && !hands_over) return done(std::move(outcome));
  // The client's timeout is meant for replicas, and may be too short for a controller's response.
  acks_.WaitForLease(needed, std::max(deadline, env_->loop->Now() + env_->lag_max),
                     std::move(outcome), std::move(done));
  if (!holds_lease) ReleaseHeldAcks();
}

void LeaderRole::ReleaseHeldAcks() {
  if (handover_.has_begun()) return;
  if (!env_->holds_lease || env_->holds_lease()) return acks_.OnLease();
  if (std::exchange(awaits_lease_, true)) return;
  env_->await_lease(guard_.Wrap([this] {
    awaits_lease_ = false;
    if (!handover_.has_begun()) acks_.OnLease();
  }));
}

bool LeaderRole::end_is_ahead() const {
  return leads() && role().acked_end > owner_->high_watermark() &&
         progress().HasMinIsr(config_.min_isr);
}

void LeaderRole::WaitForEnd(const ListOffsetsQuery& query, OffsetDone done) {
  env_->loop->AssertOnLoop();
  QCHECK(leads());
  const MonoTime deadline = env_->loop->Now() + kEndPatience;
  end_queries_.push_back({role().acked_end, deadline, query, std::move(done)});
  CompleteEndQueries(/*all=*/false);
}

void LeaderRole::CompleteEndQueries(bool all) {
  if (end_queries_.empty()) return;
  const MonoTime now = env_->loop->Now();
  std::vector<EndQuery> ready;
  for (EndQuery& one : std::exchange(end_queries_, {})) {
    const bool over = all || one.needed <= owner_->high_watermark() || one.deadline <= now;
    (over ? ready : end_queries_).push_back(std::move(one));
  }
  if (!end_queries_.empty() && !end_timer_.is_set())
    end_timer_.RunAt(end_queries_.front().deadline, [this] { CompleteEndQueries(/*all=*/false); });
  for (EndQuery& one : ready) one.done(owner_->OffsetFor(one.query));
}

void LeaderRole::WaitForTrim(Offset start, Micros patience, TrimDone done) {
  env_->loop->AssertOnLoop();
  QCHECK(leads());
  QCHECK_LE(start, owner_->high_watermark());
  trims_.Add(start, patience, std::move(done));
}

void LeaderRole::CompleteTrims() {
  if (trims_.empty() || !leads()) return;
  Offset low = handle_.log()->log_start_offset();
  for (const NodeId replica : progress().isr()) {
    if (replica == env_->broker) continue;
    const auto start = role().log_starts.find(replica);
    low = std::min(low, start == role().log_starts.end() ? Offset(0) : start->second);
  }
  trims_.OnLowWatermark(low);
}

bool LeaderRole::OthersHoldAll() const {
  return !leads() || progress().IsReplicated(handover_.needed());
}

void LeaderRole::OnHighWatermark() {
  CompleteEndQueries(/*all=*/false);
  AckCommitted();
}

void LeaderRole::AckCommitted() {
  if (acks_.waits_for_replicas() && BUGGIFY("broker.ack_late", 0.01)) {
    env_->loop->RunAfter(Millis(30), guard_.Wrap([this] { AckCommitted(); }));
    return;
  }
  acks_.OnHighWatermark(owner_->high_watermark(), leads() && HasMinIsr());
}

void LeaderRole::OnFlushed() {
  // An append that came while the flush was under way may have to wait for the next one.
  acks_.OnFlushed([this](Offset needed) {
    return handle_.log() != nullptr &&
           (needed <= handle_.durable_end() || !handle_.MustFlush(needed));
  });
}

}  // namespace quorate
