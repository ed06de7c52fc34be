// quorate chaos run: a program meets one failure after the other, and is judged.
#include <unistd.h>

#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "chaos/plan.h"
#include "chaos/report.h"
#include "chaos/verdict_json.h"
#include "chaos/work.h"
#include "cli/commands/chaos_certificate.h"
#include "cli/commands/chaos_options.h"
#include "cli/commands/chaos_verdict.h"
#include "cli/commands/chaos_work.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"
#include "cluster/admin_client.h"
#include "cluster/chaos_events.h"
#include "cluster/chaos_program.h"
#include "cluster/chaos_series.h"
#include "cluster/kept_clusters.h"
#include "node/stop_signal.h"

namespace quorate {
namespace {

using nlohmann::json;

struct RunOptions {
  std::vector<std::string> program;
  bool attach = false;
  double minutes = 2;
  int nodes = 3;
  CertificateOptions certificate;
  std::string plan;
  bool print_plan = false;
  std::string setup;
  WorkOptions work;
  ReportOptions report;
  std::string output = "table";
};

absl::StatusOr<std::vector<chaos::PlanStep>> PlanOf(const RunOptions& options) {
  std::vector<std::string> lines = chaos::DefaultPlan();
  if (!options.plan.empty()) {
    Q_ASSIGN_OR_RETURN(lines, ReadLines(options.plan));
  }
  absl::StatusOr<std::vector<chaos::PlanStep>> plan = chaos::ParsePlan(lines);
  if (!plan.ok()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s, %s", Printable(options.plan), plan.status().message()));
  }
  for (const chaos::PlanStep& step : *plan) {
    if (step.kind == chaos::PlanStep::Kind::kEvent && !IsChaosEvent(step.what)) {
      return absl::InvalidArgumentError(absl::StrFormat(
          "%s: `quorate chaos do` knows no %s", Printable(options.plan), Printable(step.what)));
    }
  }
  if (options.certificate.seed != 0) chaos::Shuffle(options.certificate.seed, &*plan);
  return plan;
}

absl::Status CheckRunOptions(const RunOptions& options) {
  if (!options.program.empty() && options.attach) {
    return absl::InvalidArgumentError("--attach starts no program: leave out what is behind --");
  }
  const bool judges_program = !options.program.empty() || options.attach;
  if (judges_program && !options.certificate.bootstrap.empty()) {
    return absl::InvalidArgumentError("--bootstrap-server is for a cluster that is judged itself");
  }
  const bool has_more = !options.work.input.empty() || !options.plan.empty() ||
                        !options.setup.empty() || options.report.wanted();
  if (!judges_program && has_more) {
    return absl::InvalidArgumentError(
        "--input, --plan, --setup, --accept and the reports are for a program: name it behind --");
  }
  if (options.work.input.empty() != options.work.results.empty()) {
    return absl::InvalidArgumentError("--input and --results need each other");
  }
  Q_RETURN_IF_ERROR(options.work.Check());
  if (options.minutes <= 0 || options.minutes > 24 * 60) {
    return absl::InvalidArgumentError("--minutes: up to 1440 are expected");
  }
  return absl::OkStatus();
}

struct Performance {
  std::string works;    // what the program's work came to, for the verdict
  std::string failure;  // of the program itself, each time that it was started
};

// Has it all happen. ERRORS: kCancelled if a person ended it.
absl::StatusOr<Performance> Perform(const RunOptions& options,
                                    const std::vector<chaos::PlanStep>& plan,
                                    const KeptCluster& cluster, const ChaosControl& control) {
  const auto time = Micros(static_cast<int64_t>(options.minutes * 60e6));
  StopSignal stop(StopSignal::Kind::kProcess);
  if (!options.setup.empty()) Q_RETURN_IF_ERROR(RunChaosSetup(options.setup, cluster));
  std::unique_ptr<ChaosWork> work;
  if (!options.work.input.empty()) {
    Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, control.Brokers());
    Q_ASSIGN_OR_RETURN(work,
                       ChaosWork::Start(options.work, control.login.At(ListOf(brokers)), time));
  }
  ChaosProgram program(options.program, cluster, SayOnStderr);
  Q_RETURN_IF_ERROR(program.Start());
  if (options.attach) {
    PrintLine("export BOOTSTRAP_SERVERS=" + cluster.bootstrap);
    PrintLine("export QUORATE_CHAOS=" + cluster.chaos_url);
    if (!cluster.user.empty()) {
      PrintLine("export QUORATE_COMMAND_CONFIG=" + ShellWord(cluster.command_config()));
    }
    FlushOutput();
  }
  ChaosSeries series(
      control, program, stop, [&work] { return work == nullptr ? absl::OkStatus() : work->Feed(); },
      SayOnStderr);
  if (const ReportOptions& report = options.report; !report.html.empty()) {
    SayOnStderr(Printable(report.html) + " can be watched in a browser while it grows");
    series.OnProgress([&control, &report](const std::string& progress) {
      const absl::StatusOr<std::string> timeline = control.Ask("GET", "/v1/timeline");
      if (!timeline.ok()) return;
      const std::string page = chaos::HtmlReportSoFar(*timeline, report.subject, progress);
      IgnoreError(PosixFileSystem().WriteFileAtomically(report.html, page),
                  "the last write says it");
    });
  }
  Q_ASSIGN_OR_RETURN(const bool done, series.Run(plan, time));
  // Who connected by himself may have seen enough.
  if (!done && !options.attach) return absl::CancelledError("interrupted");
  Performance performance;
  if (work != nullptr && !done) SayOnStderr("What was done with the inputs is not judged");
  if (work != nullptr && done) {
    Q_RETURN_IF_ERROR(work->Finish(stop, [&program] { return program.Keep(); }));
    SayOnStderr(absl::StrFormat("%d inputs were to be processed", work->inputs()));
  }
  program.End();  // it may finish what it has at hand
  if (work != nullptr && done) {
    Q_ASSIGN_OR_RETURN(const std::vector<chaos::Work> found, work->Works());
    performance.works = chaos::WorksJson(found);
  }
  performance.failure = program.Failure();
  if (!performance.failure.empty()) SayOnStderr(Printable(performance.failure));
  if (series.longest_stall() > kStarved) {
    return absl::ResourceExhaustedError(absl::StrFormat(
        "this machine was too busy: nothing went on for %d s",
        std::chrono::duration_cast<std::chrono::seconds>(series.longest_stall()).count()));
  }
  return performance;
}

int RunUnderChaos(RunOptions options) {
  const absl::StatusOr<std::vector<chaos::PlanStep>> plan = PlanOf(options);
  if (!plan.ok()) return ReportError("no plan", plan.status());
  if (options.print_plan) {
    PrintLine(absl::StrJoin(chaos::DefaultPlan(), "\n"));
    return kExitDone;
  }
  absl::Status usable = CheckRunOptions(options);
  if (!usable.ok()) return ReportUsage("not started", usable);
  if (options.program.empty() && !options.attach) {
    options.certificate.minutes = options.minutes;
    options.certificate.nodes = options.nodes;
    options.certificate.output = options.output;
    return RunCertificate(options.certificate);
  }
  usable = options.report.Check();
  if (!usable.ok()) return ReportError("not started", usable);
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = options.nodes;
  keep.chaos = true;
  keep.secure = options.certificate.secure;
  keep.chaos_seed = options.certificate.seed;
  keep.owner = getpid();
  const absl::StatusOr<KeptCluster> cluster = StartKeptCluster(keep);
  if (!cluster.ok()) return ReportError("cluster not started", cluster.status());
  ChaosOptions chaos;
  chaos.control.url = cluster->chaos_url;
  const absl::StatusOr<ClusterAccess> login = ClusterAccess::ByFile("", cluster->command_config());
  if (!login.ok()) return ReportError("not judged", login.status());
  chaos.control.login = *login;
  chaos.output = options.output;
  options.report.subject = options.attach ? "Clients" : ShortNameOf(options.program);
  const absl::StatusOr<Performance> done = Perform(options, *plan, *cluster, chaos.control);
  if (absl::IsCancelled(done.status())) return kExitInterrupted;
  if (absl::IsResourceExhausted(done.status())) {
    ReportError("not judged", done.status());
    return kExitPartly;
  }
  if (!done.ok()) return ReportError("not judged", done.status());
  return ReportVerdict(chaos, options.report, done->works, done->failure);
}

}  // namespace

void RegisterChaosRun(Command chaos) {
  auto options = std::make_shared<RunOptions>();
  Command run = chaos.AddCommand("run",
                                 "Start a cluster and a program, have each kind of failure happen "
                                 "once, and judge the program; "
                                 "without one, the cluster");
  run.TakeRest(&options->program, "");
  run.AddFlag("--attach", &options->attach,
              "Start no program, and judge whoever connects to the address that it prints");
  run.Add("--minutes", &options->minutes, "How long the failures go on").ShowDefault();
  run.Add("--nodes", &options->nodes, "Of the cluster").Between(1, 9).ShowDefault();
  run.Add("--plan", &options->plan, "File with the failures, as --print-plan shows them");
  run.AddFlag("--print-plan", &options->print_plan, "Print the plan that is used without --plan");
  AddCertificateOptions(run, &options->certificate);
  run.Add("--setup", &options->setup, "Command for a shell, before the program starts");
  AddWorkOptions(run, &options->work);
  AddReportOptions(run, &options->report);
  AddTableOutput(run, &options->output);
  run.OnRun([options] { return RunUnderChaos(*options); });
  run.Footer(
      "The program finds the cluster in $BOOTSTRAP_SERVERS, and in its arguments for {bootstrap}.\n"
      "With --secure, librdkafka.properties and kafka-python.json lie beside "
      "$QUORATE_COMMAND_CONFIG.\n"
      "The program is started again when it ends.\n"
      "Exit code: 0 nothing found, 4 findings, 5 nobody connected, or the machine was too busy.\n"
      "Examples:\n"
      "  quorate chaos run -- ./my-application --kafka {bootstrap}\n"
      "  quorate chaos run --input orders --results invoices --report chaos.html -- ./billing\n"
      "  quorate chaos run --minutes 10");
}

}  // namespace quorate
