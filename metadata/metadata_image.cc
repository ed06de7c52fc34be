#include "metadata/metadata_image.h"

#include <algorithm>

#include "metadata/nodes_listener.h"

namespace quorate {

bool Contains(const ReplicaList& list, NodeId id) {
  return std::find(list.begin(), list.end(), id) != list.end();
}

const BrokerListener* BrokerImage::FindListener(std::string_view name) const {
  if (name == kNodesListener) return &replication_listener;
  for (const BrokerListener& listener : listeners) {
    if (listener.name == name) return &listener;
  }
  return nullptr;
}

std::vector<int32_t> NumbersOf(const ReplicaList& list) {
  std::vector<int32_t> numbers;
  numbers.reserve(list.size());
  for (const NodeId id : list) numbers.push_back(id.value());
  return numbers;
}

ReplicaList Without(const ReplicaList& list, NodeId id) { return Without(list, ReplicaList{id}); }

ReplicaList Without(const ReplicaList& list, const ReplicaList& ids) {
  ReplicaList out;
  for (NodeId member : list) {
    if (!Contains(ids, member)) out.push_back(member);
  }
  return out;
}

Uuid PartitionState::DirectoryOf(NodeId broker) const {
  const auto at = std::find(replicas.begin(), replicas.end(), broker);
  if (at == replicas.end() || directories.empty()) return {};
  return directories[static_cast<size_t>(at - replicas.begin())];
}

bool BrokerImage::HasFailed(const Uuid& directory) const {
  return std::find(failed_directories.begin(), failed_directories.end(), directory) !=
         failed_directories.end();
}

bool BrokerImage::HasDirectoryOf(const PartitionState& partition) const {
  const Uuid directory = partition.DirectoryOf(id);
  if (directory.is_zero()) return true;
  return !HasFailed(directory) && std::find(log_directories.begin(), log_directories.end(),
                                            directory) != log_directories.end();
}

bool MetadataImage::IsUnfenced(NodeId id) const {
  const BrokerImage* broker = FindBroker(id);
  return broker != nullptr && !broker->fenced;
}

const TopicImage* MetadataImage::FindTopicByName(std::string_view name) const {
  const Uuid* id = topic_ids_.Find(name);
  return id == nullptr ? nullptr : topics_.Find(*id);
}

const PartitionState* MetadataImage::FindPartition(const Uuid& topic_id,
                                                   PartitionIndex partition) const {
  const TopicImage* topic = FindTopic(topic_id);
  return topic == nullptr ? nullptr : topic->FindPartition(partition);
}

const ConfigMap* MetadataImage::FindConfigs(ConfigResourceType type, std::string_view name) const {
  return configs_.Find(ConfigResource{type, std::string(name)});
}

const std::string* MetadataImage::FindConfig(ConfigResourceType type, std::string_view name,
                                             std::string_view key) const {
  const ConfigMap* configs = FindConfigs(type, name);
  if (configs == nullptr) return nullptr;
  auto it = configs->find(key);
  return it == configs->end() ? nullptr : &it->second;
}

}  // namespace quorate
