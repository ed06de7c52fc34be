// broker/handlers/bug_switches.h
//
// Known bugs of how requests are read that the simulator can switch on, to show that its checkers
// find them ("mutants", tests/sim/mutants). All are off in a real node. J4 and the like are
// scenarios.
//
// A value.
#pragma once

namespace quorate {

struct RequestBugSwitches {
  // O4: whoever says to be a replica is one.
  bool believe_replica_ids = false;
  // O5: the replica id is looked for where newer requests have it, and there alone.
  bool ignore_old_replica_ids = false;
  // P1: Produce asks for no right.
  bool write_without_rights = false;
  // P4: a fetch session may read for ever what it was allowed once.
  bool sessions_keep_rights = false;
  // P5: so may a fetch that waits for records.
  bool parked_fetches_keep_rights = false;
  // L5: client quotas apply to the replication listener.
  bool throttle_followers = false;
  // A delegation token authenticates until the controller removes it.
  bool accept_expired_tokens = false;
  // S1: high watermarks advance while a cut is taken.
  bool cut_without_pause = false;
  // S2: a cut accepts the offsets of a deposed leader, and of one that has committed nothing yet.
  bool cut_ignores_epochs = false;
};

}  // namespace quorate
