// node/rescue/rescue.h
//
// A majority of the controllers has lost its metadata. One controller, which is stopped, begins a
// quorum of its own from the newest copy that is left on any disk; brokers have copies too.
//
//   the copy     [0 ....... end)  ?  ?                       what came after it is not known
//   the rescue                          ...  [snapshot][ ...   far beyond, in a far later term
//
// It stays the same metadata log: other nodes find themselves behind and fetch the snapshot.
// Nothing that the unknown records may have given out is given again: indexes, which are broker
// epochs, terms, epochs of partitions, and producer ids all leap. No partition keeps its leader or
// its in-sync replicas (controller/log_election.h). Retention and compaction are paused
// (metadata/cleanup_pause.h).
//
// All calls BLOCK.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/random.h"
#include "metadata/directory_note.h"
#include "metadata/metadata_image.h"
#include "node/config/server_config.h"

namespace quorate {

// What one directory has of the metadata.
struct MetadataFind {
  std::string directory;
  NodeId node = kNoNode;     // whose it is; kNoNode: it does not say
  MetadataPosition copy;     // as far as it can be read; end 0: it has none
  WallMillis time = 0;       // of the copy's last record
  WallMillis since = 0;      // of the snapshot with which the copy begins; 0: there is none
  bool has_records = false;  // after that snapshot
  Term rescue_term{0};       // of that snapshot, if a rescue wrote it
  MetadataPosition noted;    // on what its partitions rest
  std::string trouble;       // why less of its copy counts than is there, or none
};

struct RescuePlan {
  std::vector<MetadataFind> finds;  // the one with the newest copy first
  MetadataImage image;              // by that copy
  uint64_t first_batch = 0;
  MetadataPosition known;  // the highest term and index that any directory tells of
  // The nodes of `image` of which no directory was looked at.
  std::vector<NodeId> unseen;
  int32_t epochs_skipped = kEpochsSkippedByRescue;  // of partitions
  int32_t jitter = 0;  // further terms and epochs to skip: DrawRescueJitter
};

// Rescues that do not know of each other begin at the same index. The jitter gives them different
// terms and epochs, so that no node mistakes the records of one for those of the other.
int32_t DrawRescueJitter(Random& random);

// Looks at the directories of `config` and at `others`: log directories of other nodes, or copies
// of them. Only reads. ERRORS: kFailedPrecondition: the node is no controller; a directory is of
// another cluster, or of another metadata log; a copy is newer than the one from which a quorum was
// rescued that has run since; two copies were rescued separately, or have diverged. kNotFound:
// there is no copy, or one of `others` has nothing. As CheckDirectories.
absl::StatusOr<RescuePlan> PlanRescue(FileSystem& files, const ServerConfig& config,
                                      const std::vector<std::string>& others);

// Makes the node the only voter of a quorum with the state of `plan`. Its old log is set aside
// (*.stray). After a crash the node has its old log, or none, or the new one; the same call does
// the rest. DURABLE: when OK. ERRORS: kFailedPrecondition if the node runs; as FileSystem.
absl::Status Rescue(FileSystem& files, const ServerConfig& config, const RescuePlan& plan);

// The records of the state with which the new quorum begins. Pure.
std::vector<std::string> RescuedRecords(const RescuePlan& plan);

}  // namespace quorate
