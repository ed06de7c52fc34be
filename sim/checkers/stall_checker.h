// sim/checkers/stall_checker.h
//
// StallChecker: with a disk as fast as usual a node is there for the others. No loop of it stands
// still for longer than a third of a broker's lease, however much there is to recover or to cut,
// and a voter answers a candidate within one election timeout.
#pragma once

#include <cstdint>

#include "absl/strings/str_format.h"
#include "base/clock.h"
#include "checking/verdict.h"

namespace quorate::sim {

class StallChecker {
 public:
  StallChecker(Verdict& verdict, Micros lease, Micros election_timeout)
      : verdict_(verdict), longest_stand_(lease / 3), election_timeout_(election_timeout) {}

  // A loop of `node` waited for its disk for so long and ran nothing else.
  void OnStand(int32_t node, Micros time) { Check(node, "a loop stalled", time, longest_stand_); }
  // A vote was asked for, and answered after `time`.
  void OnVote(int32_t node, Micros time) {
    Check(node, "a candidate waited", time, election_timeout_);
  }

 private:
  void Check(int32_t node, const char* what, Micros time, Micros most) {
    if (time <= most) return;
    verdict_.Add("stall",
                 absl::StrFormat("node %d: %s for %d ms, at most %d are allowed", node, what,
                                 time.count() / 1000, most.count() / 1000),
                 {{}, -1, node});
  }

  Verdict& verdict_;
  const Micros longest_stand_;
  const Micros election_timeout_;
};

}  // namespace quorate::sim
