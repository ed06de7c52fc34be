#include "storage/log/log_truncator.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/log/producer_loader.h"

namespace quorate {

absl::Status LogTruncator::Conclude(const absl::Status& status) {
  return status.ok() || (absl::IsResourceExhausted(status) && !begun_) ? status : log_.Fail(status);
}

DiskWork<absl::Status> LogTruncator::WriteMark(Offset end, bool full) {
  TruncationMark mark{end, end};
  // An earlier emptying stays noted: checkpoints may be older still.
  if (!full) mark.start = log_.truncation_mark.value_or(TruncationMark()).start;
  bool replaced = false;  // as long as the note is not there, nothing has happened
  const auto write = [&]() -> absl::Status {
    Q_RETURN_IF_ERROR(log_.flush_mark.Lower(end));
    return log_.file_system->WriteFileAtomically(log_.PathOf(kTruncationMarkName),
                                                 TruncationMarkText(mark), &replaced);
  };
  const absl::Status written = co_await OnDisk(write);
  if (!replaced) co_return written;
  log_.truncation_mark = mark;
  if (!written.ok()) co_return absl::InternalError(written.message());
  co_return written;
}

DiskWork<absl::Status> LogTruncator::ForgetMark(LogState& log, uint64_t count) {
  if (!log.truncation_mark.has_value() || count != log.bounds.truncations)
    co_return absl::OkStatus();
  const absl::Status removed =
      co_await OnDisk([&] { return log.file_system->Remove(log.PathOf(kTruncationMarkName)); });
  if (removed.ok() || absl::IsNotFound(removed)) log.truncation_mark.reset();
  co_return removed;
}

DiskWork<absl::Status> LogTruncator::DropFrom(LogState& log, Offset base) {
  bool dropped = false;
  // From the end: what is left at any moment is a prefix of the log; and the batches last, as an
  // index without them tells that they were lost.
  while (!log.segments.empty() && log.segments.active().base() >= base) {
    const Segment& segment = log.segments.active();
    const auto remove = [&]() -> absl::Status {
      if (log.tail != nullptr) log.tail->Discard();
      for (const char* suffix : {".txnindex", ".timeindex", ".index", ".log"}) {
        const std::string path = segment.PathOf(suffix);
        if (log.file_system->Exists(path)) Q_RETURN_IF_ERROR(log.file_system->Remove(path));
      }
      return absl::OkStatus();
    };
    Q_CO_RETURN_IF_ERROR(co_await OnDisk(remove));
    log.segments.Take(segment.base());
    dropped = true;
  }
  if (!dropped) co_return absl::OkStatus();
  co_return co_await OnDisk([&] { return log.file_system->SyncDirectory(log.directory); });
}

absl::Status LogTruncator::TruncateTo(LogState& log, Offset end) {
  Q_RETURN_IF_ERROR(log.Usable());
  if (end >= log.bounds.end) {
    if (!MUTANT("keep-conflicting-epochs")) log.epochs.TruncateFromEnd(end);
    return absl::OkStatus();
  }
  if (end < log.bounds.start) return Empty(log, end).Now();
  if (end < std::max(log.marks.get().gaps_to, log.marks.get().clean_to))
    return Empty(log, log.bounds.start).Now();
  LogTruncator truncator(log);
  return truncator.Conclude(truncator.Cut(end));
}

absl::Status LogTruncator::Cut(Offset end) {
  Q_RETURN_IF_ERROR(log_.WriteOutTail().Now());
  // Which batch holds `end`, before anything is touched.
  Segment& last = *log_.segments.Holding(end)->second;
  Q_ASSIGN_OR_RETURN(const BatchFacts batch, last.BatchHolding(end, log_.marks.get().gaps_to));
  const Offset cut = batch.base_offset;
  // Either one tells of a lack of space or descriptors while all is still as it was.
  Q_RETURN_IF_ERROR(cut < log_.bounds.flushed ? WriteMark(cut, false).Now()
                                              : log_.file_system->SyncDirectory(log_.directory));
  begun_ = true;
  log_.bounds.flushed = std::min(log_.bounds.flushed, cut);  // also if a later step fails
  FAILPOINT("storage.before_truncate");
  Q_RETURN_IF_ERROR(DropFrom(log_, last.base() + 1).Now());
  FAILPOINT("storage.in_truncate");
  log_.segments.KeepOpen(&last);
  if (last.sealed()) Q_RETURN_IF_ERROR(last.Activate(log_.config.index_interval_bytes));
  Q_RETURN_IF_ERROR(last.TruncateAt(batch.position, log_.config.index_interval_bytes));
  LogBounds& bounds = log_.bounds;
  bounds.end = last.end();
  QCHECK_LE(bounds.end, end);
  bounds.start = std::min(bounds.start, bounds.end);
  bounds.flushed = std::min(bounds.flushed, bounds.end);
  log_.epochs.TruncateFromEnd(bounds.end);
  log_.times.OnCut();
  Q_RETURN_IF_ERROR(log_.MoveStartMarker(bounds.start));
  return LoadProducers(log_, bounds.end, Offset(INT64_MAX));
}

DiskWork<absl::Status> LogTruncator::DropAll(Offset offset) {
  Q_CO_RETURN_IF_ERROR(co_await WriteMark(offset, true));
  begun_ = true;
  log_.bounds.flushed = std::min(log_.bounds.flushed, log_.bounds.start);
  FAILPOINT("storage.before_emptying");
  if (log_.verifier != nullptr) {
    Q_CO_RETURN_IF_ERROR(co_await OnDisk([&] { return log_.verifier->Drop(); }));
  }
  Q_CO_RETURN_IF_ERROR(co_await DropFrom(log_, Offset(0)));
  FAILPOINT("storage.after_emptying");
  log_.marks.Clear();
  const std::set<Offset> snapshots = log_.snapshots.written;
  const auto remove = [&]() -> absl::Status {
    Q_RETURN_IF_ERROR(log_.marks.RemoveFile());
    for (const Offset snapshot : snapshots) {
      IgnoreError(log_.file_system->Remove(log_.PathOf(SegmentFileName(snapshot, ".snapshot"))),
                  "recovery takes no snapshot above the log's segments");
    }
    return absl::OkStatus();
  };
  co_return co_await OnDisk(remove);
}

DiskWork<absl::Status> LogTruncator::StartAt(Offset offset) {
  FileSystem* const files = log_.file_system;
  const bool has_files = co_await OnDisk([&] { return files->IsDirectory(log_.directory); });
  if (has_files) Q_CO_RETURN_IF_ERROR(co_await DropAll(offset));
  log_.snapshots = ProducerSnapshots();
  log_.epochs.Clear();
  log_.producers.Clear(/*has_past=*/offset > Offset(0));
  LogBounds& bounds = log_.bounds;
  const Offset before = bounds.end;
  bounds.start = bounds.end = bounds.flushed = offset;
  log_.times.Keep();
  if (offset == Offset(0) && !has_files) co_return absl::OkStatus();
  const absl::Status made = co_await log_.EnsureActive();  // its name is where the log starts
  if (!made.ok()) {
    // Without files there was nothing to lose: an empty log goes on being one.
    if (!begun_) bounds.start = bounds.end = bounds.flushed = before;
    co_return made;
  }
  begun_ = true;
  const absl::StatusOr<std::shared_ptr<File>> segment = log_.segments.active().OpenFile();
  Q_CO_RETURN_IF_ERROR(segment.status());
  // Not by a FlushJob: one may be under way, and they share the names of temporary files.
  const auto sync = [&]() -> absl::Status {
    const std::string path = log_.PathOf(kPartitionMetadataName);
    if (log_.metadata_pending && files->Exists(path)) {
      Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> metadata, files->Open(path, OpenMode::kWrite));
      Q_RETURN_IF_ERROR(metadata->Sync());
    }
    Q_RETURN_IF_ERROR((*segment)->Sync());
    Q_RETURN_IF_ERROR(files->SyncDirectory(ParentOf(log_.directory)));
    return files->SyncDirectory(log_.directory);
  };
  co_return co_await OnDisk(sync);
}

DiskWork<absl::Status> LogTruncator::Empty(LogState& log, Offset offset) {
  Q_CO_RETURN_IF_ERROR(log.Usable());
  QCHECK(log.swapped_now.empty());
  LogTruncator truncator(log);
  const absl::Status started = co_await truncator.StartAt(offset);
  co_return truncator.Conclude(started);
}

}  // namespace quorate
