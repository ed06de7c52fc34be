// metadata/disks.h
//
// What brokers have told about their log directories: how much space these have, and which of them
// shall get no new replicas. Entries of a flat kind (kinds.h), one for each broker that has several
// directories or a cordoned one.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

// Without disks if the broker has told nothing.
pb::DisksRecord DisksOf(const MetadataImage& image, NodeId broker);
// nullptr if `disks` does not have this directory.
const pb::DisksRecord::Disk* FindDisk(const pb::DisksRecord& disks, const Uuid& directory);

// True if every log directory of the broker that works is cordoned.
bool IsCordoned(const MetadataImage& image, NodeId broker);
// False if the broker is cordoned or drained.
bool TakesReplicas(const MetadataImage& image, NodeId broker);

// A log directory with logs of a deleted topic that can be restored.
struct KeptOnDisk {
  std::string topic;
  WallMillis kept_until = 0;
  NodeId broker = kNoNode;
  std::string path;
};
std::vector<KeptOnDisk> DeletedTopicsOnCordonedDisks(const MetadataImage& image);

}  // namespace quorate
