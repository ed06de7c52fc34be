#include "broker/replica/replica_directories.h"

#include <glog/logging.h>

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

// `left_bytes`: as in DiskMove.
DirectoryOutline::Replica CopyOf(const Partition& partition, int64_t size, int64_t left_bytes) {
  const int64_t left = left_bytes < 0 ? size : std::min(left_bytes, size);
  const Log* const log = partition.log();
  const double records =
      left == 0 ? 0 : static_cast<double>(log->end_offset() - log->log_start_offset());
  const double share = left == 0 ? 0 : static_cast<double>(left) / static_cast<double>(size);
  return {partition.id(), partition.log_name().topic, size - left, /*is_copy=*/true,
          std::llround(std::ceil(records * share))};
}

}  // namespace

ReplicaDirectories::ReplicaDirectories(PartitionEnv* env, AssignedReplicas& replicas)
    : env_(env),
      replicas_(replicas),
      mover_(*env),
      returns_(
          {env,
           [this](const LogDirectory& directory) {
             return replicas_.is_settled() && !replicas_.HasRetiredIn(directory);
           },
           [this](const TopicPartition& id) { replicas_.Renew(id); },
           [this](const std::string& directory) { OnReturned(directory); },
           [this] { return env_->logs->remover().deletions().Permanent(replicas_.image()); }}) {}

bool ReplicaDirectories::WasLeftCleanly(const std::string& directory) const {
  const LogDirectory* const found = env_->logs->directories().ByPath(directory);
  return found != nullptr && found->is_clean();
}

size_t ReplicaDirectories::failed_count() const {
  return static_cast<size_t>(
      std::ranges::count_if(env_->logs->directories(), &LogDirectory::has_failed));
}

void ReplicaDirectories::Start(const std::set<std::string>& hanging) {
  mover_.Resume();
  for (const std::string& path : hanging)
    OnFailed(path, absl::UnavailableError("a write has hung or failed during the start"));
  for (const auto& directory : env_->logs->directories()) {
    if (!directory->awaits_replay()) continue;
    OnFailed(directory->path(), directory->replay_failure());
    returns_.Begin(directory.get());
  }
}

void ReplicaDirectories::OnFailed(const std::string& directory, const absl::Status& why) {
  std::vector<Partition*> lost;
  for (const auto& [id, partition] : replicas_.all()) {
    // One that is still being opened does not know its directory.
    const LogDirectory* const disk = partition->handle().directory() != nullptr
                                         ? partition->handle().directory()
                                         : env_->logs->DirectoryOf(partition->log_name());
    const bool waits = partition->directory().empty() && disk != nullptr && !disk->hangs();
    if (disk != nullptr && disk->path() == directory && !waits) lost.push_back(partition.get());
  }
  for (Partition* const partition : lost) partition->lifecycle().GoOffline(why);
  if (env_->on_directory_failed) env_->on_directory_failed(directory, why);
}

void ReplicaDirectories::OnHangs(const std::string& directory, const absl::Status& why) {
  LogDirectory* const found = env_->logs->directories().ByPath(directory);
  QCHECK(found != nullptr);
  returns_.Cancel(found);
  found->Hang(why);
  replicas_.OnDirectoryHangs(why);
}

void ReplicaDirectories::OnResponds(const std::string& directory) {
  LogDirectory* const found = env_->logs->directories().ByPath(directory);
  QCHECK(found != nullptr);
  if (!replicas_.is_stopping()) returns_.Begin(found);
}

void ReplicaDirectories::OnReturned(const std::string& directory) {
  replicas_.SetAsideUnassigned();
  mover_.OnDirectoryReturned();
  if (env_->on_directory_returned) env_->on_directory_returned(directory);
}

void ReplicaDirectories::SetStalled(std::vector<Uuid> ids) {
  const bool has_changed = ids != env_->logs->directories().stalled();
  env_->logs->directories().SetStalled(std::move(ids));
  GiveUpBlockingDirectories();
  if (!has_changed) return;
  // A high watermark may be waiting for a replica that can no longer join.
  for (const auto& [id, partition] : replicas_.all()) partition->leader().AdvanceHighWatermark();
}

void ReplicaDirectories::GiveUpBlockingDirectories() {
  const LogDirectories& directories = env_->logs->directories();
  if (directories.stalled().empty()) return;
  for (const auto& [id, partition] : replicas_.all()) {
    if (!partition->Is<replica::Opening>()) continue;
    LogDirectory* old = env_->logs->DirectoryOf(partition->log_name());
    if (old == nullptr)
      old = env_->logs->remover().DirectoryLeft(partition->log_name().DirectoryName());
    const LogDirectory* const wanted =
        directories.ById(partition->metadata().DirectoryOf(env_->broker));
    if (old == nullptr || old->has_failed() || !directories.IsStalled(old->path()) ||
        wanted == nullptr || directories.IsStalled(wanted->path()))
      continue;
    OnHangs(old->path(),
            absl::UnavailableError("it is stalled, and " + partition->log_name().DirectoryName() +
                                   " waits for it to give up that name"));
    return OnResponds(old->path());  // It returns once its jobs have ended.
  }
}

void ReplicaDirectories::Describe(const std::optional<std::set<TopicPartition>>& wanted,
                                  ReplicaApi::DirectoriesDone done) {
  std::vector<DirectoryOutline> outlines;
  for (const auto& directory : env_->logs->directories()) {
    const std::string& path = directory->path();
    outlines.push_back({.path = path,
                        .failed = env_->logs->directories().HasFailed(path),
                        .id = env_->logs->directories().IdOf(path),
                        .cordoned = env_->logs->directories().IsCordoned(path)});
  }
  mover_.TakeWishes();
  const auto add = [this, &outlines](const Partition& partition) {
    const DiskMove* const move = mover_.Find(partition.id());
    const int64_t size = partition.log() == nullptr ? 0 : partition.log()->size_bytes();
    for (DirectoryOutline& outline : outlines) {
      if (outline.failed) continue;
      if (outline.path == partition.directory()) {
        outline.replicas.push_back({partition.id(), partition.log_name().topic, size});
      } else if (move != nullptr && outline.path == move->to) {
        outline.replicas.push_back(CopyOf(partition, size, move->left_bytes));
      }
    }
  };
  if (wanted) {
    for (const TopicPartition& id : *wanted) {
      if (const Partition* const partition = replicas_.Find(id)) add(*partition);
    }
  } else {
    for (const auto& [id, partition] : replicas_.all()) add(*partition);
  }
  DescribeSpace(std::move(outlines), 0, std::move(done));
}

void ReplicaDirectories::DescribeSpace(std::vector<DirectoryOutline> outlines, size_t index,
                                       ReplicaApi::DirectoriesDone done) {
  while (index < outlines.size() && (outlines[index].failed || !env_->disk_bytes)) ++index;
  if (index == outlines.size()) return done(std::move(outlines));
  const std::string path = outlines[index].path;
  env_->logs->directories().ByPath(path)->Submit(
      DiskJob::kCommon,
      [path, disk_bytes = env_->disk_bytes, nearly_full = env_->nearly_full] {
        return std::tuple_cat(disk_bytes(path), std::tuple(nearly_full && nearly_full(path)));
      },
      [this, outlines = std::move(outlines), index,
       done = std::move(done)](const auto& space) mutable {
        DirectoryOutline& outline = outlines[index];
        if (space.ok())
          std::tie(outline.total_bytes, outline.usable_bytes, outline.nearly_full) = *space;
        DescribeSpace(std::move(outlines), index + 1, std::move(done));
      });
}

bool ReplicaDirectories::IsOutdated(const std::string& directory) {
  if (!outdated_) {
    outdated_.emplace();
    for (const auto& [id, partition] : replicas_.all()) {
      if (HasWrongDisk(env_->broker, partition->metadata().recovery) &&
          outdated_->insert(partition->directory()).second) {
        LOG(WARNING) << "no replica moves from or to " << partition->directory()
                     << ": it is an old or incomplete copy, and partitions wait for the right disk";
      }
    }
  }
  return outdated_->contains(directory);
}

absl::Status ReplicaDirectories::Move(const TopicPartition& id, const std::string& directory) {
  using kafka::KafkaError;
  using kafka::KafkaStatus;
  if (env_->logs->directories().IdOf(directory).is_zero())
    return KafkaStatus(KafkaError::kLogDirNotFound);
  const Partition* const partition = replicas_.Find(id);
  if (env_->logs->directories().HasFailed(directory) ||
      env_->logs->directories().IsStalled(directory) || env_->logs->restorable().Has(id) ||
      (partition != nullptr && partition->Is<replica::Offline>())) {
    return KafkaStatus(KafkaError::kKafkaStorageError);
  }
  if (replicas_.image().FindPartition(id) == nullptr) {
    return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
  }
  if (partition == nullptr || partition->directory() != directory) {
    if (env_->logs->directories().IsCordoned(directory))
      return KafkaStatus(KafkaError::kInvalidReplicaAssignment);
    if (IsOutdated(directory) || (partition != nullptr && IsOutdated(partition->directory()))) {
      return KafkaStatus(KafkaError::kKafkaStorageError);
    }
    if (FeatureLevel(replicas_.image(), kMetadataLevelFeature, 0) < kDisksLevel) {
      return KafkaStatus(KafkaError::kUnsupportedVersion);
    }
  }
  mover_.Ask(id, directory);
  return partition == nullptr ? KafkaStatus(KafkaError::kReplicaNotAvailable) : absl::OkStatus();
}

}  // namespace quorate
