#include "broker/replica/log_dirs/log_mover.h"

#include <atomic>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "storage/damage.h"
#include "storage/log_copy.h"

namespace quorate {
namespace {

constexpr Micros kSyncAgain = Millis(200);

absl::Status TargetHangs() { return absl::UnavailableError("that directory hangs"); }

}  // namespace

// One move.
struct LogMover::Moving {
  // On the old directory's pool. BLOCKS.
  absl::Status Close() {
    const absl::Status result = log->Close(/*clean=*/true);
    log.reset();
    return result;
  }

  // Everything up to the new name, on the new directory's pool. BLOCKS.
  absl::Status Rename(FileSystem* files) {
    const std::string path = step.directory + "/" + name.DirectoryName();
    if (files->Exists(path)) return absl::AlreadyExistsError(path + " is in the way");
    if (step.changed_from != Offset(INT64_MAX)) step.copy->Forget(step.changed_from);
    Q_RETURN_IF_ERROR(step.copy->Finish());
    Q_RETURN_IF_ERROR(WriteKeptPositions(files, step.copy->to(),
                                         {step.high_watermark, log_start, /*was_deleted=*/false}));
    Q_RETURN_IF_ERROR(note());
    FAILPOINT("broker.before_new_disk");
    // The log may have grown while this job hung.
    if (*is_over) return TargetHangs();
    Q_RETURN_IF_ERROR(files->Rename(step.copy->to(), path));
    is_renamed = true;
    return absl::OkStatus();
  }

  LogName name;
  std::unique_ptr<Log> log;
  LastStep step;
  absl::AnyInvocable<void(const absl::Status&)> done;
  std::function<absl::Status()> note;  // of the new directory
  absl::Status closed = {};
  Offset log_start{0};
  bool is_renamed = false;  // only for the pool
  absl::Status status = {};
  std::unique_ptr<std::atomic<bool>> is_over = std::make_unique<std::atomic<bool>>(false);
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
    from->RunThen([move] { return move->Close(); },
                  [this, move, to](const absl::Status& closed) {
                    move->closed = closed;
                    // Without space for its indexes the log is recovered where it is opened.
                    if (!closed.ok() && !absl::IsResourceExhausted(closed))
                      return OnMoved(move, {closed});
                    Prepare(move, to);
                  });
  });
}

void LogMover::Prepare(const std::shared_ptr<Moving>& move, LogDirectory* to) {
  if (to->has_failed()) return OnMoved(move, {absl::UnavailableError(to->path() + " has failed")});
  if (!to->offsets().Names(move->name) && !to->may_be_stale()) return Run(move, to);
  to->offsets().Forget(move->name);
  const auto then = [this, move, to](const absl::Status& written) {
    written.ok() ? Run(move, to) : OnMoved(move, {written});
  };
  to->WriteCheckpoints(to->hang_waiters().Add(then, &TargetHangs));
}

void LogMover::Run(const std::shared_ptr<Moving>& move, LogDirectory* to) {
  if (to->hangs()) return OnMoved(move, {TargetHangs()});
  const auto then = [this, move, to](const Outcome& outcome) {
    if (!outcome.has_arrived || !absl::IsResourceExhausted(outcome.status))
      return OnMoved(move, outcome);
    places_.env.loop->RunAfter(kSyncAgain, places_.guard.Wrap([this, move, to] { Run(move, to); }));
  };
  to->RunThen(
      [move, files = places_.env.file_system] {
        absl::Status status = move->is_renamed ? absl::OkStatus() : move->Rename(files);
        if (status.ok()) status = files->SyncDirectory(move->step.directory);
        return Outcome{status, move->is_renamed};
      },
      to->hang_waiters().Add(
          then, +[] { return Outcome{TargetHangs()}; }));
}

void LogMover::OnMoved(const std::shared_ptr<Moving>& move, const Outcome& outcome) {
  move->status = outcome.status;
  *move->is_over = true;
  LogDirectory* const from = places_.catalogue.DirectoryOf(move->name.DirectoryName());
  QCHECK(from != nullptr);
  if (!outcome.has_arrived) {
    from->offsets().Raise(move->name, move->step.high_watermark, move->log_start);
    if (!move->closed.ok() && !absl::IsResourceExhausted(move->closed) && !IsDamage(move->closed)) {
      from->Fail(move->closed);
    }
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
