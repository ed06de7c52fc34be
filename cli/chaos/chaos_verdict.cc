// quorate chaos verdict: what went wrong for clients, as text, JSON, a page, or for a build server.
#include "cli/chaos/chaos_verdict.h"

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/advice.h"
#include "chaos/finding.h"
#include "chaos/report.h"
#include "chaos/results/result_line.h"
#include "chaos/verdict_json.h"
#include "cli/terminal/output.h"
#include "cli/terminal/program.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"
#include "cli/terminal/version.h"
#include "history/moment.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr int kVerdictTimeoutMs = 900'000;  // all logs are read back

void PrintFinding(const json& finding, const char* kind) {
  PrintLine(absl::StrFormat("%s: %s", kind, Printable(finding.value("text", ""))));
  if (finding.contains("fault")) {
    PrintLine(absl::StrFormat("  fault    %d: %s", finding.value("fault", 0),
                              Printable(finding.value("fault_title", ""))));
  }
  const std::string accepted = finding.value("accepted", "");
  if (!accepted.empty()) {
    PrintLine("  accepted " + Printable(accepted));
  } else {
    PrintLine("  next     " + chaos::AdviceText(finding.value("advice", "")));
  }
}

void PrintVerdict(const json& verdict, const chaos::Coverage& coverage) {
  for (const json& finding : verdict["findings"]) PrintFinding(finding, "finding");
  for (const json& note : verdict["notes"]) PrintFinding(note, "note");
  if (verdict["silence"].is_string()) {
    PrintLine("silence: " + Printable(verdict["silence"].get<std::string>()));
  }
  for (const std::string& line : coverage.Lines()) PrintLine(Printable(line));
}

// A program that always fails has not stopped over a single error.
void ExplainStopped(const std::string& failure, std::string* verdict) {
  json parsed = ParseOwnJson(*verdict);
  for (json& finding : parsed["findings"]) {
    if (finding.value("kind", "") == KindName(chaos::Finding::Kind::kStopped)) {
      const std::string skip = chaos::AdviceFor(chaos::Remedy::kSkipInput, "");
      finding["advice"] = finding["advice"] == skip ? skip + "; " + failure : failure;
    }
  }
  *verdict = parsed.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

std::string CommandOfProcess() {
  std::string command = "quorate";
  for (const std::string& word : ProcessArguments()) command += " " + ShellWord(HideSecrets(word));
  return command;
}

}  // namespace

void SayRefusals(const ChaosControl& control) {
  const auto refusals = control.Texts("/v1/clients", "refusals");
  if (!refusals.ok()) return IgnoreError(refusals.status(), "the verdict stands without them");
  for (const std::string& why : *refusals) SayOnStderr("refused: " + Printable(why));
}

void AddReportOptions(Command command, ReportOptions* options) {
  command.Add("--report", &options->html, "Write an HTML report to this file");
  command.Add("--junit", &options->junit, "Write the findings to this file as JUnit XML");
  command.Add("--accept", &options->accept,
              "File of accepted findings, such as 'doubled topic=audit: REASON'");
}

absl::Status ReportOptions::Check() {
  // An unwritable file shows now, and a command that ends without a verdict leaves a valid one.
  const std::string none = "There is no verdict; see the output of the command.";
  Q_RETURN_IF_ERROR(Write({.subject = subject, .result_line = none, .undecided = {none}}));
  if (accept.empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> lines, ReadLines(accept));
  absl::StatusOr<std::vector<chaos::AcceptedFinding>> parsed = chaos::ParseAccepted(lines);
  if (!parsed.ok()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s, %s", Printable(accept), parsed.status().message()));
  }
  accepted = *std::move(parsed);
  return absl::OkStatus();
}

absl::Status ReportOptions::Write(chaos::TestReport report) const {
  report.origin =
      absl::StrFormat("Begun at %s, with version %s", TimeText(began), std::string(kVersion));
  report.command = CommandOfProcess();
  PosixFileSystem files;
  if (!html.empty()) Q_RETURN_IF_ERROR(files.WriteFileAtomically(html, HtmlOf(report)));
  return junit.empty() || report.is_growing ? absl::OkStatus()
                                            : files.WriteFileAtomically(junit, JunitOf(report));
}

std::string ReportOptions::WithOrigin(const std::string& text) const {
  json all = ParseOwnJson(text);
  all.update({{"version", kVersion}, {"date", TimeText(began)}, {"command", CommandOfProcess()}});
  return all.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

absl::StatusOr<std::string> AskForVerdict(const ChaosControl& control, const std::string& works,
                                          const std::string& failure) {
  Q_ASSIGN_OR_RETURN(std::string answer, control.Ask(works.empty() ? "GET" : "POST", "/v1/verdict",
                                                     works, kVerdictTimeoutMs));
  if (!failure.empty()) ExplainStopped(failure, &answer);
  return answer;
}

int ReportVerdict(const ChaosOptions& chaos, const ReportOptions& options) {
  absl::StatusOr<std::string> answer = AskForVerdict(chaos.control, "", "");
  if (!answer.ok()) return ReportChaos("no verdict", answer.status());
  SayRefusals(chaos.control);
  return ShowVerdict(*std::move(answer), chaos.output, options);
}

int ShowVerdict(std::string answer, const std::string& output, const ReportOptions& options) {
  chaos::Accept(options.accepted, &answer);
  const json verdict = ParseOwnJson(answer);
  if (output == "json") {
    Print(options.WithOrigin(answer));
  } else {
    PrintVerdict(verdict, chaos::CoverageIn(answer));
    SetLastLine(LastLineTo::kStdout, Printable(chaos::ResultLineOfVerdict(answer)));
  }
  const absl::Status written = options.Write(chaos::ReportOfVerdict(answer, options.subject));
  if (!written.ok()) return ReportError("no report written", written);
  const chaos::TestOutcome outcome = chaos::OutcomeOfVerdict(answer);
  if (outcome == chaos::TestOutcome::kFailed) return kExitProblemsFound;
  if (output == "json" && verdict.contains("not_judged"))
    ReportError("not judged", absl::FailedPreconditionError(verdict.value("not_judged", "")));
  return outcome == chaos::TestOutcome::kPassed ? kExitDone : kExitPartly;
}

void EndWithoutVerdict(int64_t faults, const std::string& why) {
  SetLastLine(LastLineTo::kStderr,
              chaos::ResultLine(chaos::TestOutcome::kInconclusive,
                                Counted(faults, "fault") + " injected; " + Printable(why)));
}

void RegisterChaosVerdict(Command chaos) {
  struct Options {
    ChaosOptions control;
    ReportOptions report;
  };
  auto options = std::make_shared<Options>();
  Command verdict = chaos.AddCommand(
      "verdict", "Report the records that clients have lost, duplicated or skipped so far");
  AddChaosOptions(verdict, &options->control);
  AddReportOptions(verdict, &options->report);
  AddTableOutput(verdict, &options->control.output);
  verdict.OnRun([options] {
    if (const absl::Status checked = options->report.Check(); !checked.ok()) {
      return ReportError("no verdict", checked);
    }
    return ReportVerdict(options->control, options->report);
  });
  verdict.Footer("Exit code: 0 nothing found, 4 findings, 5 no client connected.");
}

}  // namespace quorate
