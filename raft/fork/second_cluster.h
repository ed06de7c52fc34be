// raft/fork/second_cluster.h
//
// A controller that began a cluster alone has settings that name no other node. If it loses its
// disk while the later controllers are down, nothing tells that start from the first one, and it
// begins a second cluster. It finds out when the first cluster's leader calls it as a voter. It
// then stops, so that clients do not write to two clusters.
//
// Thread-compatible. On disk: <log directory>/second-cluster; raft/FORMAT.md#second-cluster.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "raft/core/lineage.h"
#include "raft/core/voter_set.h"
#include "raft/raft_wire.h"

namespace quorate {

// True if the serialized BeginTerm request shows that the receiver, which has the other arguments,
// has begun a second cluster. A rescued or restored quorum is never one.
bool RevealsSecondCluster(std::string_view begin_term, const QuorumName& name,
                          const raft::VoterSet& voters, const raft::Lineage& lineage);

// Makes CheckNoSecondCluster fail from now on, and returns its error. BLOCKS.
absl::Status MarkSecondCluster(FileSystem& files, const std::string& log_directory);
// ERRORS: kFailedPrecondition, with the remedy.
absl::Status CheckNoSecondCluster(FileSystem& files, const std::string& log_directory);

}  // namespace quorate
