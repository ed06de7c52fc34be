// sim/checkers/isr_shape_checker.h
//
// IsrShapeChecker: what a committed state of a partition must look like (I18): ISR and ELR are
// disjoint and among the replicas, the leader is in the ISR, no fenced broker is in an ISR with
// others, the ELR is empty once the ISR has min.insync.replicas members; epochs only grow.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checking/record_name.h"
#include "checking/verdict.h"

namespace quorate::sim {

struct IsrShape {
  std::vector<int32_t> replicas;
  std::vector<int32_t> isr;
  std::vector<int32_t> elr;
  int32_t leader = -1;
  int32_t leader_epoch = 0;
  int32_t partition_epoch = 0;
  size_t target_size = 0;  // replicas that it has once it does not move
};

class IsrShapeChecker {
 public:
  // `most_replicas`: that anybody asks for.
  IsrShapeChecker(Verdict& verdict, int32_t min_isr, size_t most_replicas = SIZE_MAX)
      : verdict_(verdict), min_isr_(min_isr), most_replicas_(most_replicas) {}

  // The state at `index` of the metadata log; called with indexes in order.
  void OnState(const PartitionName& partition, int64_t index, const IsrShape& shape,
               const std::set<int32_t>& fenced);

 private:
  void Refuse(const PartitionName& partition, int64_t index, const IsrShape& shape,
              const char* what);

  Verdict& verdict_;
  const int32_t min_isr_;
  const size_t most_replicas_;
  std::map<PartitionName, std::pair<int32_t, int32_t>> epochs_;  // leader's and partition's
};

}  // namespace quorate::sim
