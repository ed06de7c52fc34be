// broker/txn/bug_switches.h
//
// Known bugs of transactions that the simulator can switch on, to show that its checkers
// find them ("mutants", tests/sim/mutants). All are off in a real node. J4 and the like are
// scenarios.
//
// A value.
#pragma once

namespace quorate {

struct TransactionBugSwitches {
  // J4: a partition accepts records although their transaction's coordinator does not know that it
  // takes part.
  bool admit_unverified = false;
  // J6: a new coordinator does not send the markers that its predecessor had not sent yet.
  bool forget_decisions = false;
  // J17: a topic that is restored does not hear how transactions ended while it was deleted.
  bool forget_owed_markers = false;
  // J12: the end of a transaction is answered before it is durable.
  bool answer_before_decided = false;
};

}  // namespace quorate
