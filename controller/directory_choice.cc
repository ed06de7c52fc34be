#include "controller/directory_choice.h"

#include "metadata/features.h"
#include "metadata/kinds.h"

namespace quorate {

bool KnowsDirectories(const MetadataImage& image) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= kDirectoriesLevel;
}

std::vector<Uuid> DirectoryChoice::For(const MetadataImage& image, const ReplicaList& replicas) {
  std::vector<Uuid> directories;
  if (!KnowsDirectories(image)) return directories;
  for (const NodeId id : replicas) {
    const BrokerImage* const broker = image.FindBroker(id);
    directories.push_back(broker == nullptr ? Uuid() : Choose(*broker));
  }
  return directories;
}

Uuid DirectoryChoice::Choose(const BrokerImage& broker) {
  const Uuid* best = nullptr;
  int64_t fewest = 0;
  for (const Uuid& directory : broker.log_directories) {
    if (broker.HasFailed(directory)) continue;
    const auto chosen = chosen_.find(directory);
    const int64_t count =
        lookup_.ReplicasIn(directory) + (chosen == chosen_.end() ? 0 : chosen->second);
    if (best != nullptr && count >= fewest) continue;
    best = &directory;
    fewest = count;
  }
  if (best == nullptr) return {};
  ++chosen_[*best];
  return *best;
}

}  // namespace quorate
