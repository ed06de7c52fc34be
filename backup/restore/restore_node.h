// backup/restore/restore_node.h
//
// Fills the empty directories of one node.
//
//   mark each directory -> replicas -> checkpoints -> metadata snapshot -> meta.properties ->
//   unmark
//
// No node starts on a marked directory, and another restore empties it.
//
// Calls BLOCK.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/restore/restore_plan.h"
#include "node/disk_report.h"
#include "node/node_directory.h"

namespace quorate {

// One node of the new cluster.
struct RestoreTarget {
  FormatOptions format;                      // with its metadata_directory
  std::vector<std::string> log_directories;  // may include that one
  DiskSpaceOf disk_space = nullptr;          // may be empty
  BlockingPool* pool = nullptr;              // may be null
};

// What the node got, or would get in a dry run.
struct RestoredNode {
  int64_t replicas = 0;
  int64_t bytes = 0;
};

// DURABLE: when OK. ERRORS: before any change, kFailedPrecondition for a directory that is in use
// or not empty, and kResourceExhausted; later as RestoreReplica, after which what it wrote is
// removed.
absl::StatusOr<RestoredNode> RestoreNode(FileSystem& files, const RestoreSource& source,
                                         const RestorePlan& plan, RestoreTarget target,
                                         Random& random);

}  // namespace quorate
