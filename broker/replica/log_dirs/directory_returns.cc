#include "broker/replica/log_dirs/directory_returns.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

// Jobs, writes and metadata each end a wait, and none of them knows of this rare one.
constexpr Micros kReturnPause = Millis(100);
// An attempt that runs out of space may have read a whole write-ahead log.
constexpr Micros kFailedReturnPause = Millis(2000);

bool IsUsingItsDisk(const Partition& partition) {
  return partition.seat().job() != LogSeat::Job::kNone || partition.seat().is_writing();
}

bool IsDiskError(const absl::Status& status) {
  return !status.ok() && !absl::IsResourceExhausted(status) && !IsDamage(status);
}

// BLOCKS.
absl::StatusOr<std::vector<std::string>> CloseAndList(FileSystem* files, const std::string& path,
                                                      std::vector<std::unique_ptr<Log>> logs,
                                                      WalWriter& wal, bool is_unrecovered) {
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
  Advance(attempts_[directory->path()] = std::make_shared<Attempt>(Attempt{directory}), nullptr);
}

void DirectoryReturns::NoteDeparture(const std::shared_ptr<Partition>& partition) {
  if (IsUsingItsDisk(*partition) && partition->seat().directory() != nullptr)
    departed_.push_back(partition);
}

void DirectoryReturns::AdvanceLater(const std::weak_ptr<Attempt>& weak, Micros pause) {
  env_.shared->loop->RunAfter(pause, [this, weak] {
    if (!weak.expired()) Advance(weak, nullptr);
  });
}

std::optional<std::vector<std::shared_ptr<Partition>>> DirectoryReturns::IdleReplicasIn(
    const LogDirectory& directory) {
  const LogManager& logs = *env_.shared->logs;
  std::erase_if(departed_, [](const auto& one) {
    if (IsUsingItsDisk(*one)) return false;
    one->CheckLog();
    return true;
  });
  const auto is_in_it = [&directory](const auto& one) {
    return one->seat().directory() == &directory;
  };
  if (!env_.is_settled() || !logs.IsQuiet(directory) || std::ranges::any_of(departed_, is_in_it))
    return std::nullopt;
  std::vector<std::shared_ptr<Partition>> replicas;
  for (const auto& [id, partition] : *env_.shared->partitions) {
    if (!is_in_it(partition)) continue;
    // A leader must not forget what it knew within its epoch.
    if (IsUsingItsDisk(*partition) || Contains(partition->state().isr, env_.shared->broker))
      return std::nullopt;
    replicas.push_back(partition);
  }
  return replicas;
}

std::vector<std::unique_ptr<Log>> DirectoryReturns::Renew(
    const std::vector<std::shared_ptr<Partition>>& replicas, LogDirectory* directory) const {
  std::vector<std::unique_ptr<Log>> logs;
  for (const auto& partition : replicas) {
    QCHECK(!IsUsingItsDisk(*partition));  // so it gives its log away at once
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

void DirectoryReturns::Advance(const std::weak_ptr<Attempt>& weak,
                               const std::vector<std::string>* entries) {
  const std::shared_ptr<Attempt> attempt = weak.lock();
  LogDirectory* const directory = attempt->directory;
  const auto replicas = IdleReplicasIn(*directory);
  if (!directory->may_return()) return Cancel(directory);
  if (!replicas) return AdvanceLater(weak, kReturnPause);
  if (entries != nullptr) {
    Cancel(directory);
    env_.shared->logs->TakeBack(directory, *entries);
    const bool were_closed = Renew(*replicas, directory).empty();
    QCHECK(were_closed);
    return env_.on_returned(directory->path());
  }
  std::vector<std::shared_ptr<Partition>> open = *replicas;
  std::erase_if(open, [](const auto& one) { return one->log() == nullptr; });
  directory->RunThen(
      [files = env_.shared->logs->file_system(), path = directory->path(),
       wal = directory->wal().writer(), is_unrecovered = directory->is_unrecovered(),
       logs = Renew(open, directory)]() mutable {
        return CloseAndList(files, path, std::move(logs), *wal, is_unrecovered);
      },
      [this, weak, directory](Entries found) {
        if (IsDiskError(found.status())) directory->Fail(found.status());
        if (!found.ok())
          return AdvanceLater(weak, directory->awaits_replay() ? kFailedReturnPause : kReturnPause);
        // This job counts until it has returned.
        env_.shared->loop->Post([this, weak, listed = *std::move(found)] {
          if (!weak.expired()) Advance(weak, &listed);
        });
      });
}

}  // namespace quorate
