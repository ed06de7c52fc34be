// quorate chaos run: a program meets one failure after the other, and is judged.
#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/json_parse.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "chaos/plan.h"
#include "chaos/report.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/scenarios.h"
#include "chaos/service/input_pace.h"
#include "chaos/service/work_time.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/chaos_config.h"
#include "cli/chaos/chaos_failures.h"
#include "cli/chaos/chaos_options.h"
#include "cli/chaos/fault_free_runs.h"
#include "cli/chaos/plan_choice.h"
#include "cli/chaos/plan_run.h"
#include "cli/chaos/reproduction.h"
#include "cli/chaos/service_flags.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"

namespace quorate {
namespace {

using nlohmann::json;

// What has to hold before the plan is read.
absl::Status CheckPlanOptions(const RunOptions& options) {
  const std::array given = {!options.plan.empty(), !options.steps.empty(),
                            !options.scenarios.empty(), !options.replay.source.empty()};
  if (std::ranges::count(given, true) > 1)
    return absl::InvalidArgumentError("use either --plan or --step, or --scenario, or --replay");
  const std::string& source = options.replay.source;
  const bool replays_cluster = !source.empty() && !PosixFileSystem().Exists(source);
  if (options.has_command_config && options.certificate.bootstrap.empty() && !replays_cluster) {
    return absl::InvalidArgumentError(
        "--command-config requires --bootstrap-server, or --replay of a running cluster");
  }
  return absl::OkStatus();
}

absl::Status CheckRunOptions(const RunOptions& options) {
  const chaos::ServiceOptions& service = options.service->options;
  if (service.has_application() && options.attach) {
    return absl::InvalidArgumentError(
        "--attach does not start an application: remove the arguments after --");
  }
  const bool judges_program = service.has_application() || options.attach;
  if (judges_program && !options.certificate.bootstrap.empty()) {
    return absl::InvalidArgumentError(
        "--bootstrap-server is only for testing the cluster itself, without an application");
  }
  if (judges_program && options.certificate.quickstart) {
    return absl::InvalidArgumentError(
        "--quickstart is only for testing the cluster itself; an application is tested on a "
        "cluster of its own, so leave the option out");
  }
  const bool has_more = service.has_inputs() || !service.topics.empty() || !service.setup.empty() ||
                        service.no_results || !options.report.accept.empty();
  if (!judges_program && has_more) {
    return absl::InvalidArgumentError(
        "--input, --topic, --setup, --no-results and --accept need an application: give its "
        "command after --");
  }
  if (!(options.shrink_minutes >= 0 && options.shrink_minutes <= 24 * 60))
    return absl::InvalidArgumentError("--shrink-minutes: 0 to 1440 are expected");
  Q_RETURN_IF_ERROR(service.Check());
  if (service.expects_baseline() && (options.attach || options.certificate.secure))
    return absl::InvalidArgumentError(
        "--expect baseline cannot be combined with --attach or --secure");
  if (service.has_registry() && !service.has_application() && !options.attach)
    return absl::InvalidArgumentError("--schema-registry needs an application, or --attach");
  if (options.minutes <= 0 || options.minutes > 24 * 60) {
    return absl::InvalidArgumentError("--minutes: up to 1440 are expected");
  }
  return absl::OkStatus();
}

// Also gives the first finding that is not accepted the command that reproduces it.
std::string WithReproduction(const std::string& text, const Reproduction& found) {
  json verdict = ParseOwnJson(text);
  verdict["reproduction"] = {
      {"plan", found.steps}, {"minimal", found.is_minimal}, {"again", found.command}};
  (*std::ranges::find_if(verdict["findings"], [](const json& one) {
    return !one.contains("accepted");
  }))["again"] = found.command;
  return verdict.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

// The verdict comes first, unless it is JSON, which includes the reproduction.
int ReportPlanOutcome(const RunOptions& options, const std::vector<chaos::PlanStep>& plan,
                      PlanOutcome outcome) {
  const bool shrinks = chaos::Accept(options.report.accepted, &outcome.verdict) > 0 &&
                       !options.attach && options.shrink_minutes > 0;
  if (shrinks && options.output == "json")
    outcome.verdict = WithReproduction(outcome.verdict, FindReproduction(options, plan, outcome));
  const int code = ShowVerdict(outcome.verdict, options.output, options.report);
  const std::string unproven = chaos::CoverageIn(outcome.verdict).unproven;
  if (code == kExitDone && !unproven.empty() && options.output != "json")
    PrintLine("unproven: " + unproven);
  if (!shrinks || options.output == "json") return code;
  FlushOutput();
  const Reproduction found = FindReproduction(options, plan, outcome);
  PrintLine(Printable(found.summary));
  for (const std::string& step : found.steps) PrintLine("  step     " + Printable(step));
  if (!found.command.empty()) PrintLine("  again    " + found.command);
  const absl::Status written = options.report.Write(
      chaos::ReportOfVerdict(WithReproduction(outcome.verdict, found), options.report.subject));
  return written.ok() ? code : ReportError("no report written", written);
}

// Returns the exit code if the run cannot begin.
std::optional<int> PrepareInputs(const RunOptions& options,
                                 const std::vector<chaos::PlanStep>& plan) {
  // Steps take about a minute beside the pauses and the waits between them.
  const auto waits = std::ranges::count_if(plan, [](const chaos::PlanStep& step) {
    return step.kind == chaos::PlanStep::Kind::kWait || step.holds();
  });
  const auto seconds = static_cast<int64_t>(options.minutes * 60) + 60 +
                       waits * (chaos::WorkTime::kLongestWait / std::chrono::seconds(1));
  const int64_t usual = Millis(1000 * seconds) / chaos::InputPace::kUsualPause;
  constexpr int64_t kMostBaselineInputs = 4000;
  chaos::ServiceUnderTest& service = *options.service;
  if (const absl::Status loaded = LoadInputs(usual, &service); !loaded.ok())
    return ReportError("not started", loaded);
  if (service.inputs.size() == 0)
    return ReportError("not started", absl::InvalidArgumentError("--input: the file has no line"));
  if (!service.options.expects_baseline()) return std::nullopt;
  TrySetup setup{std::move(service)};
  const std::optional<int> code = TakeBaseline(std::min(usual / 4, kMostBaselineInputs),
                                               /*one_at_a_time=*/true, &setup);
  service = std::move(setup.service);
  return code;
}

int TestCluster(RunOptions options, const std::vector<chaos::PlanStep>& plan) {
  CertificateOptions& cluster = options.certificate;
  cluster.minutes = options.minutes;
  cluster.nodes = options.nodes;
  cluster.output = options.output;
  if (!options.has_default_plan()) cluster.plan = plan;
  if (!cluster.plan.empty() && options.has_minutes) {
    return ReportUsage("not started", absl::InvalidArgumentError(
                                          "without an application, a plan sets its own pace "
                                          "with `wait`; leave --minutes out"));
  }
  for (const chaos::PlanStep& step : cluster.plan) {
    const absl::Status fits = CheckClusterStep(step, cluster);
    if (fits.ok()) continue;
    return ReportUsage("'" + Printable(step.line) + "'", fits);
  }
  cluster.report = options.report;
  cluster.report.subject = cluster.bootstrap.empty() ? "a local cluster" : cluster.bootstrap;
  if (const absl::Status writable = cluster.report.Check(); !writable.ok())
    return ReportError("not started", writable);
  return RunCertificate(cluster);
}

int RunUnderChaos(RunOptions options) {
  absl::Status usable = CheckPlanOptions(options);
  if (usable.ok() && !options.print_plan) usable = CheckRunOptions(options);
  if (!usable.ok()) return ReportUsage("not started", usable);
  const double minutes = options.minutes;
  const absl::StatusOr<ChosenPlan> chosen = ChoosePlan(&options);
  if (!chosen.ok()) return ReportError("no plan", chosen.status());
  if (options.print_plan) {
    PrintLine(absl::StrJoin(chosen->lines, "\n"));
    return kExitDone;
  }
  const std::vector<chaos::PlanStep>& plan = chosen->steps;
  if (!options.service->options.has_application() && !options.attach) {
    options.minutes = minutes;  // Its random faults have no scenarios to make room for.
    return TestCluster(std::move(options), plan);
  }
  usable = options.report.Check();
  if (!usable.ok()) return ReportError("not started", usable);
  options.report.subject =
      options.attach ? "Clients" : SubjectOf(options.config, options.service->options);
  if (const std::optional<int> code = PrepareInputs(options, plan)) return *code;
  absl::StatusOr<PlanOutcome> done = RunPlan(options, plan);
  if (!done.ok() || done->verdict.empty())
    IgnoreError(options.report.Check(), "this only replaces the growing page");
  if (absl::IsCancelled(done.status())) {
    SayOnStderr("Interrupted: there is no verdict");
    return kExitInterrupted;
  }
  if (!done.ok()) return ReportError("not judged", done.status());
  if (!done->mismatch.empty()) {
    chaos::TryResult run;
    run.mismatch = done->mismatch;
    return ReportMismatch(run);
  }
  if (done->not_judged.empty()) return ReportPlanOutcome(options, plan, *std::move(done));
  ReportError("not judged", absl::FailedPreconditionError(done->not_judged));
  return kExitPartly;
}

}  // namespace

void RegisterChaosRun(Command chaos) {
  auto options = std::make_shared<RunOptions>();
  Command run = chaos.AddCommand("run",
                                 "Start a cluster, inject each kind of failure once and check your "
                                 "application; without an application, check the cluster");
  run.AddFlag("--attach", &options->attach,
              "Print an address and check the clients that connect to it, instead of starting an "
              "application");
  run.Add("--minutes", &options->minutes,
          "How long to inject failures; leaves out the scenarios of the default plan that do not "
          "fit (default: 2, plus the scenarios)");
  run.Add("--nodes", &options->nodes, "Number of nodes in the cluster").Between(1, 9).ShowDefault();
  run.Add("--plan", &options->plan, "Failure plan file, in the format of --print-plan");
  run.Add("--step", &options->steps, "One line of a plan, in place of --plan; can be repeated");
  run.Add("--scenario", &options->scenarios,
          "A plan with the timing of production, which can be repeated: " +
              absl::StrJoin(chaos::kScenarios, ", ", absl::StreamFormatter()));
  AddReplayOptions(run, &options->replay);
  run.Add("--shrink-minutes", &options->shrink_minutes,
          "Time to search for the fewest failures that show the first finding; 0: no search "
          "(default: 2, and more for long faults)");
  run.AddFlag("--print-plan", &options->print_plan, "Print the plan, and do not run it");
  AddCertificateOptions(run, &options->certificate);
  AddServiceOptions(run, &options->service->options, &options->config);
  AddReportOptions(run, &options->report);
  AddTableOutput(run, &options->output);
  run.OnRun([run, options] {
    const absl::Status applied =
        options->config.empty()
            ? absl::OkStatus()
            : ApplyChaosConfig(options->config, run, "run", &options->service->options);
    options->has_minutes = run.Get("--minutes").given();
    options->has_shrink_minutes = run.Get("--shrink-minutes").given();
    options->has_command_config = run.Get("--command-config").given();
    options->has_nodes = run.Get("--nodes").given();
    return applied.ok() ? RunUnderChaos(*options) : ReportUsage("not started", applied);
  });
  run.Footer(
      std::string(kServiceHelp) +
      "With --secure, librdkafka.properties and kafka-python.json are next to "
      "$QUORATE_COMMAND_CONFIG.\n"
      "The application is restarted when it exits. Inputs need an application.\n"
      "Exit code: 0 nothing found, 4 findings, 5 no client connected, the results of a consumer "
      "were not "
      "compared, or the run could not be checked.\n"
      "Examples:\n"
      "  quorate chaos run --input orders --results invoices -- ./billing --kafka {bootstrap}\n"
      "  quorate chaos run --config chaos.toml --report chaos.html\n"
      "  quorate chaos run --scenario rolling-restart --input orders --results invoices -- "
      "./billing\n"
      "  quorate chaos run --replay /var/lib/kafka --from -2h --print-plan\n"
      "  quorate chaos run --minutes 10\n"
      "  quorate chaos run --quickstart --minutes 0.5");
}

}  // namespace quorate
