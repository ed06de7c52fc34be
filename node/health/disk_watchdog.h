// node/health/disk_watchdog.h
//
// DiskWatchdog finds writes, flushes and reads that do not return. Such a disk fails nothing, so
// the broker would keep its leaderships and acknowledge nothing (scenario H5). A log directory is
// given up until its calls have ended, and the node waits for it. Only if the operator has asked
// for that, it exits instead when it cannot work without the directory.
//
// Oldest, LongestWait and Measure are thread-safe, and the rest belongs to the main thread.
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
#include "node/process_limits.h"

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

  // The path and the age of an operation.
  using Operation = std::pair<std::string, Micros>;
  // The oldest one outside the directories that were given up and that the node can do without.
  Operation Oldest() const;
  // The age of the oldest one anywhere.
  Micros LongestWait() const;
  // As Oldest, and by log directory. `ids`: those of all log directories.
  PendingIo Measure(const std::map<std::string, Uuid>& ids) const;
  // The broker does not use this directory, as if Look had given it up.
  void MarkGivenUp(const std::string& directory);
  // Call it several times within `limits.disk_stall`. Not OK: the node has to exit.
  absl::Status Look(const ProcessLimits& limits);
  // Whether a directory is given up now.
  bool is_waiting() const;
  // Whether threads may still be stuck in a directory that was given up.
  bool has_given_up() const { return has_given_up_; }

 private:
  // The log directory that has `path`, or else the metadata directory.
  const std::string& DirectoryOf(const std::string& path) const;
  // The oldest operation of each of these directories.
  std::map<std::string, Operation> OldestByDirectory() const;
  // True if it has the metadata, or if no other log directory is in use.
  bool IsNeeded(const std::string& directory) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // The directory and the description of a call that hangs, outside those that were given up.
  std::pair<std::string, absl::Status> FindHanging(Micros limit) const;
  // ERRORS: kDataLoss if the node needs a directory whose sync has failed meanwhile.
  absl::Status TakeBackResponding(Micros limit);

  SyncWatch* const syncs_;
  const std::map<std::string, DiskWriter*> writers_;
  const std::string metadata_directory_;
  const GiveUp give_up_;
  const TakeBack take_back_;
  bool has_given_up_ = false;
  bool is_suspicious_ = false;
  // False from when a directory is given up until the data loop has acted.
  const std::shared_ptr<std::atomic<bool>> has_acted_ = std::make_shared<std::atomic<bool>>(true);
  absl::Status last_;
  mutable Mutex mu_;
  std::set<std::string> given_up_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
