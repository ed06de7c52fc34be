// broker/net/bug_switches.h
//
// Bugs of connections that the simulator can switch on, to show that its checkers find them
// (tests/sim/mutants). All are off in a real node.
//
// A value.
#pragma once

namespace quorate {

// One switch per mutant.
struct ConnectionBugSwitches {
  // F16: a post to a stream loop can overtake an earlier one.
  bool reorder_posts = false;
  // F17: the last response of a closed connection reaches the next one on its stream loop.
  bool respond_to_next_connection = false;
  // F18: the request memory of a closed connection is not released.
  bool keep_memory_after_close = false;
};

}  // namespace quorate
