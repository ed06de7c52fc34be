// node/rescue/rejoin.h
//
// After the metadata has forked (raft/fork/fork_detector.h), a stopped node gives up its history.
// It quarantines all its logs, and then starts like a node with new disks.
//
// No log stays in place, because the two histories can have different records at equal leader
// epochs and offsets, which replication would not notice.
//
// All calls BLOCK.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/random.h"
#include "node/config/server_config.h"

namespace quorate {

struct RejoinPlan {
  std::string metadata_directory;
  std::set<NodeId> forked;        // the nodes that have stopped; not empty
  std::vector<std::string> logs;  // the paths of the partition logs to quarantine
  // Partitions ("orders/3") all of whose replicas are on this node's side of the fork.
  std::vector<std::string> without_other_replica;
};

// Only reads. ERRORS: kFailedPrecondition if the node knows of no fork; as FindMetadataPlace,
// CheckDirectories and MetadataPast.
absl::StatusOr<RejoinPlan> PlanRejoin(FileSystem& files, const ServerConfig& config);

// Renames each log to <name>.forked.<number>.stray, which a broker never reinstates. After a crash
// the node is either still forked, and a new plan does the rest, or ready to start.
// DURABLE: when OK. ERRORS: kFailedPrecondition if the node runs; as FileSystem.
absl::Status Rejoin(FileSystem& files, const ServerConfig& config, const RejoinPlan& plan,
                    Random& random);

}  // namespace quorate
