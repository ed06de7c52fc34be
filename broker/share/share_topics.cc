#include "broker/share/share_topics.h"

#include <utility>

#include "metadata/deleted_topics.h"

namespace quorate {

void ShareTopics::Restore(const kafka::ShareGroupStatePartitionMetadataValue& stored) {
  topics_.clear();
  for (const auto& one : stored.initializing_topics) {
    topics_[one.topic_id].name = one.topic_name;
    topics_[one.topic_id].initializing.insert(one.partitions.begin(), one.partitions.end());
  }
  for (const auto& one : stored.initialized_topics) {
    topics_[one.topic_id].name = one.topic_name;
    topics_[one.topic_id].initialized.insert(one.partitions.begin(), one.partitions.end());
  }
  for (const auto& one : stored.deleting_topics) {
    topics_[one.topic_id].name = one.topic_name;
    topics_[one.topic_id].is_deleting = true;
  }
}

kafka::ShareGroupStatePartitionMetadataValue ShareTopics::StoredForm() const {
  kafka::ShareGroupStatePartitionMetadataValue stored;
  for (const auto& [id, topic] : topics_) {
    if (!topic.initializing.empty()) {
      stored.initializing_topics.push_back(
          {id, topic.name, {topic.initializing.begin(), topic.initializing.end()}});
    }
    if (!topic.initialized.empty()) {
      stored.initialized_topics.push_back(
          {id, topic.name, {topic.initialized.begin(), topic.initialized.end()}});
    }
    if (topic.is_deleting) stored.deleting_topics.push_back({id, topic.name});
  }
  return stored;
}

bool ShareTopics::Expect(const TopicImage& topic, int32_t partition) {
  Topic& known = topics_[topic.id];
  known.name = topic.name;
  return !known.initialized.contains(partition) && known.initializing.insert(partition).second;
}

bool ShareTopics::MarkInitialized(const TopicPartition& partition) {
  Topic& known = topics_.at(partition.topic_id);
  known.initializing.erase(partition.partition.value());
  return known.initialized.insert(partition.partition.value()).second;
}

bool ShareTopics::MarkDeleting(const Uuid& topic, const MetadataImage& image) {
  Topic& known = topics_.at(topic);
  // Kafka does not keep the partitions of such a topic.
  if (const TopicImage* found = image.FindTopic(topic)) {
    for (const auto& [index, state] : found->partitions) known.initializing.insert(index.value());
  }
  known.initializing.merge(known.initialized);
  known.initialized.clear();
  return !std::exchange(known.is_deleting, true);
}

bool ShareTopics::ForgetLost(const MetadataImage& image) {
  return std::erase_if(topics_, [&image](const auto& entry) {
           return image.FindTopic(entry.first) == nullptr && !IsDeletedTopic(image, entry.first);
         }) > 0;
}

bool ShareTopics::IsInitialized(const TopicPartition& partition) const {
  const auto found = topics_.find(partition.topic_id);
  return found != topics_.end() && found->second.initialized.contains(partition.partition.value());
}

PartitionSet ShareTopics::Assignable(const Uuid& topic) const {
  PartitionSet partitions;
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return partitions;
  for (const int32_t index : found->second.initialized)
    partitions.push_back({topic, PartitionIndex(index)});
  return partitions;
}

}  // namespace quorate
