// broker/replica/log_dirs/seen_deletions.h
//
// SeenDeletions remembers the topics whose deletion this broker has read in the metadata log while
// it could not remove their logs: before it had caught up, or while a log directory was offline. A
// topic that is only missing from the metadata may have been lost instead, and its logs are
// quarantined.
//
// Pure.
#pragma once

#include <cstdint>
#include <set>

#include "base/uuid.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Beyond kMaxTopics deletions are not remembered, so those logs are quarantined.
class SeenDeletions {
 public:
  static constexpr size_t kMaxTopics = 100'000;

  // `delta` leads to `image`. A rescue may forget topics, or undo their deletion.
  void Follow(const MetadataImage& image, const MetadataDelta& delta, bool remembers);
  // A log of `topic` was to be removed, but its directory is offline.
  void NoteUnremoved(const Uuid& topic) {
    if (topics_.size() < kMaxTopics) topics_.insert(topic);
  }
  // Those that neither exist in `image` nor can be restored.
  std::set<Uuid> Permanent(const MetadataImage& image) const;

 private:
  std::set<Uuid> topics_;
  int32_t rescues_ = 0;
};

}  // namespace quorate
