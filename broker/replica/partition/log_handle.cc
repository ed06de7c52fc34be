#include "broker/replica/partition/log_handle.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/error_reason.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/saved_tail.h"
#include "metadata/internal_topics.h"
#include "storage/compaction.h"
#include "storage/damage.h"
#include "storage/log/flush_planner.h"
#include "storage/log/log_compactor.h"

namespace quorate {
namespace {

// Ten years are as good as more, and do not overflow.
constexpr int64_t kFlushMsMax = INT64_C(10) * 365 * 24 * 3600 * 1000;

absl::Status SaveCommitted(FileSystem* files, const Log& log, const Uuid& topic, Offset end,
                           const char* why) {
  const Offset from = std::max(end, log.log_start_offset());
  const absl::StatusOr<std::string> path = SaveTail(files, log, topic, from);
  const std::string what = absl::StrFormat("%s: %s; offsets %d to %d", log.directory(), why,
                                           from.value(), log.end_offset().value() - 1);
  if (!path.ok()) {
    return WithReasonsOf(path.status(),
                         absl::AbortedError(absl::StrFormat("%s could not be saved (%s)", what,
                                                            std::string(path.status().message()))));
  }
  LOG(WARNING) << what << " are saved in " << *path;
  return absl::OkStatus();
}

}  // namespace

// --- The queue ---

void LogHandle::Run(Access access, Turn turn) {
  if (is_leaving()) return turn(nullptr);
  queue_.push_back({access, /*is_own=*/false, std::move(turn)});
  Advance();
}

void LogHandle::RunOwn(Access access, Turn turn) {
  const auto last =
      std::ranges::find(queue_.rbegin(), queue_.rend(), Access::kExclusive, &Entry::access);
  queue_.insert(last.base(), {access, /*is_own=*/true, std::move(turn)});
  Advance();
}

void LogHandle::CancelTurns() {
  for (Entry& entry : std::exchange(queue_, {})) {
    if (entry.is_own) {
      queue_.push_back(std::move(entry));
    } else {
      env_->loop->Post(guard_.Wrap([turn = std::move(entry.turn)]() mutable { turn(nullptr); }));
    }
  }
}

void LogHandle::Advance() {
  if (std::exchange(is_advancing_, true)) return;
  while (!queue_.empty() && !is_writing_ && (job_ == Job::kNone || is_flushing())) {
    const auto next =
        is_flushing() ? std::ranges::find(queue_, Access::kWrite, &Entry::access) : queue_.begin();
    if (next == queue_.end()) break;
    Turn turn = std::move(next->turn);
    queue_.erase(next);
    turn(log());
  }
  is_advancing_ = false;
  if (is_leaving()) MaybeGiveAway();
}

void LogHandle::CheckLog() {
  // Corruption concerns no other log.
  if (log() != nullptr && !log()->failure().ok() && !IsDamage(log()->failure()))
    directory_->Fail(log()->failure());
}

// --- Where the log goes ---

void LogHandle::Open(const Uuid& wanted, OpenDone done, bool is_only_replica) {
  env_->loop->AssertOnLoop();
  QCHECK(is_idle());
  QCHECK(log() == nullptr);
  QCHECK(!is_leaving());
  job_ = Job::kOpen;
  ++env_->logs_opening;
  env_->logs->opener().Open(
      name_, config_.log, wanted,
      guard_.Wrap(
          [this, wanted, done = std::move(done)](absl::StatusOr<LogOpener::Opened> opened) mutable {
            // A restorable log whose directory has failed has not got its place back.
            LogDirectory* const stated = env_->logs->directories().ById(wanted);
            directory_ = env_->logs->DirectoryOf(name_);
            if (directory_ == nullptr && stated != nullptr && stated->has_failed())
              directory_ = stated;
            Finish([&] { OnOpened(std::move(opened), std::move(done)); });
          }),
      is_only_replica);
}

void LogHandle::OnOpened(absl::StatusOr<LogOpener::Opened> opened, OpenDone done) {
  QCHECK(job_ == Job::kOpen);
  job_ = Job::kNone;
  --env_->logs_opening;
  if (!opened.ok()) return done(opened.status());
  ++env_->logs_opened;
  directory_ = opened->directory;
  TakeBack(std::move(opened->log));
  done(opened->high_watermark);
}

void LogHandle::TakeBack(std::unique_ptr<Log> returned) {
  QCHECK(returned != nullptr);
  *log_ = std::move(returned);
  log()->UpdateConfig(config_.log);  // which may have changed meanwhile
  log()->state().listener = this;
  wal_.Take(log()->state(), directory_->wal());
  CheckPositions();
}

std::unique_ptr<Log> LogHandle::Release() {
  wal_.Leave();
  lacks_space_ = false;
  if (log() != nullptr) log()->state().listener = nullptr;
  return std::move(*log_);
}

void LogHandle::CheckPositions() const {
  QCHECK_LE(log()->log_start_offset(), log()->end_offset());
  QCHECK_LE(durable_end(), log()->end_offset());
}

void LogHandle::Truncate(Offset end, TruncationMode mode, JobDone done) {
  Lend(
      [end, mode, topic = name_.topic_id, files = env_->logs->file_system(),
       wal = directory_->wal().writer(), name = name_.DirectoryName()](Log& log) {
        // A replay would bring the records back.
        if (wal->HasEntries(name) && !MUTANT("wal-keeps-truncated")) {
          Q_RETURN_IF_ERROR(log.Flush());
          const absl::Status voided = wal->Void(name, /*needs_sync=*/false);
          if (!voided.ok())
            return absl::IsResourceExhausted(voided) ? voided : log.state().Fail(voided);
        }
        if (mode == TruncationMode::kSave) {
          Q_RETURN_IF_ERROR(SaveCommitted(files, log, topic, end,
                                          "the leader lacks records that may have been committed"));
        }
        return mode == TruncationMode::kFully ? log.TruncateFullyAndStartAt(end)
                                              : log.TruncateTo(end);
      },
      std::move(done));
}

void LogHandle::SaveTail(Offset from, const char* why, JobDone done) {
  Lend([from, why, topic = name_.topic_id, files = env_->logs->file_system()](
           Log& log) { return SaveCommitted(files, log, topic, from, why); },
       std::move(done));
}

void LogHandle::Lend(absl::AnyInvocable<absl::Status(Log&)> work, JobDone done) {
  env_->loop->AssertOnLoop();
  QCHECK(job_ == Job::kNone);
  QCHECK(log() != nullptr);
  QCHECK(!is_writing_ || MUTANT("truncate-during-write"));
  job_ = Job::kTruncate;
  const auto lent = std::make_shared<std::unique_ptr<Log>>(std::move(*log_));
  auto cut = [lent, work = std::move(work)]() mutable { return work(**lent); };
  auto take_back = [this, lent, done = std::move(done)](const absl::Status& status) mutable {
    QCHECK(job_ == Job::kTruncate);
    job_ = Job::kNone;
    TakeBack(std::move(*lent));
    Finish([&] { done(status); });
  };
  if (MUTANT("cut-on-loop")) return take_back(cut());
  directory_->Submit(DiskJob::kLog, std::move(cut), guard_.Wrap(std::move(take_back)));
}

void LogHandle::Move(LogMover::LastStep step, JobDone done) {
  env_->loop->AssertOnLoop();
  QCHECK(is_idle());
  QCHECK(log() != nullptr);
  job_ = Job::kMove;
  env_->logs->mover().Move(
      name_, Release(), std::move(step),
      guard_.Wrap([this, done = std::move(done)](const absl::Status& status) mutable {
        job_ = Job::kNone;
        directory_ = env_->logs->DirectoryOf(name_);
        Finish([&] { done(status); });
      }));
}

void LogHandle::Drop() {
  QCHECK(is_idle());
  Release();
}

void LogHandle::MaybeGiveAway() {
  auto& take_log = current_.As<replica::Leaving>().take_log;
  if (!take_log) return;
  if (is_idle()) return std::exchange(take_log, nullptr)(Release());
  const LogDirectory* const directory = env_->logs->DirectoryOf(name_);
  if (directory == nullptr || !directory->hangs()) return;
  wal_.Leave();
  std::exchange(take_log, nullptr)(nullptr);
}

// --- Flushes ---

bool LogHandle::MustFlush(Offset end) const {
  // After a change to `os`, deferred records are not yet where that level promises them.
  return config_.flush_before_ack || end - durable_end() >= config_.flush_messages ||
         wal_.HasOnlyInMemory(log()->state());
}

Offset LogHandle::held_end() const {
  const Offset end = log()->end_offset();
  return MustFlush(end) ? durable_end() : end;
}

void LogHandle::MakeDurable() {
  if (job_ != Job::kNone || log() == nullptr) return;
  if (!config_.flush_before_ack || wal_.NeedsFlush(log()->state())) Flush();
}

void LogHandle::Flush(DiskJob kind) {
  env_->loop->AssertOnLoop();
  const bool is_queued = next_flush_.has_value();
  if (!is_queued || kind == DiskJob::kLog) next_flush_ = kind;
  if (is_queued) return;
  RunOwn(Access::kExclusive,
         [this](Log*) { BeginFlush(*std::exchange(next_flush_, std::nullopt)); });
}

void LogHandle::BeginFlush(DiskJob kind) {
  if (is_leaving() || log() == nullptr || !log()->failure().ok()) return;
  if (!log()->needs_flush()) {
    lacks_space_ = false;  // A truncation may have taken away all that there was to flush.
    return;
  }
  job_ = Job::kFlush;
  Write(FlushPlanner::Prepare(log()->state()), [this, kind](FlushJob&& prepared) {
    auto job = std::make_shared<FlushJob>(std::move(prepared));
    directory_->Submit(
        kind, [job] { return job->Run(); }, guard_.Wrap([this, job](absl::Status status) mutable {
          RunOwn(Access::kWrite, [this, job = std::move(job), status = std::move(status)](
                                     Log*) mutable { OnFlushed(std::move(job), status); });
        }));
  });
}

void LogHandle::OnFlushed(std::shared_ptr<FlushJob> job, const absl::Status& status) {
  FAILPOINT("broker.after_flush");
  QCHECK(job_ == Job::kFlush);
  DiskWork<absl::Status> complete = FlushPlanner::Complete(log()->state(), *job, status);
  Write(std::move(complete),
        [this, job = std::move(job)](const absl::Status& ended) { EndFlush(ended); });
}

void LogHandle::EndFlush(const absl::Status& status) {
  wal_.OnFlushed(log()->state());
  CheckPositions();
  job_ = Job::kNone;
  if (is_leaving()) return;
  lacks_space_ = !status.ok() && log()->failure().ok();
  if (lacks_space_) {
    repeat_timer_.RunAfter(kShortageRetry, [this] {
      if (lacks_space_ && !current_.Is<replica::Offline>()) Flush();
    });
  }
  owner_->OnFlushed(status);
}

void LogHandle::FlushInTime() {
  if (flush_timer_.is_set() || config_.flush_before_ack || is_leaving()) return;
  if (config_.flush_ms == INT64_MAX || log()->flushed_end_offset() >= log()->end_offset()) return;
  flush_timer_.RunAfter(Millis(std::min(config_.flush_ms, kFlushMsMax)), [this] { Flush(); });
}

// --- The write-ahead log ---

bool LogHandle::MayUseWal() const {
  return config_.flush_before_ack && env_->may_use_wal && !lacks_space_ && !is_leaving();
}

bool LogHandle::MustAwaitWal() const {
  // Coordinators write little, and a late rebalance or commit would only add to the load.
  return directory_->wal().IsFull() && MayUseWal() && !IsInternalTopic(name_.topic);
}

void LogHandle::OnSegmentWritten(const SegmentWrite& write) {
  if (log() == nullptr) return;  // only with the mutant truncate-during-write
  wal_.OnAppended(log()->state(), write, MayUseWal() ? &directory_->wal() : nullptr);
}

std::optional<SharedBytes> LogHandle::MaybeDefer(const SegmentWrite& write) {
  if (log() == nullptr || !MayUseWal()) return std::nullopt;
  return wal_.MaybeDefer(log()->state(), write, directory_->wal());
}

void LogHandle::OnLogged(Offset end, bool is_synced) {
  if (log() == nullptr || is_leaving()) return;
  wal_.OnLogged(log()->state(), end, is_synced);
  is_synced ? owner_->OnLogged() : Flush();
}

bool LogHandle::IsFlushedTo(Offset end) const {
  return log() != nullptr && log()->flushed_end_offset() >= end;
}

void LogHandle::FlushThen(Task done) {
  if (!is_flushing() && !lacks_space_) Flush(DiskJob::kCheckpoint);
  Run(Access::kExclusive, [done = std::move(done)](Log*) mutable { done(); });
}

// --- Compaction and retention ---

void LogHandle::RemoveSegments(RemovalJob job) {
  if (job.empty()) return;
  directory_->Submit(
      DiskJob::kLog, [job = std::move(job)] { return job.Run(); },
      [name = name_.DirectoryName()](const absl::Status& removed) {
        LOG_IF(WARNING, !removed.ok()) << name << ": old segments not removed: " << removed;
      });
}

void LogHandle::Swap(CompactionJob* job, SwapDone done) {
  env_->loop->AssertOnLoop();
  QCHECK(job_ == Job::kNone);
  QCHECK(log() != nullptr);
  job_ = Job::kSwap;
  Write(LogCompactor::PrepareSwap(log()->state(), job),
        [this, done = std::move(done)](absl::StatusOr<std::shared_ptr<SwapJob>> swap) mutable {
          if (swap.ok()) return RunSwap(*std::move(swap), std::move(done));
          // Others may have begun to wait for this job. It has not ended a shortage of space.
          EndFlush(lacks_space_ ? swap.status() : absl::Status(log()->failure()));
          done(swap.status());
        });
}

void LogHandle::RunSwap(std::shared_ptr<SwapJob> job, SwapDone done) {
  directory_->Submit(
      DiskJob::kLog, [job] { return job->Run(); },
      guard_.Wrap([this, job, done = std::move(done)](const absl::Status& status) mutable {
        if (absl::IsResourceExhausted(status) && job->begun()) {
          // There is no way back, and soon a file descriptor.
          env_->loop->RunAfter(kShortageRetry,
                               guard_.Wrap([this, job, done = std::move(done)]() mutable {
                                 RunSwap(std::move(job), std::move(done));
                               }));
          return;
        }
        RunOwn(Access::kWrite, [this, job, status, done = std::move(done)](Log*) mutable {
          OnSwapped(job, status, std::move(done));
        });
      }));
}

void LogHandle::OnSwapped(const std::shared_ptr<SwapJob>& job, const absl::Status& status,
                          SwapDone done) {
  QCHECK(job_ == Job::kSwap);
  Write(LogCompactor::CompleteSwap(log()->state(), job.get(), status),
        [this, job, status, done = std::move(done)](RemovalJob removal) mutable {
          RemoveSegments(std::move(removal));
          const absl::Status failure = log()->failure();
          EndFlush(failure);
          done(status);
        });
}

}  // namespace quorate
