// node/disk_report.h
//
// What the partitions of this node take on its disks, read off the files: for people who have to
// make space.
//
// BLOCKS: a look at each file.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

class ReplicaManager;

struct DiskSpace {
  int64_t free_bytes = -1;  // for this process
  int64_t total_bytes = -1;
};
// Of the disk that a path lies on; -1 where that is not known.
using DiskSpaceOf = std::function<DiskSpace(const std::string& path)>;

// The nearest directory that exists, of `path` and those above it.
std::string ExistingAncestor(FileSystem& files, std::string path);

// Of the real disks.
DiskSpace RealDiskSpace(const std::string& path);

// Less than a tenth of the disk is left: what is not needed has to go. False where nothing is
// known.
bool IsNearlyFull(const DiskSpace& space);

// A directory that cannot be read is there without partitions. `space` may be empty.
// `below_percent`: see pb::DescribeDisks.
pb::Disks DescribeDisks(FileSystem* files, const std::vector<std::string>& directories,
                        const DiskSpaceOf& space, int32_t below_percent = 0);

// Fills in `unreadable` only. Does not block. REQUIRES: called on the loop of `replicas`.
pb::Disks DescribeUnreadableLogs(const ReplicaManager& replicas, NodeId self);

// Writes a small file in each directory, syncs it some times, and removes it.
pb::SyncTimes MeasureSyncs(FileSystem* files, const Clock& clock,
                           const std::vector<std::string>& directories);

}  // namespace quorate
