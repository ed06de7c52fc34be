// chaos/sweep/try_result.h
//
// TryResult: what came of one run of a sweep. It leaves the run's process as text.
//
// A value.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "chaos/service/expectation.h"
#include "chaos/sweep/moment.h"

namespace quorate::chaos {

struct TryResult {
  bool struck = false;     // the mishap has happened
  std::string verdict;     // see verdict_json.h; empty: the run was not judged
  std::string not_judged;  // why not, if the mishap has happened or none was meant
  std::string skipped;     // why this mishap cannot happen to this program
  std::vector<std::string> story;
  std::string said;  // the end of the program's output

  // Of a run without a mishap.
  std::vector<Moment> moments;
  Micros start{0};       // until the program asked for its first input, or had its first moment
  Micros slowest{0};     // round, from its inputs to their results
  std::string mismatch;  // see ExplainMismatch
  ResultCounts counts;   // of a run that takes a baseline
};

std::string Encode(const TryResult& result);
// ERRORS: kDataLoss.
absl::StatusOr<TryResult> DecodeTryResult(const std::string& text);

}  // namespace quorate::chaos
