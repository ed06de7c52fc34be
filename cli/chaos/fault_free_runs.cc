#include "cli/chaos/fault_free_runs.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/json_parse.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/runner/forked_jobs.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "node/stop_signal.h"

namespace quorate {

absl::StatusOr<std::vector<chaos::TryResult>> RunTwice(
    const TrySetup& setup, absl::StatusOr<chaos::TryResult> (*run)(const TrySetup&),
    bool one_at_a_time) {
  constexpr int kPollMs = 20;
  StopSignal stop(StopSignal::Kind::kProcess);
  ForkedJobs jobs;
  std::vector<chaos::TryResult> results;
  for (size_t started = 0; results.size() < 2;) {
    if (started < 2 && (!one_at_a_time || jobs.running() == 0)) {
      Q_RETURN_IF_ERROR(jobs.Start(started++, [&]() -> absl::StatusOr<std::string> {
        Q_ASSIGN_OR_RETURN(const chaos::TryResult result, run(setup));
        return Encode(result);
      }));
    }
    if (stop.Wait(kPollMs)) return absl::CancelledError("interrupted");
    for (const ForkedJobs::Ended& ended : jobs.Reap()) {
      Q_RETURN_IF_ERROR(ended.result.status());
      Q_ASSIGN_OR_RETURN(results.emplace_back(), chaos::DecodeTryResult(*ended.result));
    }
  }
  return results;
}

void SayLastOutput(const chaos::TryResult& run) {
  if (!run.said.empty()) SayOnStderr("Last output of the application:");
  for (const absl::string_view line : absl::StrSplit(run.said, '\n', absl::SkipEmpty()))
    SayOnStderr("  " + Printable(std::string(line)));
}

int ReportFailedRuns(const absl::Status& status) {
  if (!absl::IsCancelled(status)) return ReportError("nothing was tried", status);
  EndWithoutVerdict(0, "interrupted");
  return kExitInterrupted;
}

int ReportUnjudgedRun(const chaos::TryResult& run) {
  const std::string why = run.not_judged.empty()
                              ? "the application sent no request; the cluster address is in "
                                "$BOOTSTRAP_SERVERS and replaces {bootstrap} in its arguments"
                              : run.not_judged;
  ReportError("nothing was tried", absl::FailedPreconditionError(why));
  EndWithoutVerdict(0, "a run without faults could not be checked");
  SayLastOutput(run);
  return kExitPartly;
}

int ReportMismatch(const chaos::TryResult& run) {
  SayLastOutput(run);
  SayOnStderr("Nothing was tried: even without a fault, the results are not as expected.");
  SayOnStderr(run.mismatch);
  EndWithoutVerdict(0, "the results are wrong even without a fault");
  if (run.verdict.empty()) return kExitPartly;
  const nlohmann::json verdict = ParseOwnJson(run.verdict);
  for (const nlohmann::json& finding : verdict["findings"]) {
    if (finding["kind"] == "stopped" && finding["reader"] != "")
      SayOnStderr("  also     " + Printable(finding.value("text", "")));
  }
  return kExitPartly;
}

std::optional<int> TakeBaseline(int64_t most, bool one_at_a_time, TrySetup* setup) {
  chaos::InputSet& inputs = setup->service.inputs;
  inputs.Limit(most);
  SayOnStderr(absl::StrFormat("Running twice without faults, to take the baseline of %s",
                              Counted(inputs.size(), "input")));
  const auto runs = RunTwice(*setup, RunBaseline, one_at_a_time);
  if (!runs.ok()) return ReportFailedRuns(runs.status());
  for (const chaos::TryResult& run : *runs) {
    if (!run.not_judged.empty()) return ReportUnjudgedRun(run);
    if (!run.mismatch.empty()) return ReportMismatch(run);
  }
  auto expected = chaos::Expectation::OfBaseline(runs->front().counts, runs->back().counts, inputs);
  if (!expected.ok()) {
    ReportError("nothing was tried", expected.status());
    EndWithoutVerdict(0, "there is no baseline");
    return kExitPartly;
  }
  setup->service.expected = *std::move(expected);
  return std::nullopt;
}

}  // namespace quorate
