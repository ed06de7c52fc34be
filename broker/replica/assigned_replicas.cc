#include "broker/replica/assigned_replicas.h"

#include <glog/logging.h>

#include <algorithm>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/quarantine_rules.h"
#include "broker/replica/partition/partition_directory.h"
#include "broker/replica/replica_manager.h"
#include "metadata/deleted_topics.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

// Partitions of a delta that one task applies.
constexpr size_t kPartitionsPerSlice = 2000;
// How often a partition that has left is checked while its log is with a disk that hangs.
constexpr Micros kHungLogCheck = std::chrono::seconds(1);

}  // namespace

AssignedReplicas::AssignedReplicas(PartitionEnv* env, const ReplicaManagerOptions& options,
                                   std::function<void()> on_first_image)
    : env_(env), options_(options), on_first_image_(std::move(on_first_image)) {}

bool AssignedReplicas::HasRetiredIn(const LogDirectory& directory) const {
  return std::ranges::any_of(retired_, [&directory](const auto& one) {
    return one->handle().directory() == &directory && !one->handle().is_idle();
  });
}

bool AssignedReplicas::IsAssigned(const TopicPartition& id) const {
  const PartitionState* const state = image_->FindPartition(id);
  return state != nullptr && Contains(state->replicas, options_.broker);
}

absl::Status AssignedReplicas::Missing(const TopicPartition& id, LeaderHint* hint) const {
  const TopicImage* const topic = image_->FindTopic(id.topic_id);
  if (topic == nullptr) return KafkaStatus(KafkaError::kUnknownTopicId);
  const PartitionState* const state = topic->FindPartition(id.partition);
  if (state == nullptr) return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
  if (hint != nullptr) *hint = LeaderHint{state->leader, state->leader_epoch};
  return KafkaStatus(KafkaError::kNotLeaderOrFollower);
}

std::vector<TopicPartition> AssignedReplicas::Leaderships() const {
  std::vector<TopicPartition> led;
  for (const auto& [id, partition] : all()) {
    if (partition->metadata().leader == options_.broker) led.push_back(id);
  }
  return led;
}

// A delta that is being applied.
struct AssignedReplicas::Applying {
  ImagePtr previous;
  std::vector<TopicPartition> partitions;  // those of deleted topics first
  size_t deleted = 0;
  size_t next = 0;
  std::vector<NodeId> brokers;
  bool reports_directories = false;
  Task done;
};

void AssignedReplicas::Apply(ImagePtr image, const MetadataDelta& delta, Task done) {
  env_->loop->AssertOnLoop();
  if (is_stopping()) return done();
  QCHECK(!is_applying_);
  is_applying_ = true;
  QCHECK_LE(image_->index(), image->index());
  const ImagePtr previous = std::exchange(image_, std::move(image));
  latest_config_.reset();
  if (!first_image_applied_ || TouchesDeletedTopics(delta)) {
    std::set<Uuid> deleted;
    for (const auto& topic : DeletedTopics(*image_))
      deleted.insert(Uuid::FromBytes(topic.topic_id()));
    env_->logs->restorable().SetDeletedTopics(std::move(deleted),
                                              QuarantineRuleForKeptLogs(*previous, *image_));
  }
  if (!first_image_applied_ || RescuesBefore(image_->index()) > RescuesBefore(previous->index()))
    env_->logs->remover().PurgeDeletedTopics(*image_);
  if (!first_image_applied_) env_->logs->remover().KeepRenamed(*image_);
  const auto level = FeatureLevel(*image_, kMetadataLevelFeature, 0);
  const bool knew = std::exchange(env_->directories_known, level >= kDirectoriesLevel);
  env_->candidates_known = level >= kCandidatesLevel;
  env_->may_use_wal = level >= kWalLevel;
  env_->throttles->move_speed.Follow(*image_, delta);
  env_->throttles->moves.SetRate(env_->throttles->move_speed.share());
  const auto applying = std::make_shared<Applying>();
  for (const Uuid& topic : delta.topics_deleted) {
    for (auto it = all().lower_bound({topic, PartitionIndex(0)});
         it != all().end() && it->first.topic_id == topic; ++it) {
      applying->partitions.push_back(it->first);
    }
    env_->traffic.Forget(topic);
  }
  applying->deleted = applying->partitions.size();
  applying->partitions.insert(applying->partitions.end(), delta.partitions.begin(),
                              delta.partitions.end());
  applying->previous = previous;
  applying->brokers.assign(delta.brokers.begin(), delta.brokers.end());
  applying->reports_directories = !knew && env_->directories_known;
  applying->done = std::move(done);
  ApplyConfigs(delta);
  ApplySlice(applying);
}

void AssignedReplicas::ApplySlice(const std::shared_ptr<Applying>& applying) {
  const size_t slice = BUGGIFY("broker.apply_in_small_slices", 0.5) ? 2 : kPartitionsPerSlice;
  const size_t end = std::min(applying->next + slice, applying->partitions.size());
  for (size_t& i = applying->next; i < end && !is_stopping(); ++i) {
    if (i < applying->deleted) {
      Drop(applying->partitions[i], *applying->previous);
    } else {
      ApplyPartition(applying->partitions[i], *applying->previous);
    }
  }
  if (!is_stopping() && end < applying->partitions.size()) {
    return env_->loop->Post(guard_.Wrap([this, applying] { ApplySlice(applying); }));
  }
  if (!is_stopping()) FinishApplying(*applying);
  is_applying_ = false;
  applying->done();
}

void AssignedReplicas::FinishApplying(const Applying& applying) {
  // The first image holds this broker's registration: what it does not assign was taken away.
  if (!std::exchange(first_image_applied_, true)) {
    SetAsideUnassigned();
    on_first_image_();
    LOG(INFO) << "this broker has " << all().size() << " partitions";
  }
  if (applying.reports_directories) {
    for (const auto& [id, partition] : all())
      partition->lifecycle().Apply(*image_->FindPartition(id));
  }
  for (const NodeId broker : applying.brokers) env_->fetchers->OnBrokerChanged(broker);
}

void AssignedReplicas::SetAsideUnassigned() {
  env_->logs->remover().PurgeDeletedTopics(*image_);
  const auto is_assigned = [this](const std::string& directory_name) {
    const auto key = ParsePartitionDirectory(directory_name);
    const TopicImage* const topic = key ? image_->FindTopicByName(key->first) : nullptr;
    return topic != nullptr && IsAssigned({topic->id, key->second});
  };
  env_->logs->remover().SetAsideUnassigned(
      is_assigned, [this](const std::string& name, PartitionIndex index, LeaderEpoch log_epoch) {
        const TopicImage* const topic = image_->FindTopicByName(name);
        const PartitionState* const state =
            topic == nullptr ? nullptr : topic->FindPartition(index);
        if (topic != nullptr && MUTANT("delete-unassigned-logs")) return topic->id;
        return MustQuarantineAtStart(state, *image_, log_epoch) ? Uuid() : topic->id;
      });
}

void AssignedReplicas::ApplyConfigs(const MetadataDelta& delta) {
  std::set<Uuid> topics;
  bool all_topics = false;
  for (const ConfigResource& resource : delta.configs) {
    if (resource.type == ConfigResourceType::kTopic) {
      const TopicImage* const topic = image_->FindTopicByName(resource.name);
      if (topic != nullptr) topics.insert(topic->id);
    } else if (resource.type == ConfigResourceType::kBroker) {
      all_topics = true;  // a broker's dynamic configs, or the cluster's
    }
  }
  if (all_topics) {
    for (const auto& [id, partition] : all()) topics.insert(id.topic_id);
  }
  for (const Uuid& id : topics) {
    const TopicImage* const topic = image_->FindTopic(id);
    if (topic == nullptr) continue;
    for (auto it = all().lower_bound({id, PartitionIndex(0)});
         it != all().end() && it->first.topic_id == id; ++it) {
      it->second->UpdateConfig(ConfigOf(*topic));
    }
  }
}

const ReplicaConfig& AssignedReplicas::ConfigOf(const TopicImage& topic) {
  if (!latest_config_ || latest_config_->first != topic.id) {
    latest_config_ = {
        topic.id, ResolveReplicaConfig(*image_, topic.name, options_.broker, options_.static_config,
                                       options_.preallocate_bytes)};
    latest_config_->second.log.producer_id_expiration_ms = options_.producer_id_expiration_ms;
  }
  return latest_config_->second;
}

void AssignedReplicas::ApplyPartition(const TopicPartition& id, const MetadataImage& previous) {
  if (!IsAssigned(id)) return Drop(id, previous);
  const TopicImage* const topic = image_->FindTopic(id.topic_id);
  const PartitionState* const state = topic->FindPartition(id.partition);
  const bool is_new = Find(id) == nullptr;
  if (is_new) {
    const LogName name{topic->name, id.partition, id.topic_id};
    partitions_.Put(
        std::make_unique<Partition>(env_, name, ConfigOf(*topic), !first_image_applied_));
  }
  Partition* const partition = Find(id);
  partition->lifecycle().Apply(*state);  // it says in which log directory the replica is
  if (is_new) Open(partition);
}

void AssignedReplicas::Open(Partition* partition) {
  departures_.WhenFree(partition->log_name(),
                       partition->guard().Wrap([partition] { partition->lifecycle().Open(); }));
}

void AssignedReplicas::Drop(const TopicPartition& id, const MetadataImage& previous) {
  std::unique_ptr<Partition> partition = partitions_.Take(id);
  if (partition == nullptr) return;
  const Log* const log = partition->log();
  const LeaderEpoch log_epoch =
      log == nullptr ? kNoLeaderEpoch : log->latest_epoch().value_or(kNoLeaderEpoch);
  if (MustQuarantineReplica(options_.broker, id, partition->metadata(), previous, *image_,
                            log_epoch) &&
      !MUTANT("delete-unassigned-logs")) {
    to_quarantine_.insert(id);
  }
  departures_.Begin(partition->log_name());
  Retire(std::move(partition));
}

void AssignedReplicas::Retire(std::unique_ptr<Partition> partition) {
  const auto retired = retired_.insert(retired_.end(), std::move(partition));
  (*retired)->lifecycle().Leave(
      [this, retired](std::unique_ptr<Log> log) { OnRetired(retired, std::move(log)); });
}

void AssignedReplicas::DestroySoon(Retired::iterator retired) {
  // Its last tasks come first: the cancelled turns, and the fetches that it has woken.
  env_->loop->Post(guard_.Wrap([this, retired] {
    if ((*retired)->handle().is_idle()) {
      retired_.erase(retired);
    } else {
      env_->loop->RunAfter(kHungLogCheck, guard_.Wrap([this, retired] { DestroySoon(retired); }));
    }
  }));
}

void AssignedReplicas::OnRetired(Retired::iterator retired, std::unique_ptr<Log> log) {
  Partition* const partition = retired->get();
  DestroySoon(retired);
  if (is_stopping()) {
    if (log != nullptr) {
      stop_->logs.push_back({partition->log_name(), std::move(log), partition->high_watermark()});
    }
    departures_.End(partition->log_name());
    return FinishStop();
  }
  const bool must_quarantine = to_quarantine_.erase(partition->id()) > 0;
  // The log may be needed again if its topic can be restored, or already is.
  if (IsAssigned(partition->id()) ||
      env_->logs->restorable().deleted_topics()->contains(partition->id().topic_id)) {
    env_->logs->remover().Keep(partition->log_name(), std::move(log), partition->high_watermark());
  } else if (must_quarantine) {
    env_->logs->remover().SetAside(partition->log_name(), std::move(log));
  } else {
    env_->logs->remover().Remove(partition->log_name(), std::move(log));
  }
  departures_.End(partition->log_name());
}

void AssignedReplicas::Renew(const TopicPartition& id) {
  const auto retired = retired_.insert(retired_.end(), partitions_.Take(id));
  const Partition& failed = **retired;
  QCHECK(failed.Is<replica::Leaving>());
  DestroySoon(retired);
  partitions_.Put(std::make_unique<Partition>(env_, failed.log_name(), failed.config(),
                                              /*found_at_start=*/true));
  Find(id)->lifecycle().Apply(*image_->FindPartition(id));
  Open(Find(id));
}

void AssignedReplicas::Stop(bool clean, Task done) {
  QCHECK(!is_stopping());
  stop_ = Stopping{clean, std::move(done)};
  env_->purgatory->AnswerAll();
  auto partitions = partitions_.TakeAll();
  // All are noted before the first retires, so that the stop ends once and last.
  for (const auto& [id, partition] : partitions) departures_.Begin(partition->log_name());
  for (auto& [id, partition] : partitions) Retire(std::move(partition));
  if (partitions.empty()) FinishStop();
}

void AssignedReplicas::FinishStop() {
  if (!departures_.empty() || !stop_->done) return;
  env_->logs->CloseAll(std::exchange(stop_->logs, {}), stop_->is_clean,
                       env_->fetchers->broker_epoch(), std::exchange(stop_->done, nullptr));
}

}  // namespace quorate
