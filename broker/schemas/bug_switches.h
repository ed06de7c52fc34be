// broker/schemas/bug_switches.h
//
// Bugs that the simulator plants in the schema registry, to show that its checker finds them.
#pragma once

namespace quorate {

// All are off in production.
struct SchemaBugSwitches {
  bool respond_before_commit = false;
  // New IDs follow the highest one in the log, even if the log has lost records.
  bool reuse_lost_ids = false;
};

}  // namespace quorate
