// cli/chaos/plan_run.h
//
// One run of `quorate chaos run`: a fresh cluster, an application, a plan of failures and a
// verdict.
//
// Composition root code.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "chaos/plan.h"
#include "cli/chaos/chaos_certificate.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/chaos/chaos_work.h"

namespace quorate {

// The command line of `quorate chaos run`.
struct RunOptions {
  std::vector<std::string> program;
  bool attach = false;
  double minutes = 2;
  double shrink_minutes = 2;
  int nodes = 3;
  CertificateOptions certificate;
  std::string plan;
  std::vector<std::string> steps;  // in place of `plan`
  bool print_plan = false;
  std::string setup;
  WorkOptions work;
  ReportOptions report;
  std::string output = "table";
};

// What a run has found.
struct PlanOutcome {
  std::string verdict;                // see chaos/verdict_json.h; empty: the run was not judged
  std::string not_judged;             // why
  std::vector<int64_t> steps_ago_ms;  // from the start of each step to the verdict
};

// With `deadline` it is a repetition, which prints no progress and has a shorter end.
// BLOCKS. ERRORS: kCancelled after a signal; kDeadlineExceeded; as StartKeptCluster and ChaosWork.
absl::StatusOr<PlanOutcome> RunPlan(const RunOptions& options,
                                    const std::vector<chaos::PlanStep>& plan,
                                    std::optional<MonoTime> deadline = std::nullopt);

}  // namespace quorate
