// chaos/sweep/sweep_report.h
//
// What a sweep came to: for the terminal, for programs (schema quorate.chaos.sweep/1), and as a
// report with a square and a case for each try.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "chaos/results/coverage.h"
#include "chaos/results/test_report.h"
#include "chaos/sweep/tally.h"

namespace quorate::chaos {

struct Sweep {
  const Tally& tally;
  std::string subject;    // the program
  std::string arguments;  // of the command that repeats a try, behind --only; quoted for a shell
  Micros took{0};
  bool is_whole = true;  // nobody has chosen among the moments
  int64_t unsteady = 0;  // see Script
  int64_t alike = 0;
  Coverage coverage = {};
  // Faults that have no tries although the options ask for them, each with its remedy.
  std::vector<std::string> gaps = {};
  bool was_interrupted = false;
  bool needs_results = true;  // to pass an application that consumes
};

TestOutcome OutcomeOfSweep(const Sweep& sweep);
// What the sweep has not proven, and the option that would; empty if it has compared results with
// inputs, and all its tries have run.
std::string Unproven(const Sweep& sweep);
// One line for a try that has just failed.
std::string FirstNews(const Try& one);
// "1 min 48 s"
std::string TimeText(Micros time);

// Printable lines, the result last. Tries with the same finding are told once.
std::vector<std::string> SweepLines(const Sweep& sweep);
std::string SweepJson(const Sweep& sweep);
TestReport ReportOfSweep(const Sweep& sweep);

}  // namespace quorate::chaos
