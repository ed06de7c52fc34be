// chaos/results/plan_coverage.h
//
// Which steps of a plan really happened to an application.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/results/result_line.h"

namespace quorate::chaos {

// What became of one step.
struct StepReport {
  std::string line;                // of the plan
  std::string skipped;             // why it was left out; empty: it was carried out
  std::vector<std::string> rules;  // that it added; it happened if one of them matched a request
  bool is_failure = true;          // a backlog only prepares one
  std::string title = {};          // in plain words, if the plan has them
  int64_t ago_ms = 0;              // from its start to the verdict, or a little more
  bool was_refused = false;        // It was left out although it applies to the application.
  bool is_wait = false;
  FaultLimits limits = {};
};

// Returns `verdict` (verdict_json.h) with the steps that happened as `steps`, their longest faults,
// and the other steps under `not_checked`. Faults are numbered by their place in the plan, and each
// finding gets the number of the one beside it.
//
// Without a fault that happened, the verdict also gets `not_judged`; likewise with a refused step,
// or a `shortfall` of inputs (service/input_pace.h). What the plan has `left_out` is not checked
// either.
std::string WithPlanCoverage(const std::string& verdict, const std::vector<StepReport>& steps,
                             const std::string& shortfall = "",
                             const std::vector<std::string>& left_out = {});

}  // namespace quorate::chaos
