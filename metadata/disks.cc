#include "metadata/disks.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "metadata/deleted_topics.h"
#include "metadata/drains.h"
#include "metadata/kinds.h"

namespace quorate {

pb::DisksRecord DisksOf(const MetadataImage& image, NodeId broker) {
  const auto entry = FindEntry(image, pb::MetadataRecord::kDisks, std::to_string(broker.value()));
  return entry ? entry->disks() : pb::DisksRecord();
}

const pb::DisksRecord::Disk* FindDisk(const pb::DisksRecord& disks, const Uuid& directory) {
  const std::string id = directory.ToBytes();
  for (const pb::DisksRecord::Disk& disk : disks.disks()) {
    if (disk.id() == id) return &disk;
  }
  return nullptr;
}

bool IsCordoned(const MetadataImage& image, NodeId id) {
  const BrokerImage* const broker = image.FindBroker(id);
  const pb::DisksRecord disks = DisksOf(image, id);
  if (broker == nullptr || disks.disks().empty()) return false;
  const auto is_closed = [&](const Uuid& directory) {
    const pb::DisksRecord::Disk* const disk = FindDisk(disks, directory);
    return broker->HasFailed(directory) || (disk != nullptr && disk->cordoned());
  };
  return std::all_of(broker->log_directories.begin(), broker->log_directories.end(), is_closed);
}

bool TakesReplicas(const MetadataImage& image, NodeId broker) {
  return !IsDrained(image, broker) && !IsCordoned(image, broker);
}

std::vector<KeptOnDisk> DeletedTopicsOnCordonedDisks(const MetadataImage& image) {
  std::vector<KeptOnDisk> found;
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(image)) {
    std::set<std::pair<NodeId, Uuid>> places;
    for (const auto& partition : topic.partitions()) {
      for (int i = 0; i < std::min(partition.replicas_size(), partition.directories_size()); ++i) {
        if (partition.directories(i).size() == 16)
          places.emplace(NodeId(partition.replicas(i)), Uuid::FromBytes(partition.directories(i)));
      }
    }
    for (const auto& [broker, directory] : places) {
      const pb::DisksRecord disks = DisksOf(image, broker);
      const pb::DisksRecord::Disk* const disk = FindDisk(disks, directory);
      if (disk != nullptr && disk->cordoned())
        found.push_back({topic.name(), topic.kept_until_ms(), broker, disk->path()});
    }
  }
  return found;
}

}  // namespace quorate
