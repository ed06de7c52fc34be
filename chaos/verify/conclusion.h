// chaos/verify/conclusion.h
//
// Turns an Observation into a verdict. A violation outranks every reason for doubt.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "chaos/results/result_line.h"
#include "chaos/verify/gap_cause.h"
#include "chaos/verify/observation.h"

namespace quorate::verify {

// An observation with its verdict.
struct Conclusion {
  Observation observation;
  std::vector<ExplainedGap> gaps;
  chaos::TestOutcome outcome = chaos::TestOutcome::kInconclusive;

  // Of the writes and the reads.
  Micros LongestGap() const;
  // Sentences on what is no violation and no gap, but worth knowing.
  std::vector<std::string> Notes() const;
  // The figures, for the result line.
  std::string Summary() const;
};

// For a test that injected its own faults.
Conclusion Conclude(Observation observation);

// For one that only watched. It cannot pass if nothing happened to the cluster, or if it stalled
// itself. A gap longer than `max_gap` is a violation.
Conclusion ConcludeMaintenance(Observation observation, std::optional<Micros> max_gap);

// "lost", "offset-went-back"
const char* KindName(Violation::Kind kind);
// What a count of them is: "lost", "offsets that went back".
const char* KindText(Violation::Kind kind);

}  // namespace quorate::verify
