// cli/chaos/fault_free_runs.h
//
// The pairs of runs without a fault that precede a test: for the baseline of --expect, and for the
// injection points of a sweep.
//
// Composition root code, for a process with one thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/sweep/try_result.h"
#include "cli/chaos/chaos_try.h"

namespace quorate {

// BLOCKS. ERRORS: kCancelled after a signal; as `run`.
absl::StatusOr<std::vector<chaos::TryResult>> RunTwice(
    const TrySetup& setup, absl::StatusOr<chaos::TryResult> (*run)(const TrySetup&),
    bool one_at_a_time);

// These three say why no fault can be tried, and return the exit code.
int ReportFailedRuns(const absl::Status& status);
int ReportUnjudgedRun(const chaos::TryResult& run);
int ReportMismatch(const chaos::TryResult& run);
void SayLastOutput(const chaos::TryResult& run);

// Limits the inputs to `most`, and sets the expectation from two runs with all of them. Returns the
// exit code if that fails. BLOCKS.
std::optional<int> TakeBaseline(int64_t most, bool one_at_a_time, TrySetup* setup);

}  // namespace quorate
