// cli/chaos/chaos_try.h
//
// One run of a sweep: a fresh cluster of one node, a proxy before it, the program, its inputs round
// by round (chaos/sweep/script.h), one mishap or none, and the verdict of `quorate chaos run`.
//
// Composition root code, for a process of its own that has one thread so far.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/service/expectation.h"
#include "chaos/sweep/moment.h"
#include "chaos/sweep/script.h"
#include "chaos/sweep/try_result.h"

namespace quorate {

// What all runs have in common.
struct TrySetup {
  chaos::ServiceUnderTest service;
  std::vector<int64_t> rounds = {};  // see RoundsFor; empty: there are no inputs
  Micros watch{0};                   // how long a program without inputs is watched
};

// A run without a mishap, which shows the moments.
// BLOCKS. ERRORS: kCancelled after SIGTERM; kNotFound: there is no such program; kAborted: the
// setup has failed; as StartKeptCluster and ServiceWork.
absl::StatusOr<chaos::TryResult> RunWithoutMishap(const TrySetup& setup);

// A run that sends all inputs at once, and counts their results. BLOCKS. ERRORS: the same.
absl::StatusOr<chaos::TryResult> RunBaseline(const TrySetup& setup);

// `is_repeated`: the run before has not ended well, so this one waits twice as long.
// BLOCKS. ERRORS: as RunWithoutMishap.
absl::StatusOr<chaos::TryResult> RunWithMishap(const TrySetup& setup, chaos::Script script,
                                               const chaos::Aim& aim, bool is_repeated);

}  // namespace quorate
