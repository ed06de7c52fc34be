// broker/replica/log_dirs/disk_mover.h
//
// DiskMover moves replicas between the log directories of this broker, one after the other. It has
// the pool copy a log while the log is in use. Once the copy has caught up, the controller is
// told, and the replica switches to the copy (disk_move.h). LogMover does the work on files.
//
// A requested move gets an empty folder on the new disk at once, so that it begins again after a
// restart. A move that fails, or whose new disk gets nearly full, is given up and logged.
//
// Thread-compatible: owned by the data loop. Files: broker/replica/FORMAT.md. Source: KIP-113.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "base/guard.h"
#include "broker/replica/follower/throttle.h"
#include "broker/replica/log_dirs/disk_move.h"
#include "broker/replica/partition/partition_env.h"
#include "broker/replica/timer.h"
#include "metadata/metadata_image.h"

namespace quorate {

class DiskMover {
 public:
  // `env` outlives this object. It has its loop now, and is filled before the first call.
  explicit DiskMover(const PartitionEnv& env) : env_(env), throttle_(env.loop), timer_(env.loop) {}

  // replica.alter.log.dirs.io.max.bytes.per.second
  void SetRate(int64_t rate) { throttle_.SetRate(rate); }

  // Goes on with the moves of the last process. Call it once, when the partitions are known.
  void Resume();
  // Discards the copies that were given up while a directory hung.
  void OnDirectoryReturned();
  // The replica shall be in `directory`. That replaces an earlier wish, so the directory in which
  // the replica is cancels a move. A replica that is not on this broker is awaited for an hour.
  // REQUIRES: `directory` is a log directory with an id.
  void Ask(const TopicPartition& partition, const std::string& directory);
  // Starts the moves whose logs have opened, so that Find knows them.
  void TakeWishes();
  // Nothing more is begun.
  void Stop() { stopped_ = true; }

  // nullptr if the replica does not move.
  const DiskMove* Find(const TopicPartition& partition) const;

 private:
  struct Entry {
    std::shared_ptr<DiskMove> move;
    PartitionRef partition;
  };
  // Begins or discards a copy.
  struct Chore {
    std::string to;
    std::string from;  // empty: no step of the copying can be running
    std::function<absl::Status()> run;
  };
  struct Wish {
    std::string directory;
    MonoTime until;
  };

  // Does what is due, unless the pool is at work for this object.
  void Advance();
  void AdvanceAfter(Micros pause) {
    timer_.RunAfter(pause, [this] { Advance(); });
  }
  // False if the wish has to wait.
  bool TakeWish(const TopicPartition& id, const std::string& directory);
  void RunChore();
  // Why the move cannot go on; OK if it can.
  absl::Status Obstacle(const TopicPartition& id, const Entry& entry) const;
  // Makes `current_` a move whose log can be copied; false if there is none.
  bool ChooseCurrent();
  void Copy(const TopicPartition& id, const Partition& partition);
  void OnCopied(const TopicPartition& id, const absl::Status& status, int64_t left_bytes);
  // Removes the entry, and unless `outcome` is OK the copy.
  void End(const TopicPartition& id, const absl::Status& outcome);
  // True if the metadata names `directory` for the replica.
  bool IsNamed(const TopicPartition& id, const std::string& directory) const;

  const PartitionEnv& env_;
  Throttle throttle_;
  Timer timer_;
  std::map<TopicPartition, Wish> wishes_;
  std::map<TopicPartition, Entry> moves_;
  std::optional<TopicPartition> current_;
  MonoTime caught_up_until_;     // then the current move returns to kCopying
  std::deque<Chore> chores_;     // for the pool, before the next step
  std::deque<Chore> postponed_;  // one of their directories hangs
  bool is_busy_ = false;         // the pool or the throttle will call
  bool stopped_ = false;
  Guard guard_;
};

}  // namespace quorate
