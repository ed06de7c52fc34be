// admin/disk_plan.h
//
// Plans moves of replicas between the disks of one broker: cordoned disks are emptied, and the
// others become equally full.
//
// Pure. Time: O(R log R) for R replicas on a few disks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace quorate {

// A log directory that works, as it will be once the moves under way have ended.
struct DiskLoad {
  struct Replica {
    std::string topic;
    int32_t partition = 0;
    int64_t bytes = 0;
    std::string comes_from = {};  // not empty: it is still being copied from that directory
    int64_t copied_bytes = 0;
  };

  // In [0, 1].
  double fill() const { return static_cast<double>(used_bytes) / static_cast<double>(total_bytes); }

  std::string path;
  int64_t total_bytes = 1;  // > 0
  int64_t used_bytes = 0;   // also by others than the broker
  bool cordoned = false;
  std::vector<Replica> replicas = {};
};

struct DiskPlan {
  struct Move {
    DiskLoad::Replica replica;
    size_t from = 0;  // indexes of disks
    size_t to = 0;
  };
  std::vector<Move> moves;
  std::vector<DiskLoad> then;  // without replicas
  int64_t stuck = 0;           // replicas on cordoned disks for which no other one has room
};

// As far as the sizes of replicas allow, disks differ by at most 5 % of their size afterwards. No
// disk is filled beyond 85 %, no replica moves twice, and a disk that gives replicas gets none.
DiskPlan PlanDisks(const std::vector<DiskLoad>& disks);

}  // namespace quorate
