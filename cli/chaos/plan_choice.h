// cli/chaos/plan_choice.h
//
// Which plan `quorate chaos run` follows: the default one, a file, steps, scenarios or a replay.
//
// Composition root code; calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/plan.h"
#include "cli/chaos/plan_run.h"

namespace quorate {

// A plan as it is written, and as it is carried out.
struct ChosenPlan {
  std::vector<std::string> lines;
  std::vector<chaos::PlanStep> steps;  // for each service, and in the order of --seed
};

// Also sets what the plan decides in `options`: `nodes`, `left_out`, and as `minutes` the time of
// the pauses. ERRORS: kInvalidArgument; as ReadLines and ReadReplay.
absl::StatusOr<ChosenPlan> ChoosePlan(RunOptions* options);

}  // namespace quorate
