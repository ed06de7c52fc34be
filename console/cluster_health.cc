#include "console/cluster_health.h"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

void Add(const PartitionHealth& health, int sign, ClusterHealth::Counts* counts) {
  counts->partitions += sign;
  counts->offline += sign * static_cast<int>(health.offline);
  counts->under_min_isr += sign * static_cast<int>(health.under_min_isr);
  counts->at_min_isr += sign * static_cast<int>(health.at_min_isr);
  counts->under_replicated += sign * static_cast<int>(health.under_replicated);
}

}  // namespace

void ClusterHealth::Count(const PartitionState& partition, int32_t min_isr, int sign) {
  const PartitionHealth health = HealthOf(partition, min_isr);
  Add(health, sign, &all_);
  if (partition.leader == self_) Add(health, sign, &led_here_);
  if (!partition.move.empty()) {
    all_.moving += sign;
    if (partition.leader == self_) led_here_.moving += sign;
  }
  if (Contains(partition.replicas, self_)) replicas_here_ += sign;
}

void ClusterHealth::Judge(const TopicPartition& id, const PartitionState& partition, MonoTime now) {
  const PartitionHealth health = HealthOf(partition, min_isr_.at(id.topic_id));
  if (health.ok()) {
    troubled_.erase(id);
  } else {
    troubled_.try_emplace(id, Trouble{health, now}).first->second.health = health;
  }
}

void ClusterHealth::ForgetTopic(const Uuid& id) {
  const TopicImage* const topic = image_->FindTopic(id);
  if (topic == nullptr) return;
  for (const auto& [index, partition] : topic->partitions) {
    Count(partition, min_isr_.at(id), -1);
    troubled_.erase({id, index});
  }
  min_isr_.erase(id);
}

void ClusterHealth::FollowSettingsOf(const MetadataImage& next, const Uuid& topic, MonoTime now) {
  const TopicImage* const known = image_->FindTopic(topic);
  const auto min_isr = min_isr_.find(topic);
  if (known == nullptr || min_isr == min_isr_.end()) return;
  const int32_t before =
      std::exchange(min_isr->second, MinInsyncReplicas(next, known->name, static_broker_));
  if (before == min_isr->second) return;
  for (const auto& [index, partition] : known->partitions) {
    Count(partition, before, -1);
    Count(partition, min_isr->second, 1);
    Judge({topic, index}, partition, now);
  }
}

void ClusterHealth::FollowSettings(const MetadataImage& next, const MetadataDelta& delta,
                                   MonoTime now) {
  bool of_all = false;
  for (const ConfigResource& changed : delta.configs) {
    of_all = of_all || changed.type == ConfigResourceType::kBroker;
  }
  if (!delta.brokers.empty()) {
    int32_t smallest = INT32_MAX;
    for (const auto& [id, broker] : next.brokers()) {
      smallest = std::min(smallest, broker.min_insync_replicas);
    }
    of_all = std::exchange(smallest_min_isr_, smallest) != smallest || of_all;
  }
  if (of_all) {
    for (const auto& [id, topic] : next.topics()) FollowSettingsOf(next, id, now);
    return;
  }
  for (const ConfigResource& changed : delta.configs) {
    if (changed.type != ConfigResourceType::kTopic) continue;
    const TopicImage* const topic = next.FindTopicByName(changed.name);
    if (topic != nullptr) FollowSettingsOf(next, topic->id, now);
  }
}

void ClusterHealth::Follow(ImagePtr image, const MetadataDelta& delta, MonoTime now) {
  for (const Uuid& topic : delta.topics_deleted) ForgetTopic(topic);
  FollowSettings(*image, delta, now);
  const bool from_the_start = image_->index() == LogIndex(0);
  for (const TopicPartition& id : delta.partitions) {
    const TopicImage& topic = *image->FindTopic(id.topic_id);
    if (!min_isr_.contains(id.topic_id)) {
      min_isr_[id.topic_id] = MinInsyncReplicas(*image, topic.name, static_broker_);
    }
    const int32_t min_isr = min_isr_.at(id.topic_id);
    const PartitionState* const before = image_->FindPartition(id);
    if (before != nullptr) Count(*before, min_isr, -1);
    if (topic.FindPartition(id.partition) == nullptr) {
      troubled_.erase(id);
      continue;
    }
    const PartitionState& after = *topic.FindPartition(id.partition);
    Count(after, min_isr, 1);
    Judge(id, after, now);
    const bool is_new_leader = before == nullptr || before->leader_epoch != after.leader_epoch;
    if (after.leader_recovering && after.leader == self_ && is_new_leader && !from_the_start) {
      ++unclean_elections_;
    }
  }
  image_ = std::move(image);
}

}  // namespace quorate
