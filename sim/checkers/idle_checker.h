// sim/checkers/idle_checker.h
//
// IdleChecker: a healed cluster without clients is quiet (I35) and stable (I10): few events, no new
// term, no shrunk ISR. (Partition leaders may change: preferred replicas take over again.)
#pragma once

#include <cstdint>

#include "checking/verdict.h"

namespace quorate::sim {

// The state of a cluster at one moment.
struct IdleMoment {
  double seconds = 0;
  uint64_t events = 0;
  int32_t term = 0;
  int64_t in_sync = 0;  // members of all ISRs
  int64_t replicas = 0;
  bool is_moving = false;       // some partition
  int64_t share_state_end = 0;  // the sum over the partitions of __share_group_state
};

class IdleChecker {
 public:
  // Simulated events that a quiet node and its partitions may cause in a second.
  static constexpr double kEventsPerNodeAndSecond = 100;

  IdleChecker(Verdict& verdict, int nodes) : verdict_(verdict), nodes_(nodes) {}

  void Check(const IdleMoment& begin, const IdleMoment& end);

 private:
  Verdict& verdict_;
  const int nodes_;
};

}  // namespace quorate::sim
