// broker/coordinator/bug_switches.h
//
// Known bugs of coordinators that the simulator can switch on, to show that its checkers
// find them ("mutants", tests/sim/mutants). All are off in a real node. J4 and the like are
// scenarios.
//
// A value.
#pragma once

namespace quorate {

struct CoordinatorBugSwitches {
  // K1: a coordinator keeps what it knows of groups while another broker leads, and goes on with
  // it when it leads again.
  bool keep_groups_when_deposed = false;
  // J9: a group's offsets count before their transaction is committed.
  bool count_open_offsets = false;

  // Consumer groups (KIP-848).
  bool hand_over_before_revocation = false;
  bool accept_any_old_epoch = false;  // in an offset commit
  bool respond_before_commit = false;
  bool keep_state_after_failed_append = false;
  bool lose_member_in_conversion = false;

  // Share groups (KIP-932).
  bool confirm_before_stored = false;
  bool accept_deposed_leader = false;  // the share coordinator checks no leader epoch
  bool trim_needed_snapshot = false;
  bool start_passes_open_record = false;
  bool keep_state_beyond_log = false;  // after an unclean election

  bool snapshot_forever = false;
  // Streams groups (KIP-1071).
  bool activate_before_release = false;
};

}  // namespace quorate
