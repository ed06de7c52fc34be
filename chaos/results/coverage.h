// chaos/results/coverage.h
//
// What a verdict has checked, and what it could not check.
//
// Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "chaos/evidence.h"
#include "chaos/work.h"

namespace quorate::chaos {

inline constexpr char kPoisonProperty[] = "unusual inputs do no harm";

// The properties behind a verdict, as phrases.
struct Coverage {
  std::vector<std::string> checked;
  std::vector<std::string> not_checked;  // each with what would enable it
  bool covers_results = true;            // results were compared with inputs
  std::string unproven = {};             // else what is unproven, and the options that prove it
  bool consumes = false;                 // The application has fetched records.
  std::set<std::string> kinds = {};      // of the findings that it has fully looked for

  // "checked for violations of: ...", and "not checked: ..." for each property.
  std::vector<std::string> Lines() const;
};

// Why a test of an application that consumes does not pass without its results.
inline constexpr char kResultsNotCompared[] =
    "the application consumes records, but its results were not compared with them; add --input "
    "with --results, --results-command or --verify-command, or else --no-results";

Coverage CoverageOf(const Evidence& evidence, const std::vector<Work>& works);

}  // namespace quorate::chaos
