#include "broker/replica/wal/wal_recovery.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>

#include "absl/strings/str_join.h"
#include "base/error_reason.h"
#include "base/status_macros.h"
#include "broker/replica/partition/partition_directory.h"
#include "storage/offset_checkpoint_file.h"
#include "storage/wal/wal_format.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_reader.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

// "NONCE PROCESS": the WAL that a start found faulty, and the process that its note had named.
constexpr char kAwaitedWalName[] = "/wal.awaited";

// A log that its directory's checkpoints list was there before, and is an older copy.
bool WasMovedInto(FileSystem& files, const std::string& directory, const std::string& name) {
  const auto key = ParsePartitionDirectory(name);
  if (!key || !files.IsDirectory(directory + "/" + name)) return false;
  const auto lists_it = [&](const char* checkpoint) {
    const auto offsets = OffsetCheckpointFile(&files, directory + "/" + checkpoint).Read();
    return !offsets.ok() || offsets->contains(*key);
  };
  return !lists_it(kRecoveryPointCheckpointName) && !lists_it(kHighWatermarkCheckpointName);
}

absl::Status ReportWalFault(const LogDirsEnv& env, const std::string& directory,
                            const std::string& fault) {
  FileSystem& files = *env.file_system;
  LOG(ERROR) << fault << ", so the partitions in " << directory
             << " may lack acknowledged records. They lead again once they have caught up with "
                "another replica";
  if (env.notes != nullptr) {
    Q_ASSIGN_OR_RETURN(const std::optional<uint64_t> mark, ReadWalMark(files, directory));
    const std::string nonce = std::to_string(mark.value_or(0)) + " ";
    // After a failed attempt to put the WAL back, the note already names another process.
    if (!files.ReadFile(directory + kAwaitedWalName).value_or("").starts_with(nonce) && mark) {
      Q_RETURN_IF_ERROR(files.WriteFileAtomically(
          directory + kAwaitedWalName, nonce + env.notes->Of(directory).served_by.ToString()));
    }
    Q_RETURN_IF_ERROR(env.notes->Raise(directory, LogIndex(0), Uuid::Generate(*env.random)));
  }
  return RemoveWal(files, directory, ".corrupt");
}

// If the WAL that was just replayed is the awaited one, the directory is the right disk again.
absl::Status MaybeWithdrawWalFault(const LogDirsEnv& env, const std::string& directory,
                                   const WalReplay& replay) {
  FileSystem& files = *env.file_system;
  const std::string nonce = std::to_string(ReadWalNonce(files, directory).value_or(0)) + " ";
  const std::string awaited = files.ReadFile(directory + kAwaitedWalName).value_or("");
  if (env.notes == nullptr || !awaited.starts_with(nonce)) return absl::OkStatus();
  const std::optional<Uuid> process = Uuid::Parse(awaited.substr(nonce.size()));
  if (process.has_value() && !replay.is_outdated && replay.missing.empty())
    Q_RETURN_IF_ERROR(env.notes->Raise(directory, LogIndex(0), *process));
  return files.Remove(directory + kAwaitedWalName);
}

absl::StatusOr<WalReplay> ReplayAndRetire(const LogDirsEnv& env, const std::string& directory,
                                          const MovedLogFinder& find_moved) {
  FileSystem& files = *env.file_system;
  // Data files alone are left from a creation or a removal.
  if (!files.Exists(directory + "/" + WalFileName(1)) && !HasWal(files, directory))
    return WalReplay();
  Q_ASSIGN_OR_RETURN(WalReplay replay, ReplayWal(files, directory, find_moved, env.pool));
  LOG_IF(INFO, replay.logs > 0) << directory << ": replayed the write-ahead log into "
                                << replay.logs << " partitions";
  if (!replay.fault.empty()) {
    Q_RETURN_IF_ERROR(ReportWalFault(env, directory, replay.fault));
    return WalReplay();
  }
  Q_RETURN_IF_ERROR(MaybeWithdrawWalFault(env, directory, replay));
  Q_RETURN_IF_ERROR(RetireWal(files, directory, replay));
  return replay;
}

}  // namespace

absl::StatusOr<CheckpointedOffsets::Offsets> RecoverWal(const LogDirsEnv& env,
                                                        const std::string& directory,
                                                        const std::vector<std::string>& others) {
  FileSystem& files = *env.file_system;
  const MovedLogFinder find_moved = [&](const std::string& name) {
    const auto found = std::ranges::find_if(
        others, [&](const std::string& other) { return WasMovedInto(files, other, name); });
    return found == others.end() ? std::string() : *found;
  };
  Q_ASSIGN_OR_RETURN(std::vector<std::string> missing,
                     ReplayKeptWals(files, directory, find_moved));
  const absl::StatusOr<WalReplay> replay = ReplayAndRetire(env, directory, find_moved);
  if (!replay.ok()) {
    return Reworded(replay.status(), "the write-ahead log in " + directory +
                                         " cannot be replayed, and is kept: " +
                                         std::string(replay.status().message()));
  }
  missing.insert(missing.end(), replay->missing.begin(), replay->missing.end());
  LOG_IF(WARNING, !missing.empty())
      << directory << "/wal.*.kept-wal has the newest records of partitions that are missing: "
      << absl::StrJoin(missing, ", ")
      << ". Put them back and restart, or remove those files if the partitions are not needed";
  CheckpointedOffsets::Offsets flushed;
  for (const auto& [name, known] : replay->flushed) {
    if (const auto key = ParsePartitionDirectory(name)) flushed[*key] = {known.end, known.topic_id};
  }
  return flushed;
}

}  // namespace quorate
