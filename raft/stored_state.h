// raft/stored_state.h
//
// StoredState is the content of a node's metadata log directory at its start: it is opened, and
// repaired if a crash came between the writes of two files. Which snapshot and which part of the
// log count: raft/FORMAT.md#start-up.
//
// On disk: <metadata directory>/__cluster_metadata-0; raft/FORMAT.md.
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "raft/core/core_config.h"
#include "raft/metadata_quorum.h"
#include "raft/raft_config.h"
#include "raft/snapshot_store.h"
#include "storage/log.h"
#include "storage/recovery_point_file.h"

namespace quorate {

struct StoredState {
  std::unique_ptr<Log> log;
  std::unique_ptr<RecoveryPointFile> recovery_point;
  std::unique_ptr<RecoveryPointFile> commit_point;  // at most the end of the log
  std::unique_ptr<SnapshotStore> snapshots;
  // The state of the newest snapshot, after which the log continues. Null: the log has everything.
  std::shared_ptr<const MetadataSnapshot> newest;
  raft::InitialState initial;
};

// Opens the directory, or begins one. Snapshots that no longer count are removed on the pool.
// REQUIRES: CheckRaftConfig(config) is OK.
// BLOCKS: recovery.
// ERRORS: kDataLoss with file and position: damage below what was durable; a log without
// quorum-state, as votes would be forgotten; a controller's log that starts above 0 without a
// snapshot of the state before. kInvalidArgument: there are neither voters nor bootstrap servers.
// kFailedPrecondition: a snapshot of another cluster; a voter that is to be a broker only; a log
// that is not the one of RaftConfig::seen, or has less and cannot get it from others. Else as
// FileSystem.
absl::StatusOr<StoredState> OpenStoredState(const RaftConfig& config,
                                            const RaftEnvironment& environment);

}  // namespace quorate
