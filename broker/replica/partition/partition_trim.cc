// Deleting the oldest records, by retention or on a client's word. Part of Partition (partition.h).
#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/cluster_clock.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/maintenance/retention_log.h"
#include "broker/replica/maintenance/time_checker.h"
#include "broker/replica/partition/partition.h"
#include "proto/kafka/status_to_error.h"
#include "storage/log_producers.h"

namespace quorate {

using kafka::KafkaError;
using kafka::KafkaStatus;

// --- Retention ---

bool Partition::CanDelete() const {
  return log() != nullptr && role_ != Role::kOffline && !seat_.retired() && log()->failure().ok();
}

void Partition::RunRetention() {
  if (!CanDelete()) return;
  env_->times->Add(shared_from_this());
  seat_.log()->producers().Expire(AgeNow(env_->loop->clock()));
  DeleteOldSegments();
}

void Partition::DeleteOldSegments() {
  if (!CanDelete()) return;
  // A follower deletes what its leader did: else each replica would go its own way, and records
  // that are there would be gone with the next leader.
  RetentionPolicy policy;
  if (!config_.cleanup_paused && (role_ == Role::kLeader || env_->bugs.followers_delete_by_age)) {
    policy.retention_ms = config_.retention_ms;
    policy.retention_bytes = config_.retention_bytes;
    policy.has_future_times = config_.intake.after_max_ms > ClusterClock::kMostAhead.count();
  }
  policy.bound = high_watermark_;
  const Offset start = log()->log_start_offset();
  absl::StatusOr<RemovalJob> job =
      seat_.log()->DeleteOldSegments(policy, AgeNow(env_->loop->clock()));
  if (!job.ok()) {
    LOG(ERROR) << name_.DirectoryName() << ": retention: " << job.status();
    CheckLog();
    return;
  }
  if (log()->snapshot_pending()) {
    delete_after_flush_ = true;
    seat_.Flush();
  }
  if (log()->log_start_offset() > start) watches_.WakeAll();  // the followers are to hear of it
  env_->retention_log->Note(name_.topic, name_.partition, job->deleted);
  if (job->empty()) return;
  env_->logs->MarkDirty(shared_from_this());
  env_->pool->Run([job = *std::move(job), name = name_.DirectoryName()] {
    const absl::Status status = job.Run();
    if (!status.ok()) LOG(WARNING) << name << ": old segments not removed: " << status;
  });
}

// --- On a client's word ---

void Partition::Trim(const TrimQuery& query, TrimDone done) {
  env_->loop->AssertOnLoop();
  absl::Status status = CheckLeader(kNoLeaderEpoch);
  const Offset before = query.before == kNoOffset ? high_watermark_ : query.before;
  if (status.ok() && config_.compaction.has_value() && !config_.deletes) {
    status = KafkaStatus(KafkaError::kPolicyViolation, "cleanup.policy lacks 'delete'");
  } else if (status.ok() && (before < Offset(0) || before > high_watermark_)) {
    status = KafkaStatus(KafkaError::kOffsetOutOfRange,
                         absl::StrFormat("%d is above the high watermark, %d", before.value(),
                                         high_watermark_.value()));
  }
  if (!status.ok()) return done({std::move(status), kNoOffset});
  const absl::StatusOr<bool> raised = seat_.log()->IncrementLogStartOffset(before);
  if (!raised.ok()) {
    return done({KafkaStatus(KafkaError::kKafkaStorageError, raised.status().ToString()), {}});
  }
  FAILPOINT("broker.trimmed");
  leading_.WaitForTrim(before, query.patience, std::move(done));
  if (*raised) {
    DeleteOldSegments();  // those that lie wholly below
    env_->logs->MarkDirty(shared_from_this());
    env_->logs->WriteCheckpoints();
    watches_.WakeAll();  // the followers are to hear of it
  }
  leading_.TellLowWatermark();
}

}  // namespace quorate
