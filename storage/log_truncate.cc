// Cutting records off the end, and starting anew. Every step is synced before records can be
// appended in place of what was cut.
#include <iterator>

#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log.h"
#include "storage/log_files.h"
#include "storage/log_producers.h"
#include "storage/recovery_point_file.h"
#include "storage/segment.h"
#include "storage/verify/log_verifier.h"

namespace quorate {

absl::Status Log::WriteTruncationMark(Offset end, bool full) {
  TruncationMark mark{end, end};
  // An earlier emptying stays noted: checkpoints may be older still.
  if (!full) mark.start = truncation_mark_.value_or(TruncationMark()).start;
  Q_RETURN_IF_ERROR(flush_mark_.Lower(end));
  bool replaced = false;  // as long as the note is not there, nothing has happened
  const absl::Status written = file_system_->WriteFileAtomically(
      PathOf(kTruncationMarkName), TruncationMarkText(mark), &replaced);
  if (!replaced) return written;
  truncation_mark_ = mark;
  return written.ok() ? written : absl::InternalError(written.message());
}

absl::Status Log::DropFrom(Offset base) {
  bool dropped = false;
  // From the end: what is left at any moment is a prefix of the log; and the batches last, as an
  // index without them tells that they were lost.
  while (!segments_.empty() && segments_.rbegin()->first >= base) {
    const Segment& segment = active();
    for (const char* suffix : {".txnindex", ".timeindex", ".index", ".log"}) {
      const std::string path = segment.PathOf(suffix);
      if (file_system_->Exists(path)) Q_RETURN_IF_ERROR(file_system_->Remove(path));
    }
    std::erase(open_sealed_, &segment);
    segments_.erase(std::prev(segments_.end()));
    dropped = true;
  }
  return dropped ? file_system_->SyncDirectory(directory_) : absl::OkStatus();
}

absl::Status Log::TruncateTo(Offset end) {
  Q_RETURN_IF_ERROR(Usable());
  if (end >= bounds_.end) {
    if (!config_.bugs.keep_conflicting_epochs) epochs_->TruncateFromEnd(end);
    return absl::OkStatus();
  }
  if (end < bounds_.start) return TruncateFullyAndStartAt(end);
  if (end < std::max(marks_.get().gaps_to, marks_.get().clean_to))
    return TruncateFullyAndStartAt(bounds_.start);
  ++bounds_.truncations;
  bool begun = false;
  const absl::Status status = TruncateDurably(end, &begun);
  return status.ok() || (absl::IsResourceExhausted(status) && !begun) ? status : Fail(status);
}

absl::Status Log::TruncateDurably(Offset end, bool* begun) {
  // Which batch holds `end`, before anything is touched.
  auto it = segments_.upper_bound(end);
  if (it != segments_.begin()) --it;
  Segment& last = *it->second;
  Q_ASSIGN_OR_RETURN(const BatchFacts batch, last.BatchHolding(end, marks_.get().gaps_to));
  const Offset cut = batch.base_offset;
  // Either one tells of a lack of space or descriptors while all is still as it was.
  Q_RETURN_IF_ERROR(cut < bounds_.flushed ? WriteTruncationMark(cut, false)
                                          : file_system_->SyncDirectory(directory_));
  *begun = true;
  FAILPOINT("storage.before_truncate");
  Q_RETURN_IF_ERROR(DropFrom(last.base() + 1));
  FAILPOINT("storage.in_truncate");
  std::erase(open_sealed_, &last);
  if (last.sealed()) Q_RETURN_IF_ERROR(last.Activate(config_.index_interval_bytes));
  Q_RETURN_IF_ERROR(last.TruncateAt(batch.position, config_.index_interval_bytes));
  bounds_.end = last.end();
  bounds_.start = std::min(bounds_.start, bounds_.end);
  bounds_.flushed = std::min(bounds_.flushed, bounds_.end);
  epochs_->TruncateFromEnd(bounds_.end);
  times_.OnCut();
  Q_RETURN_IF_ERROR(MoveStartMarker(bounds_.start));
  return LoadProducers(bounds_.end, Offset(INT64_MAX));
}

absl::Status Log::TruncateFullyAndStartAt(Offset offset) {
  Q_RETURN_IF_ERROR(Usable());
  QCHECK(swapped_now_.empty());
  ++bounds_.truncations;
  bool begun = false;
  const bool has_files = file_system_->IsDirectory(directory_);
  const auto drop = [&]() -> absl::Status {
    if (has_files) {
      Q_RETURN_IF_ERROR(WriteTruncationMark(offset, true));
      begun = true;
      FAILPOINT("storage.before_emptying");
      if (verifier_ != nullptr) Q_RETURN_IF_ERROR(verifier_->Drop());
      Q_RETURN_IF_ERROR(DropFrom(Offset(0)));
      FAILPOINT("storage.after_emptying");
      Q_RETURN_IF_ERROR(marks_.Drop());
      for (Offset snapshot : snapshots_) {
        IgnoreError(file_system_->Remove(PathOf(SegmentFileName(snapshot, ".snapshot"))),
                    "recovery takes no snapshot above the log's segments");
      }
    }
    snapshots_.clear();
    pending_snapshots_.clear();
    epochs_->Clear();
    producers_->Clear(/*has_past=*/offset > Offset(0));
    const Offset before = bounds_.end;
    bounds_.start = bounds_.end = bounds_.flushed = offset;
    times_.Keep();
    if (offset == Offset(0) && !has_files) return absl::OkStatus();
    if (absl::Status made = EnsureActive(); !made.ok()) {  // its name is where the log starts
      // Without files there was nothing to lose: an empty log goes on being one.
      if (!begun) bounds_.start = bounds_.end = bounds_.flushed = before;
      return made;
    }
    begun = true;
    // Not by a FlushJob: one may be under way, and they share the names of temporary files.
    if (metadata_pending_ && file_system_->Exists(PathOf(kPartitionMetadataName))) {
      Q_ASSIGN_OR_RETURN(std::shared_ptr<File> metadata,
                         file_system_->Open(PathOf(kPartitionMetadataName), OpenMode::kWrite));
      Q_RETURN_IF_ERROR(metadata->Sync());
    }
    Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, active().OpenFile());
    Q_RETURN_IF_ERROR(file->Sync());
    Q_RETURN_IF_ERROR(file_system_->SyncDirectory(ParentOf(directory_)));
    return file_system_->SyncDirectory(directory_);
  };
  const absl::Status status = drop();
  return status.ok() || (absl::IsResourceExhausted(status) && !begun) ? status : Fail(status);
}

}  // namespace quorate
