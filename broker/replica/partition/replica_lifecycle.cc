#include "broker/replica/partition/replica_lifecycle.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/error_reason.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/follower/leader_fetchers.h"
#include "broker/replica/log_dirs/disk_move.h"
#include "broker/replica/log_dirs/quarantine_rules.h"
#include "broker/replica/maintenance/repairer.h"
#include "broker/replica/maintenance/time_checker.h"
#include "broker/replica/observers.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"
#include "storage/log_producers.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;
using replica::Following;
using replica::Leading;
using replica::Leaving;
using replica::Moving;
using replica::Offline;
using replica::Opening;
using replica::PreparingToLead;
using replica::Truncating;
using Access = LogHandle::Access;

// After this many failures to save the tail of a log, the whole log is quarantined.
constexpr int kMaxSaveAttempts = 3;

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

ReplicaLifecycle::ReplicaLifecycle(PartitionEnv* env, Partition& partition, LogHandle& handle,
                                   bool found_at_start)
    : env_(env),
      partition_(partition),
      handle_(handle),
      found_at_start_(found_at_start),
      damage_(env, partition.id(), this),
      place_(env, partition.id(), metadata_),
      retry_(env->loop) {
  metadata_.leader_epoch = kNoLeaderEpoch;
}

void ReplicaLifecycle::Become(ReplicaState::Any next) {
  env_->loop->AssertOnLoop();
  const bool was_leading = leads();
  current_.TransitionTo(std::move(next));
  if (current_.Is<Leading, Following>()) {
    QCHECK(log() != nullptr);
    QCHECK_EQ(role_epoch_, metadata_.leader_epoch);
    QCHECK_EQ(leads(), metadata_.leader == env_->broker);
  }
  if (leads()) QCHECK(!handle_.is_writing());
  retry_.Cancel();
  handle_.CancelTurns();
  partition_.follower().ResumeFetch();
  // A truncation is short, so the replica keeps its entry in the fetcher, and only pauses.
  if (current_.Is<Truncating>()) return;
  if (was_leading && !leads()) {
    partition_.leader().End();
    partition_.appends().RejectWrite();
    env_->repairer->producers().Forget(partition_.id());
    env_->observers->OnStopLeading(partition_);
  }
  env_->fetchers->OnFollowingChanged(&partition_);
}

// --- Opening ---

void ReplicaLifecycle::Open() {
  if (current_.Is<Leaving>() || !handle_.is_idle() || log() != nullptr) return;
  const LogName& name = partition_.log_name();
  const bool is_complete = IsElectable() && FirstCompleteEpoch(metadata_) == LeaderEpoch(0);
  const Uuid stated = metadata_.DirectoryOf(env_->broker);
  // While the replica's disk is absent, a quarantined log on another one is an outdated copy.
  if ((is_complete || AwaitsLogs(metadata_)) && env_->logs->directories().IsThere(stated)) {
    env_->logs->opener().BringBack(name);
  } else if (FirstCompleteEpoch(metadata_) == LeaderEpoch(0)) {
    env_->logs->opener().LeaveInQuarantine(name);
  }
  handle_.Open(
      env_->logs->opener().DirectoryToOpen(name, stated, MovedLogRuleFor(metadata_, *env_)),
      [this](const absl::StatusOr<Offset>& opened) { OnOpened(opened); },
      /*is_only_replica=*/metadata_.replicas.size() == 1);
}

void ReplicaLifecycle::OnOpened(const absl::StatusOr<Offset>& opened) {
  if (opened.ok()) {
    QCHECK_LE(log()->log_start_offset(), *opened);
    QCHECK_LE(*opened, log()->end_offset());
    const bool is_outdated = BUGGIFY("broker.high_watermark_forgotten", 0.3);
    partition_.ResetHighWatermark(is_outdated ? log()->log_start_offset() : *opened);
    NoteRewritten(Offset(0));
  }
  if (current_.Is<Leaving>()) return;
  if (opened.ok()) Become(Opening{});
  if (absl::IsResourceExhausted(opened.status())) {
    LOG_EVERY_T(WARNING, 10) << partition_.log_name().DirectoryName()
                             << ": cannot be opened now: " << opened.status();
    if (!is_offline()) Become(Opening{.shortage = opened.status()});
    env_->loop->RunAfter(kShortageRetry, partition_.guard().Wrap([this] { Open(); }));
    return;
  }
  const LogDirectories& directories = env_->logs->directories();
  if (absl::IsNotFound(opened.status()) &&
      !directories.IsThere(metadata_.DirectoryOf(env_->broker))) {
    GoOffline(opened.status());
    return place_.IsGone();
  }
  if (directories.HasFailed(partition_.directory())) {
    GoOffline(opened.ok() ? absl::UnavailableError("its log directory failed") : opened.status());
    // The controller takes a replica out of service only if it knows where that is.
    return place_.IsIn(directories.IdOf(partition_.directory()));
  }
  if (!opened.ok()) {
    damage_.Set(absl::IsDataLoss(opened.status()));
    GoOffline(opened.status());
    return OnStateWhileDamaged();
  }
  damage_.OnOpened(log()->recovery().corrupt, log()->log_start_offset());
  env_->times->Add(partition_);
  place_.IsIn(directories.IdOf(partition_.directory()));
  TakeRole();
}

// --- Leading and Following ---

void ReplicaLifecycle::Apply(const PartitionState& metadata) {
  env_->loop->AssertOnLoop();
  if (current_.Is<Leaving>() || std::pair(metadata.leader_epoch, metadata.partition_epoch) <
                                    std::pair(metadata_.leader_epoch, metadata_.partition_epoch)) {
    return;
  }
  const bool new_epoch = metadata.leader_epoch != role_epoch_;
  if (new_epoch && leads() && metadata.leader == env_->broker && handle_.is_writing()) {
    // The records that are being written belong to the present epoch.
    return handle_.Run(Access::kWrite, [this, metadata](Log*) { Apply(metadata); });
  }
  const bool has_changed = new_epoch || metadata.partition_epoch != metadata_.partition_epoch;
  const bool lacked_only_epoch = metadata_.leader_epoch == kNoLeaderEpoch && log() != nullptr;
  metadata_ = metadata;
  // If the replica is offline while its log opens, then its whole directory hangs.
  const bool may_be_unreadable = is_offline() && handle_.job() != LogHandle::Job::kOpen;
  if ((damage_.found() || may_be_unreadable) && has_changed) OnStateWhileDamaged();
  if (place_.gone() && has_changed && is_offline() &&
      env_->logs->directories().IsThere(metadata_.DirectoryOf(env_->broker))) {
    Become(Opening{});
    return Open();
  }
  place_.OnState();  // Unchanged metadata counts too, because the metadata level may have risen.
  MaybeReopenInOldDirectory();
  if (lacked_only_epoch && current_.Is<Opening>()) return TakeRole();
  if (!current_.Is<Leading, Following>()) return;
  if (new_epoch) return TakeRole();
  if (MaybeBeginMoving()) return;
  FetchWatches& watches = partition_.reads().watches();
  if (leads()) {
    partition_.leader().Update(metadata_);
    if (has_changed) watches.StirSessions();  // A follower may have left the ISR.
  } else if (has_changed && !Contains(metadata_.isr, env_->broker)) {
    watches.WakeAll();  // The consumers of this follower return to the leader.
  }
}

void ReplicaLifecycle::TakeRole() {
  if (metadata_.leader_epoch == kNoLeaderEpoch || MaybeBeginMoving()) return;
  const bool is_elected = metadata_.leader == env_->broker;
  if (is_elected && handle_.is_writing()) return PrepareToLead(Access::kWrite);
  if (is_elected && MaybeSaveOpenTransactions()) return;
  if (MustReplaceRepairedLog(*log(), metadata_, *env_, /*has_fetched=*/!found_at_start_)) {
    return QuarantineLog(absl::DataLossError("a repair has removed records from this log"));
  }
  // The roles that a broker finds at its start are not logged, since there may be thousands.
  const bool is_news = !found_at_start_;
  if (metadata_.leader != kNoNode) found_at_start_ = false;
  const Offset high_watermark = partition_.high_watermark();
  role_epoch_ = metadata_.leader_epoch;
  is_elected ? BecomeLeader() : BecomeFollower();
  if (!current_.Is<Leading, Following>()) return;
  partition_.reads().watches().WakeAll();
  partition_.appends().Resume();
  if (!is_news || !env_->role_lines.Take(env_->loop->Now())) return;
  LOG(INFO) << partition_.log_name().DirectoryName() << ": "
            << (is_elected ? "leads" : absl::StrFormat("follows %d", metadata_.leader.value()))
            << " in epoch " << role_epoch_ << " from offset " << log()->end_offset()
            << ", high watermark " << high_watermark;
}

void ReplicaLifecycle::PrepareToLead(Access access) {
  Become(PreparingToLead{});
  handle_.Run(access, [this](const Log* log) {
    if (log != nullptr) TakeRole();
  });
}

bool ReplicaLifecycle::MaybeSaveOpenTransactions() {
  if (leads() || saved_in_epoch_ == metadata_.leader_epoch) return false;
  const Offset first = log()->producers().LastStableOffset(log()->end_offset());
  if (first >= log()->end_offset()) return false;
  // A leader that is not proven complete may lack a marker.
  const Offset readable = std::max(first, log()->log_start_offset());
  if (!metadata_.leader_recovering && !MayBeLost(*log(), readable, metadata_)) return false;
  if (!handle_.is_idle()) {
    PrepareToLead(Access::kExclusive);
    return true;
  }
  Become(PreparingToLead{});
  saved_in_epoch_ = metadata_.leader_epoch;
  handle_.SaveTail(readable,
                   "the leader is not proven complete, so its open transactions are in doubt",
                   [this](const absl::Status& status) {
                     if (!status.ok())
                       LOG(ERROR) << status.message();  // They are still in the log.
                     if (current_.Is<PreparingToLead>()) TakeRole();
                   });
  return true;
}

void ReplicaLifecycle::BecomeLeader() {
  const std::optional<LeaderEpoch> latest = log()->latest_epoch();
  if (latest.has_value() && *latest > role_epoch_) {
    GoOffline(absl::DataLossError(absl::StrFormat(
        "%s: the log has leader epoch %d, newer than %d of the metadata",
        partition_.log_name().DirectoryName(), latest->value(), role_epoch_.value())));
    return OnStateWhileDamaged();
  }
  if (MUTANT("epoch-begins-at-high-watermark")) {
    handle_.log()->MisassignEpoch(role_epoch_, partition_.high_watermark());
  } else {
    handle_.log()->AssignEpoch(role_epoch_);
  }
  LeaderRole& leader = partition_.leader();
  Become(leader.Begin(metadata_));
  FAILPOINT("broker.becomes_leader");
  env_->observers->OnBecomeLeader(partition_);
  // The epoch alone needs no flush: recovery drops one that has no records.
  if (handle_.held_end() < log()->end_offset()) handle_.MakeDurable();
  leader.AdvanceHighWatermark();
  leader.OnIsrChanged();
}

void ReplicaLifecycle::BecomeFollower() {
  partition_.follower().progress().Begin(metadata_.leader);
  Become(Following{.leader = metadata_.leader, .leader_epoch = role_epoch_});
  if (MUTANT("truncate-to-own-high-watermark") && partition_.high_watermark() < log()->end_offset())
    Truncate({.end = partition_.high_watermark()});
}

// --- Truncating ---

void ReplicaLifecycle::Truncate(Truncating truncation) {
  Become(truncation);
  if (MUTANT("truncate-during-write") && handle_.job() == LogHandle::Job::kNone)
    return BeginTruncation();
  handle_.Run(Access::kExclusive, [this](const Log* log) {
    if (log != nullptr) BeginTruncation();
  });
}

void ReplicaLifecycle::BeginTruncation() {
  const auto [end, fully] = current_.As<Truncating>();
  if (fully || end < partition_.high_watermark()) partition_.reads().RevokeRecords();
  using Mode = LogHandle::TruncationMode;
  const bool saves = MustSaveTail(*log(), end, partition_.high_watermark(), metadata_) &&
                     !MUTANT("truncate-without-saving");
  const Mode mode = fully ? Mode::kFully : saves ? Mode::kSave : Mode::kDiscard;
  handle_.Truncate(end, mode, [this](const absl::Status& status) { OnTruncated(status); });
}

void ReplicaLifecycle::OnTruncated(const absl::Status& status) {
  // A quarantine needs file descriptors too, and they return by themselves.
  if (!HasReason(status, ErrorReason::kNoFileDescriptors))
    failed_saves_ = absl::IsAborted(status) ? failed_saves_ + 1 : 0;
  NoteRewritten(log()->end_offset());
  // No other task may see a high watermark outside of the log.
  if (status.ok() && !MUTANT("believe-high-watermark-of-diverging-answer")) {
    partition_.ResetHighWatermark(
        std::clamp(partition_.high_watermark(), log()->log_start_offset(), log()->end_offset()));
  }
  if (current_.Is<Leaving, Offline>()) return;
  QCHECK(current_.Is<Truncating>());
  if (failed_saves_ >= kMaxSaveAttempts) return QuarantineLog(status);
  if (!status.ok() && log()->failure().ok()) {
    LOG(WARNING) << partition_.log_name().DirectoryName() << ": cannot be cut now: " << status;
    return retry_.RunAfter(kShortageRetry, [this] { TakeRole(); });
  }
  if (!status.ok()) {
    damage_.Set(IsDamage(log()->failure()));
    GoOffline(log()->failure());
    // The leader of this epoch has counted no fetch of a diverging log as in sync. The replica may
    // therefore leave the ISR, and come back with an empty log.
    if (damage_.found()) OnStateWhileDamaged();
    return;
  }
  partition_.MarkDirty();
  env_->observers->OnHighWatermarkMoved(partition_);
  TakeRole();
}

// --- Moving ---

bool ReplicaLifecycle::CanBeCopied() const {
  return current_.Is<Leading, Following>() && log()->failure().ok() &&
         handle_.job() != LogHandle::Job::kSwap && !damage_.found() &&
         metadata_.DirectoryOf(env_->broker) ==
             env_->logs->directories().IdOf(partition_.directory());
}

void ReplicaLifecycle::SetDiskMove(std::shared_ptr<DiskMove> move) {
  QCHECK(disk_move_ == nullptr || disk_move_->phase != DiskMove::Phase::kSwitching);
  disk_move_ = std::move(move);
  if (current_.Is<Leaving>()) return;
  const bool has_caught_up =
      disk_move_ != nullptr && disk_move_->phase == DiskMove::Phase::kCaughtUp;
  place_.MovesTo(has_caught_up ? env_->logs->directories().IdOf(disk_move_->to) : Uuid());
}

void ReplicaLifecycle::NoteRewritten(Offset offset) {
  if (disk_move_ == nullptr || MUTANT("copy-ignores-cuts")) return;
  disk_move_->changed_from = std::min(disk_move_->changed_from, offset);
}

bool ReplicaLifecycle::MaybeBeginMoving() {
  if (disk_move_ == nullptr || disk_move_->phase != DiskMove::Phase::kCaughtUp ||
      metadata_.DirectoryOf(env_->broker) != env_->logs->directories().IdOf(disk_move_->to) ||
      partition_.directory() != disk_move_->from) {
    return false;
  }
  // What a leader knows of its followers and producers must last as long as its epoch.
  if (leads() && role_epoch_ == metadata_.leader_epoch) return false;
  disk_move_->phase = DiskMove::Phase::kSwitching;
  Become(Moving{});
  handle_.Run(Access::kExclusive, [this](const Log* log) {
    if (log == nullptr) return OnMoved(absl::AbortedError("the replica was closed"));
    handle_.Move(
        {disk_move_->to, disk_move_->copy, disk_move_->changed_from, partition_.high_watermark()},
        [this](const absl::Status& status) { OnMoved(status); });
  });
  return true;
}

void ReplicaLifecycle::OnMoved(const absl::Status& status) {
  const std::shared_ptr<DiskMove> move = std::exchange(disk_move_, nullptr);
  move->phase = DiskMove::Phase::kEnded;
  move->outcome = status;
  if (status.ok()) ++env_->disk_changes;
  env_->loop->Post(std::exchange(move->on_end, nullptr));
  if (current_.Is<Leaving>()) return;
  place_.IsIn(env_->logs->directories().IdOf(partition_.directory()));
  if (log() != nullptr) return;  // The replica went offline before the log was closed.
  // A replica that went offline later continues, since the failed directory may be the other one.
  if (partition_.directory() != move->to && env_->logs->directories().ByPath(move->to)->hangs()) {
    Become(Moving{.awaits_old_directory = true});
    return MaybeReopenInOldDirectory();
  }
  Become(Opening{});
  Open();
}

void ReplicaLifecycle::MaybeReopenInOldDirectory() {
  if (!current_.Is<Moving>() || !current_.As<Moving>().awaits_old_directory || !place_.IsRecorded())
    return;
  Become(Opening{});
  Open();
}

// --- Offline ---

void ReplicaLifecycle::GoOffline(const absl::Status& why) {
  if (current_.Is<Leaving>()) return handle_.MaybeGiveAway();
  if (is_offline()) return;
  LOG(ERROR) << partition_.log_name().DirectoryName() << ": offline: " << why;
  Become(Offline{why});
  partition_.appends().RejectQueued(KafkaStatus(KafkaError::kKafkaStorageError));
  env_->repairer->Cancel(partition_.id());
  partition_.reads().watches().WakeAll();
  // The metadata may already name the target of a move, which the controller takes for healthy.
  const LogDirectory* const disk = handle_.directory();
  if (disk_move_ != nullptr && disk != nullptr && disk->hangs()) place_.IsIn(disk->id());
}

bool ReplicaLifecycle::IsElectable() const {
  return Contains(IntactCandidates(metadata_), env_->broker);
}

absl::Status ReplicaLifecycle::UnreadableStatus() const {
  if (is_offline()) return current_.As<Offline>().why;
  return current_.Is<Opening>() ? current_.As<Opening>().shortage : absl::OkStatus();
}

absl::Status ReplicaLifecycle::unreadable_why() const {
  if (leads()) return damage_.KnownFrom(log()->log_start_offset());
  const bool is_own = is_unreadable() && !place_.gone() &&
                      !env_->logs->directories().HasFailed(partition_.directory());
  return is_own ? UnreadableStatus() : absl::OkStatus();
}

void ReplicaLifecycle::OnStateWhileDamaged() {
  if (current_.Is<Leaving>()) return;
  damage_.AskAnew();
  if (is_offline()) {
    // Without a leader, an unclean election must not pick this replica either.
    const bool may_be_elected = IsElectable() || metadata_.leader == kNoNode;
    if (may_be_elected && (damage_.found() || !unreadable_why().ok())) {
      const bool is_untouched = found_at_start_ && role_epoch_ == kNoLeaderEpoch;
      const LogDirectory* const disk = is_untouched ? handle_.directory() : nullptr;
      return damage_.GiveUpPlace(disk != nullptr ? disk->noted_by() : Uuid());
    }
    return MaybeReplaceLog();
  }
  if (metadata_.leader == env_->broker) return damage_.GiveUpPlace();
  // Another broker leads. If this replica is still in sync, the election had another cause, and a
  // follower may not leave the ISR by itself. It will find the corruption again if it leads.
  damage_.Set(!IsElectable());
  if (damage_.found()) GoOffline(damage_.why());
  MaybeReplaceLog();
}

void ReplicaLifecycle::QuarantineLog(const absl::Status& why) {
  damage_.Set(true);
  GoOffline(absl::AbortedError(std::string(why.message()) + "; the whole log is quarantined"));
  OnStateWhileDamaged();
}

void ReplicaLifecycle::MaybeReplaceLog() {
  // The image has this process's registration, which removes a crashed broker from ISR and ELR.
  // The fetches of an earlier process therefore cannot make the empty log count as in sync.
  if (!is_offline() || !damage_.found() || IsElectable()) return;
  // A leader that is still recovering may turn out to have a worse log.
  if (metadata_.leader == kNoNode || metadata_.leader == env_->broker ||
      metadata_.leader_recovering) {
    return;
  }
  if (!handle_.is_idle())
    return handle_.Run(Access::kExclusive, [this](Log*) { MaybeReplaceLog(); });
  partition_.reads().RevokeRecords();
  handle_.Drop();
  failed_saves_ = 0;
  damage_.OnLogReplaced();
  Become(Opening{});
  env_->logs->remover().SetAsideDamaged(partition_.log_name());
  Open();
}

// --- Leaving ---

void ReplicaLifecycle::Leave(Leaving::TakeLog take_log) {
  Become(Leaving{std::move(take_log)});
  partition_.appends().RejectQueued(KafkaStatus(KafkaError::kNotLeaderOrFollower));
  partition_.reads().watches().WakeAll();
  env_->repairer->Cancel(partition_.id());
  handle_.MaybeGiveAway();
}

}  // namespace quorate
