// quorate chaos sweep: a failure at each request of a program, each in a cluster of its own.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/edit_distance.h"
#include "base/status_macros.h"
#include "chaos/results/poison.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/forked_jobs.h"
#include "chaos/sweep/result_tries.h"
#include "chaos/sweep/sweep_report.h"
#include "chaos/sweep/tally.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/chaos_config.h"
#include "cli/chaos/chaos_options.h"
#include "cli/chaos/chaos_try.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/chaos/fault_free_runs.h"
#include "cli/chaos/service_flags.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "node/stop_signal.h"

namespace quorate {
namespace {

using chaos::Outcome;
using chaos::TryResult;

constexpr int kSweepPollMs = 20;
constexpr int kDefaultInputs = 8;
constexpr double kDefaultWatch = 3;
// A try sends at most about so many inputs, and as a rule fewer than those of a baseline.
constexpr int64_t kMostSweepInputs = 4500;
constexpr int64_t kBaselineInputs = 200;

struct SweepOptions {
  TrySetup setup;
  std::string config;
  std::string arguments;  // see ArgumentsOf
  int inputs = kDefaultInputs;
  double watch = kDefaultWatch;  // seconds
  double minutes = 0;            // 0: until all is tried
  int jobs = 0;                  // 0: as many as the machine bears
  std::string only;
  ReportOptions report;
  std::string output = "table";
};

// What --only names.
struct Choice {
  std::string moment;  // empty: all
  std::optional<chaos::Mishap> mishap;
};

absl::StatusOr<Choice> ChoiceOf(const std::string& only) {
  const size_t comma = only.find(',');
  Choice choice{std::string(absl::StripAsciiWhitespace(only.substr(0, comma))), std::nullopt};
  if (comma == std::string::npos) return choice;
  choice.mishap =
      chaos::MishapNamed(std::string(absl::StripAsciiWhitespace(only.substr(comma + 1))));
  if (choice.mishap) return choice;
  return absl::InvalidArgumentError(
      "--only: kill, kill-before, lose or refuse is expected after the comma, or another failure "
      "that a report names, such as reject, zombie or outage");
}

// All that decides what a try does, for a shell.
std::string ArgumentsOf(const SweepOptions& options) {
  std::vector<std::string> words;
  const auto add = [&words](const char* option, const std::string& value, bool is_given) {
    if (is_given) words.insert(words.end(), {option, ShellWord(value)});
  };
  add("--config", options.config, !options.config.empty());
  add("--inputs", std::to_string(options.inputs), options.inputs != kDefaultInputs);
  add("--watch", absl::StrFormat("%g", options.watch), options.watch != kDefaultWatch);
  add("--jobs", "1", options.jobs == 1);
  words.push_back(options.setup.service.options.Arguments());
  std::erase(words, "");
  return absl::StrJoin(words, " ");
}

absl::Status Prepare(Command command, SweepOptions* options) {
  TrySetup& setup = options->setup;
  chaos::ServiceOptions& service = setup.service.options;
  options->arguments = ArgumentsOf(*options);
  if (!options->config.empty())
    Q_RETURN_IF_ERROR(ApplyChaosConfig(options->config, command, "sweep", &service));
  if (!service.has_application())
    return absl::InvalidArgumentError("a program is required: give its command after --");
  if (service.shares_store() && options->jobs > 1) {
    return absl::InvalidArgumentError(
        "--jobs: tries that share a store cannot run at once; use {folder} in --results-command");
  }
  if (service.shares_store()) options->jobs = 1;
  Q_RETURN_IF_ERROR(service.Check());
  Q_RETURN_IF_ERROR(ChoiceOf(options->only).status());
  if (options->only.starts_with(chaos::kPoisonPrefix) && !service.poison)
    return absl::InvalidArgumentError("--only: an unusual input needs --poison");
  if (!(options->minutes >= 0 && options->minutes <= 24 * 60))
    return absl::InvalidArgumentError("--minutes: up to 1440 are expected");
  if (!(options->watch > 0 && options->watch <= 600))
    return absl::InvalidArgumentError("--watch: up to 600 seconds are expected");
  setup.watch = Micros(static_cast<int64_t>(options->watch * 1e6));
  if (!service.has_inputs()) return absl::OkStatus();
  Q_RETURN_IF_ERROR(LoadInputs(kMostSweepInputs, &setup.service));
  const int64_t available = setup.service.inputs.size();
  if (available < 2) {
    return absl::InvalidArgumentError(
        "--input: at least two lines are needed; the last one shows that the application keeps "
        "working");
  }
  setup.rounds = chaos::RoundsFor(options->inputs, available);
  return absl::OkStatus();
}

// The moments that `choice` leaves. ERRORS: kNotFound, with the most similar one.
absl::StatusOr<std::vector<chaos::Moment>> Chosen(const Choice& choice,
                                                  std::vector<chaos::Moment> all) {
  if (choice.moment.empty()) return all;
  std::string nearest = all.front().name();
  for (chaos::Moment& moment : all) {
    for (const std::string& name : moment.names) {
      if (EditDistance(choice.moment, name) < EditDistance(choice.moment, nearest)) nearest = name;
    }
    if (nearest != choice.moment) continue;
    moment.names = {nearest};
    const std::vector<chaos::Mishap> possible = moment.mishaps();
    if (choice.mishap && std::count(possible.begin(), possible.end(), *choice.mishap) == 0) {
      return absl::NotFoundError(absl::StrFormat(
          "--only: %s does not happen at this injection point", WordFor(*choice.mishap)));
    }
    return std::vector{std::move(moment)};
  }
  return absl::NotFoundError(absl::StrFormat(
      "--only: the application has no injection point '%s' in each run; the nearest is '%s'",
      choice.moment, nearest));
}

class Sweeper {
 public:
  Sweeper(const SweepOptions& options, MonoTime begin) : options_(options), begin_(begin) {}

  // Until all is tried, the time is over or a person ends it; false in the last case.
  absl::StatusOr<bool> TryAll(chaos::Script script, chaos::Tally* tally) {
    ForkedJobs jobs;
    tries_begin_ = clock_.Now();
    while (jobs.running() + tally->waiting() > 0 && !IsTimeOver()) {
      if (const auto next = HasRoom(jobs) ? tally->Next() : std::nullopt) {
        const chaos::Try& one = tally->tries()[*next];
        if (has_finding_) script.stall_timeout = Micros(0);
        Q_RETURN_IF_ERROR(jobs.Start(*next, [&] {
          return Encoded(RunWithMishap(options_.setup, script, one.aim, one.runs > 0));
        }));
      }
      if (stop_.Wait(kSweepPollMs)) break;
      for (const ForkedJobs::Ended& ended : jobs.Reap()) {
        absl::StatusOr<TryResult> result =
            ended.result.ok() ? chaos::DecodeTryResult(*ended.result) : ended.result.status();
        TryResult none;
        none.not_judged = std::string(result.status().message());
        tally->Take(ended.id, result.ok() ? *std::move(result) : none);
        ++runs_;
        if (const chaos::Try& one = tally->tries()[ended.id];
            one.failures > 0 && !std::exchange(has_finding_, true))
          SayOnStderr((on_terminal_ ? "\n" : "") + FirstNews(one));
      }
      ShowProgress(*tally, jobs.running());
    }
    if (on_terminal_) std::fputs("\r\x1b[K", stderr);
    return !stop_.Wait(0);
  }

  Micros took() const { return clock_.Now() - begin_; }

 private:
  static absl::StatusOr<std::string> Encoded(const absl::StatusOr<TryResult>& result) {
    Q_RETURN_IF_ERROR(result.status());
    return Encode(*result);
  }
  bool HasRoom(ForkedJobs& jobs) const {
    return options_.jobs > 0 ? jobs.running() < static_cast<size_t>(options_.jobs) : jobs.HasRoom();
  }
  Micros limit() const { return Micros(static_cast<int64_t>(options_.minutes * 60e6)); }
  bool IsTimeOver() const { return options_.minutes > 0 && took() >= limit(); }

  void ShowProgress(const chaos::Tally& tally, size_t running) {
    const MonoTime now = clock_.Now();
    if (runs_ == 0 || running + tally.waiting() == 0 ||
        now - std::max(shown_, tries_begin_) < (on_terminal_ ? Millis(250) : Millis(10'000)))
      return;
    shown_ = now;
    // Those under way are half done.
    Micros left = (now - tries_begin_) * static_cast<int64_t>(2 * tally.waiting() + running) /
                  static_cast<int64_t>(2 * runs_ + running);
    if (options_.minutes > 0) left = std::min(left, limit() - took());
    const auto all = static_cast<int64_t>(tally.tries().size());
    const std::string line = absl::StrFormat(
        "%d of %d tried, %d failed; %s", all - tally.Count(Outcome::kLeftOut), all,
        tally.Count(Outcome::kFailed),
        tally.waiting() > 0
            ? "about " + chaos::TimeText(left) + " left"
            : absl::StrFormat("waiting for the last %d; findings are tried twice", running));
    std::fprintf(stderr, on_terminal_ ? "\r\x1b[K%s" : "%s\n", line.c_str());
  }

  const SweepOptions& options_;
  const PosixClock clock_;
  const bool on_terminal_ = isatty(STDERR_FILENO) != 0;
  const MonoTime begin_;
  StopSignal stop_{StopSignal::Kind::kProcess};
  MonoTime tries_begin_;
  MonoTime shown_;
  bool has_finding_ = false;
  size_t runs_ = 0;  // that have ended
};

// What is wrong before any failure; nullopt: nothing is. Else the exit code.
std::optional<int> ReportFirstRuns(const SweepOptions& options, std::vector<TryResult> runs) {
  // One duplicate by chance is no mismatch.
  const bool both_differ = std::ranges::none_of(runs, &std::string::empty, &TryResult::mismatch);
  for (TryResult& run : runs) {
    const Outcome outcome = chaos::OutcomeOf(options.report.accepted, &run);
    if (outcome == Outcome::kNotJudged || run.moments.empty()) return ReportUnjudgedRun(run);
    const bool is_accepted = outcome == Outcome::kAccepted;
    if (!run.mismatch.empty() && !is_accepted && (both_differ || outcome == Outcome::kFailed))
      return ReportMismatch(run);
    if (outcome != Outcome::kFailed) continue;
    SayOnStderr("The application has findings even without a fault, so no fault was tried.");
    SayLastOutput(run);
    return ShowVerdict(std::move(run.verdict), options.output, options.report);
  }
  return std::nullopt;
}

// The faults that the options promise, and for which the script has no injection point.
std::vector<std::string> GapsOf(const chaos::ServiceOptions& service, const chaos::Script& script) {
  std::vector<std::string> gaps;
  for (const auto& [name, address] : service.Dependencies()) {
    const auto calls_it = [&name = name](const chaos::Moment& moment) {
      return moment.origin == chaos::Origin::kDependency && moment.client == name;
    };
    if (std::ranges::any_of(script.moments, calls_it)) continue;
    gaps.push_back(absl::StrFormat(
        "failures of --dependency %s, which got no call; the application must use {%s}", name,
        name));
  }
  if (script.ownerless > 0) {
    gaps.push_back(absl::StrFormat(
        "%s of unknown processes; each --service must run on this machine, as this user",
        Counted(script.ownerless, "injection point")));
  }
  return gaps;
}

void CompleteCoverage(const chaos::Tally& tally, chaos::Coverage* coverage) {
  const auto poisons = std::ranges::count_if(tally.tries(), [](const chaos::Try& one) {
    return one.aim.mishap == chaos::Mishap::kPoison && one.judged > 0;
  });
  if (poisons < std::ssize(chaos::kPoisons) &&
      std::erase(coverage->checked, chaos::kPoisonProperty) > 0) {
    coverage->not_checked.push_back(absl::StrFormat(
        "%s (%d of %d were tried)", chaos::kPoisonProperty, poisons, std::size(chaos::kPoisons)));
  }
}

int ReportSweep(const SweepOptions& options, const chaos::Sweep& sweep) {
  if (options.output == "json") {
    Print(options.report.WithOrigin(SweepJson(sweep)));
  } else {
    for (const std::string& line : SweepLines(sweep)) PrintLine(line);
  }
  const absl::Status written = options.report.Write(ReportOfSweep(sweep));
  if (!written.ok()) return ReportError("no report written", written);
  const chaos::TestOutcome outcome = OutcomeOfSweep(sweep);
  if (outcome == chaos::TestOutcome::kFailed) return kExitProblemsFound;
  if (sweep.was_interrupted) return kExitInterrupted;
  return outcome == chaos::TestOutcome::kPassed ? kExitDone : kExitPartly;
}

int RunSweep(SweepOptions options) {
  const chaos::ServiceOptions& service = options.setup.service.options;
  if (const absl::Status usable = options.report.Check(); !usable.ok())
    return ReportError("not started", usable);
  options.report.subject = SubjectOf(options.config, service);
  LogErrors();
  const MonoTime begin = PosixClock().Now();
  if (service.shares_store())
    SayOnStderr("--results-command has no {folder} or {try}, so the tries run one at a time");
  if (service.expects_baseline()) {
    const int64_t most = std::max(kBaselineInputs, options.setup.rounds.back());
    if (const auto code = TakeBaseline(most, options.jobs == 1, &options.setup)) return *code;
  }
  SayOnStderr("Running twice without faults, to find the injection points");
  const auto first = RunTwice(options.setup, RunWithoutMishap, options.jobs == 1);
  if (!first.ok()) return ReportFailedRuns(first.status());
  if (const std::optional<int> code = ReportFirstRuns(options, *first)) return *code;
  chaos::Script script =
      ScriptOf((*first)[0], (*first)[1], static_cast<int32_t>(options.setup.rounds.size()),
               service.services.size() > 1);
  if (script.moments.empty()) {
    ReportError("nothing was tried",
                absl::FailedPreconditionError("two runs had no injection point in common"));
    EndWithoutVerdict(0, "there is no injection point");
    return kExitPartly;
  }
  if (service.has_results() || !service.verify_command.empty())
    chaos::AddResultTries(&script.moments);
  if (service.poison) chaos::AddPoisonTries(&script.moments);
  const Choice choice = ChoiceOf(options.only).value();
  absl::StatusOr<std::vector<chaos::Moment>> moments = Chosen(choice, script.moments);
  if (!moments.ok()) return ReportUsage("nothing was tried", moments.status());
  chaos::Tally tally(*std::move(moments), choice.mishap, options.report.accepted);
  Sweeper sweeper(options, begin);
  const absl::StatusOr<bool> whole = sweeper.TryAll(script, &tally);
  if (!whole.ok()) return ReportError("not all was tried", whole.status());
  chaos::Sweep sweep{tally, options.report.subject, options.arguments, sweeper.took()};
  sweep.coverage = chaos::CoverageIn(first->front().verdict);
  CompleteCoverage(tally, &sweep.coverage);
  sweep.gaps = GapsOf(service, script);
  sweep.is_whole = options.only.empty();
  if (sweep.is_whole) {
    sweep.unsteady = script.unsteady;
    sweep.alike = script.alike;
  }
  sweep.was_interrupted = !*whole;
  sweep.needs_results = !service.no_results;
  return ReportSweep(options, sweep);
}

}  // namespace

void RegisterChaosSweep(Command chaos) {
  auto options = std::make_shared<SweepOptions>();
  Command sweep = chaos.AddCommand("sweep",
                                   "Inject a failure at each request of an application, each time "
                                   "in a fresh cluster, and check the result");
  AddServiceOptions(sweep, &options->setup.service.options, &options->config);
  sweep.Add("--inputs", &options->inputs, "Number of inputs whose injection points are tested")
      .Between(1, 200)
      .ShowDefault();
  sweep.Add("--watch", &options->watch, "Seconds to observe an application that has no --input")
      .ShowDefault();
  sweep.Add("--only", &options->only,
            "Test one injection point, or one failure at it: 'commit orders:5, kill'");
  sweep.Add("--minutes", &options->minutes, "Time limit; the most varied tries run first");
  sweep
      .Add("--jobs", &options->jobs,
           "Number of parallel tries (default: based on this machine's capacity)")
      .Between(1, 256);
  AddReportOptions(sweep, &options->report);
  AddTableOutput(sweep, &options->output);
  sweep.OnRun([sweep, options] {
    const absl::Status usable = Prepare(sweep, options.get());
    return usable.ok() ? RunSweep(std::move(*options)) : ReportUsage("not started", usable);
  });
  sweep.Footer(
      std::string(kServiceHelp) +
      "Exit code: 0 nothing found, 4 findings, 5 nothing was tried, or not all could be checked, "
      "such\n"
      "as the results of a consumer, 1 an error, such as a failed --setup, 2 invalid usage.\n"
      "Examples:\n"
      "  quorate chaos sweep --input orders --results invoices -- ./billing\n"
      "  quorate chaos sweep --input orders \\\n"
      "    --results-command 'sqlite3 {folder}/db \"select id from booked\"' -- ./book "
      "{folder}/db\n"
      "  quorate chaos sweep --input-command 'curl -fs localhost:{port}/orders/{n} -X PUT' \\\n"
      "    --results orders -- ./ingest --port {port}\n"
      "  quorate chaos sweep --config chaos.toml\n"
      "  quorate chaos sweep --minutes 1 --report sweep.html -- ./importer --state {folder}");
}

}  // namespace quorate
