#include "broker/replica/wal/wal_recovery.h"

#include <glog/logging.h>

#include "base/status_macros.h"
#include "storage/wal/wal_format.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_replay.h"

namespace quorate {

absl::Status RecoverWal(const LogDirsEnv& env, const std::string& directory,
                        const StorageBugSwitches& bugs) {
  FileSystem& files = *env.file_system;
  // Data files alone are left from a creation or a removal.
  if (!files.Exists(directory + "/" + WalFileName(1)) && !HasWal(files, directory))
    return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const WalReplay replay, ReplayWal(files, directory, bugs));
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
