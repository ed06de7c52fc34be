#include "cli/chaos/chaos_certificate.h"

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "chaos/results/result_line.h"
#include "chaos/verify/verify_json.h"
#include "cli/chaos/cluster_subject.h"
#include "cli/chaos/conclusion_output.h"
#include "cli/chaos/fault_session.h"
#include "cli/chaos/stop_requests.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "node/stop_signal.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr size_t kLongestGapRows = 10;

json CertificateJson(const sim::WorkloadOutcome& outcome, const verify::Conclusion& conclusion,
                     uint64_t seed) {
  json violations = json::array();
  for (const sim::Violation& one : outcome.violations) {
    violations.push_back({{"promise", one.checker}, {"text", one.text}});
  }
  json failures = json::array();
  for (const sim::FailureGaps& one : outcome.gaps) {
    failures.push_back({{"failure", one.kind},
                        {"times", one.failures},
                        {"gaps", one.gaps},
                        {"p50_ms", one.p50.count()},
                        {"p99_ms", one.p99.count()},
                        {"longest_ms", one.longest.count()}});
  }
  json all = ParseOwnJson(verify::ConclusionJson(conclusion));
  all.erase("counts");  // Its violations have the names of their checkers instead.
  all["schema"] = "quorate.chaos.certificate/1";
  all["seed"] = seed;
  all["violations"] = violations;
  all["failures"] = failures;
  return all;
}

void PrintOutcome(const sim::WorkloadOutcome& outcome, const verify::Conclusion& conclusion,
                  uint64_t seed) {
  if (!conclusion.gaps.empty()) PrintGaps(conclusion, kLongestGapRows);
  std::vector<std::vector<std::string>> rows;
  for (const sim::FailureGaps& one : outcome.gaps) {
    const auto length = [&one](Millis time) {
      return one.gaps == 0 ? "-" : std::to_string(time.count());
    };
    rows.push_back({one.kind, std::to_string(one.failures), std::to_string(one.gaps),
                    length(one.p50), length(one.p99), length(one.longest)});
  }
  PrintTable({"FAILURE", "TIMES", "GAPS", "P50 MS", "P99 MS", "LONGEST MS"}, rows);
  PrintLine("A gap is 100 ms or more without an acknowledged write; the times are those of gaps.");
  for (const sim::Violation& one : outcome.violations) {
    PrintLine(absl::StrFormat("violation: %s: %s", one.checker, Printable(one.text)));
  }
  PrintDoubts(conclusion.observation);
  PrintLine(chaos::ResultLine(
      conclusion.outcome,
      absl::StrFormat("%s injected, %s; %s; %d records written, %d reads checked, %d offsets "
                      "and %d transactions committed; seed %d",
                      Counted(std::ssize(conclusion.observation.faults), "fault"),
                      Counted(static_cast<int64_t>(outcome.violation_count), "violation"),
                      conclusion.AbsenceText(), outcome.written, outcome.read, outcome.commits,
                      outcome.transactions, seed)));
}

int ReportCertificate(const CertificateOptions& options, FaultSession::Result result,
                      uint64_t seed) {
  const verify::Conclusion conclusion = verify::Conclude(std::move(result.observation));
  if (options.output == "json") {
    Print(options.report.WithOrigin(CertificateJson(result.outcome, conclusion, seed)
                                        .dump(-1, ' ', false, json::error_handler_t::replace)));
  } else {
    PrintOutcome(result.outcome, conclusion, seed);
  }
  const absl::Status written = WriteReports(options.report, conclusion);
  const int code = ExitCodeOf(conclusion.outcome);
  if (!written.ok()) ReportError("a report was not written", written);
  return written.ok() || code != kExitDone ? code : kExitFailed;
}

// Somebody else's cluster gets its nodes back, and keeps only the topics that show a violation.
void LeaveCluster(ClusterSubject& subject, const std::string& name, bool has_evidence) {
  subject.proxy.reset();  // with its timers for nodes that would return later
  if (const absl::Status returned = subject.BringNodesBack(); !returned.ok())
    ReportError("nodes may still be down", returned);
  if (has_evidence) return SayOnStderr("note: the topics " + name + "-* are kept as evidence");
  // A node that has just been started may not respond yet.
  absl::Status removed = subject.RemoveTopics(name);
  StopSignal pause(StopSignal::Kind::kInternal);
  for (int attempt = 0; attempt < 5 && absl::IsUnavailable(removed) && !pause.Wait(2000); ++attempt)
    removed = subject.RemoveTopics(name);
  if (!removed.ok()) ReportError("the topics " + name + "-* were not deleted", removed);
}

}  // namespace

void AddCertificateOptions(Command run, CertificateOptions* options) {
  run.Add("--seed", &options->seed, "Random seed for the order of failures");
  Option cluster = run.Add(
      "--bootstrap-server", &options->bootstrap,
      "Test this existing Quorate or Apache Kafka cluster (host:port,...) instead of starting one");
  Option secure =
      run.AddFlag(
             "--secure", &options->secure,
             "Enable TLS and authentication; the client settings are in $QUORATE_COMMAND_CONFIG")
          .Excludes(cluster);
  run.AddFlag("--quickstart", &options->quickstart,
              "Test the running quickstart cluster instead of starting one")
      .Excludes(cluster)
      .Excludes(secure)
      .Excludes(run.Get("--nodes"));
  AddConfigOption(run, &options->command_config,
                  "Client properties file for that cluster, or for that of --replay");
  run.Add("--node-program", &options->node_program,
          "Executable that kills and restarts the nodes of that cluster, called with NODE ACTION")
      .Needs(cluster);
}

int RunCertificate(const CertificateOptions& options) {
  const uint64_t seed = options.seed != 0 ? options.seed : PosixRandom().Next() >> 32;
  const bool own = options.starts_cluster();
  absl::StatusOr<ClusterSubject> subject =
      own ? ClusterSubject::StartOwn(options) : ClusterSubject();
  StopSignal stop(StopSignal::Kind::kProcess);
  TreatHangupAsTermination();
  if (!own) {
    subject = options.quickstart ? ClusterSubject::AttachToQuickstart()
                                 : ClusterSubject::StandBefore(options, seed, stop);
  }
  if (!subject.ok()) {
    const bool has_none = options.quickstart && absl::IsNotFound(subject.status());
    return ReportError("no cluster to test", subject.status(),
                       has_none ? "quorate quickstart" : "");
  }
  auto session = std::make_unique<FaultSession>(options, seed, *subject, stop);
  absl::StatusOr<FaultSession::Result> result = session->Run();
  const std::string name = session->name();
  session.reset();
  if (result.ok()) {
    MetadataAddress place;
    place.client.access = subject->brokers;
    AddMetadataOffsets(place, &result->observation);
  }
  if (!own) LeaveCluster(*subject, name, result.ok() && result->outcome.violation_count > 0);
  if (absl::IsCancelled(result.status())) {
    SayOnStderr("Interrupted: there is no verdict");
    return kExitInterrupted;
  }
  if (!result.ok()) {
    ReportError("the test did not finish", result.status());
    if (options.output != "json")
      PrintLine(
          chaos::ResultLine(chaos::TestOutcome::kInconclusive, absl::StrFormat("seed %d", seed)));
    return kExitFailed;
  }
  return ReportCertificate(options, *std::move(result), seed);
}

}  // namespace quorate
