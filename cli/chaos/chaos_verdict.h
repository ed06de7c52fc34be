// cli/chaos/chaos_verdict.h
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/posix/posix_clock.h"
#include "chaos/accepted.h"
#include "chaos/results/test_report.h"
#include "cli/chaos/chaos_options.h"
#include "cli/terminal/command_line.h"

namespace quorate {

// Where a verdict goes beside the terminal, and what in it is meant so.
struct ReportOptions {
  std::string subject = "clients";  // what is judged
  std::string html;                 // files; empty: none
  std::string junit;
  std::string accept;
  std::vector<chaos::AcceptedFinding> accepted;
  WallMillis began = PosixClock().WallNow();

  // Reads `accept`, and makes the files. ERRORS: as ReadLines, ParseAccepted, FileSystem.
  absl::Status Check();
  // Writes the files that are wanted, with the version, the date and this process's command line.
  // ERRORS: as FileSystem.
  absl::Status Write(chaos::TestReport report) const;
  // Returns the JSON object `text` with those three.
  std::string WithOrigin(const std::string& text) const;
  bool wanted() const { return !html.empty() || !junit.empty() || !accept.empty(); }
};

void AddReportOptions(Command command, ReportOptions* options);

// The verdict on all that has passed the proxy, as JSON. `works`: see chaos/verdict_json.h.
// `failure`: why the program did nothing, if that is known. ERRORS: as ChaosControl::Ask.
absl::StatusOr<std::string> AskForVerdict(const ChaosControl& control, const std::string& works,
                                          const std::string& failure);
// Prints what went wrong for clients, and returns the exit code: kExitProblemsFound for findings.
// `output`: "table" or "json". A table ends with the result line, after whatever the command adds.
int ShowVerdict(std::string answer, const std::string& output, const ReportOptions& options);
// Both.
int ReportVerdict(const ChaosOptions& chaos, const ReportOptions& options);
// Ends the command's output with INCONCLUSIVE. Like the error before it, that goes to standard
// error, because there is no report.
void EndWithoutVerdict(int64_t faults, const std::string& why);
// Clients that did not get through are in no verdict.
void SayRefusals(const ChaosControl& control);

}  // namespace quorate
