// storage/wal/wal_replay.h
//
// After an unclean shutdown, the replay repeats the writes in a directory's write-ahead log, before
// any log is opened. A log is then as if only its process had died, and its usual recovery reads it
// back. The replay also creates what may never have been synced: the log's directory,
// partition.metadata, segments, and the note of its leader epochs.
//
// It raises no flush mark, and may be repeated after a crash. BLOCKS.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "storage/bug_switches.h"

namespace quorate {

// What a replay has done.
struct WalReplay {
  int64_t logs = 0;
  int64_t bytes = 0;
  // Not empty: the WAL is missing, reverted or corrupt, so any log may lack acknowledged records.
  std::string fault;
  // The logs that are gone, and that the WAL does not have from their beginning.
  std::vector<std::string> missing;
};

// The other log directory into which an operator has moved the log of this name; empty if none.
using MovedLogFinder = std::function<std::string(const std::string& name)>;

// Leaves the WAL in place; RemoveWal follows. REQUIRES: no log that it writes to is open.
// DURABLE: when OK. ERRORS: as FileSystem.
absl::StatusOr<WalReplay> ReplayWal(FileSystem& files, const std::string& directory,
                                    const StorageBugSwitches& bugs = {},
                                    const MovedLogFinder& find_moved = nullptr);

// Replays and removes the WAL, if there is one, where no disk fault can be reported.
// ERRORS: also kDataLoss for such a fault, and kFailedPrecondition if a log is missing, which may
// be in another directory. The WAL then stays for the broker's next start.
absl::Status EmptyWal(FileSystem& files, const std::string& directory);

}  // namespace quorate
