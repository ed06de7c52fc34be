// broker/replica/replica_directories.h
//
// ReplicaDirectories connects the log directories of a broker with the replicas in them. It takes
// replicas offline when their directory fails or hangs, brings them back when it returns
// (DirectoryReturns), and moves them between directories (DiskMover).
//
// Thread-compatible: owned by the ReplicaManager.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/replica/assigned_replicas.h"
#include "broker/replica/log_dirs/directory_returns.h"
#include "broker/replica/log_dirs/disk_mover.h"
#include "broker/replica/replica_api.h"

namespace quorate {

// The log directories of one broker, named by their paths.
class ReplicaDirectories {
 public:
  // All arguments outlive this.
  ReplicaDirectories(PartitionEnv* env, AssignedReplicas& replicas);

  // Complete logs of deleted topics that can be restored, as the start found them; by topic.
  std::vector<TopicPartition> KeptAtStart() const { return env_->logs->restorable().All(); }
  // Whether the last process that used the directory stopped cleanly.
  bool WasLeftCleanly(const std::string& directory) const;
  bool HasFailed(const std::string& directory) const {
    return env_->logs->directories().HasFailed(directory);
  }
  // Whether it has failed by an error, and not only hangs or awaits its replay.
  bool IsLost(const std::string& directory) const {
    return HasFailed(directory) && !env_->logs->directories().ByPath(directory)->may_return();
  }
  size_t failed_count() const;

  // Resumes the moves of the last process, and reports the directories that were unusable at the
  // start. Call it once, when the partitions are known.
  void Start(const std::set<std::string>& hanging);
  void OnNewImage() { outdated_.reset(); }
  // Takes the replicas in the directory offline, and tells the broker.
  void OnFailed(const std::string& directory, const absl::Status& why);
  // An operation on the directory has not returned for too long, so the directory fails.
  void OnHangs(const std::string& directory, const absl::Status& why);
  // Its operations have ended, so it returns unless it has reported an error.
  void OnResponds(const std::string& directory);
  // Sets the stalled directories of all brokers. Their replicas join no ISR, and they get no more.
  void SetStalled(std::vector<Uuid> ids);

  // See ReplicaApi::DescribeDirectories and ReplicaApi::MoveToDirectory.
  void Describe(const std::optional<std::set<TopicPartition>>& wanted,
                ReplicaApi::DirectoriesDone done);
  absl::Status Move(const TopicPartition& id, const std::string& directory);

  DiskMover& mover() { return mover_; }
  DirectoryReturns& returns() { return returns_; }

 private:
  // Fills in the space of the directories from `index` on, and then calls `done`.
  void DescribeSpace(std::vector<DirectoryOutline> outlines, size_t index,
                     ReplicaApi::DirectoriesDone done);
  // Gives up a stalled directory early if a new replica on another disk waits for an old log to
  // leave it, since nothing else would fail that replica over.
  void GiveUpBlockingDirectories();
  void OnReturned(const std::string& directory);
  // True if partitions wait for the right disk in place of this directory.
  bool IsOutdated(const std::string& directory);

  PartitionEnv* const env_;
  AssignedReplicas& replicas_;
  std::optional<std::set<std::string>> outdated_;  // Computed at the first need in each image.
  DiskMover mover_;
  DirectoryReturns returns_;
};

}  // namespace quorate
