// controller/level_gate.h
//
// A node that meets a record of an unknown kind cannot follow the metadata log any further. So
// records of a new kind are written only when every node can read them. From then on the log itself
// says which level it needs (kMetadataLevelFeature), and a broker below this level cannot register.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "absl/status/status.h"
#include "metadata/metadata_image.h"
#include "raft/raft_status.h"

namespace quorate {

// The level of each voter and each registered broker according to `quorum`, the status of the
// quorum's leader; -1: it was not heard of.
std::map<NodeId, int32_t> LevelsOfNodes(const MetadataImage& image, const QuorumStatus& quorum);

// True if the metadata can tell of moves, drains and failed log directories.
bool KnowsMoves(const MetadataImage& image);

// True if no broker that lacks quarantine can register any more.
bool KnowsQuarantine(const MetadataImage& image);
// True if every broker reports its logs after a crash, and confirms an ISR when it has to.
bool KnowsCandidates(const MetadataImage& image);

// OK if every node knows the config `name`. ERRORS: UNSUPPORTED_VERSION.
absl::Status CheckConfigIsKnown(std::string_view name, const MetadataImage& image);

// OK unless `broker`, at `level`, would truncate records that an unclean election has left behind
// without saving them. ERRORS: UNSUPPORTED_VERSION.
absl::Status CheckSavesDiverged(NodeId broker, int32_t level, const MetadataImage& image);

// OK if every voter and every registered broker can follow records of `level`, according to
// `quorum`, the status of the quorum's leader.
// ERRORS: UNSUPPORTED_VERSION, with a node that cannot, or whose level is unknown, and what to do.
absl::Status CheckAllFollow(int32_t level, const MetadataImage& image, const QuorumStatus& quorum);

// OK if a broker of `level` can follow the records in the log. ERRORS: UNSUPPORTED_VERSION.
absl::Status CheckFollows(int32_t level, const MetadataImage& image);

}  // namespace quorate
