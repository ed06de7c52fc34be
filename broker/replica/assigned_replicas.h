// broker/replica/assigned_replicas.h
//
// AssignedReplicas keeps one Partition for each replica that the metadata image assigns to this
// broker. It creates them, passes changes on to them, and disposes of the logs of those that leave.
//
//   assigned --> Partition, opened once its directory name is free (Departures)
//   no longer assigned --> Leaving --> its log is removed, quarantined, or kept for a restore
//
// Thread-compatible: owned by the ReplicaManager.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/guard.h"
#include "broker/replica/log_dirs/departures.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/partition_table.h"
#include "metadata/metadata_delta.h"

namespace quorate {

struct ReplicaManagerOptions;

// The partitions of one broker, by the newest metadata image.
class AssignedReplicas {
 public:
  // `options` outlives this, and `env` is filled before the first call. `on_first_image` runs once
  // the partitions of the first image exist.
  AssignedReplicas(PartitionEnv* env, const ReplicaManagerOptions& options,
                   std::function<void()> on_first_image);

  const MetadataImage& image() const { return *image_; }
  const PartitionTable::Map& all() const { return partitions_.all(); }
  // Null if the partition is not on this broker.
  Partition* Find(const TopicPartition& id) const { return partitions_.Find(id); }
  // True if the image gives this broker a replica of the partition.
  bool IsAssigned(const TopicPartition& id) const;
  // The error for a request for a partition that is not on this broker.
  absl::Status Missing(const TopicPartition& id, LeaderHint* hint = nullptr) const;
  // The partitions that the metadata lets this broker lead.
  std::vector<TopicPartition> Leaderships() const;

  // Whether Apply has been called.
  bool has_image() const { return first_image_applied_ || is_applying_; }
  bool has_applied_image() const { return first_image_applied_; }
  // Whether all partitions have the metadata of one image.
  bool is_settled() const { return first_image_applied_ && !is_applying_; }
  // Whether a partition that has left still has a write or job in `directory`.
  bool HasRetiredIn(const LogDirectory& directory) const;
  bool is_stopping() const { return stop_.has_value(); }

  // See ReplicaManager::ApplyImage.
  void Apply(ImagePtr image, const MetadataDelta& delta, Task done);
  // Quarantines or removes the logs on the disks that the image does not assign to this broker.
  void SetAsideUnassigned();
  // Replaces a partition that has left by a new one, which tries to open the same log.
  void Renew(const TopicPartition& id);
  // A directory hangs, so the partitions that are leaving stop waiting for it.
  void OnDirectoryHangs(const absl::Status& why) {
    for (const auto& one : retired_) one->lifecycle().GoOffline(why);
  }
  // Makes all partitions leave, and then closes their logs. See ReplicaManager::Stop.
  void Stop(bool clean, Task done);

 private:
  struct Applying;
  using Retired = std::list<std::unique_ptr<Partition>>;
  struct Stopping {
    bool is_clean = false;
    Task done;  // Null once the logs are being closed.
    std::vector<LogToClose> logs = {};
  };

  void ApplySlice(const std::shared_ptr<Applying>& applying);
  void FinishApplying(const Applying& applying);
  void ApplyConfigs(const MetadataDelta& delta);
  void ApplyPartition(const TopicPartition& id, const MetadataImage& previous);
  // The configuration of `topic` in the newest image. Callers handle a topic's partitions one after
  // the other, so it is computed once for all of them.
  const ReplicaConfig& ConfigOf(const TopicImage& topic);
  void Open(Partition* partition);
  void Drop(const TopicPartition& id, const MetadataImage& previous);
  // REQUIRES: `partition` is among departures_.
  void Retire(std::unique_ptr<Partition> partition);
  void OnRetired(Retired::iterator retired, std::unique_ptr<Log> log);
  // Destroys the partition in a later task, once its log is idle.
  void DestroySoon(Retired::iterator retired);
  void FinishStop();

  PartitionEnv* const env_;
  const ReplicaManagerOptions& options_;
  const std::function<void()> on_first_image_;
  ImagePtr image_ = std::make_shared<const MetadataImage>();
  std::optional<std::pair<Uuid, ReplicaConfig>> latest_config_;  // by image_
  PartitionTable partitions_;
  Retired retired_;  // Leaving
  Departures departures_;
  // The departures whose logs are not removed (quarantine_rules.h).
  std::set<TopicPartition> to_quarantine_;
  bool first_image_applied_ = false;
  bool is_applying_ = false;
  std::optional<Stopping> stop_;
  Guard guard_;
};

}  // namespace quorate
