// broker/group/group_event.h
//
// GroupEvent: the reason of a group's rebalance, or a record that troubles a share group. No log
// has these, and people ask for them later.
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
    // From the leader of a share partition; the member is the record's last holder, if known.
    kRedelivered,    // a record came back for at least the third time
    kDeliveryLimit,  // a record was archived after its last delivery
    kWindowFull,     // a record has held back all new ones for seconds
    // From the group coordinator: the stored state of a share partition was missing.
    kStateLost,
  };
  std::string group;
  Kind kind = Kind::kJoined;
  // The member that caused it; empty for kRebalanced.
  std::string member_id;
  std::string client_id;
  std::string client_host;
  int32_t generation = 0;  // of the group, before or after the event
  size_t members = 0;      // in the group after the event
  // The record of a share partition.
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;
  int32_t delivery_count = 0;
};

}  // namespace quorate
