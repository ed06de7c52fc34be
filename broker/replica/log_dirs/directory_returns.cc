#include "broker/replica/log_dirs/directory_returns.h"

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/replica/partition/partition_directory.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

// Jobs, writes and metadata each end a wait, and none of them knows of this rare one.
constexpr Micros kReturnPause = Millis(100);
// An attempt that runs out of space may have read a whole write-ahead log.
constexpr Micros kFailedReturnPause = Millis(2000);

// Frees space for a replay. The logs stay, because it would take them for missing. BLOCKS.
absl::Status RemoveSegmentsOf(FileSystem* files, const std::string& path,
                              const std::set<Uuid>& topics) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> logs, files->List(path));
  for (const std::string& name : logs) {
    const std::string log = path + "/" + name;
    if (!ParsePartitionDirectory(name) || !DeletedTopicIn(files, log, topics)) continue;
    for (const std::string& file : files->List(log).value_or(std::vector<std::string>())) {
      if (file.ends_with(".log")) Q_RETURN_IF_ERROR(files->Remove(log + "/" + file));
    }
  }
  return absl::OkStatus();
}

// BLOCKS.
absl::StatusOr<std::vector<std::string>> CloseAndList(FileSystem* files, const std::string& path,
                                                      std::vector<std::unique_ptr<Log>> logs,
                                                      WalWriter& wal, bool is_unrecovered,
                                                      const std::set<Uuid>& purged) {
  if (is_unrecovered) Q_RETURN_IF_ERROR(RemoveSegmentsOf(files, path, purged));
  if (is_unrecovered) Q_RETURN_IF_ERROR(EmptyWal(*files, path));
  for (std::unique_ptr<Log>& log : logs) {
    if (IsDiskError(log->failure())) return log->failure();
    absl::Status closed = log->Close(/*clean=*/true);
    // Otherwise each opening would read the whole WAL.
    if (closed.ok())
      closed = wal.Void(log->directory().substr(path.size() + 1), /*needs_sync=*/false);
    if (IsDiskError(closed)) return closed;
    log.reset();
  }
  // A directory that has hung since the start still has its mark.
  const std::string mark = path + "/" + kCleanMarkName;
  if (files->Exists(mark)) Q_RETURN_IF_ERROR(files->Remove(mark));
  Q_RETURN_IF_ERROR(files->SyncDirectory(path));
  Q_ASSIGN_OR_RETURN(std::vector<std::string> entries, files->List(path));
  // The loop then finds the entries in the kernel's cache.
  std::erase_if(entries,
                [&](const std::string& name) { return !files->IsDirectory(path + "/" + name); });
  return entries;
}

}  // namespace

void DirectoryReturns::Begin(LogDirectory* directory) {
  Cancel(directory);
  Advance(attempts_.try_emplace(directory->path(), directory).first->second, nullptr);
}

void DirectoryReturns::AdvanceLater(const Attempt& attempt, Micros pause) {
  env_.shared->loop->RunAfter(pause,
                              attempt.guard.Wrap([this, &attempt] { Advance(attempt, nullptr); }));
}

std::optional<std::vector<Partition*>> DirectoryReturns::IdleReplicasIn(
    const LogDirectory& directory) {
  if (!env_.is_settled(directory) || !env_.shared->logs->IsQuiet(directory)) return std::nullopt;
  std::vector<Partition*> replicas;
  for (const auto& [id, partition] : *env_.shared->partitions) {
    if (partition->handle().directory() != &directory) continue;
    // A leader must not forget what it knew within its epoch.
    if (!partition->handle().is_idle() || Contains(partition->metadata().isr, env_.shared->broker))
      return std::nullopt;
    replicas.push_back(partition.get());
  }
  return replicas;
}

std::vector<std::unique_ptr<Log>> DirectoryReturns::Renew(const std::vector<Partition*>& replicas,
                                                          LogDirectory* directory) const {
  std::vector<std::unique_ptr<Log>> logs;
  for (Partition* const partition : replicas) {
    QCHECK(partition->handle().is_idle());  // so it gives its log away at once
    const CheckpointSource& source = *partition;
    if (const auto positions = source.CheckpointPositions())
      directory->offsets().Set(partition->log_name(), *positions);
    partition->lifecycle().Leave([&logs](std::unique_ptr<Log> log) {
      if (log != nullptr) logs.push_back(std::move(log));
    });
    env_.renew(partition->id());
  }
  return logs;
}

void DirectoryReturns::Advance(const Attempt& attempt, const std::vector<std::string>* entries) {
  LogDirectory* const directory = attempt.directory;
  const auto replicas = IdleReplicasIn(*directory);
  if (!directory->may_return()) return Cancel(directory);
  if (!replicas) return AdvanceLater(attempt, kReturnPause);
  if (entries != nullptr) {
    Cancel(directory);
    env_.shared->logs->TakeBack(directory, *entries);
    const bool were_closed = Renew(*replicas, directory).empty();
    QCHECK(were_closed);
    return env_.on_returned(directory->path());
  }
  std::vector<Partition*> open = *replicas;
  std::erase_if(open, [](const auto& one) { return one->log() == nullptr; });
  directory->Submit(
      DiskJob::kLog,
      [files = env_.shared->logs->file_system(), path = directory->path(),
       wal = directory->wal().writer(), is_unrecovered = directory->is_unrecovered(),
       purged = env_.purged_topics(), logs = Renew(open, directory)]() mutable {
        return CloseAndList(files, path, std::move(logs), *wal, is_unrecovered, purged);
      },
      [this, &attempt, watch = attempt.guard.watch(),
       directory](const absl::StatusOr<std::vector<std::string>>& found) {
        if (IsDiskError(found.status())) directory->Fail(found.status());
        if (watch.gone()) return;
        if (found.ok()) return Advance(attempt, &*found);
        AdvanceLater(attempt, directory->awaits_replay() ? kFailedReturnPause : kReturnPause);
      });
}

}  // namespace quorate
