// The follower side of Partition.
#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/follower/throttles.h"
#include "broker/replica/log_dirs/quarantine_rules.h"
#include "broker/replica/partition/partition.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log/log_appender.h"
#include "storage/log/log_compactor.h"
#include "storage/log/log_retention.h"

namespace quorate {

using kafka::KafkaError;

namespace {

// Before a log whose tail cannot be saved is quarantined as a whole.
constexpr int kMaxSaveAttempts = 3;

// nullopt if the leader has purged deletions that the log lacks.
using AnswerWritten = std::optional<absl::StatusOr<AppendResult>>;

DiskWork<AnswerWritten> WriteAnswer(LogState& log, const Partition::Answer& answer,
                                    bool begun_since, LeaderEpoch epoch, WallMillis now) {
  const absl::StatusOr<bool> follows =
      co_await LogCompactor::Follow(log, answer.gaps_to, answer.purged_to, begun_since);
  if (!follows.ok()) co_return AnswerWritten(follows.status());
  if (!*follows) co_return std::nullopt;
  FAILPOINT("broker.follower_append");
  DiskWork<absl::StatusOr<AppendResult>> append =
      LogAppender::AsFollower(log, answer.records, now, epoch, answer.times_right_from);
  absl::StatusOr<AppendResult> appended = co_await append;
  co_return AnswerWritten(std::move(appended));
}

}  // namespace

std::optional<FetchPartition> Partition::NextFetch() const {
  if (role_ != Role::kFollower || state_.leader == kNoNode || !log()->failure().ok()) {
    return std::nullopt;
  }
  return following_.NextFetch(state_.leader_epoch, high_watermark_);
}

Throttle* Partition::FetchThrottle() const {
  if (following_.is_level() || Contains(state_.isr, env_->broker)) return nullptr;
  if (state_.move.bytes_per_second > 0 && Contains(state_.move.adding, env_->broker)) {
    return &env_->throttles->moves;
  }
  const bool is_named = config_.throttled_as_follower.Has(id_.partition);
  return is_named && env_->throttles->follower.limits() ? &env_->throttles->follower : nullptr;
}

bool Partition::FlushForFetch(Task done) {
  if (role_ != Role::kFollower || !log()->failure().ok()) return false;
  if (seat_.is_writing()) {
    if (MUTANT("truncate-during-write")) return false;
    seat_.WhenWritten(std::move(done));
    return true;
  }
  if (seat_.lacks_space()) return false;
  const Offset end = log()->end_offset();
  if (seat_.held_end() >= end) return false;
  seat_.WhenFlushed(end, std::move(done));
  return true;
}

void Partition::OnAnswer(const FetchPartition& fetch, const Answer& answer, AnswerDone done) {
  env_->loop->AssertOnLoop();
  if (seat_.is_writing() && !(MUTANT("truncate-during-write") && answer.diverging)) {
    return seat_.WhenWritten([this, fetch, answer, done = std::move(done)]() mutable {
      OnAnswer(fetch, answer, std::move(done));
    });
  }
  if (const std::optional<AnswerResult> result = CheckAnswer(fetch, answer)) return done(*result);
  following_.OnCompared(state_.leader_epoch, /*has_records=*/!answer.records.empty());
  if (!answer.records.empty()) return AppendAnswer(answer, std::move(done));
  FollowOffsets(answer);
  done(AnswerResult::kApplied);
}

std::optional<Partition::AnswerResult> Partition::CheckAnswer(const FetchPartition& fetch,
                                                              const Answer& answer) {
  if (role_ != Role::kFollower) return AnswerResult::kApplied;
  // An answer to what was asked in another epoch, or of another place, says nothing of this log
  // (scenarios A11, A12).
  if (fetch.current_leader_epoch != state_.leader_epoch && !MUTANT("accept-stale-fetch-answer")) {
    return AnswerResult::kApplied;
  }
  if (shortage_.lasts()) {
    following_.EndLook();
    if (fetch.fetch_offset < log()->end_offset()) return OnAnswerFromAfar(answer);
  }
  if (fetch.fetch_offset != log()->end_offset() && !MUTANT("accept-stale-fetch-answer")) {
    return AnswerResult::kApplied;
  }
  if (!answer.status.ok()) {
    if (following_.OnRefused()) reads_.watches().WakeAll();
    if (kafka::ErrorFor(answer.status) == KafkaError::kOffsetOutOfRange) {
      return OnOutOfRange(answer);
    }
    VLOG(1) << name_.DirectoryName() << ": fetch from " << state_.leader << ": " << answer.status;
    return AnswerResult::kRetry;
  }
  // First the cut; the high watermark of such an answer is of another log (scenario A10).
  if (answer.diverging.has_value()) {
    if (answer.diverging->end_offset <= answer.log_start_offset &&
        QuarantineIfIncomparable(answer.log_start_offset)) {
      return AnswerResult::kApplied;
    }
    const AnswerResult result = OnDiverging(*answer.diverging);
    if (MUTANT("believe-high-watermark-of-diverging-answer")) {
      high_watermark_ = std::max(high_watermark_, answer.high_watermark);
    }
    return result;
  }
  // The append would begin the log again below its start, where entries of the WAL may lead.
  if (log()->empty() && seat_.has_used_wal()) {
    const auto first = RecordBatchView::ParseHeader(answer.records.view());
    if (first.ok() && first->base_offset() < log()->end_offset()) {
      StartCut(log()->end_offset(), /*fully=*/true);
      return AnswerResult::kApplied;
    }
  }
  return std::nullopt;
}

void Partition::AppendAnswer(const Answer& answer, AnswerDone done) {
  const LeaderEpoch epoch = state_.leader_epoch;
  const bool begun_since =
      following_.HasBegunSincePurges(epoch, answer.compacted_to, answer.purged_to);
  auto kept = std::make_unique<Answer>(answer);
  DiskWork<AnswerWritten> work =
      WriteAnswer(seat_.log()->state(), *kept, begun_since, epoch, env_->loop->clock().WallNow());
  seat_.Write(std::move(work), [this, kept = std::move(kept), epoch,
                                done = std::move(done)](const AnswerWritten& written) mutable {
    done(OnAnswerWritten(*kept, epoch, written));
  });
}

Partition::AnswerResult Partition::OnAnswerWritten(const Answer& answer, LeaderEpoch epoch,
                                                   const AnswerWritten& appended) {
  if (seat_.retired()) return AnswerResult::kApplied;
  const bool still_follows = role_ == Role::kFollower && state_.leader_epoch == epoch;
  if (!appended.has_value()) return still_follows ? OnPurged(answer) : AnswerResult::kApplied;
  if (!appended->ok()) {
    // It asks again many times a second, and for each partition on a full disk.
    LOG_EVERY_T(WARNING, 10) << name_.DirectoryName() << ": batches from " << state_.leader
                             << " not appended: " << appended->status();
    if (absl::IsResourceExhausted(appended->status())) shortage_.Begin(appended->status());
    CheckLog();
    if (!log()->failure().ok()) GoOffline(log()->failure());
    return AnswerResult::kRetry;
  }
  log()->TrustAppended(env_->loop->Now());
  if ((*appended)->rolled) seat_.Flush();
  if (seat_.MustFlush(log()->end_offset())) seat_.MakeDurable();
  seat_.FlushInTime();
  env_->logs->checkpoints().MarkDirty(shared_from_this());
  if (still_follows) FollowOffsets(answer);
  return AnswerResult::kApplied;
}

void Partition::FollowOffsets(const Answer& answer) {
  if (!answer.trimmed_producers.empty())
    maintenance_.AdoptProducers(answer.trimmed_producers,
                                [this] { following_.OnProducersAdopted(); });
  FollowLogStart(answer.log_start_offset);
  following_.SetLevel(log()->end_offset() >= answer.high_watermark);
  const Offset high_watermark = std::min(answer.high_watermark, log()->end_offset());
  if (high_watermark > high_watermark_) SetHighWatermark(high_watermark);
}

void Partition::FollowLogStart(Offset leaders) {
  const auto raised =
      LogRetention::RaiseStart(seat_.log()->state(), std::min(leaders, log()->end_offset()));
  if (!raised.ok() || !*raised) return;
  env_->logs->checkpoints().MarkDirty(shared_from_this());
  // What a leader has deleted, it had committed.
  if (high_watermark_ < log()->log_start_offset()) SetHighWatermark(log()->log_start_offset());
  maintenance_.DeleteOldSegments();
}

bool Partition::QuarantineIfIncomparable(Offset leaders_start) {
  if (!MayBeLost(*log(), std::min(leaders_start, log()->end_offset()) - 1, state_)) return false;
  QuarantineWholeLog(
      absl::AbortedError("the leader may never have had records below its log start"));
  return true;
}

Partition::AnswerResult Partition::OnDiverging(const EpochEndOffset& answer) {
  if (answer.end_offset < Offset(0)) {
    // No leader means this, and believing it would cost all records.
    LOG(WARNING) << name_.DirectoryName() << ": leader " << state_.leader << " says that epoch "
                 << answer.epoch << " ends at " << answer.end_offset << "; nothing is cut";
    return AnswerResult::kRetry;
  }
  const TruncationStep step =
      NextTruncation(log()->epochs(), log()->log_start_offset(), log()->end_offset(), answer);
  ++env_->truncations;
  FAILPOINT("broker.before_truncation");
  if (step.truncate_to < log()->end_offset()) {
    LOG(INFO) << name_.DirectoryName() << ": diverges from leader " << state_.leader
              << ", whose epoch " << answer.epoch << " ends at " << answer.end_offset
              << "; cut from " << log()->end_offset() << " to " << step.truncate_to;
    StartCut(step.truncate_to, false);
    return AnswerResult::kApplied;
  }
  // Only epochs go, and no file is touched.
  const uint64_t version = log()->epochs().version();
  const absl::Status status = seat_.log()->TruncateTo(step.truncate_to);
  return status.ok() && log()->epochs().version() != version ? AnswerResult::kApplied
                                                             : AnswerResult::kRetry;
}

Partition::AnswerResult Partition::OnOutOfRange(const Answer& answer) {
  // See PartitionReads::StartsTooLate. The leader has compared the logs, and has all of this one.
  if (answer.log_start_offset >= Offset(0) && answer.log_start_offset < log()->log_start_offset() &&
      !IsCountedOn()) {
    LOG(WARNING) << name_.DirectoryName() << ": starts at " << log()->log_start_offset()
                 << ", above the leader's log start " << answer.log_start_offset
                 << "; replicating from there";
    StartCut(answer.log_start_offset, true);
    return AnswerResult::kApplied;
  }
  if (answer.log_start_offset <= log()->end_offset()) return AnswerResult::kRetry;
  if (QuarantineIfIncomparable(answer.log_start_offset)) return AnswerResult::kApplied;
  // What we hold lies wholly below what the leader still has.
  LOG(WARNING) << name_.DirectoryName() << ": ends at " << log()->end_offset()
               << ", below the leader's log start " << answer.log_start_offset
               << "; replicating from there";
  StartCut(answer.log_start_offset, true);
  return AnswerResult::kApplied;
}

Partition::AnswerResult Partition::OnPurged(const Answer& answer) {
  LOG(WARNING) << name_.DirectoryName() << ": ends at " << log()->end_offset()
               << "; the leader has forgotten deletions up to " << answer.purged_to
               << " that this replica has not seen; replicating from scratch";
  StartCut(std::max(answer.log_start_offset, Offset(0)), true);
  return AnswerResult::kApplied;
}

void Partition::StartCut(Offset end, bool fully) {
  QCHECK(!leading_.leads());
  role_ = Role::kOpening;
  if (fully || end < high_watermark_) reads_.RevokeRecords();
  const auto again = [this, end, fully] {
    if (log() != nullptr) StartCut(end, fully);
  };
  if (seat_.is_writing() && !MUTANT("truncate-during-write"))
    return seat_.WhenWritten(WhileOpening(again));
  if (seat_.job() == LogSeat::Job::kNone) {
    using Mode = LogSeat::CutMode;
    const bool saves =
        MustSaveTail(*log(), end, high_watermark_, state_) && !MUTANT("truncate-without-saving");
    const Mode mode = fully ? Mode::kFully : saves ? Mode::kSave : Mode::kDiscard;
    return seat_.Cut(end, mode, [this](const absl::Status& status) { OnCut(status); });
  }
  // The pool has files of the log.
  seat_.WhenFlushed(Offset(0), WhileOpening(again));
}

void Partition::OnCut(const absl::Status& status) {
  NoteRewritten(log()->end_offset());
  // Log start, end and high watermark move together (scenario A15).
  if (status.ok() && !MUTANT("believe-high-watermark-of-diverging-answer")) {
    high_watermark_ = std::clamp(high_watermark_, log()->log_start_offset(), log()->end_offset());
  }
  if (seat_.retired()) return;
  if (role_ == Role::kOffline) return CheckLog();  // its directory failed meanwhile
  if (seat_.failed_saves() >= kMaxSaveAttempts) return QuarantineWholeLog(status);
  if (!status.ok() && log()->failure().ok()) {
    LOG(WARNING) << name_.DirectoryName() << ": cannot be cut now: " << status;
    // The leader will say again where to cut.
    env_->loop->RunAfter(LogSeat::kSpaceRepeat, WhileOpening([this] { TakeRole(); }));
    return;
  }
  if (!status.ok()) {
    CheckLog();
    damage_.Set(IsDamage(log()->failure()));
    GoOffline(log()->failure());
    // This epoch's leader has taken no fetch of this replica for in sync: it asked where the logs
    // part. So it may leave, and come back with an empty log.
    if (damage_.found()) OnStateWhileDamaged();
    return;
  }
  env_->logs->checkpoints().MarkDirty(shared_from_this());
  env_->events->OnHighWatermarkMoved(this);
  TakeRole();
}

}  // namespace quorate
