// node/health/disk_watchdog.h
//
// DiskWatchdog finds writes, flushes and reads that do not return. Such a disk fails nothing, so
// the broker would keep its leaderships and acknowledge nothing (scenario H5). A log directory is
// given up until its calls have ended; the node has to exit if its metadata is there, or if its
// data loop is the one that hangs.
//
// Oldest and Measure are thread-safe, and the rest belongs to the main thread.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/disk_writer.h"
#include "base/mutex.h"
#include "base/posix/sync_watch.h"
#include "base/task.h"
#include "base/uuid.h"
#include "broker/control/stall_meter.h"

namespace quorate {

// The watchdog of one node.
class DiskWatchdog {
 public:
  // As Node::NoteHangingDirectory.
  using GiveUp =
      std::function<void(const std::string& directory, const absl::Status& why, Task on_failed)>;
  // As Node::NoteRespondingDirectory.
  using TakeBack = std::function<void(const std::string& directory)>;

  // `writers`: of the broker's log directories. All pointers outlive this.
  DiskWatchdog(SyncWatch* syncs, std::map<std::string, DiskWriter*> writers,
               std::string metadata_directory, GiveUp give_up, TakeBack take_back)
      : syncs_(syncs),
        writers_(std::move(writers)),
        metadata_directory_(std::move(metadata_directory)),
        give_up_(std::move(give_up)),
        take_back_(std::move(take_back)) {}

  // The path and the age of the oldest operation outside the directories that were given up.
  std::pair<std::string, Micros> Oldest() const;
  // The same, and by log directory. `ids`: those of all log directories.
  PendingIo Measure(const std::map<std::string, Uuid>& ids) const;
  // The broker does not use this directory, as if Look had given it up.
  void MarkGivenUp(const std::string& directory);
  // Call it several times within `limit`. Not OK: the node has to exit.
  absl::Status Look(Micros limit);
  // Whether threads may still be stuck in a directory that was given up.
  bool has_given_up() const { return has_given_up_; }

 private:
  std::pair<std::string, Micros> OldestWrite() const;
  // The age of the oldest operation in each log directory, and under "" that of all others.
  std::map<std::string, Micros> Ages() const;
  void TakeBackResponding(Micros limit);
  // Empty unless the broker can go on without the directory that has `path`.
  std::string DispensableDirectoryOf(const std::string& path, Micros limit) const;

  SyncWatch* const syncs_;
  const std::map<std::string, DiskWriter*> writers_;
  const std::string metadata_directory_;
  const GiveUp give_up_;
  const TakeBack take_back_;
  bool has_given_up_ = false;
  bool is_suspicious_ = false;
  // The looks since a directory was given up, until the data loop has acted; negative: it has.
  const std::shared_ptr<std::atomic<int>> unanswered_ = std::make_shared<std::atomic<int>>(-1);
  absl::Status last_;
  mutable Mutex mu_;
  std::set<std::string> given_up_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
