#include "storage/log/log_retention.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"
#include "storage/log/log_truncator.h"

namespace quorate {
namespace {

bool ProducerSnapshotIsEmpty(std::string_view bytes) {
  return bytes == ProducerStateTable().Serialize();
}

// The newest time of the segment's last batches, whose CRCs are verified. A start reads the
// segment's time from their headers alone. BLOCKS.
absl::StatusOr<WallMillis> VerifiedTimeOfTail(const Segment& segment, Offset gaps_to) {
  int64_t position = 0;
  if (const std::optional<IndexEntry> entry = segment.IndexedBefore(segment.end())) {
    Q_ASSIGN_OR_RETURN(const BatchFacts indexed, segment.BatchHolding(entry->offset, gaps_to));
    position = indexed.position;
  }
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, segment.OpenFile());
  BatchReader reader(file, position, segment.size(), kLookupChunk);
  WallMillis newest = kNoTimestamp;
  while (true) {
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/true));
    if (found == BatchReader::Found::kEnd) return newest;
    if (found == BatchReader::Found::kBad || !reader.batch().VerifyCrc())
      return DamageError(
          absl::StrFormat("%s: corrupt at byte %d", file->path(), reader.position()));
    newest = std::max(newest, BatchFacts::Of(reader.batch(), 0).max_timestamp);
  }
}

}  // namespace

absl::StatusOr<bool> LogRetention::RaiseStart(LogState& log, Offset offset) {
  Q_RETURN_IF_ERROR(log.Usable());
  if (offset <= log.bounds.start) return false;
  if (offset > log.bounds.end) {
    return absl::OutOfRangeError(absl::StrFormat("%s: log start %d above log end %d", log.directory,
                                                 offset.value(), log.bounds.end.value()));
  }
  log.bounds.start = offset;
  log.epochs.TruncateFromStart(offset);
  return true;
}

DiskWork<absl::Status> LogRetention::StoreStart(LogState& log) {
  const Offset start = log.bounds.start;
  if (log.verifier == nullptr || log.verifier->start().offset() == start)
    co_return absl::OkStatus();
  co_return co_await OnDisk([&] { return log.MoveStartMarker(start); });
}

absl::StatusOr<LogRetention::Removal> LogRetention::MayDelete(
    const Segment& segment, Offset end, const absl::StatusOr<WallMillis>& tail_time) const {
  if (end <= log_.bounds.start) return Removal::kBelowStart;
  if (end > policy_.bound) return Removal::kNone;
  if (policy_.retention_bytes >= 0 && total_bytes_ - segment.size() >= policy_.retention_bytes)
    return Removal::kTooMuch;
  if (policy_.retention_ms < 0) return Removal::kNone;
  if (!log_.times.AreChecked(segment.base(), end)) return Removal::kNone;
  absl::StatusOr<WallMillis> latest = segment.NewestTime();
  log_.segments.KeepFewOpen(&segment);
  if (latest.ok()) latest = tail_time.ok() ? std::max(*latest, *tail_time) : tail_time;
  if (IsDamage(latest.status())) {
    // It goes with the next one: what damage hides is hardly younger.
    const auto next = log_.segments.all().upper_bound(segment.base());
    if (next == log_.segments.end()) return Removal::kNone;
    latest = next->second->NewestTime();
    if (IsDamage(latest.status())) return Removal::kNone;
  }
  Q_ASSIGN_OR_RETURN(const WallMillis largest, std::move(latest));
  WallMillis newest = std::max(largest, log_.times.late().NewestIn(segment.base(), end));
  if (newest < 0) {  // its records have no times
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, segment.OpenFile());
    newest = file->ModifiedAt().value_or(now_.now());
    log_.segments.KeepFewOpen(&segment);
  }
  if (newest > now_.now()) {
    if (policy_.has_future_times) return Removal::kNone;
    // The time went back since, and what was written last is younger than its time.
    const absl::StatusOr<BatchFacts> last = segment.BatchHolding(end - 1, log_.marks.get().gaps_to);
    log_.segments.KeepFewOpen(&segment);
    if (!last.ok()) return Removal::kNone;
    const WallMillis written = last->max_timestamp;
    if (written >= 0 && now_.For(written) - written <= policy_.retention_ms) return Removal::kNone;
  }
  return now_.For(newest) - newest > policy_.retention_ms ? Removal::kTooOld : Removal::kNone;
}

absl::Status LogRetention::RenameFiles(const Segment& segment) {
  // The indexes before the batches: without them they tell of a loss (LogRecoverer).
  for (const char* suffix : {".txnindex", ".timeindex", ".index", ".log", ".snapshot"}) {
    const std::string path = segment.PathOf(suffix);
    if (!log_.file_system->Exists(path)) continue;
    const absl::Status renamed = log_.file_system->Rename(path, path + ".deleted");
    // A full XFS disk rejects a rename, but no removal.
    Q_RETURN_IF_ERROR(absl::IsResourceExhausted(renamed) ? log_.file_system->Remove(path)
                                                         : renamed);
    renamed_.push_back(path + ".deleted");
  }
  log_.directories_to_sync.push_back(log_.directory);
  return absl::OkStatus();
}

DiskWork<absl::StatusOr<bool>> LogRetention::DeleteFirst() {
  const Segment& segment = log_.segments.first();
  const Offset base = segment.base();
  const bool is_active = &segment == &log_.segments.active();
  if (is_active && segment.empty()) co_return false;
  const Offset end = is_active ? log_.bounds.end : std::next(log_.segments.begin())->first;
  if (policy_.retention_ms >= 0 && end > log_.bounds.start && end <= policy_.bound &&
      !segment.KnownMaxTimestamp()) {
    const std::unique_ptr<Segment> snapshot = segment.Snapshot();
    IgnoreError(co_await OnDisk([&] { return snapshot->NewestTime().status(); }),
                "MayDelete meets it again");
    segment.LearnMaxTimestamp(*snapshot);
  }
  absl::StatusOr<Removal> why = MayDelete(segment, end, kNoTimestamp);
  // One flipped bit in a timestamp must not delete the records of all replicas.
  if (why.ok() && *why == Removal::kTooOld) {
    const std::unique_ptr<Segment> snapshot = segment.Snapshot();
    const Offset gaps_to = log_.marks.get().gaps_to;
    const absl::StatusOr<WallMillis> tail_time =
        co_await OnDisk([&] { return VerifiedTimeOfTail(*snapshot, gaps_to); });
    why = MayDelete(segment, end, tail_time);
  }
  Q_CO_RETURN_IF_ERROR(why.status());
  if (*why == Removal::kNone || std::ranges::count(log_.indexed_now, base) > 0 ||
      std::ranges::count(log_.swapped_now, base) > 0) {
    co_return false;
  }
  if (is_active && MUTANT("reuse-offsets-of-emptied-log")) {
    log_.bounds.end = base;  // scenario A23
    Q_CO_RETURN_IF_ERROR(co_await LogTruncator::Empty(log_, base));
    co_return false;
  }
  if (is_active) Q_CO_RETURN_IF_ERROR(co_await log_.RollActive());
  if (end > log_.bounds.start) {
    if (may_decide_ && !may_decide_()) co_return false;
    (*why == Removal::kTooOld ? deleted_.too_old : deleted_.too_much) +=
        end - std::max(base, log_.bounds.start);
    Q_CO_RETURN_IF_ERROR(RaiseStart(log_, end).status());
  }
  const Offset start = log_.bounds.start;
  Q_CO_RETURN_IF_ERROR(co_await OnDisk([&] { return log_.MoveStartMarker(start); }));
  // What the segment says of producers lives on in the next one's snapshot, once that is written.
  // The start is raised first, so that this flush needs no space for the segment's indexes.
  const auto snapshot = log_.snapshots.pending.find(end);
  if (snapshot != log_.snapshots.pending.end() && !ProducerSnapshotIsEmpty(snapshot->second)) {
    if (!log_.needs_rewrite) co_return false;
    // No flush succeeds before the rewrite, which may need the space of this segment.
    const std::string path = log_.PathOf(SegmentFileName(end, ".snapshot"));
    const std::string bytes = snapshot->second;
    const absl::Status written =
        co_await OnDisk([&] { return log_.file_system->WriteFileAtomically(path, bytes); });
    Q_CO_RETURN_IF_ERROR(written);
    log_.snapshots.pending.erase(end);
    log_.snapshots.written.insert(end);
  }
  std::unique_ptr<Segment> taken = log_.segments.Take(base);
  QCHECK(!log_.segments.empty());
  const absl::Status renamed = co_await OnDisk([&] { return RenameFiles(*taken); });
  if (!renamed.ok()) {
    log_.segments.Add(std::move(taken));  // below the start, until the next pass
    co_return renamed;
  }
  total_bytes_ -= taken->size();
  log_.snapshots.Forget(base);
  co_return true;
}

DiskWork<absl::StatusOr<RemovalJob>> LogRetention::DeleteOldSegments(LogState& log,
                                                                     RetentionPolicy policy,
                                                                     AgeNow now,
                                                                     MayDecide may_decide) {
  Q_CO_RETURN_IF_ERROR(log.Usable());
  IgnoreError(co_await StoreStart(log), "it is stored before a segment is deleted");
  LogRetention pass(log, policy, now);
  pass.may_decide_ = std::move(may_decide);
  while (!log.segments.empty()) {
    const absl::StatusOr<bool> deleted = co_await pass.DeleteFirst();
    // The files that are renamed already may free what the next pass needs.
    if (absl::IsResourceExhausted(deleted.status()) && !pass.renamed_.empty()) break;
    Q_CO_RETURN_IF_ERROR(deleted.status());
    if (!*deleted) break;
  }
  log.times.Keep();
  RemovalJob job(log.file_system, log.directory, std::move(pass.renamed_));
  job.deleted = pass.deleted_;
  co_return std::move(job);
}

absl::Status RemovalJob::Run() const {
  if (!paths_.empty()) FAILPOINT("storage.before_remove");
  for (const std::string& path : paths_) {
    const absl::Status status = file_system_->Remove(path);
    if (!status.ok() && !absl::IsNotFound(status)) return status;
  }
  return paths_.empty() ? absl::OkStatus() : file_system_->SyncDirectory(directory_);
}

}  // namespace quorate
