// chaos/verify/conclusion.h
//
// Turns an Observation into a verdict. A violation outranks every reason for doubt.
//
// Pure.
#pragma once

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
  // "longest absence of a broker 12.00 s"
  std::string AbsenceText() const;
  // Sentences on what is no violation and no gap, but worth knowing.
  std::vector<std::string> Notes() const;
  // The figures, for the result line.
  std::string Summary() const;
};

// For a test that injected its own faults.
Conclusion Conclude(Observation observation);

// What the user expects of a maintenance.
struct Maintenance {
  // Just above the 30 s for which clients wait for a silent broker.
  Micros max_gap = Millis(35'000);
  bool moves_only_leaders = false;
  std::vector<int32_t> removed_brokers = {};
};

// For one that only watched. It cannot pass if no broker has left, if one has not returned, or if
// it stalled itself. An outage is a violation, and so is a gap or a stall longer than `max_gap`.
Conclusion ConcludeMaintenance(Observation observation, const Maintenance& expected = {});

// How reports speak of a kind of violation.
struct KindWords {
  const char* name;     // "offset-went-back"
  const char* counted;  // "offsets that went back"
  const char* check;    // "no offset goes back"
};
const KindWords& WordsFor(Violation::Kind kind);
inline const char* KindName(Violation::Kind kind) { return WordsFor(kind).name; }

}  // namespace quorate::verify
