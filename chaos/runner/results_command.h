// chaos/runner/results_command.h
//
// Runs the user's --results-command, with limits on its time and output.
//
// Composition root code.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "cluster/kept_clusters.h"

namespace quorate {

// Returns its standard output. It has the application's environment. BLOCKS.
// ERRORS, with its output: kUnavailable if it fails, as it may while a database is locked;
// kNotFound if there is no such command; kDeadlineExceeded; kResourceExhausted above 16 MiB.
absl::StatusOr<std::string> RunResultsCommand(const std::string& command,
                                              const KeptCluster& cluster,
                                              Millis timeout = Millis(10'000));

}  // namespace quorate
