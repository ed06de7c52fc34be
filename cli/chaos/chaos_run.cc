// quorate chaos run: a program meets one failure after the other, and is judged.
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "chaos/plan.h"
#include "chaos/results/poison.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/service/input_pace.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/chaos_config.h"
#include "cli/chaos/chaos_failures.h"
#include "cli/chaos/chaos_options.h"
#include "cli/chaos/fault_free_runs.h"
#include "cli/chaos/plan_run.h"
#include "cli/chaos/reproduction.h"
#include "cli/chaos/service_flags.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"

namespace quorate {
namespace {

using nlohmann::json;

std::vector<std::string> WithPoison(const RunOptions& options, std::vector<std::string> lines) {
  for (const std::string_view poison : chaos::kPoisons) {
    if (options.service->options.poison) lines.push_back("input " + std::string(poison));
  }
  return lines;
}

std::vector<std::string> DefaultPlanFor(const RunOptions& options) {
  std::vector<std::string> lines = chaos::DefaultPlan();
  for (const auto& [name, address] : options.service->options.Dependencies()) {
    for (const char* const fault : {"disconnect", "lose", "outage 5s"})
      lines.push_back(absl::StrFormat("dependency %s %s", name, fault));
  }
  return lines;
}

absl::StatusOr<std::vector<chaos::PlanStep>> ForServicesOf(
    const RunOptions& options, const std::vector<chaos::PlanStep>& plan) {
  std::vector<std::string> services;
  for (const chaos::ServiceProcess& one : options.service->options.Processes()) {
    if (!one.name.empty()) services.push_back(one.name);
  }
  std::vector<std::string> dependencies;
  for (const auto& [name, address] : options.service->options.Dependencies())
    dependencies.push_back(name);
  return chaos::ForServices(plan, services, dependencies);
}

absl::StatusOr<std::vector<chaos::PlanStep>> PlanOf(const RunOptions& options) {
  std::vector<std::string> lines = options.steps.empty() ? DefaultPlanFor(options) : options.steps;
  const std::string source = options.plan.empty() ? "--step" : Printable(options.plan);
  if (!options.plan.empty()) {
    Q_ASSIGN_OR_RETURN(lines, ReadLines(options.plan));
  }
  absl::StatusOr<std::vector<chaos::PlanStep>> plan = chaos::ParsePlan(WithPoison(options, lines));
  if (plan.ok()) plan = ForServicesOf(options, *plan);
  if (!plan.ok()) {
    return absl::InvalidArgumentError(absl::StrFormat("%s, %s", source, plan.status().message()));
  }
  for (const chaos::PlanStep& step : *plan) {
    if (step.kind == chaos::PlanStep::Kind::kEvent && !IsChaosEvent(step.what)) {
      return absl::InvalidArgumentError(
          absl::StrFormat("%s: `quorate chaos do` knows no %s", source, Printable(step.what)));
    }
  }
  // A plan that waits has an order that matters.
  const bool has_waits =
      std::ranges::count(*plan, chaos::PlanStep::Kind::kWait, &chaos::PlanStep::kind) > 0;
  if (options.certificate.seed != 0 && options.steps.empty() && !has_waits)
    chaos::Shuffle(options.certificate.seed, &*plan);
  return plan;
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
                        !options.report.accept.empty();
  if (!judges_program && has_more) {
    return absl::InvalidArgumentError(
        "--input, --topic, --setup and --accept need an application: give its command after --");
  }
  if (!options.plan.empty() && !options.steps.empty())
    return absl::InvalidArgumentError("use either --plan or --step");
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

// The verdict comes first, unless it is JSON, which includes the reproduction.
int ReportPlanOutcome(const RunOptions& options, const std::vector<chaos::PlanStep>& plan,
                      PlanOutcome outcome) {
  const bool shrinks = chaos::Accept(options.report.accepted, &outcome.verdict) > 0 &&
                       !options.attach && options.shrink_minutes > 0;
  if (shrinks && options.output == "json") {
    const Reproduction found = FindReproduction(options, plan, outcome);
    json verdict = ParseOwnJson(outcome.verdict);
    verdict["reproduction"] = {
        {"plan", found.steps}, {"minimal", found.is_minimal}, {"again", found.command}};
    outcome.verdict = verdict.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
  }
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
  return code;
}

// Returns the exit code if the run cannot begin.
std::optional<int> PrepareInputs(const RunOptions& options) {
  // Steps take about a minute beside the pauses between them.
  const auto seconds = static_cast<int64_t>(options.minutes * 60) + 60;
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
  if (!options.plan.empty() || !options.steps.empty()) cluster.plan = plan;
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
  const absl::StatusOr<std::vector<chaos::PlanStep>> plan = PlanOf(options);
  if (!plan.ok()) return ReportError("no plan", plan.status());
  if (options.print_plan) {
    PrintLine(absl::StrJoin(WithPoison(options, DefaultPlanFor(options)), "\n"));
    return kExitDone;
  }
  absl::Status usable = CheckRunOptions(options);
  if (!usable.ok()) return ReportUsage("not started", usable);
  if (!options.service->options.has_application() && !options.attach)
    return TestCluster(std::move(options), *plan);
  usable = options.report.Check();
  if (!usable.ok()) return ReportError("not started", usable);
  options.report.subject =
      options.attach ? "Clients" : SubjectOf(options.config, options.service->options);
  if (const std::optional<int> code = PrepareInputs(options)) return *code;
  absl::StatusOr<PlanOutcome> done = RunPlan(options, *plan);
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
  if (done->not_judged.empty()) return ReportPlanOutcome(options, *plan, *std::move(done));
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
  run.Add("--minutes", &options->minutes, "How long to inject failures").ShowDefault();
  run.Add("--nodes", &options->nodes, "Number of nodes in the cluster").Between(1, 9).ShowDefault();
  run.Add("--plan", &options->plan, "Failure plan file, in the format of --print-plan");
  run.Add("--step", &options->steps, "One line of a plan, in place of --plan; can be repeated");
  run.Add("--shrink-minutes", &options->shrink_minutes,
          "Time to search for the fewest failures that show the first finding; 0: no search")
      .ShowDefault();
  run.AddFlag("--print-plan", &options->print_plan, "Print the default plan");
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
    return applied.ok() ? RunUnderChaos(*options) : ReportUsage("not started", applied);
  });
  run.Footer(
      std::string(kServiceHelp) +
      "With --secure, librdkafka.properties and kafka-python.json are next to "
      "$QUORATE_COMMAND_CONFIG.\n"
      "The application is restarted when it exits. Inputs need an application.\n"
      "Exit code: 0 nothing found, 4 findings, 5 no client connected, or the run could not be "
      "checked.\n"
      "Examples:\n"
      "  quorate chaos run -- ./my-application --kafka {bootstrap}\n"
      "  quorate chaos run --input orders --results invoices --report chaos.html -- ./billing\n"
      "  quorate chaos run --minutes 10\n"
      "  quorate chaos run --quickstart --minutes 0.5");
}

}  // namespace quorate
