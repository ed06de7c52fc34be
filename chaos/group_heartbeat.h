// chaos/group_heartbeat.h
//
// What the heartbeats of consumer groups (KIP-848), share groups (KIP-932) and streams groups
// (KIP-1071) have in common.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "proto/kafka/header.h"

namespace quorate::chaos {

// A heartbeat request of any of those types.
struct GroupHeartbeat {
  std::string group;
  std::string member;  // empty if the coordinator is to choose the id
  int32_t epoch = 0;   // 0 joins, and a negative one leaves
  // The partitions by topic id, or the active tasks by subtopology, if the member reports them.
  std::optional<std::set<std::pair<std::string, int32_t>>> owned = {};
};

// Returns nullopt for any other request, and for a malformed one.
std::optional<GroupHeartbeat> GroupHeartbeatIn(const kafka::RequestHeader& header,
                                               const SharedBytes& body);

}  // namespace quorate::chaos
