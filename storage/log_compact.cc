// The log's part in compaction (compaction.h).
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/status_macros.h"
#include "storage/compaction.h"
#include "storage/log.h"
#include "storage/log_producers.h"
#include "storage/verify/log_verifier.h"

namespace quorate {

// --- What there is to do ---

bool Log::IsCompacted(const Segment& segment) const {
  return segment.end() <= marks_.get().clean_to;
}

Offset Log::CompactableTo(const CompactionPolicy& policy, const AgeNow& now) const {
  Offset end = segments_.empty() ? bounds_.end : segments_.begin()->first;
  for (auto it = segments_.begin(); it != segments_.end() && std::next(it) != segments_.end();
       ++it) {
    const Segment& segment = *it->second;
    if (!IsCompacted(segment)) {
      const bool flushed =
          !segment.dirty() && !segment.index_pending() && segment.end() <= bounds_.flushed;
      if (!flushed || segment.end() > policy.bound) break;
      if (policy.min_lag_ms > 0) {
        const absl::StatusOr<TimeIndexEntry> newest = segment.MaxTimestamp();
        KeepFewOpen(&segment);
        if (!newest.ok() || newest->timestamp > now.For(newest->timestamp) - policy.min_lag_ms)
          break;
      }
    }
    end = segment.end();
  }
  return end;
}

bool Log::HasDirtyOlderThan(int64_t age_ms, const AgeNow& now) const {
  if (age_ms == INT64_MAX) return false;
  for (const auto& [base, segment] : segments_) {
    if (IsCompacted(*segment) || segment->empty()) continue;
    const auto first = segment->FindBatchAcross(0, 0);
    KeepFewOpen(segment.get());
    if (!first.ok() || !first->has_value()) return false;
    const WallMillis written = (*first)->max_timestamp;
    return now.For(written) - written > age_ms;
  }
  return false;
}

CompactionNeed Log::NeedsCompaction(const CompactionPolicy& policy, const AgeNow& now) const {
  const Offset end = CompactableTo(policy, now);
  int64_t clean = 0;
  int64_t dirty = 0;
  for (const auto& [base, segment] : segments_) {
    if (base >= end) break;
    (IsCompacted(*segment) ? clean : dirty) += segment->size();
  }
  CompactionNeed need;
  if (dirty == 0) return need;
  need.dirty_ratio = static_cast<double>(dirty) / static_cast<double>(clean + dirty);
  need.due =
      need.dirty_ratio >= policy.min_dirty_ratio || HasDirtyOlderThan(policy.max_lag_ms, now);
  return need;
}

// --- Jobs ---

absl::StatusOr<std::shared_ptr<CompactionJob>> Log::PrepareCompaction(
    const CompactionPolicy& policy, const KeyTableOptions& keys, const AgeNow& now) const {
  const Offset end = CompactableTo(policy, now);
  CompactionPlan plan;
  plan.file_system = file_system_;
  plan.directory = directory_;
  plan.segment_bytes = config_.segment_bytes;
  plan.index_interval_bytes = config_.index_interval_bytes;
  for (const auto& [base, segment] : segments_) {
    if (base >= end) break;
    plan.segments.push_back({base, segment->end(), segment->size()});
  }
  if (plan.segments.empty() || plan.segments.back().end <= marks_.get().clean_to) {
    return std::shared_ptr<CompactionJob>();
  }
  plan.clean_to = marks_.get().clean_to;
  plan.gaps_to = marks_.get().gaps_to;
  plan.purgeable_to = marks_.get().PurgeableTo(now, policy.delete_retention_ms);
  plan.epochs = *epochs_;
  Q_ASSIGN_OR_RETURN(plan.aborted, AbortedTransactions(marks_.get().clean_to, end));
  for (const auto& [id, producer] : producers_->table().entries()) {
    plan.producers.insert(id.value());
    for (size_t i = 0; i < producer.batch_count; ++i) {
      const Offset last = producer.batches[i].last_offset;
      if (last < plan.segments.back().end) plan.retriable.push_back(last);
    }
  }
  std::sort(plan.retriable.begin(), plan.retriable.end());
  plan.delete_retention_ms = policy.delete_retention_ms;
  plan.log = identity_;
  plan.truncations = bounds_.truncations;
  plan.bugs = config_.bugs;
  return std::make_shared<CompactionJob>(std::move(plan), keys);
}

absl::StatusOr<std::shared_ptr<SwapJob>> Log::PrepareSwap(CompactionJob* job) {
  Q_RETURN_IF_ERROR(Usable());
  const CompactionPlan& plan = job->plan();
  const auto changed = [this] {
    return absl::AbortedError(directory_ + ": the log was cut or deleted from meanwhile");
  };
  if (plan.log.lock() != identity_ || plan.truncations != bounds_.truncations) return changed();
  auto swap = std::make_shared<SwapJob>();
  for (const SegmentExtent& extent : job->group()) {
    const auto it = segments_.find(extent.base);
    if (it == segments_.end() || it->second->size() != extent.size) return changed();
    swap->bases_.push_back(extent.base);
  }
  CompactionMarks marks = marks_.get();
  marks.gaps_to = std::max(marks.gaps_to, job->end());
  marks.purged_to = std::max(marks.purged_to, job->purged_to());
  // Also if they are as they were: what the file has may not be on the disk yet.
  Q_RETURN_IF_ERROR(SetMarks(std::move(marks)));
  for (const Offset base : swap->bases_) {
    const absl::Status pinned = segments_.at(base)->Pin();
    if (pinned.ok()) continue;
    for (const Offset opened : swap->bases_) segments_.at(opened)->Unpin();
    return pinned;
  }
  swap->file_system_ = file_system_;
  swap->without_note_ = config_.bugs.swap_without_note;
  swap->directory_ = directory_;
  swap->marks_ = marks_.file();
  swap->marks_version_ = marks_.version();
  swap->segment_ = job->TakeOutput();
  swap->end_ = job->group().back().end;
  swapped_now_ = swap->bases_;
  return swap;
}

RemovalJob Log::CompleteSwap(SwapJob* job, const absl::Status& status) {
  const auto files = [job](std::string_view tail) {
    std::vector<std::string> paths;
    for (const Offset base : job->bases_) {
      for (const char* suffix : {".txnindex", ".timeindex", ".index", ".log", ".snapshot"}) {
        paths.push_back(job->directory_ + "/" + SegmentFileName(base, suffix) + std::string(tail));
      }
    }
    return paths;
  };
  swapped_now_.clear();
  if (!status.ok() && job->begun()) {
    IgnoreError(Fail(status), "kept in failure_");
    return {};
  }
  if (!status.ok()) {
    for (const Offset base : job->bases_) segments_.at(base)->Unpin();
    // A failed sync may have lost them.
    IgnoreError(WriteMarks(marks_.get()), "what they allow was not done");
    return RemovalJob(file_system_, directory_, files(".cleaned"));
  }
  marks_.OnFlushed(job->marks_version_);
  times_.OnRewritten(job->bases_.front(), job->end_);
  for (const Offset base : job->bases_) {
    std::erase(open_sealed_, segments_.at(base).get());
    segments_.erase(base);
    if (base == job->bases_.front()) continue;
    snapshots_.erase(base);
    pending_snapshots_.erase(base);
  }
  job->segment_->TakePlace();
  QCHECK_EQ(job->segment_->end(), job->end_);
  segments_[job->bases_.front()] = std::move(job->segment_);
  ++swaps_;
  if (verifier_ != nullptr) verifier_->Invalidate();
  return RemovalJob(file_system_, directory_, files(".deleted"));
}

void Log::EndCompaction(const CompactionJob& job, WallMillis now) {
  if (job.plan().log.lock() != identity_ || job.plan().truncations != bounds_.truncations) return;
  CompactionMarks marks = marks_.get();
  marks.clean_to = job.end();
  // What nobody can read may hold what deletions ended: they stay.
  if (job.readable()) marks.AddRound({job.end(), now}, job.plan().delete_retention_ms);
  IgnoreError(SetMarks(std::move(marks)), "it is compacted again");
}

// --- Marks ---

absl::StatusOr<bool> Log::FollowCompaction(Offset gaps_to, Offset purged_to, bool begun_since) {
  CompactionMarks marks = marks_.get();
  if (gaps_to > bounds_.end) marks.gaps_to = std::max(marks.gaps_to, gaps_to);
  // What this log has by now it has with all deletions: only what is still to come counts. A part
  // from a leader that had purged, and a part from one that had not, do not fit together.
  if (empty() || begun_since) {
    marks.purged_to = purged_to;
  } else if (purged_to != marks.purged_to && bounds_.end < std::max(purged_to, marks.purged_to) &&
             !config_.bugs.ignore_purges) {
    return false;
  }
  if (marks == marks_.get()) return true;
  Q_RETURN_IF_ERROR(SetMarks(std::move(marks)));
  return true;
}

absl::Status Log::SetMarks(CompactionMarks marks) {
  // A log without files gets this one with its first segment.
  if (!segments_.empty()) Q_RETURN_IF_ERROR(WriteMarks(marks));
  marks_.Set(std::move(marks));
  return absl::OkStatus();
}

absl::Status Log::WriteMarks(const CompactionMarks& marks) {
  if (!marks_.is_open()) {
    Q_RETURN_IF_ERROR(marks_.Open());
    directories_to_sync_.push_back(directory_);  // its name may be new
  }
  return marks_.Write(marks);
}

}  // namespace quorate
