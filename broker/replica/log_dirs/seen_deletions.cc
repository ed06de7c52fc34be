#include "broker/replica/log_dirs/seen_deletions.h"

#include <utility>

#include "metadata/deleted_topics.h"

namespace quorate {

void SeenDeletions::Follow(const MetadataImage& image, const MetadataDelta& delta, bool remembers) {
  const int32_t rescues = RescuesBefore(image.index());
  if (std::exchange(rescues_, rescues) != rescues) return topics_.clear();
  if (remembers && topics_.size() < kMaxTopics)
    topics_.insert(delta.topics_deleted.begin(), delta.topics_deleted.end());
}

std::set<Uuid> SeenDeletions::Permanent(const MetadataImage& image) const {
  std::set<Uuid> permanent;
  for (const Uuid& id : topics_) {
    if (image.FindTopic(id) == nullptr && !IsDeletedTopic(image, id)) permanent.insert(id);
  }
  return permanent;
}

}  // namespace quorate
