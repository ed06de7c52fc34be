// cli/chaos/plan_run.h
//
// One run of `quorate chaos run`: a fresh cluster, an application, a plan of failures and a
// verdict.
//
// Composition root code.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "chaos/plan.h"
#include "chaos/service/expectation.h"
#include "cli/chaos/chaos_certificate.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/chaos/replayed_plan.h"

namespace quorate {

// The command line of `quorate chaos run`.
struct RunOptions {
  // Shared, because a run is repeated with other options.
  std::shared_ptr<chaos::ServiceUnderTest> service = std::make_shared<chaos::ServiceUnderTest>();
  std::string config;
  bool attach = false;
  double minutes = 2;
  bool has_minutes = false;  // by the user
  double shrink_minutes = 2;
  bool has_shrink_minutes = false;
  int nodes = 3;
  bool has_nodes = false;
  CertificateOptions certificate;
  bool has_command_config = false;  // on the command line, and not from the environment
  std::string plan;
  std::vector<std::string> steps;      // in place of `plan`
  std::vector<std::string> scenarios;  // likewise
  ReplayOptions replay;                // likewise
  std::vector<std::string> left_out;   // of the plan, with the reason
  bool print_plan = false;
  ReportOptions report;
  std::string output = "table";

  bool has_default_plan() const {
    return plan.empty() && steps.empty() && scenarios.empty() && replay.source.empty();
  }
};

// What a run has found.
struct PlanOutcome {
  std::string verdict;                // see chaos/verdict_json.h; empty: the run was not judged
  std::string not_judged;             // why
  std::vector<int64_t> steps_ago_ms;  // from the start of each step to the verdict
  std::string mismatch = {};          // before the first step; see ExplainMismatch
};

// With `deadline` it is a repetition, which prints nothing and has a shorter end. Otherwise, a run
// that is interrupted or not judged ends the command's output with INCONCLUSIVE.
// BLOCKS. ERRORS: kCancelled after a signal; kDeadlineExceeded; as StartKeptCluster and
// ServiceWork.
absl::StatusOr<PlanOutcome> RunPlan(const RunOptions& options,
                                    const std::vector<chaos::PlanStep>& plan,
                                    std::optional<MonoTime> deadline = std::nullopt);

}  // namespace quorate
