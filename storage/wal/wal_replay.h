// storage/wal/wal_replay.h
//
// After an unclean shutdown, the replay repeats the writes in a directory's write-ahead log, before
// any log is opened. A log is then as if only its process had died, and its usual recovery reads it
// back. The replay also creates what may never have been synced: the log's directory,
// partition.metadata, segments, and the note of its leader epochs.
//
// It writes whatever it relies on, even if that can be read already, and syncs each of those files.
// It never overwrites a batch of a later leader. It raises no flush mark, and may be repeated after
// a crash or an error. BLOCKS.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/blocking_pool.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/uuid.h"

namespace quorate {

// What a replay has done.
struct WalReplay {
  // What the WAL knows of a log: its own files were synced up to `end`.
  struct Flushed {
    Uuid topic_id;
    Offset end{0};
  };

  int64_t logs = 0;
  int64_t bytes = 0;
  // Not empty: the WAL is missing, reverted or corrupt, so any log may lack acknowledged records.
  std::string fault;
  // The logs that are absent although they had been flushed, so that somebody has taken them away.
  std::vector<std::string> missing;
  // Whether the WAL has entries of any absent log that the replay did not create.
  bool has_unapplied = false;
  // Whether a later leader has used any of its logs since.
  bool is_outdated = false;
  // By the name of the log. Empty unless meta.properties names this WAL.
  std::map<std::string, Flushed> flushed;
};

// The other log directory into which an operator has moved the log of this name; empty if none.
using MovedLogFinder = std::function<std::string(const std::string& name)>;

// Leaves the WAL in place; RemoveWal follows. REQUIRES: no log that it writes to is open.
// The threads of `pool`, which may be null, help to sync the logs.
// DURABLE: when OK. ERRORS: as FileSystem.
absl::StatusOr<WalReplay> ReplayWal(FileSystem& files, const std::string& directory,
                                    const MovedLogFinder& find_moved = nullptr,
                                    BlockingPool* pool = nullptr);

// The same for a tool that does not know the other log directories, and so creates no log.
absl::StatusOr<WalReplay> ReplayWalIntoPresentLogs(FileSystem& files, const std::string& directory);

// The same for the logs of these names alone, by the process that writes the WAL. Their own files
// then have all of their entries. REQUIRES: the WAL does not change meanwhile.
// ERRORS: also kDataLoss if the WAL is corrupt.
absl::Status ReplayWalInto(FileSystem& files, const std::string& directory,
                           std::span<const std::string> logs);

// Removes the WAL after a replay without a fault. If logs were missing, its files are kept for
// ReplayKeptWals instead. DURABLE: when OK. ERRORS: as FileSystem.
absl::Status RetireWal(FileSystem& files, const std::string& directory, const WalReplay& replay);

// Replays the kept WALs into the logs that have returned, and removes those that no log needs any
// more. Returns the logs that are still missing. REQUIRES and ERRORS: as ReplayWal.
absl::StatusOr<std::vector<std::string>> ReplayKeptWals(FileSystem& files,
                                                        const std::string& directory,
                                                        const MovedLogFinder& find_moved);

// Replays the kept WALs, and replays and removes the current one, where no disk fault can be
// reported.
// ERRORS: also kDataLoss for such a fault, and kFailedPrecondition if a log is missing, which may
// be in another directory. The WAL then stays for the broker's next start.
absl::Status EmptyWal(FileSystem& files, const std::string& directory);

}  // namespace quorate
