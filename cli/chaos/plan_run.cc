#include "cli/chaos/plan_run.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_format.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/report.h"
#include "chaos/results/plan_coverage.h"
#include "chaos/runner/chaos_host.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/chaos_series.h"
#include "chaos/verdict_json.h"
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
  if (!cluster.user.empty()) {
    PrintLine("export QUORATE_COMMAND_CONFIG=" + ShellWord(cluster.command_config()));
  }
  FlushOutput();
}

void WriteGrowingReport(const ChaosControl& control, const ReportOptions& report,
                        ChaosSeries& series) {
  SayOnStderr(Printable(report.html) + " can be watched in a browser while it grows");
  series.OnProgress([&control, &report](const std::string& progress) {
    const absl::StatusOr<std::string> timeline = control.Ask("GET", "/v1/timeline");
    if (!timeline.ok()) return;
    const std::string page = chaos::HtmlReportSoFar(*timeline, report.subject, progress);
    IgnoreError(PosixFileSystem().WriteFileAtomically(report.html, page), "the last write says it");
  });
}

// Drives one run in a cluster that is up. All arguments outlive it.
class PlanRunner {
 public:
  PlanRunner(const RunOptions& options, const KeptCluster& cluster, const ChaosControl& control,
             const std::string& folder, std::optional<MonoTime> deadline)
      : options_(options),
        control_(control),
        deadline_(deadline),
        say_([deadline](const std::string& line) {
          if (!deadline) SayOnStderr(line);
        }),
        program_(InFolder(options.program, folder), cluster, say_),
        series_(
            control, program_, stop_, [this] { return Tend(); }, say_) {}

  // `work` may be null.
  absl::StatusOr<PlanOutcome> Run(const std::vector<chaos::PlanStep>& plan, Micros time,
                                  ChaosWork* work) {
    constexpr int64_t kBacklog = 60;
    constexpr int64_t kNeighbours = 12;
    work_ = work;
    if (work != nullptr) {
      series_.OnInput([work](const chaos::PlanStep& step) {
        return step.kind == chaos::PlanStep::Kind::kBacklog
                   ? work->FeedMore(kBacklog)
                   : work->FeedPoison(step.what, kNeighbours);
      });
    }
    Q_RETURN_IF_ERROR(program_.Start());
    if (!options_.report.html.empty() && !deadline_)
      WriteGrowingReport(control_, options_.report, series_);
    Q_ASSIGN_OR_RETURN(const bool done,
                       series_.Run(plan, time, deadline_ ? Millis(2000) : ChaosSeries::kCalm));
    // A user who has attached clients may have seen enough.
    if (!done && !options_.attach) return absl::CancelledError("interrupted");
    if (!done) work_ = nullptr;
    if (work_ != nullptr) Q_RETURN_IF_ERROR(AwaitResults());
    program_.End();
    return Conclude();
  }

 private:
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
    if (!options_.work.results_command.empty() && series_.step_times().empty() &&
        work_->inputs() >= kProbeAfterInputs && !std::exchange(has_probed_, true))
      Q_RETURN_IF_ERROR(work_->Missing().status());
    return work_->Feed();
  }

  absl::StatusOr<std::string> Verdict(const std::string& failure) {
    if (work_ == nullptr) return AskForVerdict(control_, "", failure);
    Q_ASSIGN_OR_RETURN(const std::vector<chaos::Work> works, work_->Works());
    return AskForVerdict(control_, chaos::WorksJson(works), failure);
  }

  // The inputs that the application has not passed yet.
  absl::StatusOr<size_t> Pending() {
    Q_ASSIGN_OR_RETURN(const std::string text, Verdict(""));
    const nlohmann::json verdict = nlohmann::json::parse(text);
    size_t pending = 0;
    for (const nlohmann::json& finding : verdict["findings"]) {
      if (finding["kind"] == "stopped") pending += finding.value("records", size_t{0});
    }
    return pending;
  }

  // Whether the missing results are all of committed inputs, and no abandoned transaction hides
  // them.
  bool AreLost() {
    const auto ids = control_.Texts("/v1/clients", "transactional_ids");
    return ids.ok() && ids->size() <= 1 && Pending().value_or(1) == 0;
  }

  absl::Status AwaitResults() {
    // Longer than the usual session timeout (45 s) and transaction timeout (60 s, with the calm).
    constexpr Micros kStallTimeout = std::chrono::seconds(60);
    constexpr Micros kLossTimeout = std::chrono::seconds(5);
    Q_RETURN_IF_ERROR(work_->FeedMore(0));
    say_(absl::StrFormat("%d inputs were to be processed", work_->inputs()));
    size_t fewest = SIZE_MAX;
    for (MonoTime last_news = clock_.Now(); clock_.Now() - last_news < kStallTimeout;) {
      std::optional<size_t> missing;
      if (options_.work.has_results()) {
        Q_ASSIGN_OR_RETURN(missing, work_->Missing());
      } else {
        Q_ASSIGN_OR_RETURN(missing, Pending());
      }
      if (missing.value_or(fewest) < fewest) last_news = clock_.Now();
      fewest = std::min(fewest, missing.value_or(fewest));
      if (fewest == 0 || (clock_.Now() - last_news >= kLossTimeout && AreLost())) break;
      if (stop_.Wait(1000)) return absl::CancelledError("interrupted");
      Q_RETURN_IF_ERROR(CheckDeadline());
      Q_RETURN_IF_ERROR(program_.Keep());
    }
    return absl::OkStatus();
  }

  absl::StatusOr<PlanOutcome> Conclude() {
    PlanOutcome outcome;
    const std::string failure = program_.Failure();
    if (!failure.empty()) say_(Printable(failure));
    if (series_.longest_stall() > kStarved) {
      outcome.not_judged = absl::StrFormat("this machine was too busy: no progress for %d s",
                                           series_.longest_stall() / std::chrono::seconds(1));
      return outcome;
    }
    Q_ASSIGN_OR_RETURN(const std::string verdict, Verdict(failure));
    constexpr int kCrashLoop = 3;
    if (work_ != nullptr && !options_.work.has_results() && series_.late_crashes() >= kCrashLoop &&
        nlohmann::json::parse(verdict)["findings"].empty()) {
      outcome.not_judged =
          "the application keeps failing after the last step; --results shows whether it processes "
          "its inputs";
      return outcome;
    }
    outcome.verdict = chaos::WithPlanCoverage(verdict, series_.reports());
    for (const MonoTime at : series_.step_times())
      outcome.steps_ago_ms.push_back((clock_.Now() - at) / Millis(1));
    if (!deadline_) SayRefusals(control_);
    return outcome;
  }

  const PosixClock clock_;
  const RunOptions& options_;
  const ChaosControl& control_;
  const std::optional<MonoTime> deadline_;
  const SayLine say_;
  StopSignal stop_{StopSignal::Kind::kProcess};
  ChaosProgram program_;
  ChaosSeries series_;
  ChaosWork* work_ = nullptr;
  bool has_probed_ = false;
};

}  // namespace

absl::StatusOr<PlanOutcome> RunPlan(const RunOptions& options,
                                    const std::vector<chaos::PlanStep>& plan,
                                    std::optional<MonoTime> deadline) {
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = options.nodes;
  keep.start_proxy = StartChaosProxy;
  keep.secure = options.certificate.secure;
  keep.chaos_seed = options.certificate.seed;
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
  PlanRunner runner(options, cluster, control, folder->path(), deadline);
  if (!options.setup.empty())
    Q_RETURN_IF_ERROR(RunChaosSetup(InFolder(options.setup, folder->path()), cluster));
  const auto time = Micros(static_cast<int64_t>(options.minutes * 60e6));
  absl::StatusOr<std::unique_ptr<ChaosWork>> work = nullptr;
  if (!options.work.input.empty()) {
    Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, control.Brokers());
    KeptCluster direct = cluster;
    direct.bootstrap = ListOf(brokers);
    work = ChaosWork::Start(options.work, control.login.At(direct.bootstrap), time, direct,
                            folder->path());
  }
  if (absl::IsAlreadyExists(work.status()))
    return PlanOutcome{"", std::string(work.status().message()), {}};
  Q_RETURN_IF_ERROR(work.status());
  if (options.attach) PrintAttachVariables(cluster);
  absl::StatusOr<PlanOutcome> outcome = runner.Run(plan, time, work->get());
  if (outcome.ok() || *work == nullptr || outcome.status() != (*work)->store_error())
    return outcome;
  return PlanOutcome{"", std::string(outcome.status().message()), {}};
}

}  // namespace quorate
