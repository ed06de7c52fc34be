// broker/replica/log_dirs/directory_returns.h
//
// DirectoryReturns puts a log directory that has hung back into use. The broker has dropped the
// results of the calls that hung, so it no longer knows what is on that disk, and reads it as at a
// start.
//
//   the disk responds --> its jobs have ended, and its replicas are in no ISR --> its logs are
//   flushed and closed --> its entries are read --> new replicas recover the logs
//
// A directory that had no space to replay its write-ahead log at the start returns in the same way.
// An I/O error at any point leaves the directory offline until a restart.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/replica/partition/partition.h"

namespace quorate {

// Bounded by the directories, and by the replicas that they had.
class DirectoryReturns {
 public:
  // All pointers outlive this.
  struct Env {
    PartitionEnv* shared = nullptr;
    // Whether all partitions have the state of one image, and none that has left uses the disk.
    std::function<bool(const LogDirectory&)> is_settled;
    // Replaces a retired replica by a new one, which tries to open its log.
    std::function<void(const TopicPartition&)> renew;
    std::function<void(const std::string& directory)> on_returned;
    // The topics that are deleted permanently.
    std::function<std::set<Uuid>()> purged_topics;
  };
  explicit DirectoryReturns(Env env) : env_(std::move(env)) {}

  // The calls that hung have ended. No effect unless the directory may return.
  void Begin(LogDirectory* directory);
  // It hangs again.
  void Cancel(const LogDirectory* directory) { attempts_.erase(directory->path()); }
  void Stop() { attempts_.clear(); }

 private:
  // One try to use a directory again. Its tasks end with it.
  struct Attempt {
    explicit Attempt(LogDirectory* returning) : directory(returning) {}
    LogDirectory* directory;
    Guard guard;
  };

  // `entries`: those of the directory, if they were read just now.
  void Advance(const Attempt& attempt, const std::vector<std::string>* entries);
  void AdvanceLater(const Attempt& attempt, Micros pause);
  // The replicas in `directory`; nullopt while it is too early to replace them.
  std::optional<std::vector<Partition*>> IdleReplicasIn(const LogDirectory& directory);
  // Returns the logs that were open.
  std::vector<std::unique_ptr<Log>> Renew(const std::vector<Partition*>& replicas,
                                          LogDirectory* directory) const;

  const Env env_;
  std::map<std::string, Attempt> attempts_;
};

}  // namespace quorate
