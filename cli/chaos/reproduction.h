// cli/chaos/reproduction.h
//
// Repeats `quorate chaos run` with fewer failures, to find a short way to reproduce a finding.
//
// Composition root code.
#pragma once

#include <string>
#include <vector>

#include "chaos/plan.h"
#include "cli/chaos/plan_run.h"

namespace quorate {

// The smallest plan that was seen to show a finding.
struct Reproduction {
  std::vector<std::string> steps;  // lines of a plan
  bool is_minimal = false;
  std::string summary;  // a sentence
  std::string command;  // for a shell
};

// For the first finding that is not accepted. BLOCKS for about `options.shrink_minutes` at most,
// and by default longer for a finding in a scenario.
// REQUIRES: `outcome` is that of `plan`, and has such a finding.
Reproduction FindReproduction(const RunOptions& options, const std::vector<chaos::PlanStep>& plan,
                              const PlanOutcome& outcome);

}  // namespace quorate
