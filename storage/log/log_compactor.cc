#include "storage/log/log_compactor.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/log/log_reader.h"

namespace quorate {
namespace {

bool IsCompacted(const LogState& log, const Segment& segment) {
  return segment.end() <= log.marks.get().clean_to;
}

// Exclusive end of the part that may be compacted now.
Offset CompactableTo(const LogState& log, const CompactionPolicy& policy, const AgeNow& now) {
  Offset end = log.segments.empty() ? log.bounds.end : log.segments.begin()->first;
  for (auto it = log.segments.begin();
       it != log.segments.end() && std::next(it) != log.segments.end(); ++it) {
    const Segment& segment = *it->second;
    if (!IsCompacted(log, segment)) {
      const bool flushed =
          !segment.dirty() && !segment.index_pending() && segment.end() <= log.bounds.flushed;
      if (!flushed || segment.end() > policy.bound) break;
      if (policy.min_lag_ms > 0) {
        const absl::StatusOr<TimeIndexEntry> newest = segment.MaxTimestamp();
        log.segments.KeepFewOpen(&segment);
        if (!newest.ok() || newest->timestamp > now.For(newest->timestamp) - policy.min_lag_ms)
          break;
      }
    }
    end = segment.end();
  }
  return end;
}

// Whether the first record that is not compacted yet is older than `age_ms`.
bool HasDirtyOlderThan(const LogState& log, int64_t age_ms, const AgeNow& now) {
  if (age_ms == INT64_MAX) return false;
  for (const auto& [base, segment] : log.segments) {
    if (IsCompacted(log, *segment) || segment->empty()) continue;
    const auto first = segment->FindBatchAcross(0, 0);
    log.segments.KeepFewOpen(segment.get());
    if (!first.ok() || !first->has_value()) return false;
    const WallMillis written = (*first)->max_timestamp;
    return now.For(written) - written > age_ms;
  }
  return false;
}

// The files of the segments at `bases`, with `tail` after their names.
RemovalJob RemovalOf(const LogState& log, const std::vector<Offset>& bases, std::string_view tail) {
  std::vector<std::string> paths;
  for (const Offset base : bases) {
    for (const char* suffix : {".txnindex", ".timeindex", ".index", ".log", ".snapshot"}) {
      paths.push_back(log.PathOf(SegmentFileName(base, suffix)).append(tail));
    }
  }
  return {log.file_system, log.directory, std::move(paths)};
}

bool IsPlanFor(const LogState& log, const CompactionPlan& plan) {
  return plan.log.lock() == log.identity && plan.truncations == log.bounds.truncations;
}

}  // namespace

CompactionNeed LogCompactor::Need(const LogState& log, const CompactionPolicy& policy,
                                  const AgeNow& now) {
  const Offset end = CompactableTo(log, policy, now);
  int64_t clean = 0;
  int64_t dirty = 0;
  for (const auto& [base, segment] : log.segments) {
    if (base >= end) break;
    (IsCompacted(log, *segment) ? clean : dirty) += segment->size();
  }
  CompactionNeed need;
  if (dirty == 0) return need;
  need.dirty_ratio = static_cast<double>(dirty) / static_cast<double>(clean + dirty);
  need.due =
      need.dirty_ratio >= policy.min_dirty_ratio || HasDirtyOlderThan(log, policy.max_lag_ms, now);
  return need;
}

absl::StatusOr<std::shared_ptr<CompactionJob>> LogCompactor::Prepare(const LogState& log,
                                                                     const CompactionPolicy& policy,
                                                                     const KeyTableOptions& keys,
                                                                     const AgeNow& now) {
  const Offset end = CompactableTo(log, policy, now);
  CompactionPlan plan;
  plan.file_system = log.file_system;
  plan.directory = log.directory;
  plan.segment_bytes = log.config.segment_bytes;
  plan.index_interval_bytes = log.config.index_interval_bytes;
  for (const auto& [base, segment] : log.segments) {
    if (base >= end) break;
    plan.segments.push_back({base, segment->end(), segment->size()});
  }
  if (plan.segments.empty() || plan.segments.back().end <= log.marks.get().clean_to) {
    return std::shared_ptr<CompactionJob>();
  }
  plan.clean_to = log.marks.get().clean_to;
  plan.gaps_to = log.marks.get().gaps_to;
  plan.purgeable_to = log.marks.get().PurgeableTo(now, policy.delete_retention_ms);
  plan.epochs = log.epochs;
  Q_ASSIGN_OR_RETURN(plan.aborted,
                     LogReader(log).AbortedTransactions(log.marks.get().clean_to, end));
  for (const auto& [id, producer] : log.producers.table().entries()) {
    plan.producers.insert(id.value());
    for (size_t i = 0; i < producer.batch_count; ++i) {
      const Offset last = producer.batches[i].last_offset;
      if (last < plan.segments.back().end) plan.retriable.push_back(last);
    }
  }
  std::sort(plan.retriable.begin(), plan.retriable.end());
  plan.delete_retention_ms = policy.delete_retention_ms;
  plan.log = log.identity;
  plan.truncations = log.bounds.truncations;
  return std::make_shared<CompactionJob>(std::move(plan), keys);
}

DiskWork<absl::StatusOr<std::shared_ptr<SwapJob>>> LogCompactor::PrepareSwap(LogState& log,
                                                                             CompactionJob* job) {
  Q_CO_RETURN_IF_ERROR(log.Usable());
  const auto changed = [&log] {
    return absl::AbortedError(log.directory + ": the log was cut or deleted from meanwhile");
  };
  if (!IsPlanFor(log, job->plan())) co_return changed();
  auto swap = std::make_shared<SwapJob>();
  for (const SegmentExtent& extent : job->group()) {
    const Segment* const segment = log.segments.Find(extent.base);
    if (segment == nullptr || segment->size() != extent.size) co_return changed();
    swap->bases_.push_back(extent.base);
  }
  CompactionMarks marks = log.marks.get();
  marks.gaps_to = std::max(marks.gaps_to, job->end());
  marks.purged_to = std::max(marks.purged_to, job->purged_to());
  // Also if they are as they were: what the file has may not be on the disk yet.
  DiskWork<absl::Status> set = log.SetMarks(std::move(marks));
  Q_CO_RETURN_IF_ERROR(co_await set);
  for (const Offset base : swap->bases_) {
    const absl::Status pinned = log.segments.Find(base)->Pin();
    if (pinned.ok()) continue;
    for (const Offset opened : swap->bases_) log.segments.Find(opened)->Unpin();
    co_return pinned;
  }
  swap->file_system_ = log.file_system;
  swap->directory_ = log.directory;
  swap->marks_ = log.marks.file();
  swap->marks_version_ = log.marks.version();
  swap->segment_ = job->TakeOutput();
  swap->end_ = job->group().back().end;
  log.swapped_now = swap->bases_;
  co_return swap;
}

DiskWork<RemovalJob> LogCompactor::CompleteSwap(LogState& log, SwapJob* job, absl::Status status) {
  log.swapped_now.clear();
  if (!status.ok() && job->begun()) {
    IgnoreError(log.Fail(status), "kept in the log's failure");
    co_return RemovalJob();
  }
  if (!status.ok()) {
    for (const Offset base : job->bases_) log.segments.Find(base)->Unpin();
    // A failed sync may have lost them.
    const CompactionMarks marks = log.marks.get();
    IgnoreError(co_await OnDisk([&] { return log.WriteMarks(marks); }),
                "what they allow was not done");
    co_return RemovalOf(log, job->bases_, ".cleaned");
  }
  log.marks.OnFlushed(job->marks_version_);
  log.times.OnRewritten(job->bases_.front(), job->end_);
  for (const Offset base : job->bases_) {
    log.segments.Take(base);
    if (base != job->bases_.front()) log.snapshots.Forget(base);
  }
  job->segment_->TakePlace();
  QCHECK_EQ(job->segment_->base(), job->bases_.front());
  QCHECK_EQ(job->segment_->end(), job->end_);
  log.segments.Add(std::move(job->segment_));
  ++log.swaps;
  if (log.verifier != nullptr) log.verifier->Invalidate();
  co_return RemovalOf(log, job->bases_, ".deleted");
}

DiskWork<absl::Status> LogCompactor::End(LogState& log, const CompactionJob& job, WallMillis now) {
  if (!IsPlanFor(log, job.plan())) co_return absl::OkStatus();
  CompactionMarks marks = log.marks.get();
  marks.clean_to = job.end();
  // What nobody can read may hold what deletions ended: they stay.
  if (job.readable()) marks.AddRound({job.end(), now}, job.plan().delete_retention_ms);
  DiskWork<absl::Status> set = log.SetMarks(std::move(marks));
  co_return co_await set;
}

DiskWork<absl::StatusOr<bool>> LogCompactor::Follow(LogState& log, Offset gaps_to, Offset purged_to,
                                                    bool begun_since) {
  CompactionMarks marks = log.marks.get();
  if (gaps_to > log.bounds.end) marks.gaps_to = std::max(marks.gaps_to, gaps_to);
  // What this log has by now it has with all deletions: only what is still to come counts. A part
  // from a leader that had purged, and a part from one that had not, do not fit together.
  if (log.bounds.start == log.bounds.end) {
    marks.purged_to = purged_to;
  } else if (begun_since) {
    // This replica's own compactions may have purged more than the leader's.
    marks.purged_to = std::max(marks.purged_to, purged_to);
  } else if (purged_to != marks.purged_to &&
             log.bounds.end < std::max(purged_to, marks.purged_to) && !MUTANT("ignore-purges")) {
    co_return false;
  }
  if (marks == log.marks.get()) co_return true;
  DiskWork<absl::Status> set = log.SetMarks(std::move(marks));
  Q_CO_RETURN_IF_ERROR(co_await set);
  co_return true;
}

}  // namespace quorate
