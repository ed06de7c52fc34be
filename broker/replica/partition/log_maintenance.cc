#include "broker/replica/partition/log_maintenance.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/cluster_clock.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/follower/leader_fetchers.h"
#include "broker/replica/maintenance/retention_log.h"
#include "broker/replica/maintenance/time_checker.h"
#include "broker/replica/partition/partition.h"
#include "proto/kafka/status_to_error.h"
#include "storage/compaction.h"
#include "storage/log/log_appender.h"
#include "storage/log/log_compactor.h"
#include "storage/log/log_retention.h"
#include "storage/log/log_scrubber.h"
#include "storage/log_producers.h"

namespace quorate {
namespace {

using Access = LogHandle::Access;

// The log counts as able to grow once it has reserved this much, which is what one fetch brings.
constexpr int64_t kSpaceToGoOn = 1 << 20;

}  // namespace

LogMaintenance::LogMaintenance(PartitionEnv* env, Partition& partition, LogHandle& handle)
    : env_(env), partition_(partition), handle_(handle), shortage_(env, partition.id(), this) {}

bool LogMaintenance::CanCompact() const {
  return log() != nullptr && partition_.config().compaction.has_value() &&
         !partition_.config().cleanup_paused && !partition_.lifecycle().is_being_copied() &&
         partition_.Is<replica::Leading, replica::Following>() && log()->failure().ok();
}

std::optional<CompactionNeed> LogMaintenance::NeedsCompaction() const {
  if (!CanCompact()) return std::nullopt;
  CompactionPolicy policy = *partition_.config().compaction;
  policy.bound = log()->producers().LastStableOffset(partition_.high_watermark());
  policy.bound = std::min(policy.bound, handle_.first_logged());
  return log()->NeedsCompaction(policy, AgeNow(env_->loop->clock()));
}

absl::StatusOr<std::shared_ptr<CompactionJob>> LogMaintenance::PrepareCompaction(
    const KeyTableOptions& keys) {
  QCHECK(CanCompact());
  CompactionPolicy policy = *partition_.config().compaction;
  policy.bound = MUTANT("compact-uncommitted")
                     ? log()->end_offset()
                     : log()->producers().LastStableOffset(partition_.high_watermark());
  policy.bound = std::min(policy.bound, handle_.first_logged());
  return log()->PrepareCompaction(policy, keys, AgeNow(env_->loop->clock()));
}

void LogMaintenance::SwapIn(std::shared_ptr<CompactionJob> job, LogHandle::SwapDone done) {
  env_->loop->AssertOnLoop();
  handle_.Run(Access::kExclusive, [this, job = std::move(job),
                                   done = std::move(done)](const Log* log) mutable {
    if (log == nullptr || !CanCompact())
      return done(absl::AbortedError("the replica is closed, or is being cut"));
    if (!env_->barriers.cleanup.is_closed()) {
      return handle_.Swap(job.get(), [job, done = std::move(done)](absl::Status status) mutable {
        done(std::move(status));
      });
    }
    env_->barriers.cleanup.Await([ref = partition_.ref(), job, done = std::move(done)]() mutable {
      if (ref.get() == nullptr) return done(absl::AbortedError("the replica has left"));
      ref.get()->maintenance().SwapIn(std::move(job), std::move(done));
    });
  });
}

void LogMaintenance::EndCompaction(std::shared_ptr<const CompactionJob> job) {
  handle_.Run(Access::kWrite, [this, job = std::move(job)](Log* log) {
    if (log == nullptr || !CanCompact()) return;
    handle_.Write(LogCompactor::End(log->state(), *job, env_->loop->clock().WallNow()),
                  [this, job](const absl::Status& ended) {
                    IgnoreError(ended, "it is compacted again");
                    handle_.Flush();
                  });
  });
}

// --- Retention ---

bool LogMaintenance::CanDelete() const {
  return log() != nullptr && !partition_.Is<replica::Offline, replica::Leaving>() &&
         log()->failure().ok();
}

void LogMaintenance::RunRetention() {
  if (!CanDelete()) return;
  env_->times->Add(partition_);
  log()->producers().Expire(AgeNow(env_->loop->clock()));
  log()->state().segments.CloseSealed();  // or each log that was ever read would keep its mappings
  DeleteOldSegments();
}

void LogMaintenance::DeleteOldSegments() {
  if (!CanDelete() || log()->segment_count() == 0 || std::exchange(is_deletion_queued_, true))
    return;
  handle_.Run(Access::kWrite, [this](const Log* log) {
    is_deletion_queued_ = false;
    log != nullptr&& CanDelete() ? BeginDeletion() : DeleteOldSegments();
  });
}

void LogMaintenance::BeginDeletion() {
  // A follower deletes what its leader did: else each replica would go its own way, and records
  // that are there would be gone with the next leader.
  RetentionPolicy policy;
  const auto may_decide = [this] {
    return !partition_.config().cleanup_paused &&
           (partition_.Is<replica::Leading>() || MUTANT("followers-delete-by-age"));
  };
  if (may_decide()) {
    policy.retention_ms = partition_.config().retention_ms;
    policy.retention_bytes = partition_.config().retention_bytes;
    policy.has_future_times =
        partition_.config().intake.after_max_ms > ClusterClock::kMostAhead.count();
  }
  policy.bound = partition_.high_watermark();
  handle_.Write(LogRetention::DeleteOldSegments(log()->state(), policy, AgeNow(env_->loop->clock()),
                                                may_decide),
                [this, start = log()->log_start_offset()](absl::StatusOr<RemovalJob> job) {
                  OnDeleted(start, std::move(job));
                });
}

void LogMaintenance::OnDeleted(Offset start_before, absl::StatusOr<RemovalJob> job) {
  if (log()->log_start_offset() > start_before) {
    partition_.reads().watches().WakeAll();  // the followers are to hear of it
  }
  if (!job.ok()) {
    LOG(ERROR) << partition_.log_name().DirectoryName() << ": retention: " << job.status();
    return;
  }
  // A checkpoint has the log start offset only up to the flushed end.
  if (partition_.config().flush_before_ack &&
      log()->flushed_end_offset() < log()->log_start_offset())
    handle_.Flush();
  if (log()->snapshot_pending()) {
    delete_after_flush_ = true;
    handle_.Flush();
  }

  env_->retention_log->Note(partition_.log_name().topic, partition_.log_name().partition,
                            job->deleted);
  if (job->empty()) return;
  partition_.MarkDirty();
  handle_.RemoveSegments(*std::move(job));
}

void LogMaintenance::Trim(const TrimQuery& query, TrimDone done) {
  env_->loop->AssertOnLoop();
  absl::Status status = partition_.CheckLeader(kNoLeaderEpoch);
  const Offset before = query.before == kNoOffset ? partition_.high_watermark() : query.before;
  if (status.ok() && partition_.config().compaction.has_value() && !partition_.config().deletes) {
    status =
        kafka::KafkaStatus(kafka::KafkaError::kPolicyViolation, "cleanup.policy lacks 'delete'");
  } else if (status.ok() && (before < Offset(0) || before > partition_.high_watermark())) {
    status =
        kafka::KafkaStatus(kafka::KafkaError::kOffsetOutOfRange,
                           absl::StrFormat("%d is above the high watermark, %d", before.value(),
                                           partition_.high_watermark().value()));
  }
  if (!status.ok()) return done({std::move(status), kNoOffset});
  const absl::StatusOr<bool> raised = LogRetention::RaiseStart(handle_.log()->state(), before);
  if (!raised.ok()) {
    return done(
        {kafka::KafkaStatus(kafka::KafkaError::kKafkaStorageError, raised.status().ToString()),
         {}});
  }
  FAILPOINT("broker.trimmed");
  partition_.leader().WaitForTrim(
      before, query.patience,
      [start = *raised ? before : kNoOffset, done = std::move(done)](TrimOutcome outcome) mutable {
        outcome.raised_to = start;
        done(std::move(outcome));
      });
  if (*raised) {
    DeleteOldSegments();  // those that lie wholly below
    partition_.MarkDirty();
    env_->logs->checkpoints().Write();
    partition_.reads().watches().WakeAll();  // the followers are to hear of it
  }
  partition_.leader().CompleteTrims();
}

bool LogMaintenance::TakeTimeCheck(const TimeCheck& check) {
  if (log() == nullptr || partition_.Is<replica::Leaving>() || !log()->failure().ok()) return false;
  for (const TimeCheck::Unreadable& batch : check.unreadable()) {
    LOG(ERROR) << partition_.log_name().DirectoryName() << ": records are unreadable from offset "
               << batch.base << " on (" << batch.why << "); consumers can resume at offset "
               << batch.next;
  }
  const bool taken = log()->times().Take(check);
  handle_.Flush();
  return taken;
}

void LogMaintenance::AdoptProducers(const SharedBytes& trimmed, Task done) {
  absl::StatusOr<ProducerStateTable> table = ProducerStateTable::Parse(trimmed.view());
  if (!table.ok()) return;  // The replica asks again.
  handle_.Run(Access::kWrite,
              [table = *std::move(table), done = std::move(done)](Log* log) mutable {
                if (log == nullptr) return;
                log->producers().AdoptTrimmed(table);
                done();
              });
}

// --- Repairs ---

void LogMaintenance::Repair(const ScrubPlace& place, std::string batches, LogHandle::JobDone done) {
  handle_.Run(Access::kWrite, [this, place, batches = std::move(batches),
                               done = std::move(done)](Log* log) mutable {
    if (log == nullptr) return done(absl::AbortedError("the replica is closed"));
    handle_.Write(LogScrubber::Mend(log->state(), place, std::move(batches)),
                  [this, done = std::move(done)](
                      const absl::StatusOr<std::shared_ptr<File>>& to_sync) mutable {
                    partition_.lifecycle().NoteRewritten(Offset(0));
                    to_sync.ok() ? OnRepaired(*to_sync, std::move(done)) : done(to_sync.status());
                  });
  });
}

void LogMaintenance::OnRepaired(const std::shared_ptr<File>& to_sync, LogHandle::JobDone done) {
  partition_.lifecycle().damage().OnMended();
  partition_.reads().OnRepaired();
  if (to_sync == nullptr) {
    handle_.Flush();
    return done(absl::OkStatus());
  }
  LogDirectory* const directory = handle_.directory();
  directory->Submit(
      DiskJob::kFiles, [to_sync] { return to_sync->Sync(); },
      [directory, done = std::move(done)](const absl::Status& synced) mutable {
        if (IsDiskError(synced)) directory->Fail(synced);
        done(synced);
      });
}

// --- Full disks ---

const PartitionState& LogMaintenance::metadata() const { return partition_.metadata(); }

bool LogMaintenance::MayLeaveIsr() const {
  return !partition_.appends().is_writing() && partition_.leader().OthersHoldAll();
}

bool LogMaintenance::FindsSpace() {
  if (partition_.Is<replica::Offline, replica::Leaving>()) return true;
  if (log() == nullptr || handle_.lacks_space()) return false;
  if (std::exchange(is_space_check_queued_, true)) return false;
  handle_.Run(Access::kWrite, [this](Log* log) {
    is_space_check_queued_ = false;
    if (log == nullptr || !shortage_.lasts()) return;
    handle_.Write(LogAppender::ReserveSpace(log->state(), kSpaceToGoOn),
                  [this](const absl::Status& reserved) {
                    if (absl::IsResourceExhausted(reserved))
                      return env_->logs->restorable().AskForSpace();
                    if (!handle_.lacks_space()) shortage_.End();
                  });
  });
  return !shortage_.lasts();
}

void LogMaintenance::OnSpaceChecked() {
  partition_.follower().progress().AllowPoll();
  if (partition_.Is<replica::Following>()) env_->fetchers->OnFollowingChanged(&partition_);
}

}  // namespace quorate
