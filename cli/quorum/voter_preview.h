// cli/quorum/voter_preview.h
//
// What a change of the metadata quorum's voters would come to, before anybody makes it.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/ids.h"
#include "cluster/quorum_client.h"
#include "raft/voter_change.h"

namespace quorate {

// `replica`, of the active controller's `view`, leads or follows the metadata log now.
bool FollowsNow(const QuorumView& view, const QuorumReplicaView& replica);

struct VoterPreview {
  std::vector<NodeId> voters;      // afterwards
  size_t majority = 0;             // so many of them have to be up
  std::vector<std::string> risks;  // sentences
};

// `view` is the active controller's.
// ERRORS: kUnavailable: there is none; else what the quorum would refuse the change with, as far as
// the view tells.
absl::StatusOr<VoterPreview> PreviewOf(const QuorumView& view, const VoterChange& change);

// "1, 2 and 4 would vote; 2 of them have to be up".
std::string ToString(const VoterPreview& preview);

}  // namespace quorate
