// broker/group/group_event.h
//
// GroupEvent: the reason of a consumer group's rebalance, which the group's log does not have. For
// people who ask later.
//
// A value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace quorate {

struct GroupEvent {
  enum class Kind {
    kJoined,      // a new member
    kAskedAgain,  // a member changed its request, or the leader wants a new assignment
    kLeft,        // the member left by itself
    kSilent,      // no heartbeat within its session timeout
    kNotBack,     // did not join the rebalance within its rebalance timeout
    kNoSync,      // joined, and did not fetch its assignment within the same time
    kTooMany,     // group.max.size
    kRebalanced,  // all of this led to a new generation, or a new target
    kNotRevoked,  // did not give up partitions within its rebalance timeout
  };
  std::string group;
  Kind kind = Kind::kJoined;
  // The member that caused it; empty for kRebalanced.
  std::string member_id;
  std::string client_id;
  std::string client_host;
  int32_t generation = 0;  // of the group, before or after the event
  size_t members = 0;      // in the group after the event
};

}  // namespace quorate
