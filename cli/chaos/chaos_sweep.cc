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
#include "absl/strings/str_split.h"
#include "base/edit_distance.h"
#include "base/status_macros.h"
#include "chaos/results/poison.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/forked_jobs.h"
#include "chaos/sweep/result_tries.h"
#include "chaos/sweep/sweep_report.h"
#include "chaos/sweep/tally.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/chaos_options.h"
#include "cli/chaos/chaos_try.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"

namespace quorate {
namespace {

using chaos::Outcome;
using chaos::TryResult;

constexpr int kSweepPollMs = 20;
constexpr int kDefaultInputs = 8;
constexpr double kDefaultWatch = 3;

struct SweepOptions {
  TrySetup setup;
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

absl::Status Prepare(SweepOptions* options) {
  TrySetup& setup = options->setup;
  if (setup.work.shares_store() && options->jobs > 1) {
    return absl::InvalidArgumentError(
        "--jobs: tries that share a store cannot run at once; use {folder} in --results-command");
  }
  if (setup.work.shares_store()) options->jobs = 1;
  Q_RETURN_IF_ERROR(setup.work.Check());
  Q_RETURN_IF_ERROR(ChoiceOf(options->only).status());
  if (options->only.starts_with(chaos::kPoisonPrefix) && !setup.work.poison)
    return absl::InvalidArgumentError("--only: an unusual input needs --poison");
  if (!(options->minutes >= 0 && options->minutes <= 24 * 60))
    return absl::InvalidArgumentError("--minutes: up to 1440 are expected");
  if (!(options->watch > 0 && options->watch <= 600))
    return absl::InvalidArgumentError("--watch: up to 600 seconds are expected");
  setup.watch = Micros(static_cast<int64_t>(options->watch * 1e6));
  if (setup.work.input.empty()) return absl::OkStatus();
  int64_t available = INT32_MAX;
  if (const std::string file = setup.work.file(); !file.empty()) {
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> lines, ReadLines(file));
    available = static_cast<int64_t>(lines.size());
  }
  if (available < 2) {
    return absl::InvalidArgumentError(
        "--input: at least two lines are needed; the last one shows that the application keeps "
        "working");
  }
  setup.rounds = chaos::RoundsFor(options->inputs, available);
  return absl::OkStatus();
}

// All that decides what a try does, for a shell.
std::string ArgumentsOf(const SweepOptions& options) {
  const TrySetup& setup = options.setup;
  std::vector<std::string> words;
  const auto add = [&words](const char* option, const std::string& value, bool is_given) {
    if (is_given) words.insert(words.end(), {option, ShellWord(value)});
  };
  add("--inputs", std::to_string(options.inputs), options.inputs != kDefaultInputs);
  add("--watch", absl::StrFormat("%g", options.watch), options.watch != kDefaultWatch);
  add("--setup", setup.setup, !setup.setup.empty());
  add("--jobs", "1", options.jobs == 1);
  words.push_back("--");
  for (const std::string& word : setup.program) words.push_back(ShellWord(word));
  return setup.work.Arguments() + absl::StrJoin(words, " ");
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
  explicit Sweeper(const SweepOptions& options) : options_(options) {}

  // Two runs without a mishap. ERRORS: as RunWithoutMishap.
  absl::StatusOr<std::vector<TryResult>> LookTwice() {
    ForkedJobs jobs;
    std::vector<TryResult> results;
    for (size_t started = 0; results.size() < 2;) {
      if (started < 2 && HasRoom(jobs)) {
        Q_RETURN_IF_ERROR(
            jobs.Start(started++, [this] { return Encoded(RunWithoutMishap(options_.setup)); }));
      }
      if (stop_.Wait(kSweepPollMs)) return absl::CancelledError("interrupted");
      for (const ForkedJobs::Ended& ended : jobs.Reap()) {
        Q_RETURN_IF_ERROR(ended.result.status());
        Q_ASSIGN_OR_RETURN(results.emplace_back(), chaos::DecodeTryResult(*ended.result));
      }
    }
    return results;
  }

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
  const MonoTime begin_ = clock_.Now();
  StopSignal stop_{StopSignal::Kind::kProcess};
  MonoTime tries_begin_;
  MonoTime shown_;
  bool has_finding_ = false;
  size_t runs_ = 0;  // that have ended
};

// What is wrong before any failure; nullopt: nothing is. Else the exit code.
std::optional<int> ReportFirstRun(const SweepOptions& options, TryResult run) {
  const Outcome outcome = chaos::OutcomeOf(options.report.accepted, &run);
  if (outcome == Outcome::kFailed) {
    SayOnStderr("The application has findings without any failure, so none was tried.");
    std::set<std::string> kinds;
    for (const chaos::Moment& moment : run.moments) {
      if (chaos::IsWork(moment.api)) kinds.insert(moment.kind());
    }
    SayOnStderr(Printable("Check --input and --results or --results-command against what it did: " +
                          absl::StrJoin(kinds, ", ")));
  } else if (outcome == Outcome::kNotJudged || run.moments.empty()) {
    const std::string why = run.not_judged.empty()
                                ? "the application sent no request; the cluster address is in "
                                  "$BOOTSTRAP_SERVERS and replaces {bootstrap} in its arguments"
                                : run.not_judged;
    ReportError("nothing was tried", absl::FailedPreconditionError(why));
  } else {
    return std::nullopt;
  }
  if (!run.said.empty()) SayOnStderr("Last output of the application:");
  for (const absl::string_view line : absl::StrSplit(run.said, '\n', absl::SkipEmpty()))
    SayOnStderr("  " + Printable(std::string(line)));
  return outcome == Outcome::kFailed
             ? ShowVerdict(std::move(run.verdict), options.output, options.report)
             : +kExitPartly;
}

int ReportSweep(const SweepOptions& options, const chaos::Sweep& sweep, bool was_interrupted) {
  if (options.output == "json") {
    Print(SweepJson(sweep));
  } else {
    for (const std::string& line : SweepLines(sweep)) PrintLine(line);
  }
  const absl::Status written =
      options.report.Write([&] { return SweepPage(sweep); }, [&] { return SweepJunit(sweep); });
  if (!written.ok()) return ReportError("no report written", written);
  const chaos::Tally& tally = sweep.tally;
  if (tally.Count(Outcome::kFailed) > 0) return kExitProblemsFound;
  if (was_interrupted) return kExitInterrupted;
  const bool any = tally.Count(Outcome::kSurvived) + tally.Count(Outcome::kAccepted) > 0;
  return any && tally.Count(Outcome::kNotJudged) == 0 ? kExitDone : kExitPartly;
}

int RunSweep(SweepOptions options) {
  if (const absl::Status usable = Prepare(&options); !usable.ok()) {
    return ReportUsage("not started", usable);
  }
  if (const absl::Status usable = options.report.Check(); !usable.ok())
    return ReportError("not started", usable);
  options.report.subject = ShortNameOf(options.setup.program);
  LogErrors();
  Sweeper sweeper(options);
  if (options.setup.work.shares_store())
    SayOnStderr("--results-command has no {folder}, so the tries run one at a time");
  SayOnStderr("Two runs without failures find the injection points");
  const absl::StatusOr<std::vector<TryResult>> first = sweeper.LookTwice();
  if (absl::IsCancelled(first.status())) {
    SayOnStderr("Interrupted: nothing was tried");
    return kExitInterrupted;
  }
  if (!first.ok()) return ReportError("nothing was tried", first.status());
  for (const TryResult& run : *first) {
    if (const std::optional<int> code = ReportFirstRun(options, run)) return *code;
  }
  chaos::Script script =
      ScriptOf((*first)[0], (*first)[1], static_cast<int32_t>(options.setup.rounds.size()));
  if (script.moments.empty()) {
    ReportError("nothing was tried",
                absl::FailedPreconditionError("two runs had no injection point in common"));
    return kExitPartly;
  }
  if (options.setup.work.has_results()) chaos::AddResultTries(&script.moments);
  if (options.setup.work.poison) chaos::AddPoisonTries(&script.moments);
  const Choice choice = ChoiceOf(options.only).value();
  absl::StatusOr<std::vector<chaos::Moment>> moments = Chosen(choice, script.moments);
  if (!moments.ok()) return ReportUsage("nothing was tried", moments.status());
  chaos::Tally tally(*std::move(moments), choice.mishap, options.report.accepted);
  const absl::StatusOr<bool> whole = sweeper.TryAll(script, &tally);
  if (!whole.ok()) return ReportError("not all was tried", whole.status());
  chaos::Sweep sweep{tally, options.report.subject, ArgumentsOf(options), sweeper.took()};
  sweep.coverage = chaos::CoverageIn(first->front().verdict);
  const auto poisons = std::ranges::count_if(tally.tries(), [](const chaos::Try& one) {
    return one.aim.mishap == chaos::Mishap::kPoison && one.judged > 0;
  });
  if (poisons < std::ssize(chaos::kPoisons) &&
      std::erase(sweep.coverage.checked, chaos::kPoisonProperty) > 0) {
    sweep.coverage.not_checked.push_back(absl::StrFormat(
        "%s (%d of %d were tried)", chaos::kPoisonProperty, poisons, std::size(chaos::kPoisons)));
  }
  sweep.is_whole = options.only.empty();
  if (sweep.is_whole) {
    sweep.unsteady = script.unsteady;
    sweep.alike = script.alike;
  }
  return ReportSweep(options, sweep, !*whole);
}

}  // namespace

void RegisterChaosSweep(Command chaos) {
  auto options = std::make_shared<SweepOptions>();
  Command sweep = chaos.AddCommand("sweep",
                                   "Inject a failure at each request of an application, each time "
                                   "in a fresh cluster, and check the result");
  sweep.TakeRest(&options->setup.program, "program");
  AddWorkOptions(sweep, &options->setup.work);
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
  sweep.Add("--setup", &options->setup.setup, "Shell command to run before each try");
  AddReportOptions(sweep, &options->report);
  AddTableOutput(sweep, &options->output);
  sweep.OnRun([options] { return RunSweep(*options); });
  sweep.Footer(
      "The cluster address is in $BOOTSTRAP_SERVERS and replaces {bootstrap} in the arguments.\n"
      "{folder} there, in --setup and in --results-command is an empty directory for each try.\n"
      "Exit code: 0 nothing found, 4 findings, 5 nothing was tried, or not all could be checked,\n"
      "1 an error, such as a failed --setup, 2 invalid usage.\n"
      "Examples:\n"
      "  quorate chaos sweep --input orders --results invoices -- ./billing\n"
      "  quorate chaos sweep --input orders \\\n"
      "    --results-command 'sqlite3 {folder}/db \"select id from booked\"' -- ./book "
      "{folder}/db\n"
      "  quorate chaos sweep --minutes 1 --report sweep.html -- ./importer --state {folder}");
}

}  // namespace quorate
