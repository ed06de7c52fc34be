// broker/replica/log_dirs/log_manager.h
//
// LogManager composes the parts that manage the log directories of a broker:
//
//   LogDirectories, LogCatalogue   the disks, and which log is on which
//   LogOpener, LogMover            logs that enter their place
//   LogRemover, RestorableLogs     logs that leave it
//   CheckpointWriter               the positions of open logs
//
// Thread-compatible: owned by the data loop. Files are touched on pools, except in Start.
// On disk: broker/replica/FORMAT.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/task.h"
#include "broker/replica/log_dirs/checkpoint_writer.h"
#include "broker/replica/log_dirs/log_closer.h"
#include "broker/replica/log_dirs/log_mover.h"
#include "broker/replica/log_dirs/log_opener.h"
#include "broker/replica/log_dirs/log_places.h"
#include "broker/replica/log_dirs/log_remover.h"
#include "broker/replica/log_dirs/restorable_logs.h"

namespace quorate {

// The log directories of one broker.
class LogManager final : public LogDirectory::Owner {
 public:
  LogManager(LogDirsEnv env, const std::vector<std::string>& directories,
             Micros checkpoint_interval);

  // See ReplicaManager::Start.
  absl::StatusOr<BrokerEpoch> Start() { return places_.Load(); }
  // Waits for what is under way, and then does as CloseLogs.
  void CloseAll(std::vector<LogToClose> logs, bool clean, BrokerEpoch epoch, Task done);

  // Whether nothing that was begun before `directory` hung can still change it or its names.
  bool IsQuiet(const LogDirectory& directory) const {
    return !directory.has_jobs() && places_.names.empty();
  }
  // Uses a directory that has hung again, with the logs that it has now. Those that were replaced
  // meanwhile leave their place. REQUIRES: as LogDirectory::Return and LogPlaces::Reload.
  void TakeBack(LogDirectory* directory, const std::vector<std::string>& entries);

  LogDirectories& directories() { return places_.directories; }
  const LogDirectories& directories() const { return places_.directories; }
  LogOpener& opener() { return opener_; }
  LogMover& mover() { return mover_; }
  LogRemover& remover() { return remover_; }
  RestorableLogs& restorable() { return restorable_; }
  const RestorableLogs& restorable() const { return restorable_; }
  CheckpointWriter& checkpoints() { return checkpoints_; }

  // The log directory of a partition; null if unknown.
  LogDirectory* DirectoryOf(const LogName& name) const {
    return places_.catalogue.DirectoryOf(name.DirectoryName());
  }
  // True if no removal, opening or checkpoint write is in progress.
  bool idle() const;
  FileSystem* file_system() const { return places_.env.file_system; }
  int64_t stray_count() const { return places_.strays; }

 private:
  // LogDirectory::Owner
  bool WatchesSpace() const override { return !restorable_.empty(); }
  void OnNearlyFull() override { restorable_.AskForSpace(); }
  void OnCheckpointsWritten() override { MaybeClose(); }

  void MaybeClose();

  LogPlaces places_;
  CheckpointWriter checkpoints_;
  RestorableLogs restorable_{places_, checkpoints_};
  LogRemover remover_{places_, restorable_};
  LogOpener opener_{places_, remover_, restorable_};
  LogMover mover_{places_, remover_};
  Task close_;  // waits until idle()
};

}  // namespace quorate
