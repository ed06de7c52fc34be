// sim/recovery/recovery_run.h
//
// A run of Profile::kRecovery: one random disaster after the other, each followed by what the
// manual tells an operator to do, with the mistakes of one who is in a hurry. After each the
// cluster must become healthy, and the records are checked (sim/checkers/quarantine_checker.h).
//
// Thread-compatible.
#pragma once

#include "sim/cluster/scenario.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {

// `loud`: the run's log goes to stderr as it comes.
RunResult RunRecovery(const Scenario& scenario, bool loud);

}  // namespace quorate::sim
