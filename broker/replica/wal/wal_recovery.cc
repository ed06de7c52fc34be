#include "broker/replica/wal/wal_recovery.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "broker/replica/partition/partition_directory.h"
#include "storage/offset_checkpoint_file.h"
#include "storage/wal/wal_format.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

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

}  // namespace

absl::Status RecoverWal(const LogDirsEnv& env, const std::string& directory,
                        const std::vector<std::string>& others, const StorageBugSwitches& bugs) {
  FileSystem& files = *env.file_system;
  // Data files alone are left from a creation or a removal.
  if (!files.Exists(directory + "/" + WalFileName(1)) && !HasWal(files, directory))
    return absl::OkStatus();
  const auto find_moved = [&](const std::string& name) {
    const auto found = std::ranges::find_if(
        others, [&](const std::string& other) { return WasMovedInto(files, other, name); });
    return found == others.end() ? std::string() : *found;
  };
  Q_ASSIGN_OR_RETURN(const WalReplay replay, ReplayWal(files, directory, bugs, find_moved));
  LOG_IF(WARNING, !replay.missing.empty())
      << directory << ": the write-ahead log has records of partitions that are missing: "
      << absl::StrJoin(replay.missing, ", ");
  LOG_IF(INFO, replay.logs > 0) << directory << ": replayed the write-ahead log into "
                                << replay.logs << " partitions";
  if (replay.fault.empty()) return RemoveWal(files, directory);
  LOG(ERROR) << replay.fault << ", so the partitions in " << directory
             << " may lack acknowledged records. They lead again once they have caught up with "
                "another replica";
  if (env.notes != nullptr)
    Q_RETURN_IF_ERROR(env.notes->Raise(directory, LogIndex(0), Uuid::Generate(*env.random)));
  return RemoveWal(files, directory, ".corrupt");
}

}  // namespace quorate
