// broker/streams/sticky_assignor.h
//
// The assignor of streams groups. A member is one stream thread, and the threads of a process share
// their state stores.
//
// Pure. Source: KIP-1071, "Assignors".
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/streams/task_names.h"

namespace quorate {

// A snapshot of what the target depends on.
struct StickyInput {
  // One member with its last target.
  struct Member {
    std::string process;
    PartitionSet previous;  // in both roles
  };
  PartitionSet tasks;     // in the active role
  PartitionSet stateful;  // those of them that get standbys
  int32_t standby_replicas = 0;
  std::vector<Member> members;  // not empty
};

// Returns one set for each member.
// ENSURES: each task is active on one member, and the members differ by at most one active task. No
// process has a task twice, so there are fewer standbys if there are too few processes. A task
// stays with its member if the balance allows it, and otherwise prefers a process that has its
// state.
std::vector<PartitionSet> AssignSticky(const StickyInput& input);

}  // namespace quorate
