#include "broker/replica/partition/partition.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/maintenance/time_checker.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"
#include "storage/log/log_truncator.h"
#include "storage/log_producers.h"

namespace quorate {

using kafka::KafkaError;
using kafka::KafkaStatus;

namespace {

// After a crash, the newest records of a moved log may be in the WAL of the absent directory, and
// only the metadata shows the crash if all directories are new.
MovedLogRule MovedLogRuleFor(const PartitionState& state, const PartitionEnv& env) {
  if (state.replication_factor() > 1) return MovedLogRule::kUnlessCrashed;
  if (!env.may_use_wal) return MovedLogRule::kTrusted;
  return env.follows_shutdown ? MovedLogRule::kUnlessCrashed : MovedLogRule::kNeedsCleanMark;
}

// A log with holes from an offline repair neither leads nor joins the ISR while another replica can
// replace it. A follower that has fetched already cannot leave, and gives way once it is elected.
bool MustReplaceRepairedLog(const Log& log, const PartitionState& state, const PartitionEnv& env,
                            bool has_fetched) {
  if (!log.recovery().was_repaired || state.leader == kNoNode || log.end_offset() == Offset(0))
    return false;
  const ReplicaList candidates = IntactCandidates(state);
  const auto can_take_over = [&env](NodeId id) {
    return id != env.broker && env.brokers(id).active;
  };
  return state.leader == env.broker ? std::ranges::any_of(candidates, can_take_over)
                                    : !has_fetched && !Contains(candidates, env.broker);
}

}  // namespace

Partition::Partition(std::shared_ptr<PartitionEnv> env, LogName name, ReplicaConfig config,
                     bool found_at_start)
    : env_(std::move(env)),
      name_(std::move(name)),
      found_at_start_(found_at_start),
      id_{name_.topic_id, name_.partition},
      traffic_(env_->traffic.For(id_.topic_id)),
      config_(config),
      damage_(env_, id_, this),
      shortage_(env_, id_, this),
      place_(env_, id_, state_),
      seat_(env_, name_, config_, this),
      leading_(env_, id_, seat_, config_, this),
      following_(id_, seat_, shortage_),
      appends_(env_->loop,
               {env_->validation_pool != nullptr ? env_->validation_pool : env_->pool,
                env_->validation_pool != nullptr},
               [this] {
                 if (env_->alive && !seat_.retired()) ScheduleDrain();
               }),
      reads_(env_, *this, seat_, leading_, following_, damage_, traffic_.get()),
      maintenance_(env_.get(), *this, seat_) {
  state_.leader_epoch = kNoLeaderEpoch;
}

Partition::~Partition() {
  if (env_->alive) CancelTimers();
}

void Partition::CancelTimers() {
  seat_.CancelTimers();
  leading_.CancelTimers();
  shortage_.CancelTimers();
}

const std::string& Partition::directory() const {
  static const std::string* const kUnknown = new std::string();
  return seat_.directory() == nullptr ? *kUnknown : seat_.directory()->path();
}

void Partition::StartOpen() {
  if (seat_.job() != LogSeat::Job::kNone || log() != nullptr) return;
  const bool is_complete = IsCountedOn() && FirstCompleteEpoch(state_) == LeaderEpoch(0);
  const Uuid stated = state_.DirectoryOf(env_->broker);
  // While the replica's disk is absent, a quarantined log on another one is an outdated copy.
  if ((is_complete || AwaitsLogs(state_)) && env_->logs->directories().IsThere(stated)) {
    env_->logs->opener().BringBack(name_);
  } else if (FirstCompleteEpoch(state_) == LeaderEpoch(0)) {
    env_->logs->opener().LeaveInQuarantine(name_);
  }
  seat_.Open(
      env_->logs->opener().DirectoryToOpen(name_, stated, MovedLogRuleFor(state_, *env_)),
      [this](const absl::StatusOr<Offset>& opened) { OnOpened(opened); },
      /*is_only_replica=*/state_.replicas.size() == 1);
}

void Partition::OnOpened(const absl::StatusOr<Offset>& opened) {
  if (opened.ok()) {
    high_watermark_ = *opened;
    CheckHighWatermark();
    // As if its checkpoint were an old one.
    if (BUGGIFY("broker.high_watermark_forgotten", 0.3)) {
      high_watermark_ = log()->log_start_offset();
    }
    role_ = Role::kNone;
    NoteRewritten(Offset(0));
  }
  if (seat_.retired()) return;
  if (role_ != Role::kOffline) offline_why_ = opened.status();
  if (absl::IsResourceExhausted(opened.status())) {
    LOG_EVERY_T(WARNING, 10) << name_.DirectoryName()
                             << ": cannot be opened now: " << opened.status();
    env_->loop->RunAfter(LogSeat::kSpaceRepeat, [weak = weak_from_this()] {
      const std::shared_ptr<Partition> self = weak.lock();
      if (self != nullptr && self->env_->alive && !self->seat_.retired()) self->StartOpen();
    });
    return;
  }
  if (absl::IsNotFound(opened.status()) &&
      !env_->logs->directories().IsThere(state_.DirectoryOf(env_->broker))) {
    GoOffline(opened.status());
    place_.IsGone();
    return;
  }
  if (env_->logs->directories().HasFailed(directory())) {
    GoOffline(opened.ok() ? absl::UnavailableError("its log directory failed") : opened.status());
    // The controller takes a replica out of service only if it knows where that is.
    return place_.IsIn(env_->logs->directories().IdOf(directory()));
  }
  if (!opened.ok()) {
    damage_.Set(absl::IsDataLoss(opened.status()));
    GoOffline(opened.status());
    return OnStateWhileDamaged();
  }
  damage_.OnOpened(log()->recovery().corrupt, log()->log_start_offset());
  env_->times->Add(shared_from_this());
  place_.IsIn(env_->logs->directories().IdOf(directory()));
  TakeRole();
}

void Partition::OnStateWhileGone() {
  if (!env_->logs->directories().IsThere(state_.DirectoryOf(env_->broker))) return place_.OnState();
  role_ = Role::kOpening;
  StartOpen();
}

void Partition::Apply(const PartitionState& state) {
  env_->loop->AssertOnLoop();
  if (seat_.retired() || state.leader_epoch < state_.leader_epoch) return;
  if (state.leader_epoch == state_.leader_epoch && state.partition_epoch < state_.partition_epoch) {
    return;
  }
  const bool new_epoch = state.leader_epoch != taken_epoch_;
  if (new_epoch && leads() && state.leader == env_->broker && seat_.is_writing()) {
    // The records that are being written belong to the present epoch.
    return seat_.WhenWritten([this, state] { Apply(state); });
  }
  const bool new_state = new_epoch || state.partition_epoch != state_.partition_epoch;
  state_ = state;
  // If it is offline while its log opens, then its whole directory hangs.
  const bool may_be_unreadable = is_offline() && seat_.job() != LogSeat::Job::kOpen;
  if ((damage_.found() || may_be_unreadable) && new_state) OnStateWhileDamaged();
  if (place_.gone() && new_state && role_ == Role::kOffline) return OnStateWhileGone();
  place_.OnState();  // also for a known state: the metadata level may have risen
  MaybeReopenOnOldDisk();
  if (role_ == Role::kOpening || role_ == Role::kOffline) return;
  if (new_epoch) {
    TakeRole();
  } else if (!MaybeChangeDisk() && leading_.leads()) {
    leading_.Update(state_);
    if (new_state) reads_.watches().StirSessions();  // a follower may have left the ISR
  } else if (new_state && role_ == Role::kFollower && !Contains(state_.isr, env_->broker)) {
    reads_.watches().WakeAll();  // its consumers return to the leader
  }
}

void Partition::TakeRole() {
  if (state_.leader_epoch == kNoLeaderEpoch || MaybeChangeDisk()) return;
  if (state_.leader == env_->broker && seat_.is_writing()) {
    QCHECK(!leads());
    role_ = Role::kOpening;
    env_->events->OnFollowingChanged(this);
    return seat_.WhenWritten(WhileOpening([this] {
      if (log() != nullptr) TakeRole();
    }));
  }
  if (MaybeSaveOpenTransactions()) return;
  if (MustReplaceRepairedLog(*log(), state_, *env_, /*has_fetched=*/!found_at_start_)) {
    return QuarantineWholeLog(absl::DataLossError("a repair has removed records from this log"));
  }
  // What a broker finds at its start is no news: thousands of partitions would say so.
  const bool is_news = !found_at_start_;
  if (state_.leader != kNoNode) found_at_start_ = false;
  const Offset high_watermark = high_watermark_;
  taken_epoch_ = state_.leader_epoch;
  if (state_.leader == env_->broker) {
    BecomeLeader();
  } else {
    BecomeFollower();
  }
  if (is_news) LogRole(high_watermark);
}

void Partition::LogRole(Offset high_watermark) const {
  if (role_ != Role::kLeader && role_ != Role::kFollower) return;
  if (!env_->role_lines.Take(env_->loop->Now())) return;
  const std::string role =
      role_ == Role::kLeader ? "leads" : absl::StrFormat("follows %d", state_.leader.value());
  LOG(INFO) << name_.DirectoryName() << ": " << role << " in epoch " << state_.leader_epoch
            << " from offset " << log()->end_offset() << ", high watermark " << high_watermark;
}

void Partition::BecomeLeader() {
  QCHECK(!seat_.is_writing());
  const std::optional<LeaderEpoch> latest = log()->latest_epoch();
  if (latest.has_value() && *latest > state_.leader_epoch) {
    GoOffline(absl::DataLossError(
        absl::StrFormat("%s: the log has leader epoch %d, newer than %d of the metadata",
                        name_.DirectoryName(), latest->value(), state_.leader_epoch.value())));
    return OnStateWhileDamaged();
  }
  role_ = Role::kLeader;
  env_->events->OnFollowingChanged(this);
  if (MUTANT("epoch-begins-at-high-watermark")) {
    seat_.log()->MisassignEpoch(state_.leader_epoch, high_watermark_);
  } else {
    seat_.log()->AssignEpoch(state_.leader_epoch);
  }
  leading_.Begin(state_);
  FAILPOINT("broker.becomes_leader");
  env_->events->OnBecomeLeader(this);
  // The epoch alone needs no flush: recovery drops one that has no records.
  if (seat_.held_end() < log()->end_offset()) seat_.MakeDurable();
  leading_.AdvanceHighWatermark();
  leading_.OnIsrChanged();
  reads_.watches().WakeAll();
  if (!appends_.empty()) ScheduleDrain();
}

void Partition::BecomeFollower() {
  if (role_ == Role::kLeader) StopLeading();
  if (MUTANT("truncate-to-own-high-watermark") && high_watermark_ < log()->end_offset()) {
    return StartCut(high_watermark_, false);
  }
  role_ = Role::kFollower;
  following_.Begin(state_.leader);
  env_->events->OnFollowingChanged(this);
  reads_.watches().WakeAll();
  if (!appends_.empty()) ScheduleDrain();
}

void Partition::StopLeading() {
  role_ = Role::kNone;
  leading_.End();
  RefuseWrite();
  env_->events->OnStopLeading(this);
}

void Partition::StopServing(Role role, const absl::Status& why) {
  if (role_ == Role::kLeader) StopLeading();
  role_ = role;
  env_->events->OnFollowingChanged(this);
  for (AppendQueue::Entry& append : appends_.TakeAll()) append.done(Refusal(why));
}

void Partition::UpdateConfig(const ReplicaConfig& config) {
  env_->loop->AssertOnLoop();
  config_ = config;
  if (log() == nullptr) return;
  seat_.log()->UpdateConfig(config_.log);
  seat_.FlushInTime();
  if (!leading_.leads()) return;
  if (seat_.MustFlush(log()->end_offset())) seat_.MakeDurable();
  leading_.AdvanceHighWatermark();
  leading_.OnIsrChanged();
}

void Partition::Retire(LogSeat::GiveDone done) {
  env_->loop->AssertOnLoop();
  QCHECK(!seat_.retired());
  seat_.Retire();
  StopServing(Role::kNone, KafkaStatus(KafkaError::kNotLeaderOrFollower));
  reads_.watches().WakeAll();
  seat_.GiveAway(std::move(done));
}

void Partition::GoOffline(const absl::Status& why) {
  env_->loop->AssertOnLoop();
  if (seat_.retired()) return seat_.MaybeGiveAway();
  if (role_ == Role::kOffline) return;
  LOG(ERROR) << name_.DirectoryName() << ": offline: " << why;
  offline_why_ = why;
  StopServing(Role::kOffline, KafkaStatus(KafkaError::kKafkaStorageError));
  seat_.StopWaiting();
  reads_.watches().WakeAll();
  // The metadata may already name the target of a move, which the controller takes for healthy.
  const LogDirectory* const disk = seat_.directory();
  if (disk_move_ != nullptr && disk != nullptr && disk->hangs()) place_.IsIn(disk->id());
}

void Partition::CheckLog() {
  const absl::Status failure = seat_.TakeFailure();
  if (!failure.ok()) env_->events->OnLogFailed(this, failure);
}

void Partition::OnFlushed(const absl::Status& status) {
  if (damage_.found() && role_ == Role::kOffline) {
    CheckLog();
    return MaybeFetchAnew();
  }
  if (seat_.lacks_space()) {
    // The records are flushed, for what lies beside them there was no space: until there is, nobody
    // is told of it (scenario G4).
    shortage_.Begin(status);
    // A fetcher waits with all of its partitions.
    if (role_ == Role::kFollower) seat_.StopWaiting();
    seat_.RepeatFlush();
    return;
  }
  if (!status.ok()) {
    CheckLog();
    GoOffline(status);
    return;
  }
  env_->logs->checkpoints().MarkDirty(shared_from_this());
  maintenance_.OnFlushed();
  std::vector<Task> ready = seat_.TakeFlushed(/*all=*/role_ != Role::kFollower);
  if (leading_.leads() && seat_.MustFlush(log()->end_offset())) seat_.MakeDurable();
  seat_.FlushInTime();
  leading_.AdvanceHighWatermark();
  for (Task& task : ready) task();
  leading_.OnFlushed();
}

void Partition::OnLogged() {
  if (role_ == Role::kOffline) return seat_.StopWaiting();
  std::vector<Task> ready = seat_.TakeLogged();
  leading_.AdvanceHighWatermark();
  for (Task& task : ready) task();
  leading_.OnFlushed();
}

void Partition::SetHighWatermark(Offset high_watermark) {
  FAILPOINT("broker.high_watermark_rises");
  QCHECK_GT(high_watermark, high_watermark_);
  high_watermark_ = high_watermark;
  CheckHighWatermark();
  seat_.log()->producers().ForgetDecided(high_watermark);
  env_->logs->checkpoints().MarkDirty(shared_from_this());
  env_->events->OnHighWatermarkMoved(this);
  reads_.watches().OnHighWatermark(high_watermark_);
  leading_.OnHighWatermark();
}

void Partition::CheckHighWatermark() const {
  QCHECK_LE(log()->log_start_offset(), high_watermark_);
  QCHECK_LE(high_watermark_, log()->end_offset());
}

std::optional<PartitionPositions> Partition::Positions() const {
  if (log() == nullptr) return std::nullopt;
  PartitionPositions positions;
  positions.is_leader = role_ == Role::kLeader;
  positions.leader_epoch = state_.leader_epoch;
  positions.log_start_offset = log()->log_start_offset();
  positions.high_watermark = high_watermark_;
  positions.last_stable_offset = log()->producers().LastStableOffset(high_watermark_);
  positions.flushed_end_offset = log()->flushed_end_offset();
  positions.durable_end_offset = seat_.durable_end();
  positions.end_offset = log()->end_offset();
  return positions;
}

std::optional<LogPositions> Partition::CheckpointPositions() const {
  if (log() == nullptr) return std::nullopt;
  LogPositions positions;
  positions.recovery_point = log()->flushed_end_offset();
  positions.high_watermark = high_watermark_;
  positions.log_start = log()->checkpointable_log_start();
  positions.truncation_count = log()->truncation_count();
  return positions;
}

void Partition::OnCheckpointed(uint64_t truncation_count) {
  if (!env_->alive || log() == nullptr || !log()->state().truncation_mark.has_value()) return;
  seat_.WhenWritten([this, truncation_count, identity = log()->state().identity] {
    if (log() == nullptr || seat_.retired() || log()->state().identity != identity) return;
    seat_.Write(
        LogTruncator::ForgetMark(seat_.log()->state(), truncation_count),
        [](const absl::Status& status) { IgnoreError(status, "the next checkpoint tries again"); });
  });
}

Task Partition::WhileAlive(Task task) {
  return [this, weak = weak_from_this(), task = std::move(task)]() mutable {
    const std::shared_ptr<Partition> self = weak.lock();
    if (self != nullptr && env_->alive) task();
  };
}

Task Partition::WhileOpening(Task task) {
  return WhileAlive([this, task = std::move(task)]() mutable {
    if (!seat_.retired() && role_ == Role::kOpening) task();
  });
}

}  // namespace quorate
