// broker/handlers/records/misaddressed.h
//
// Recognizes a client that takes this broker for another one.
//
// Pure.
#pragma once

#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

// True if a request that only the leader serves names the current leader epoch, and yet came to
// another broker. The client then knows the leader, but has a connection under the leader's id to
// an address that has changed hands. The Java consumer opens such a connection just after a
// rebootstrap, without the ids of KIP-1242, and uses it until the broker closes it.
inline bool IsMisaddressed(const PartitionState& state, LeaderEpoch named, NodeId self) {
  return named == state.leader_epoch && state.leader != kNoNode && state.leader != self;
}

}  // namespace quorate
