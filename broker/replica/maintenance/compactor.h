// broker/replica/maintenance/compactor.h
//
// Compactor compacts the logs of this broker that are due (storage/compaction.h), the one with the
// largest share of uncompacted records first. Each replica compacts its own log.
//
//   pause -> the neediest partition -> a piece of its job (BlockingPool) -> the next piece ...
//              ^                          | some segments are rewritten
//              |                          +-> Partition::SwapIn -> the next piece
//              +--------------------------- done, or it cannot be: others go on
//
// Followers of an older version would treat compacted logs as damaged. So no log is compacted until
// all nodes support compaction; the broker asks the controller to make sure of that.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/timer.h"
#include "storage/compaction.h"

namespace quorate {

struct CompactorOptions {
  int threads = 1;                // log.cleaner.threads: jobs at a time; 0: nothing is compacted
  int64_t key_bytes = 128 << 20;  // log.cleaner.dedupe.buffer.size, of all jobs together
  double key_load = 0.9;          // log.cleaner.io.buffer.load.factor
  // log.cleaner.io.max.bytes.per.second, read of all jobs together.
  double bytes_per_second = std::numeric_limits<double>::max();
  Micros pause = std::chrono::seconds(15);  // log.cleaner.backoff.ms

  bool operator==(const CompactorOptions&) const = default;
};

// What a broker's compactor has done since its start.
struct CompactionStats {
  int64_t jobs = 0;  // that were completed
  int64_t bytes_read = 0;
  int64_t bytes_written = 0;
  int64_t failures = 0;
};

class Compactor {
 public:
  // `env` outlives the compactor. `allowed` returns true if all nodes of the cluster can follow
  // compacted logs. If not, it asks the controller for that.
  Compactor(const PartitionEnv& env, const CompactorOptions& options,
            std::function<bool()> allowed);

  // Call it once there are partitions, and after SetOptions. No effect if the compactor has
  // started.
  void Start();
  // Call Start afterwards. Running jobs continue with their memory.
  void SetOptions(const CompactorOptions& options);
  // Running jobs have no effect from now on.
  void Stop();

  const CompactionStats& stats() const { return stats_; }
  // Number of partitions whose last compaction failed.
  size_t troubled_count() const { return troubles_.size(); }

 private:
  struct Work {
    PartitionRef partition;
    LogName name;
    LogDirectory* directory = nullptr;
    std::shared_ptr<CompactionJob> job;
    MonoTime began;
  };
  struct Trouble {
    Micros pause{0};
    MonoTime until;
  };

  void SizeKeys();
  void OnTick();
  // Checks some partitions from `from` on, and posts a task for the rest.
  void Look(TopicPartition from);
  // Begins as many jobs as are allowed. Those on a disk that hangs do not count.
  void BeginJobs();
  // The partition that needs a compaction most, if it still needs one.
  Partition* TakeNeediest();
  void Run(const std::shared_ptr<Work>& work);
  void OnPiece(const std::shared_ptr<Work>& work,
               const absl::StatusOr<CompactionJob::Outcome>& outcome);
  // Runs the job after the pause that bytes_per_second requires.
  void RunLater(const std::shared_ptr<Work>& work);
  void OnDone(const std::shared_ptr<Work>& work);
  void OnFailed(const std::shared_ptr<Work>& work, const absl::Status& why);
  void End(const std::shared_ptr<Work>& work);

  const PartitionEnv& env_;
  const std::function<bool()> allowed_;
  CompactorOptions options_;
  KeyTableOptions keys_;
  Timer timer_;
  bool stopped_ = false;
  std::map<std::string, const LogDirectory*> at_work_;  // by the name of the log
  std::vector<std::pair<double, TopicPartition>> due_;  // found by the last look; the neediest last
  std::map<TopicPartition, Trouble> troubles_;
  MonoTime paid_until_;  // until then the rate allows no more reads
  CompactionStats stats_;
  Guard guard_;
};

}  // namespace quorate
