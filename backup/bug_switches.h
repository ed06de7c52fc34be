// backup/bug_switches.h
//
// Bugs of a backup that the simulator can switch on (tests/sim/mutants). All are off in the
// command.
//
// A value.
#pragma once

namespace quorate {

// One switch per mutant.
struct BackupBugSwitches {
  // S3: records are copied after newer ones, from beyond the cut, have replaced some of them.
  bool ignore_gaps_beyond_cut = false;
  // S4: a copy continues although tombstones beyond its position were purged.
  bool ignore_purged_tombstones = false;
  // S5: the first partition always seems to have no leader, so no backup finishes.
  bool report_false_leaderless = false;
};

}  // namespace quorate
