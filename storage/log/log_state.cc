#include "storage/log/log_state.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/rewrite.h"

namespace quorate {

LogState::LogState(FileSystem* files, std::string path, const LogConfig& initial)
    : file_system(files),
      directory(std::move(path)),
      config(initial),
      marks(files, PathOf(kCompactionMarksName)),
      flush_mark(files, PathOf(kFlushMarkName), initial.flush_mark) {
  if (config.flush_mark && !MUTANT("trust-text-checkpoints")) {
    verifier = std::make_unique<LogVerifier>(files, &directory, &topic_id, &flush_mark);
  }
}

absl::Status LogState::Failed() const {
  QCHECK(!failure.ok());
  return absl::UnavailableError(
      absl::StrFormat("%s failed: %s", directory, std::string(failure.message())));
}

absl::Status LogState::Fail(const absl::Status& why) {
  if (failure.ok()) {
    LOG(ERROR) << directory << ": log failed permanently: " << why;
    failure = why;
  }
  return Failed();
}

absl::Status LogState::FailIfDenied(const absl::Status& status) {
  // A disk that denies a write with an I/O error is no better than a read-only one.
  return absl::IsPermissionDenied(status) || absl::IsDataLoss(status) ? Fail(status) : status;
}

std::string LogState::IssueManifest() {
  LogManifest manifest;
  manifest.topic_id = topic_id;
  manifest.note_sequence = verifier->note().sequence();
  manifest.gaps_to = marks.get().gaps_to;
  manifest.purged_to = marks.get().purged_to;
  for (const auto& [base, segment] : segments) {
    manifest.segments[base] = {segment->end(), segment->size(), segment->AbortedCrc()};
  }
  manifest.epochs = epochs;
  return verifier->Issue(manifest);
}

void LogState::IndexDecided(const DecidedTransaction& decided, Segment* segment) {
  if (!decided.aborted || MUTANT("forget-aborted")) return;
  if (MUTANT("lose-aborted-at-roll") && decided.first_offset < segment->base()) return;
  segment->NoteAborted(
      {decided.producer_id, decided.first_offset, decided.last_offset, decided.last_stable_offset});
}

absl::Status LogState::WriteMetadata() {
  // At once, so that it outlives the process; the first flush makes it durable.
  metadata_pending = true;
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file,
                     file_system->Open(PathOf(kPartitionMetadataName), OpenMode::kCreateFresh));
  const std::string text = PartitionMetadataText(topic_id);
  const std::string_view piece = text;
  return file->WriteAt(0, {&piece, 1});
}

absl::Status LogState::MoveStartMarker(Offset start) {
  if (verifier == nullptr || verifier->start().offset() == start) return absl::OkStatus();
  // A marker that is lost before it has ever moved is merely absent.
  const bool needs_sync = verifier->start().offset().has_value();
  if (needs_sync && std::ranges::count(directories_to_sync, directory) == 0) {
    directories_to_sync.push_back(directory);
  }
  Q_RETURN_IF_ERROR(verifier->start().MoveTo(start));
  if (verifier->start().offset().has_value()) return absl::OkStatus();
  // Without a marker, a start would miss the segments that the manifest lists below `start`.
  return verifier->Drop();
}

absl::Status LogState::WriteMarks(const CompactionMarks& next) {
  if (!marks.is_open()) {
    Q_RETURN_IF_ERROR(marks.Open());
    directories_to_sync.push_back(directory);  // its name may be new
  }
  return marks.Write(next);
}

void LogState::RemoveIndexes(Offset base) {
  for (const char* suffix : kIndexSuffixes) {
    IgnoreError(file_system->Remove(PathOf(SegmentFileName(base, suffix))), "may not be there");
  }
  directories_to_sync.push_back(directory);
}

DiskWork<absl::Status> LogState::EnsureActive() {
  if (!segments.empty()) co_return absl::OkStatus();
  const LogBounds at = bounds;
  const CompactionMarks present = marks.get();
  const bool has_marks = marks.needs_flush();
  const std::string manifest = verifier != nullptr ? IssueManifest() : "";
  if (verifier != nullptr) verifier->Invalidate();
  times.Clear();  // nothing is there whose header could be wrong
  const std::optional<LogTimes::Note> note = times.TakeNote();
  std::unique_ptr<Segment> first;
  const auto create = [&]() -> absl::Status {
    if (!file_system->IsDirectory(directory)) {
      Q_RETURN_IF_ERROR(file_system->CreateDirectories(directory));
      directories_to_sync.push_back(ParentOf(directory));
    }
    if (!topic_id.is_zero() && !file_system->Exists(PathOf(kPartitionMetadataName))) {
      Q_RETURN_IF_ERROR(WriteMetadata());
    }
    // Now, so that the sync that keeps the segment's name keeps its name too.
    IgnoreError(flush_mark.Open(), "the next flush tries again");
    if (note) times.Write(*note);
    if (has_marks) Q_RETURN_IF_ERROR(WriteMarks(present));
    if (verifier != nullptr) {
      Q_RETURN_IF_ERROR(MoveStartMarker(at.start));
      IgnoreError(ReplaceUnsynced(file_system, PathOf(kManifestName), manifest),
                  "the first flush writes it");
    }
    Q_ASSIGN_OR_RETURN(first, Segment::Create(file_system, directory, at.end));
    directories_to_sync.push_back(directory);
    return absl::OkStatus();
  };
  Q_CO_RETURN_IF_ERROR(co_await OnDisk(create));
  QCHECK_EQ(bounds.end, at.end);
  segments.Add(std::move(first));
  co_return absl::OkStatus();
}

DiskWork<absl::Status> LogState::WriteOutTail() {
  if (!has_tail()) co_return absl::OkStatus();
  const absl::Status written = co_await OnDisk([&] { return tail->WriteOut(); });
  co_return written.ok() || absl::IsResourceExhausted(written) ? written : Fail(written);
}

DiskWork<absl::Status> LogState::RollActive() {
  Q_CO_RETURN_IF_ERROR(co_await WriteOutTail());
  const Offset base = bounds.end;
  Segment& old = segments.active();
  absl::Status cut;
  std::unique_ptr<Segment> fresh;
  const auto create = [&]() -> absl::Status {
    cut = old.CutZeros();
    Q_RETURN_IF_ERROR(cut);
    Q_ASSIGN_OR_RETURN(fresh, Segment::Create(file_system, directory, base));
    FAILPOINT("storage.in_roll");
    old.TrimIfWasteful();
    directories_to_sync.push_back(directory);
    return absl::OkStatus();
  };
  const absl::Status created = co_await OnDisk(create);
  if (!cut.ok() && !absl::IsResourceExhausted(cut)) co_return Fail(cut);
  Q_CO_RETURN_IF_ERROR(created);
  QCHECK_EQ(bounds.end, base);
  old.MarkSealed();
  segments.Add(std::move(fresh));
  snapshots.pending[base] = producers.table().Serialize();
  co_return absl::OkStatus();
}

DiskWork<absl::Status> LogState::RewriteRecovered() {
  for (auto it = segments.begin(); it != segments.end(); ++it) {
    Segment& segment = *it->second;
    if (!segment.needs_rewrite()) continue;
    const auto rewrite = [&] {
      return RewriteBatches(*file_system, segment.PathOf(".log"), segment.rewrite_from(),
                            segment.size());
    };
    const absl::StatusOr<std::shared_ptr<File>> file = co_await OnDisk(rewrite);
    if (absl::IsResourceExhausted(file.status())) co_return file.status();
    if (!file.ok()) co_return Fail(file.status());
    segment.OnRewritten(*file);
  }
  needs_rewrite = false;
  co_return absl::OkStatus();
}

DiskWork<absl::Status> LogState::SetMarks(CompactionMarks next) {
  // A log without files gets this one with its first segment.
  if (!segments.empty()) Q_CO_RETURN_IF_ERROR(co_await OnDisk([&] { return WriteMarks(next); }));
  marks.Set(std::move(next));
  co_return absl::OkStatus();
}

}  // namespace quorate
