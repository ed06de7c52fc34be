#include "broker/replica/follower/follower_role.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/follower/throttles.h"
#include "broker/replica/log_dirs/quarantine_rules.h"
#include "broker/replica/partition/partition.h"
#include "proto/kafka/status_to_error.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log/log_appender.h"
#include "storage/log/log_compactor.h"
#include "storage/log/log_retention.h"

namespace quorate {

using kafka::KafkaError;

namespace {

// nullopt if the leader has purged deletions that the log lacks.
using ResponseWritten = std::optional<absl::StatusOr<AppendResult>>;

DiskWork<ResponseWritten> WriteResponse(LogState& log, const LeaderResponse& response,
                                        bool begun_since, LeaderEpoch epoch, WallMillis now) {
  const absl::StatusOr<bool> follows =
      co_await LogCompactor::Follow(log, response.gaps_to, response.purged_to, begun_since);
  if (!follows.ok()) co_return ResponseWritten(follows.status());
  if (!*follows) co_return std::nullopt;
  FAILPOINT("broker.follower_append");
  DiskWork<absl::StatusOr<AppendResult>> append =
      LogAppender::AsFollower(log, response.records, now, epoch, response.times_right_from);
  absl::StatusOr<AppendResult> appended = co_await append;
  co_return ResponseWritten(std::move(appended));
}

}  // namespace

FollowerRole::FollowerRole(PartitionEnv* env, Partition& partition, LogHandle& handle)
    : env_(env),
      partition_(partition),
      handle_(handle),
      progress_(partition.id(), handle, partition.maintenance().shortage()) {}

bool FollowerRole::MayFetch() const {
  return partition_.Is<replica::Following>() && log()->failure().ok();
}

std::optional<FetchPartition> FollowerRole::NextFetch() const {
  if (!MayFetch()) return std::nullopt;
  return progress_.NextFetch(partition_.lifecycle().current().As<replica::Following>(),
                             partition_.high_watermark());
}

Throttle* FollowerRole::FetchThrottle() const {
  if (progress_.is_caught_up() || Contains(partition_.metadata().isr, env_->broker)) return nullptr;
  if (partition_.metadata().move.bytes_per_second > 0 &&
      Contains(partition_.metadata().move.adding, env_->broker)) {
    return &env_->throttles->moves;
  }
  const bool is_named = partition_.config().throttled_as_follower.Has(partition_.id().partition);
  return is_named && env_->throttles->follower.limits() ? &env_->throttles->follower : nullptr;
}

bool FollowerRole::MustAwaitWrite() const {
  if (!MayFetch()) return false;
  return handle_.is_writing() ? !MUTANT("truncate-during-write") : handle_.MustAwaitWal();
}

void FollowerRole::AfterWrite(Task done) {
  if (!handle_.is_writing()) return handle_.directory()->wal().WhenRoom(std::move(done));
  handle_.Run(LogHandle::Access::kWrite, [done = std::move(done)](Log*) mutable { done(); });
}

bool FollowerRole::MustFlush() const {
  // Without space, the fetcher would wait with all of its partitions.
  return MayFetch() && !handle_.lacks_space() && handle_.held_end() < log()->end_offset();
}

void FollowerRole::AfterFlush(Task done) {
  QCHECK(MustFlush());
  after_flush_ = std::move(done);
  handle_.MakeDurable();
}

void FollowerRole::MaybeResumeFetch() {
  if (after_flush_ && MustFlush()) handle_.MakeDurable();
  ResumeFetch();
}

void FollowerRole::HandleResponse(const FetchPartition& fetch, const LeaderResponse& response,
                                  Done done) {
  env_->loop->AssertOnLoop();
  if (handle_.is_writing() && !(MUTANT("truncate-during-write") && response.diverging)) {
    return handle_.Run(LogHandle::Access::kWrite, [this, fetch, response,
                                                   done = std::move(done)](const Log* log) mutable {
      log == nullptr ? done(Result::kApplied) : HandleResponse(fetch, response, std::move(done));
    });
  }
  if (const std::optional<Result> result = CheckResponse(fetch, response)) return done(*result);
  progress_.OnCompared(partition_.metadata().leader_epoch,
                       /*has_records=*/!response.records.empty());
  if (!response.records.empty()) return AppendRecords(response, std::move(done));
  FollowOffsets(response);
  done(Result::kApplied);
}

std::optional<FollowerRole::Result> FollowerRole::CheckResponse(const FetchPartition& fetch,
                                                                const LeaderResponse& response) {
  if (!partition_.Is<replica::Following>()) return Result::kApplied;
  // The response to a fetch of another epoch, or of another offset, says nothing about this log.
  if (fetch.current_leader_epoch != partition_.metadata().leader_epoch &&
      !MUTANT("accept-stale-fetch-answer")) {
    return Result::kApplied;
  }
  if (partition_.maintenance().shortage().lasts()) {
    progress_.EndPoll();
    if (fetch.fetch_offset < log()->end_offset()) return HandlePollResponse(response);
  }
  if (fetch.fetch_offset != log()->end_offset() && !MUTANT("accept-stale-fetch-answer")) {
    return Result::kApplied;
  }
  if (!response.status.ok()) {
    if (progress_.OnRefused()) partition_.reads().watches().WakeAll();
    if (kafka::ErrorFor(response.status) == KafkaError::kOffsetOutOfRange) {
      return HandleOutOfRange(response);
    }
    VLOG(1) << partition_.log_name().DirectoryName() << ": fetch from "
            << partition_.metadata().leader << ": " << response.status;
    return Result::kRetry;
  }
  // The high watermark of a diverging response refers to other records, so it is not taken.
  if (response.diverging.has_value()) {
    if (response.diverging->end_offset <= response.log_start_offset &&
        QuarantineIfIncomparable(response.log_start_offset)) {
      return Result::kApplied;
    }
    const Result result = HandleDivergence(*response.diverging);
    if (MUTANT("believe-high-watermark-of-diverging-answer")) {
      partition_.ResetHighWatermark(std::max(partition_.high_watermark(), response.high_watermark));
    }
    return result;
  }
  // The append would begin the log again below its start, where entries of the WAL may lead.
  if (log()->empty() && handle_.has_used_wal()) {
    const auto first = RecordBatchView::ParseHeader(response.records.view());
    if (first.ok() && first->base_offset() < log()->end_offset()) {
      return Truncate({.end = log()->end_offset(), .fully = true});
    }
  }
  return std::nullopt;
}

FollowerRole::Result FollowerRole::HandlePollResponse(const LeaderResponse& response) {
  const bool out_of_range = kafka::ErrorFor(response.status) == KafkaError::kOffsetOutOfRange;
  if (out_of_range && response.log_start_offset > log()->end_offset())
    return HandleOutOfRange(response);
  if (!response.status.ok() && !out_of_range) return Result::kApplied;
  if (response.diverging.has_value()) return HandleDivergence(*response.diverging);
  FollowLogStart(response.log_start_offset);
  return Result::kApplied;
}

void FollowerRole::AppendRecords(const LeaderResponse& response, Done done) {
  const LeaderEpoch epoch = partition_.metadata().leader_epoch;
  const bool begun_since =
      progress_.HasBegunSincePurges(epoch, response.compacted_to, response.purged_to);
  auto kept = std::make_unique<LeaderResponse>(response);
  DiskWork<ResponseWritten> work = WriteResponse(handle_.log()->state(), *kept, begun_since, epoch,
                                                 env_->loop->clock().WallNow());
  handle_.Write(std::move(work), [this, kept = std::move(kept), epoch,
                                  done = std::move(done)](const ResponseWritten& written) mutable {
    done(OnAppended(*kept, epoch, written));
  });
}

FollowerRole::Result FollowerRole::OnAppended(const LeaderResponse& response, LeaderEpoch epoch,
                                              const ResponseWritten& appended) {
  if (partition_.Is<replica::Leaving>()) return Result::kApplied;
  const bool still_follows =
      partition_.Is<replica::Following>() && partition_.metadata().leader_epoch == epoch;
  if (!appended.has_value()) {
    if (!still_follows) return Result::kApplied;
    LOG(WARNING) << partition_.log_name().DirectoryName() << ": ends at " << log()->end_offset()
                 << "; the leader has forgotten deletions up to " << response.purged_to
                 << " that this replica has not seen; replicating from scratch";
    return Truncate({.end = std::max(response.log_start_offset, Offset(0)), .fully = true});
  }
  if (!appended->ok()) {
    // It asks again many times a second, and for each partition on a full disk.
    LOG_EVERY_T(WARNING, 10) << partition_.log_name().DirectoryName() << ": batches from "
                             << partition_.metadata().leader
                             << " not appended: " << appended->status();
    if (absl::IsResourceExhausted(appended->status()))
      partition_.maintenance().shortage().Begin(appended->status());
    if (!log()->failure().ok()) partition_.lifecycle().GoOffline(log()->failure());
    return Result::kRetry;
  }
  log()->TrustAppended(env_->loop->Now());
  if ((*appended)->rolled) handle_.Flush();
  if (handle_.MustFlush(log()->end_offset())) handle_.MakeDurable();
  handle_.FlushInTime();
  partition_.MarkDirty();
  if (still_follows) FollowOffsets(response);
  return Result::kApplied;
}

void FollowerRole::FollowOffsets(const LeaderResponse& response) {
  if (!response.trimmed_producers.empty()) {
    partition_.maintenance().AdoptProducers(response.trimmed_producers, [this] {
      if (partition_.Is<replica::Following>())
        partition_.lifecycle().current().As<replica::Following>().has_adopted_producers = true;
    });
  }
  FollowLogStart(response.log_start_offset);
  progress_.SetCaughtUp(log()->end_offset() >= response.high_watermark);
  const Offset high_watermark = std::min(response.high_watermark, log()->end_offset());
  if (high_watermark > partition_.high_watermark()) partition_.SetHighWatermark(high_watermark);
}

void FollowerRole::FollowLogStart(Offset leaders) {
  const auto raised =
      LogRetention::RaiseStart(handle_.log()->state(), std::min(leaders, log()->end_offset()));
  if (!raised.ok() || !*raised) return;
  partition_.MarkDirty();
  // What a leader has deleted, it had committed.
  if (partition_.high_watermark() < log()->log_start_offset())
    partition_.SetHighWatermark(log()->log_start_offset());
  partition_.maintenance().DeleteOldSegments();
}

bool FollowerRole::QuarantineIfIncomparable(Offset leaders_start) {
  if (!MayBeLost(*log(), std::min(leaders_start, log()->end_offset()) - 1, partition_.metadata()))
    return false;
  partition_.lifecycle().QuarantineLog(
      absl::AbortedError("the leader may never have had records below its log start"));
  return true;
}

FollowerRole::Result FollowerRole::HandleDivergence(const EpochEndOffset& leaders) {
  if (leaders.end_offset < Offset(0)) {
    // No leader means this, and believing it would cost all records.
    LOG(WARNING) << partition_.log_name().DirectoryName() << ": leader "
                 << partition_.metadata().leader << " says that epoch " << leaders.epoch
                 << " ends at " << leaders.end_offset << "; nothing is cut";
    return Result::kRetry;
  }
  const TruncationStep step =
      NextTruncation(log()->epochs(), log()->log_start_offset(), log()->end_offset(), leaders);
  ++env_->truncations;
  FAILPOINT("broker.before_truncation");
  if (step.truncate_to < log()->end_offset()) {
    LOG(INFO) << partition_.log_name().DirectoryName() << ": diverges from leader "
              << partition_.metadata().leader << ", whose epoch " << leaders.epoch << " ends at "
              << leaders.end_offset << "; cut from " << log()->end_offset() << " to "
              << step.truncate_to;
    return Truncate({.end = step.truncate_to});
  }
  // Only epochs without records are removed, which touches no file.
  const uint64_t version = log()->epochs().version();
  const absl::Status status = handle_.log()->TruncateTo(step.truncate_to);
  return status.ok() && log()->epochs().version() != version ? Result::kApplied : Result::kRetry;
}

FollowerRole::Result FollowerRole::HandleOutOfRange(const LeaderResponse& response) {
  // See PartitionReads::StartsTooLate. The leader has compared the logs, and has all of this one.
  if (response.log_start_offset >= Offset(0) &&
      response.log_start_offset < log()->log_start_offset() &&
      !partition_.lifecycle().IsElectable()) {
    LOG(WARNING) << partition_.log_name().DirectoryName() << ": starts at "
                 << log()->log_start_offset() << ", above the leader's log start "
                 << response.log_start_offset << "; replicating from there";
    return Truncate({.end = response.log_start_offset, .fully = true});
  }
  if (response.log_start_offset <= log()->end_offset()) return Result::kRetry;
  if (QuarantineIfIncomparable(response.log_start_offset)) return Result::kApplied;
  // All records of this log lie below the leader's log start offset.
  LOG(WARNING) << partition_.log_name().DirectoryName() << ": ends at " << log()->end_offset()
               << ", below the leader's log start " << response.log_start_offset
               << "; replicating from there";
  return Truncate({.end = response.log_start_offset, .fully = true});
}

FollowerRole::Result FollowerRole::Truncate(const replica::Truncating& truncation) {
  partition_.lifecycle().Truncate(truncation);
  return Result::kApplied;
}

}  // namespace quorate
