// metadata/drains.h
//
// A broker that is drained is given no new replicas, until a person takes that back or removes the
// broker. It stays so across its restarts.
//
// Pure.
#pragma once

#include <string>

#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

inline bool IsDrained(const MetadataImage& image, NodeId broker) {
  return image.entries().contains(
      EntryKey{pb::MetadataRecord::kDrain, std::to_string(broker.value())});
}

}  // namespace quorate
