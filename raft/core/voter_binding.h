// raft/core/voter_binding.h
//
// Decides how the leader of a static quorum binds its voters to disks.
//
//   any disk --first fetch--> disk A --another disk has caught up--> vacant --> disk B
//
// Each arrow is a voters record. The first two only remove majorities, and the last only adds some,
// so the majorities before and after a record intersect. Going from A to B directly would let a
// deposed leader and B commit without any voter that knows of its successor.
//
// Pure. Source: dissertation, 4.1.
#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.h"
#include "raft/core/raft_core.h"

namespace quorate::raft {

// The voters record that `core` should append now, if any. A new disk's node needs `min_level`.
// ENSURES: core.CheckVoterChange(result, now) is OK.
std::optional<VoterSet> NextBinding(const RaftCore& core, int32_t min_level, MonoTime now);

}  // namespace quorate::raft
