// LogManager: the last step of a log's move to another directory. What a crash leaves at each point
// is in broker/replica/FORMAT.md.

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "storage/damage.h"
#include "storage/log_copy.h"

namespace quorate {
namespace {

constexpr Micros kSyncAgain = Millis(200);

}  // namespace

struct LogManager::Moving {
  // Everything up to the new name. BLOCKS.
  absl::Status Rename(FileSystem* files) {
    closed = log->Close(/*clean=*/true);
    // Without space for its indexes the log is recovered where it is opened.
    if (!absl::IsResourceExhausted(closed)) Q_RETURN_IF_ERROR(closed);
    log_start = log->log_start_offset();
    log.reset();
    Q_RETURN_IF_ERROR(prepared);
    const std::string path = step.directory + "/" + name.DirectoryName();
    if (files->Exists(path)) return absl::AlreadyExistsError(path + " is in the way");
    if (step.changed_from != Offset(INT64_MAX)) step.copy->Forget(step.changed_from);
    Q_RETURN_IF_ERROR(step.copy->Finish());
    Q_RETURN_IF_ERROR(WriteKeptPositions(files, step.copy->to(),
                                         {step.high_watermark, log_start, /*was_deleted=*/false}));
    Q_RETURN_IF_ERROR(note());
    FAILPOINT("broker.before_new_disk");
    Q_RETURN_IF_ERROR(files->Rename(step.copy->to(), path));
    is_renamed = true;
    return absl::OkStatus();
  }

  LogName name;
  std::unique_ptr<Log> log;
  LastStep step;
  absl::AnyInvocable<void(const absl::Status&)> done;
  std::function<absl::Status()> note;  // of the new directory
  absl::Status prepared = {};          // its checkpoints do not name the log
  absl::Status closed = {};
  Offset log_start{0};
  bool is_renamed = false;  // from here on there is no way back
  absl::Status status = {};
};

void LogManager::Move(const LogName& name, std::unique_ptr<Log> log, LastStep step,
                      absl::AnyInvocable<void(const absl::Status&)> done) {
  env_.loop->AssertOnLoop();
  Directory* const to = ByPath(step.directory);
  auto move = std::make_shared<Moving>(
      Moving{name, std::move(log), std::move(step), std::move(done), NoteFor(to->path)});
  RunSerial(name.DirectoryName(), [this, move, to] {
    if (to->failed) move->prepared = absl::UnavailableError(to->path + " has failed");
    const OffsetCheckpointFile::Key key = move->name.Key();
    if (!to->recovery_points.contains(key) && !to->log_starts.contains(key) &&
        !to->high_watermarks.contains(key) && !to->writing && !to->is_stale) {
      return RunMove(move);
    }
    ForgetPositions(move->name, to);
    WriteDirectory(to, [this, move](const absl::Status& written) {
      move->prepared = written;
      RunMove(move);
    });
  });
}

void LogManager::RunMove(std::shared_ptr<Moving> move) {
  env_.pool->RunThen(
      env_.loop,
      [move, files = env_.file_system] {
        move->status = move->is_renamed ? absl::OkStatus() : move->Rename(files);
        move->log.reset();
        if (move->status.ok()) move->status = files->SyncDirectory(move->step.directory);
        return true;
      },
      guard_.Wrap([this, move](bool) {
        if (!move->is_renamed || !absl::IsResourceExhausted(move->status)) return OnMoved(move);
        env_.loop->RunAfter(kSyncAgain, guard_.Wrap([this, move] { RunMove(move); }));
      }));
}

void LogManager::OnMoved(const std::shared_ptr<Moving>& move) {
  const std::string name = move->name.DirectoryName();
  Directory* const from = places_.at(name);
  Directory* const to = move->is_renamed ? ByPath(move->step.directory) : from;
  const auto finish = [this, move, name, from, to](const absl::Status& removed = {}) {
    if (!removed.ok()) {  // The next Open, or the replica's removal, sets the old log aside.
      if (places_.erase(name) > 0) --from->partitions;
      copies_.emplace(name, from);
    }
    if (places_.insert_or_assign(name, to).second) ++to->partitions;
    unopened_.erase(name);
    if (move->closed.ok()) {
      to->closed_cleanly.insert(name);
    } else {
      to->clean = false;
      unopened_.insert(name);
    }
    move->done(move->status);
    FinishSerial(name);
  };
  if (!move->is_renamed) {
    from->high_watermarks[move->name.Key()] = move->step.high_watermark;
    if (move->log_start > Offset(0)) from->log_starts[move->name.Key()] = move->log_start;
    if (!move->closed.ok() && !absl::IsResourceExhausted(move->closed) && !IsDamage(move->closed)) {
      FailDirectory(from->path, move->closed);
    }
    return finish();
  }
  if (!move->status.ok()) {
    // Both have all records, and neither is written to: the next start chooses.
    FailDirectory(to->path, move->status);
    return finish();
  }
  FAILPOINT("broker.on_both_disks");
  StartRemove(move->name, {.fate = Fate::kRemove}, finish);
}

bool LogManager::IsStuckOnItsWay(const LogName& name, const Directory* wanted) const {
  if (wanted == nullptr || places_.contains(name.DirectoryName())) return false;
  const auto [begin, end] = wanted->arriving.equal_range({name.topic_id, name.partition});
  return std::any_of(begin, end, [this](const auto& copy) { return !IsThere(copy.second.from); });
}

std::vector<LogManager::Unfinished> LogManager::UnfinishedMoves() const {
  std::vector<Unfinished> moves;
  for (const auto& directory : directories_) {
    for (const auto& [partition, copy] : directory->arriving) {
      moves.push_back({partition, directory->path,
                       directory->path + "/" + MovingDirectoryName(partition, copy.from),
                       copy.is_wanted});
    }
  }
  return moves;
}

}  // namespace quorate
