#include "broker/replica/log_dirs/log_mover.h"

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "storage/log_copy.h"

namespace quorate {

// One move.
struct LogMover::Moving {
  // On the old directory's pool. BLOCKS.
  absl::Status Close() {
    const absl::Status result = log->Close(/*clean=*/true);
    lacks_records = log->state().has_tail() && !MUTANT("tail-left-by-move");
    log.reset();
    return result;
  }

  // Everything but the new name. It uses both disks. BLOCKS.
  absl::Status CompleteCopy(FileSystem* files) {
    if (files->Exists(Path())) return absl::AlreadyExistsError(Path() + " is in the way");
    if (step.changed_from != Offset(INT64_MAX)) step.copy->Forget(step.changed_from);
    Q_RETURN_IF_ERROR(step.copy->Finish());
    Q_RETURN_IF_ERROR(WriteKeptPositions(files, step.copy->to(),
                                         {step.high_watermark, log_start, /*was_deleted=*/false}));
    return note();
  }

  // On the new directory's pool. BLOCKS.
  absl::Status Rename(FileSystem* files) {
    if (!is_renamed) {
      FAILPOINT("broker.before_new_disk");
      Q_RETURN_IF_ERROR(files->Rename(step.copy->to(), Path()));
      is_renamed = true;
    }
    return files->SyncDirectory(step.directory);
  }

  std::string Path() const { return step.directory + "/" + name.DirectoryName(); }

  LogName name;
  std::unique_ptr<Log> log;
  LastStep step;
  absl::AnyInvocable<void(const absl::Status&)> done;
  std::function<absl::Status()> note;  // of the new directory
  absl::Status closed = {};
  Offset log_start{0};
  bool lacks_records = false;  // its files do, after Close
  bool is_renamed = false;     // by the pool
  absl::Status status = {};
};

void LogMover::Move(const LogName& name, std::unique_ptr<Log> log, LastStep step,
                    absl::AnyInvocable<void(const absl::Status&)> done) {
  places_.env.loop->AssertOnLoop();
  LogDirectory* const to = places_.directories.ByPath(step.directory);
  QCHECK(to != nullptr);
  auto move = std::make_shared<Moving>(
      Moving{name, std::move(log), std::move(step), std::move(done), to->NoteWriter()});
  move->log_start = move->log->log_start_offset();
  places_.names.Run(name.DirectoryName(), [this, move, to] {
    LogDirectory* const from = places_.catalogue.DirectoryOf(move->name.DirectoryName());
    QCHECK(from != nullptr);
    from->Submit(
        DiskJob::kFiles, [move] { return move->Close(); },
        [this, move, to](const absl::Status& closed) {
          move->closed = closed;
          // Without space for its indexes the log is recovered where it is opened.
          if (!closed.ok() && (!absl::IsResourceExhausted(closed) || move->lacks_records))
            return OnMoved(move, {closed});
          Prepare(move, to);
        });
  });
}

void LogMover::Prepare(const std::shared_ptr<Moving>& move, LogDirectory* to) {
  if (to->has_failed()) return OnMoved(move, {absl::UnavailableError(to->path() + " has failed")});
  if (!to->offsets().Names(move->name) && !to->may_be_stale()) return CompleteCopy(move, to);
  to->offsets().Forget(move->name);
  to->WriteCheckpoints([this, move, to](const absl::Status& written) {
    written.ok() ? CompleteCopy(move, to) : OnMoved(move, {written});
  });
}

void LogMover::CompleteCopy(const std::shared_ptr<Moving>& move, LogDirectory* to) {
  to->Submit(
      DiskJob::kCommon,
      [move, files = places_.env.file_system] { return move->CompleteCopy(files); },
      [this, move, to](const absl::Status& copied) {
        copied.ok() ? Rename(move, to) : OnMoved(move, {copied});
      },
      places_.catalogue.DirectoryOf(move->name.DirectoryName()));
}

void LogMover::Rename(const std::shared_ptr<Moving>& move, LogDirectory* to) {
  to->Submit(
      DiskJob::kFiles, [move, files = places_.env.file_system] { return move->Rename(files); },
      [this, move, to](const absl::Status& status) {
        const bool has_arrived = !IsHang(status) && move->is_renamed;
        if (!has_arrived || !absl::IsResourceExhausted(status))
          return OnMoved(move, {status, has_arrived});
        places_.env.loop->RunAfter(kShortageRetry,
                                   places_.guard.Wrap([this, move, to] { Rename(move, to); }));
      });
}

void LogMover::OnMoved(const std::shared_ptr<Moving>& move, const Outcome& outcome) {
  move->status = outcome.status;
  LogDirectory* const from = places_.catalogue.DirectoryOf(move->name.DirectoryName());
  QCHECK(from != nullptr);
  if (!outcome.has_arrived) {
    from->offsets().Raise(move->name, move->step.high_watermark, move->log_start);
    if (IsDiskError(move->closed)) from->Fail(move->closed);
    return Finish(*move, from, from, absl::OkStatus());
  }
  LogDirectory* const to = places_.directories.ByPath(move->step.directory);
  if (!move->status.ok()) {
    // Both have all records, and neither is written to: the next start chooses.
    to->Fail(move->status);
    return Finish(*move, from, to, absl::OkStatus());
  }
  FAILPOINT("broker.on_both_disks");
  remover_.Start(
      move->name, {.fate = LogRemover::Fate::kRemove},
      [this, move, from, to](const absl::Status& removed) { Finish(*move, from, to, removed); });
}

void LogMover::Finish(Moving& move, LogDirectory* from, LogDirectory* to,
                      const absl::Status& removed) {
  const std::string name = move.name.DirectoryName();
  places_.catalogue.Unplace(name);
  // The next Open, or the replica's removal, sets the old log aside.
  if (!removed.ok()) places_.catalogue.AddSpare(name, from);
  const bool is_clean = move.closed.ok();
  places_.catalogue
      .Place(name, to, is_clean ? CatalogueRecord::State::kOpen : CatalogueRecord::State::kFound)
      .was_closed_cleanly = is_clean;
  if (!is_clean) to->MarkUnclean();
  move.done(move.status);
  places_.names.Finish(name);
}

std::vector<LogMover::Unfinished> LogMover::UnfinishedMoves() const {
  std::vector<Unfinished> moves;
  const auto copies = places_.catalogue.AllParked(CatalogueRecord::State::kMoving);
  for (const auto& directory : places_.directories) {
    for (const auto& [partition, copy] : copies) {
      if (copy.directory != directory.get()) continue;
      moves.push_back({partition, directory->path(),
                       directory->path() + "/" + MovingDirectoryName(partition, copy.origin),
                       copy.is_wanted});
    }
  }
  return moves;
}

}  // namespace quorate
