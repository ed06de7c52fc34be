// chaos/results/result_line.h
//
// The last line of an application's test:
//
//   FAILED: 1 finding; 2 clients, 1200 distinct records written, 17 faults injected
//
// Pure.
#pragma once

#include <string>

#include "base/clock.h"

namespace quorate::chaos {

enum class TestOutcome { kPassed, kFailed, kInconclusive };

// The word of `outcome`, and then `figures`.
std::string ResultLine(TestOutcome outcome, const std::string& figures);

// The longest faults of a test. It shows nothing about longer ones.
struct FaultLimits {
  Micros delay{0};   // of a write
  Micros outage{0};  // of the whole cluster
  Micros write_outage{0};
  Micros dependency_outage{0};

  void Add(const FaultLimits& other);
  // "longest delay 40 s, longest outage 70 s"
  std::string Text() const;
  // For the list of what was not checked.
  std::string Beyond() const { return "longer faults (" + Text() + ")"; }
};

// These take a verdict (verdict_json.h) whose accepted findings are marked.
TestOutcome OutcomeOfVerdict(const std::string& verdict);
std::string ResultLineOfVerdict(const std::string& verdict);
// Why the absence of findings proves nothing; empty if it does.
std::string DoubtOfVerdict(const std::string& verdict);

}  // namespace quorate::chaos
