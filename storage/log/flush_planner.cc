#include "storage/log/flush_planner.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/rewrite.h"

namespace quorate {
namespace {

// Marks a flush error that may go away, because no sync of records has failed.
constexpr char kRetriablePayload[] = "quorate/flush-retriable";

// There was no space or no file descriptor for a rewrite, or for what lies beside the records.
absl::Status Retriable(absl::Status status) {
  if (absl::IsResourceExhausted(status)) status.SetPayload(kRetriablePayload, absl::Cord("1"));
  return status;
}

// As FileSystem::WriteFileAtomically, but the caller syncs the directory.
absl::Status ReplaceSynced(FileSystem* files, const std::string& path, std::string_view bytes) {
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file,
                     files->Open(path + ".tmp", OpenMode::kCreateFresh));
  Q_RETURN_IF_ERROR(file->WriteAt(0, {&bytes, 1}));
  Q_RETURN_IF_ERROR(SyncRewritten(*file));
  return files->Rename(path + ".tmp", path);
}

bool HasMarksToFlush(const LogState& log) {
  return log.marks.needs_flush() && !log.segments.empty();
}

}  // namespace

absl::Status FlushJob::Run() const {
  Q_RETURN_IF_ERROR(refused_);
  FAILPOINT("storage.before_flush");
  for (const std::shared_ptr<File>& file : files_) {
    absl::Status synced = file->Sync();
    if (!synced.ok() && MUTANT("retry-failed-sync")) synced = file->Sync();  // scenario H1
    if (!synced.ok()) return synced;
  }
  FAILPOINT("storage.after_fsync");
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (i > 0 && directories_[i] == directories_[i - 1]) continue;
    Q_RETURN_IF_ERROR(Retriable(file_system_->SyncDirectory(directories_[i])));
  }
  if (export_.has_value()) {
    Q_RETURN_IF_ERROR(Retriable(ReplaceUnsynced(file_system_, export_->path, export_->bytes)));
  }
  for (const Contents& contents : contents_) {
    // They share a directory, which the last one syncs.
    Q_RETURN_IF_ERROR(
        Retriable(&contents == &contents_.back()
                      ? file_system_->WriteFileAtomically(contents.path, contents.bytes)
                      : ReplaceSynced(file_system_, contents.path, contents.bytes)));
  }
  return absl::OkStatus();
}

absl::Status FlushJob::WriteAside() {
  Q_RETURN_IF_ERROR(refused_);
  for (Contents& contents : contents_) {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file,
                       file_system_->Open(contents.path + ".tmp", OpenMode::kCreateFresh));
    const std::string bytes = std::move(contents.bytes);  // all logs together may have many
    const std::string_view piece = bytes;
    Q_RETURN_IF_ERROR(file->WriteAt(0, {&piece, 1}));
  }
  return absl::OkStatus();
}

absl::Status FlushJob::Install() const {
  // They are on the disk by now, but only a sync of their own is sure to report a lost write.
  for (const std::shared_ptr<File>& file : files_) Q_RETURN_IF_ERROR(file->Sync());
  for (const Contents& contents : contents_) {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file,
                       file_system_->Open(contents.path + ".tmp", OpenMode::kWrite));
    Q_RETURN_IF_ERROR(file->Sync());
  }
  FAILPOINT("storage.after_fsync");
  if (export_.has_value())
    Q_RETURN_IF_ERROR(ReplaceUnsynced(file_system_, export_->path, export_->bytes));
  for (const Contents& contents : contents_) {
    Q_RETURN_IF_ERROR(file_system_->Rename(contents.path + ".tmp", contents.path));
  }
  return absl::OkStatus();
}

bool FlushPlanner::IsNeeded(const LogState& log) {
  // A first record may have found no space after its directory was made: what was to lie beside it
  // waits for the next one.
  if (log.segments.empty()) return false;
  if (log.bounds.flushed < log.bounds.end || !log.directories_to_sync.empty() ||
      log.metadata_pending || !log.snapshots.pending.empty() || log.times.needs_flush() ||
      log.times.has_note() || HasMarksToFlush(log) || log.epochs.version() != log.epochs_written ||
      (log.verifier != nullptr && log.verifier->IsOutdated(log.marks.get()))) {
    return true;
  }
  for (auto it = log.segments.all().rbegin(); it != log.segments.all().rend(); ++it) {
    if (it->second->dirty() || it->second->index_pending()) return true;
    if (it->second->end() <= log.bounds.flushed && it->second->sealed()) break;
  }
  return false;
}

void FlushPlanner::AddSegments(LogState& log, FlushJob* job) {
  auto it = log.segments.end();
  while (it != log.segments.begin()) {
    const Segment& segment = *std::prev(it)->second;
    if (segment.sealed() && !segment.dirty() && !segment.index_pending()) break;
    --it;
  }
  for (; it != log.segments.end(); ++it) {
    Segment& segment = *it->second;
    if (segment.dirty()) {
      const absl::StatusOr<std::shared_ptr<File>> file = segment.OpenFile();
      QCHECK(file.ok());  // it is open: dirty files are never closed
      job->files_.push_back(*file);
      segment.set_dirty(false);
    }
    if (segment.index_pending()) {
      // Retention deletes it after this flush, which must not fail for lack of space.
      const bool is_doomed =
          segment.end() <= log.bounds.start && std::next(it) != log.segments.end();
      for (auto& [suffix, bytes] : segment.IndexFiles()) {
        if (is_doomed && suffix != ".txnindex") continue;
        job->contents_.push_back({segment.PathOf(suffix), std::move(bytes)});
      }
      job->sealed_.push_back(it->first);
    }
  }
}

void FlushPlanner::AddEpochsAndManifest(LogState& log, FlushJob* job) {
  const bool has_new_epochs = log.epochs.version() != log.epochs_written;
  if (has_new_epochs) {
    FlushJob::Contents text{log.PathOf(kEpochCheckpointName), log.epochs.Serialize()};
    if (log.verifier == nullptr) return job->contents_.push_back(std::move(text));
    // The manifest is synced in its place. Without a marker it has to stay absent (Drop).
    if (log.verifier->start().offset().has_value()) job->export_ = std::move(text);
  }
  if (log.verifier == nullptr) return;
  if (has_new_epochs || !job->sealed_.empty() || log.verifier->IsOutdated(log.marks.get())) {
    job->contents_.push_back({log.PathOf(kManifestName), log.IssueManifest()});
  }
}

DiskWork<FlushJob> FlushPlanner::Prepare(LogState& log) {
  absl::Status refused = log.Usable();
  if (refused.ok() && log.needs_rewrite) refused = co_await log.RewriteRecovered();
  if (refused.ok() && !MUTANT("tail-stays-at-flush")) refused = co_await log.WriteOutTail();
  const bool has_work = !log.segments.empty() && refused.ok();
  if (has_work && log.times.has_note()) {
    const LogTimes::Note note = *log.times.TakeNote();
    co_await OnDisk([&] {
      log.times.Write(note);
      return true;
    });
  }
  // Otherwise the first batch of a new epoch would outdate the manifest again.
  if (has_work && log.verifier != nullptr && log.epochs.version() != log.epochs_written &&
      log.flush_mark.is_open()) {
    const LeaderEpochCache epochs = log.epochs;
    IgnoreError(co_await OnDisk([&] { return log.verifier->note().Write(epochs); }),
                "the next append writes it");
  }
  FlushJob job;
  job.file_system_ = log.file_system;
  job.target_ = log.bounds.end;
  job.truncations_ = log.bounds.truncations;
  job.epoch_version_ = log.epochs.version();
  job.refused_ = Retriable(refused);
  if (!has_work) co_return std::move(job);
  AddSegments(log, &job);
  if (HasMarksToFlush(log)) job.files_.push_back(log.marks.file());
  job.marks_version_ = log.marks.version();
  AddEpochsAndManifest(log, &job);
  job.times_version_ = log.times.version().number;
  job.times_checked_ = log.times.version().checked;
  if (log.times.needs_flush()) {
    job.contents_.push_back({log.PathOf(kRecordTimesName), log.times.Serialize()});
  }
  for (const auto& [offset, bytes] : log.snapshots.pending) {
    job.contents_.push_back({log.PathOf(SegmentFileName(offset, ".snapshot")), bytes});
    job.snapshots_.push_back(offset);
  }
  if (log.metadata_pending) {
    job.contents_.push_back(
        {log.PathOf(kPartitionMetadataName), PartitionMetadataText(log.topic_id)});
    job.metadata_ = true;
  }
  job.directories_ = std::exchange(log.directories_to_sync, {});
  log.indexed_now = job.sealed_;
  co_return std::move(job);
}

DiskWork<bool> FlushPlanner::RemoveOutdated(LogState& log, const FlushJob& job,
                                            bool has_succeeded) {
  std::vector<Offset> segments = job.sealed_;
  std::erase_if(segments, [&log](Offset base) { return log.segments.Find(base) != nullptr; });
  std::vector<Offset> snapshots = job.snapshots_;
  std::erase_if(snapshots,
                [&](Offset at) { return !has_succeeded || log.snapshots.pending.contains(at); });
  const auto remove = [&] {
    for (const Offset base : segments) log.RemoveIndexes(base);
    for (const Offset offset : snapshots) {
      IgnoreError(log.file_system->Remove(log.PathOf(SegmentFileName(offset, ".snapshot"))),
                  "recovery takes snapshots only at bases of segments it trusts");
      log.directories_to_sync.push_back(log.directory);
    }
    return true;
  };
  co_return co_await OnDisk(remove);
}

void FlushPlanner::OnFailed(LogState& log, const FlushJob& job, const absl::Status& status) {
  if (!status.GetPayload(kRetriablePayload).has_value()) {
    return IgnoreError(log.Fail(status), "kept in the log's failure");
  }
  LOG_EVERY_T(WARNING, 10) << log.directory << ": flush to be repeated: " << status;
  log.directories_to_sync.insert(log.directories_to_sync.end(), job.directories_.begin(),
                                 job.directories_.end());
  log.directories_to_sync.push_back(log.directory);  // A file may have been renamed.
  if (log.verifier != nullptr) log.verifier->Invalidate();
}

DiskWork<absl::Status> FlushPlanner::Complete(LogState& log, const FlushJob& job,
                                              absl::Status status) {
  log.indexed_now.clear();
  const bool was_cut = job.truncations_ != log.bounds.truncations;
  if (was_cut) co_await RemoveOutdated(log, job, status.ok());
  if (!status.ok()) {
    OnFailed(log, job, status);
    co_return status;
  }
  if (job.metadata_) log.metadata_pending = false;
  if (!job.empty()) log.marks.OnFlushed(job.marks_version_);
  if (was_cut) {
    // What the job wrote beside the records may describe some that are gone, and is written again.
    log.epochs_written = UINT64_MAX;
    log.times.ForgetWritten();
    co_return status;
  }
  if (!job.empty()) log.epochs_written = job.epoch_version_;
  log.times.OnFlushed({job.times_version_, job.times_checked_});
  for (const Offset base : job.sealed_) {
    Segment* const segment = log.segments.Find(base);
    if (segment == nullptr || !segment->sealed()) continue;
    segment->set_index_pending(false);
    if (!segment->dirty()) segment->IndexWritten();
  }
  for (const Offset offset : job.snapshots_) {
    if (log.snapshots.pending.erase(offset) > 0) log.snapshots.written.insert(offset);
  }
  const Offset flushed = std::max(log.bounds.flushed, std::min(job.target_, log.bounds.end));
  if (!log.segments.empty()) {
    const std::optional<LogTimes::Note> note = log.times.TakeNote();
    const auto mark = [&] {
      if (note) log.times.Write(*note);
      return log.flush_mark.Raise(flushed);
    };
    IgnoreError(co_await OnDisk(mark), "an older flush mark is as safe");
  }
  QCHECK_LE(flushed, log.bounds.end);
  log.bounds.flushed = flushed;
  co_return status;
}

absl::Status FlushPlanner::Flush(LogState& log) {
  Q_RETURN_IF_ERROR(log.Usable());
  const FlushJob job = Prepare(log).Now();
  return Complete(log, job, job.Run()).Now();
}

absl::StatusOr<FlushJob> FlushPlanner::PrepareClose(LogState& log) {
  Q_RETURN_IF_ERROR(log.Usable());
  Q_RETURN_IF_ERROR(log.WriteOutTail().Now());
  if (const absl::Status cut = log.segments.active().CutZeros(); !cut.ok()) {
    return absl::IsResourceExhausted(cut) ? cut : log.Fail(cut);
  }
  log.snapshots.pending[log.bounds.end] = log.producers.table().Serialize();
  log.segments.active().Seal();
  FlushJob job = Prepare(log).Now();
  // An idle log has these files from its last close, and replacing each would take two syncs. They
  // were synced before they got their names, and the job syncs any name that is in doubt.
  std::erase_if(job.contents_, [&log](const FlushJob::Contents& contents) {
    if (contents.path.ends_with(kPartitionMetadataName)) return false;  // created without a sync
    const auto stored = log.file_system->ReadFile(contents.path, std::ssize(contents.bytes));
    return stored.ok() && *stored == contents.bytes;
  });
  return job;
}

}  // namespace quorate
