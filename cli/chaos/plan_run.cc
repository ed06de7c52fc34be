#include "cli/chaos/plan_run.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/report.h"
#include "chaos/results/plan_coverage.h"
#include "chaos/runner/chaos_host.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/chaos_series.h"
#include "chaos/runner/service_work.h"
#include "chaos/service/input_pace.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/result_wait.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "cluster/cluster_directory.h"
#include "cluster/kept_clusters.h"
#include "node/stop_signal.h"

namespace quorate {
namespace {

void PrintAttachVariables(const KeptCluster& cluster) {
  PrintLine("export BOOTSTRAP_SERVERS=" + cluster.bootstrap);
  PrintLine("export QUORATE_CHAOS=" + cluster.chaos_url);
  if (!cluster.registry_urls.empty())
    PrintLine("export SCHEMA_REGISTRY_URL=" + cluster.registry_url());
  if (!cluster.user.empty()) {
    PrintLine("export QUORATE_COMMAND_CONFIG=" + ShellWord(cluster.command_config()));
  }
  FlushOutput();
}

// Call it right after a verdict, which the times refer to.
std::vector<chaos::StepReport> TimedReports(const ChaosSeries& series) {
  std::vector<chaos::StepReport> reports = series.reports();
  const MonoTime now = PosixClock().Now();
  for (size_t i = 0; i < reports.size(); ++i)
    reports[i].ago_ms = (now - series.step_times()[i]) / Millis(1) + 1;
  return reports;
}

void WriteGrowingReport(const ChaosControl& control, const ReportOptions& report,
                        ChaosSeries& series) {
  SayOnStderr(Printable(report.html) + " can be watched in a browser while it grows");
  series.OnProgress([&control, &report, &series](const std::string& progress) {
    const absl::StatusOr<std::string> timeline = control.Ask("GET", "/v1/timeline");
    if (!timeline.ok()) return;
    IgnoreError(
        report.Write(chaos::ReportSoFar(chaos::WithPlanCoverage(*timeline, TimedReports(series)),
                                        report.subject, progress)),
        "the last write says it");
  });
}

std::deque<ChaosProgram> ProgramsOf(const chaos::ServiceOptions& service,
                                    const Workspace& workspace, const KeptCluster& cluster,
                                    const SayLine& say) {
  std::deque<ChaosProgram> programs;
  for (const chaos::ServiceProcess& one : service.Processes()) {
    programs.emplace_back(workspace.ForService(one), cluster, say, one.name,
                          workspace.ForService(one, /*is_second=*/true));
  }
  return programs;
}

std::vector<ChaosProgram*> PointersTo(std::deque<ChaosProgram>& programs) {
  std::vector<ChaosProgram*> pointers;
  for (ChaosProgram& program : programs) pointers.push_back(&program);
  return pointers;
}

// Drives one run in a cluster that is up. All arguments outlive it.
class PlanRunner {
 public:
  PlanRunner(const RunOptions& options, const KeptCluster& cluster, const ChaosControl& control,
             const Workspace& workspace, std::optional<MonoTime> deadline)
      : options_(options),
        control_(control),
        deadline_(deadline),
        say_([deadline](const std::string& line) {
          if (!deadline) SayOnStderr(line);
        }),
        programs_(ProgramsOf(service_, workspace, cluster, say_)),
        series_(
            control, PointersTo(programs_), stop_, [this] { return Tend(); }, say_) {}

  // `work` may be null.
  absl::StatusOr<PlanOutcome> Run(const std::vector<chaos::PlanStep>& plan, ServiceWork* work,
                                  chaos::PlannedCalls* calls) {
    constexpr int64_t kBacklog = 60;
    constexpr int64_t kFewInputs = 12;
    work_ = work;
    series_.OnDependency(calls);
    if (work != nullptr) {
      series_.OnInput([this](const chaos::PlanStep& step) {
        return step.kind == chaos::PlanStep::Kind::kBacklog
                   ? work_->FeedMore(pace_.TakeBurst(kBacklog))
                   : work_->FeedPoison(step.what, pace_.TakeBurst(kFewInputs));
      });
    }
    for (ChaosProgram& program : programs_) {
      if (deadline_) program.HideOutput();
      Q_RETURN_IF_ERROR(program.Start());
    }
    if (!options_.report.html.empty() && !deadline_)
      WriteGrowingReport(control_, options_.report, series_);
    ResultWait results(service_, control_, work, [this](Micros time) { return Idle(time); });
    const bool checks = service_.has_results() || !service_.verify_command.empty();
    if (checks && !options_.attach && !deadline_) {
      Q_ASSIGN_OR_RETURN(std::string mismatch, results.WarmUp(pace_.TakeBurst(kFewInputs)));
      if (!mismatch.empty()) return PlanOutcome{"", "", {}, std::move(mismatch)};
    }
    const MonoTime begin = series_.WorkNow();
    pace_.TakeDue(begin, 0, Micros(0));
    const auto time = Micros(static_cast<int64_t>(options_.minutes * 60e6));
    const Micros calm = deadline_ ? Millis(2000) : ChaosSeries::kCalm;
    Q_ASSIGN_OR_RETURN(const bool done, series_.Run(plan, time, calm));
    const std::string shortfall = pace_.Shortfall(series_.WorkNow() - begin - calm);
    if (work_ != nullptr && series_.has_failed_call()) work_->NoteFailedCall();
    // A user who has attached clients may have seen enough.
    if (!done && !options_.attach) return absl::CancelledError("interrupted");
    if (!done) work_ = nullptr;
    if (work_ != nullptr) {
      say_("Waiting for the application to process all " + Counted(work_->inputs(), "input"));
      Q_RETURN_IF_ERROR(results.AwaitAll());
    }
    return Conclude(work_ == nullptr ? "" : shortfall);
  }

  int64_t faults_injected() const {
    return std::ranges::count_if(series_.reports(), [](const chaos::StepReport& step) {
      return step.skipped.empty() && step.is_failure;
    });
  }

 private:
  // Keeps the application and its source at work for `time`.
  absl::Status Idle(Micros time) {
    constexpr int kPollMs = 20;
    for (const MonoTime end = clock_.Now() + time; clock_.Now() < end;) {
      if (stop_.Wait(kPollMs)) return absl::CancelledError("interrupted");
      Q_RETURN_IF_ERROR(CheckDeadline());
      Q_RETURN_IF_ERROR(work_->Poll());
      for (ChaosProgram& program : programs_) Q_RETURN_IF_ERROR(program.Keep());
    }
    return absl::OkStatus();
  }

  absl::Status CheckDeadline() const {
    return deadline_ && clock_.Now() > *deadline_
               ? absl::DeadlineExceededError("the time of --shrink-minutes is over")
               : absl::OkStatus();
  }

  absl::Status Tend() {
    constexpr int64_t kProbeAfterInputs = 60;
    Q_RETURN_IF_ERROR(CheckDeadline());
    if (work_ == nullptr) return absl::OkStatus();
    // A wrong --results-command should not cost a whole run.
    if (!service_.results_command.empty() && series_.step_times().empty() &&
        work_->inputs() >= kProbeAfterInputs && !std::exchange(has_probed_, true))
      Q_RETURN_IF_ERROR(work_->Missing().status());
    Q_RETURN_IF_ERROR(work_->Poll());
    const int64_t due = pace_.TakeDue(series_.WorkNow(), work_->unsent(), series_.WorkRemaining());
    if (service_.produces_inputs()) return work_->Send(due);
    // Calls must not pile up while the service is down.
    return work_->Send(work_->unaccepted() == 0 ? std::min<int64_t>(due, 1) : 0);
  }

  // Adds the application's log to each finding, and doubts a verdict that lacks the results.
  std::string Completed(const std::string& text, MonoTime judged_at) {
    nlohmann::json verdict = ParseOwnJson(text);
    const MonoTime begin = judged_at - Millis(verdict.value("duration_ms", int64_t{0}));
    for (nlohmann::json& finding : verdict["findings"]) {
      const int64_t at_ms = finding.value("at_ms", int64_t{0});  // 0: unknown
      std::string log;
      for (ChaosProgram& program : programs_)
        log += program.LogAround(at_ms > 0 ? begin + Millis(at_ms) : judged_at, begin);
      finding["log"] = log;
    }
    const chaos::Coverage coverage = chaos::CoverageIn(text);
    // With --verify-command, an excused violation has left the results unchecked.
    if (coverage.consumes && !coverage.covers_results && !service_.no_results) {
      verdict.emplace("not_judged", service_.verify_command.empty()
                                        ? chaos::kResultsNotCompared
                                        : "the invariant cannot hold after an offset reset");
    }
    return verdict.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
  }

  // `shortfall`: see InputPace.
  absl::StatusOr<PlanOutcome> Conclude(const std::string& shortfall) {
    PlanOutcome outcome;
    std::optional<absl::StatusOr<std::string>> early;
    if (service_.serves_results()) early = VerdictOn(control_, work_, "");
    std::vector<chaos::StepReport> steps = TimedReports(series_);
    MonoTime judged_at = clock_.Now();
    std::string failure;
    for (ChaosProgram& program : programs_) {
      program.End();
      if (failure.empty()) failure = program.Failure();
    }
    if (!failure.empty()) say_(Printable(failure));
    if (series_.longest_stall() > kStarved) {
      outcome.not_judged = absl::StrFormat("this machine was too busy: no progress for %d s",
                                           series_.longest_stall() / std::chrono::seconds(1));
      return outcome;
    }
    Q_ASSIGN_OR_RETURN(const std::string verdict,
                       early ? *early : VerdictOn(control_, work_, failure));
    if (!early) std::tie(steps, judged_at) = std::pair(TimedReports(series_), clock_.Now());
    constexpr int kCrashLoop = 3;
    if (work_ != nullptr && !service_.has_results() && service_.verify_command.empty() &&
        series_.late_crashes() >= kCrashLoop && ParseOwnJson(verdict)["findings"].empty()) {
      outcome.not_judged =
          "the application keeps failing after the last step; --results shows whether it processes "
          "its inputs";
      return outcome;
    }
    outcome.verdict =
        Completed(chaos::WithPlanCoverage(verdict, steps, shortfall, options_.left_out), judged_at);
    for (const MonoTime at : series_.step_times())
      outcome.steps_ago_ms.push_back((clock_.Now() - at) / Millis(1));
    if (!deadline_) SayRefusals(control_);
    return outcome;
  }

  const PosixClock clock_;
  const RunOptions& options_;
  const chaos::ServiceOptions& service_ = options_.service->options;
  const ChaosControl& control_;
  const std::optional<MonoTime> deadline_;
  const SayLine say_;
  StopSignal stop_{StopSignal::Kind::kProcess};
  std::deque<ChaosProgram> programs_;
  ChaosSeries series_;
  ServiceWork* work_ = nullptr;
  chaos::InputPace pace_{options_.service->inputs.size(), clock_.Now()};
  bool has_probed_ = false;
};

}  // namespace

absl::StatusOr<PlanOutcome> RunPlan(const RunOptions& options,
                                    const std::vector<chaos::PlanStep>& plan,
                                    std::optional<MonoTime> deadline) {
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = options.nodes;
  keep.start_proxy = StartChaosProxyOfPlan;
  keep.secure = options.certificate.secure;
  keep.chaos_seed = options.certificate.seed;
  keep.schema_registry = options.service->options.has_registry();
  keep.owner = getpid();
  Q_ASSIGN_OR_RETURN(const KeptCluster cluster, StartKeptCluster(keep));
  const absl::Cleanup end = [&cluster] {
    IgnoreError(EndKeptCluster(cluster), "it ends with this process");
  };
  ChaosControl control{cluster.chaos_url};
  Q_ASSIGN_OR_RETURN(control.login, ClusterAccess::ByFile("", cluster.command_config()));
  PosixFileSystem files;
  // The cluster removes its directory also if this process is killed.
  Q_ASSIGN_OR_RETURN(const auto folder, ClusterDirectory::Make("", cluster.directory, files));
  const chaos::ServiceOptions& service = options.service->options;
  if (service.services.size() > 1) Q_RETURN_IF_ERROR(control.Ask("POST", "/v1/services").status());
  const PosixClock clock;
  chaos::PlannedCalls calls(&clock);
  // It must precede all threads, which inherit its mask.
  const StopSignal signals(StopSignal::Kind::kProcess);
  Q_ASSIGN_OR_RETURN(const auto workspace, Workspace::Open(service, folder->path(), &calls));
  PlanRunner runner(options, cluster, control, *workspace, deadline);
  if (!service.setup.empty())
    Q_RETURN_IF_ERROR(RunChaosSetup(workspace->ForCommand(service.setup), cluster));
  Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, control.Brokers());
  KeptCluster direct = cluster;
  direct.bootstrap = ListOf(brokers);
  const ServiceWork::Place place{control.login.At(direct.bootstrap), direct, workspace.get()};
  Q_RETURN_IF_ERROR(CreateServiceTopics(service, place.brokers));
  absl::StatusOr<std::unique_ptr<ServiceWork>> work = nullptr;
  if (service.has_inputs()) work = ServiceWork::Start(*options.service, place);
  // A repetition that searches for fewer faults leaves the result of the first run alone.
  const auto note_no_verdict = [&](const char* why) {
    if (!deadline) EndWithoutVerdict(runner.faults_injected(), why);
  };
  if (absl::IsAlreadyExists(work.status())) {
    note_no_verdict("the run could not start");
    return PlanOutcome{"", std::string(work.status().message()), {}};
  }
  Q_RETURN_IF_ERROR(work.status());
  if (options.attach) PrintAttachVariables(cluster);
  absl::StatusOr<PlanOutcome> outcome = runner.Run(plan, work->get(), &calls);
  if (*work != nullptr && (*work)->IsCommandError(outcome.status()))
    outcome = PlanOutcome{"", std::string(outcome.status().message()), {}};
  if (absl::IsCancelled(outcome.status())) note_no_verdict("interrupted");
  if (outcome.ok() && !outcome->not_judged.empty()) note_no_verdict("the run could not be checked");
  return outcome;
}

}  // namespace quorate
