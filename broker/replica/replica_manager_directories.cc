// Log directories that stall, hang, fail and return. Part of ReplicaManager (replica_manager.h).
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/replica/replica_manager.h"

namespace quorate {

void ReplicaManager::OnLogFailed(Partition* partition, const absl::Status& why) {
  if (LogDirectory* const directory = logs_.directories().ByPath(partition->directory()))
    directory->Fail(why);
}

void ReplicaManager::OnDirectoryHangs(const std::string& directory, const absl::Status& why) {
  LogDirectory* const found = logs_.directories().ByPath(directory);
  QCHECK(found != nullptr);
  returns_.Cancel(found);
  found->Hang(why);
  for (const auto& partition : departures_.All()) partition->GoOffline(why);
}

void ReplicaManager::OnDirectoryFailed(const std::string& directory, const absl::Status& why) {
  std::vector<std::shared_ptr<Partition>> lost;
  for (const auto& [id, partition] : partitions_.all()) {
    // One that is still being opened does not know its directory.
    const LogDirectory* const disk = partition->seat().directory() != nullptr
                                         ? partition->seat().directory()
                                         : logs_.DirectoryOf(partition->log_name());
    const bool waits = partition->directory().empty() && disk != nullptr && !disk->hangs();
    if (disk != nullptr && disk->path() == directory && !waits) lost.push_back(partition);
  }
  for (const auto& partition : lost) {
    partition->GoOffline(why);
    // It may have put off a new state until the end of a write that hangs.
    const PartitionState* const state = image_->FindPartition(partition->id());
    if (state != nullptr && partition->seat().is_writing()) partition->Apply(*state);
  }
  if (env_.on_directory_failed) env_.on_directory_failed(directory, why);
}

size_t ReplicaManager::failed_directories() const {
  const std::vector<std::string>& all = options_.log_directories;
  return static_cast<size_t>(std::count_if(all.begin(), all.end(), [this](const std::string& path) {
    return logs_.directories().HasFailed(path);
  }));
}

void ReplicaManager::OnDirectoryResponds(const std::string& directory) {
  LogDirectory* const found = logs_.directories().ByPath(directory);
  QCHECK(found != nullptr);
  if (!stop_.has_begun) returns_.Begin(found);
}

DirectoryReturns::Env ReplicaManager::ReturnsEnv() {
  const auto renew = [this](const TopicPartition& id) {
    const Partition& failed = *partitions_.all().at(id);
    const auto renewed = std::make_shared<Partition>(shared_, failed.log_name(), failed.config(),
                                                     /*found_at_start=*/true);
    partitions_.Put(id, renewed);
    renewed->Apply(*image_->FindPartition(id));
    Open(renewed);
  };
  const auto on_returned = [this](const std::string& directory) {
    SetAsideUnassigned();
    mover_.OnDirectoryReturned(directory);
    if (env_.on_directory_returned) env_.on_directory_returned(directory);
  };
  return {shared_.get(), &partitions_.all(),
          [this] { return first_image_applied_ && !is_applying_; }, renew, on_returned};
}

void ReplicaManager::SetStalledDirectories(std::vector<Uuid> ids) {
  if (ids == logs_.directories().stalled()) return;
  logs_.directories().SetStalled(std::move(ids));
  // A high watermark may be waiting for a replica that can no longer join.
  for (const auto& [id, partition] : partitions_.all()) partition->leading().AdvanceHighWatermark();
}

}  // namespace quorate
