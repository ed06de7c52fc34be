#include "cli/chaos/fault_session.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/results/timeline_html.h"
#include "chaos/verify/absence.h"
#include "cli/chaos/probe_session.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

constexpr int kSessionPollMs = 100;
// The next fault comes once the cluster has recovered from the latest, or after so long.
constexpr Micros kRecoveryTimeout = std::chrono::seconds(60);
constexpr Micros kHealthTimeout = std::chrono::seconds(20);
// Between two steps of a plan that does not say how long to wait.
constexpr Micros kStepPause = std::chrono::seconds(3);

bool HasShown(const NodeProgram::Strike& strike, const verify::Observation& seen,
              const std::vector<verify::Absence>& absences) {
  // The watcher notices a closed connection with its next request.
  const MonoTime end = std::min(strike.end, seen.end) + Millis(500);
  const bool is_pause = strike.action == "pause";
  const auto [first, last] = seen.disconnects.equal_range(strike.node.value());
  const bool has_closed = std::any_of(
      first, last, [&](const auto& one) { return one.second >= strike.begin && one.second < end; });
  return (has_closed && !is_pause) ||
         std::ranges::any_of(absences, [&](const verify::Absence& one) {
           return one.broker == strike.node.value() && one.begin < end && one.end > strike.begin &&
                  (is_pause || one.has_left());
         });
}

// A program may exit with 0 without having done anything, so each call needs its own evidence.
void DoubtNodeProgram(const NodeProgram& program, verify::Observation* seen) {
  // A shorter pause may fall between two requests of the watcher.
  constexpr Micros kVisiblePause = std::chrono::seconds(2);
  const std::vector<verify::Absence> absences = verify::AbsencesIn(*seen);
  std::set<std::string> unseen;
  for (const NodeProgram::Strike& strike : program.strikes()) {
    if (HasShown(strike, *seen, absences)) continue;
    const std::string call = absl::StrFormat("`%d %s`", strike.node.value(), strike.action);
    const bool is_broker = std::ranges::count(seen->brokers, strike.node.value()) > 0;
    if (!is_broker || (strike.action == "pause" && strike.end - strike.begin < kVisiblePause)) {
      unseen.insert("the effect of the node program's " + call + ", which clients cannot see");
    } else {
      seen->undecided.push_back(absl::StrFormat(
          "the node program reported success for %s at %s, but that broker never left", call,
          seen->time.Text(strike.begin)));
    }
  }
  seen->not_checked.insert(seen->not_checked.end(), unseen.begin(), unseen.end());
}

}  // namespace

FaultSession::FaultSession(const CertificateOptions& options, uint64_t seed,
                           const ClusterSubject& subject, StopSignal& stop)
    : options_(options),
      subject_(subject),
      stop_(stop),
      random_(seed),
      name_(absl::StrFormat("quorate-chaos-%x", PosixRandom().Next())),
      names_(name_) {}

FaultSession::~FaultSession() {
  if (watch_loop_.has_value()) watch_loop_->Stop();
}

void FaultSession::Say(const std::string& line) const {
  if (options_.output == "json") return SayOnStderr(Printable(line));
  PrintLine(Printable(line));
  FlushOutput();
}

absl::StatusOr<FaultSession::Result> FaultSession::Run() {
  sim::WorkloadOptions workload;
  workload.name = name_;
  workload.seed = random_.Next();
  workload.exact_watermarks = options_.bootstrap.empty();
  Q_RETURN_IF_ERROR(subject_.Describe(&workload));
  Q_ASSIGN_OR_RETURN(const sim::WorkloadAccess access, subject_.WorkloadAccess());
  Q_ASSIGN_OR_RETURN(workload_,
                     sim::LiveWorkload::Start(workload, access, [this] { return stop_.Wait(0); }));
  Failures failures(subject_.control, subject_.brokers, names_, *workload_, random_);
  Q_RETURN_IF_ERROR(AwaitHealth(failures));
  Q_RETURN_IF_ERROR(StartWatcher());
  begin_ = clock_.Now();
  Q_RETURN_IF_ERROR(options_.plan.empty() ? InjectRandomly(failures) : InjectPlan(failures));
  if (!subject_.control.quickstart)
    Q_RETURN_IF_ERROR(subject_.control.Ask("DELETE", "/v1/rules").status());
  const absl::Status returned = subject_.BringNodesBack();
  if (HasProgramFailed())
    undecided_.push_back("the node program failed: " +
                         std::string(subject_.program->failure().message()));
  if (!returned.ok())
    undecided_.push_back("nodes may still be down: " + std::string(returned.message()));
  Q_ASSIGN_OR_RETURN(const bool has_recovered, AwaitRecovery(failures));
  // The clients would wait in vain for a node that the program has left down, and blame the
  // cluster.
  if (!has_recovered && HasProgramFailed())
    return ResultOf(workload_->Invoke(&sim::Workload::Outcome));
  Say("Reading back and checking all records");
  Q_ASSIGN_OR_RETURN(sim::WorkloadOutcome outcome, workload_->Finish());
  return ResultOf(std::move(outcome));
}

bool FaultSession::HasProgramFailed() const {
  return subject_.program != nullptr && !subject_.program->failure().ok();
}

absl::Status FaultSession::AwaitHealth(Failures& failures) {
  // Without node faults, the other topics are in no danger.
  const bool checks_all = subject_.program != nullptr;
  for (const MonoTime end = clock_.Now() + kHealthTimeout;;) {
    absl::Status health = checks_all ? subject_.CheckHealth() : absl::OkStatus();
    if (health.ok()) {
      const absl::StatusOr<bool> is_whole = failures.AreOver();
      if (is_whole.value_or(false)) return absl::OkStatus();
      health = is_whole.ok() ? absl::FailedPreconditionError(
                                   "the test's topics are under-replicated before the first fault")
                             : is_whole.status();
    }
    if (clock_.Now() >= end) return health;
    Q_RETURN_IF_ERROR(Pause(Millis(500)));
  }
}

absl::Status FaultSession::StartWatcher() {
  Q_ASSIGN_OR_RETURN(const sim::WorkloadAccess access, DirectAccess(subject_.brokers.security()));
  Q_ASSIGN_OR_RETURN(std::vector<Endpoint> servers, ParseServers(subject_.brokers.servers()));
  sim::LiveLoop& live = watch_loop_.emplace("watcher", access);
  verify::ClusterWatcher& watcher = watcher_.emplace(
      live.loop(), live.network(), name_ + "-watcher", std::move(servers),
      std::vector{names_.records},
      sim::PartitionsOf({.name = names_.records, .partitions = sim::kRecordPartitions}));
  live.Run([&] { watcher.Start(); });
  const std::string silent = live.Await([&] { return watcher.NotResponding(); }, kHealthTimeout);
  live.Run([&] { watcher.Begin(); });
  return silent.empty() ? absl::OkStatus() : absl::UnavailableError(silent);
}

absl::Status FaultSession::Inject(const FailureKind& kind) {
  if (kind.is_fault) workload_->Invoke(&sim::Workload::OnFailure, kind.what);
  const MonoTime begin = clock_.Now();
  const absl::StatusOr<std::string> done = kind.run();
  if (done.ok() && kind.is_fault) {
    faults_.push_back({begin, std::max(clock_.Now(), begin + kind.duration), kind.what});
  } else if (kind.is_fault) {
    ++refused_[kind.what];
  }
  Say(absl::StrFormat("%s  %-8s  %s: %s", chaos::MinutesText((begin - begin_) / Millis(1)),
                      !done.ok()      ? "skipped"
                      : kind.is_fault ? absl::StrFormat("fault %d", faults_.size())
                                      : "",
                      kind.what, done.ok() ? *done : std::string(done.status().message())));
  return done.status();
}

// Round after round, each kind once, in an order of its own.
absl::Status FaultSession::InjectRandomly(Failures& failures) {
  const MonoTime end = begin_ + Micros(static_cast<int64_t>(options_.minutes * 60e6));
  std::vector<FailureKind> kinds = failures.Kinds(subject_.has_processes, subject_.is_own);
  Say(absl::StrFormat("Injecting faults for %g s, while clients produce, consume and commit",
                      options_.minutes * 60));
  while (true) {
    for (size_t i = kinds.size(); i > 1; --i) std::swap(kinds[i - 1], kinds[random_.Below(i)]);
    for (const FailureKind& kind : kinds) {
      if (clock_.Now() >= end) return absl::OkStatus();
      const bool has_happened = Inject(kind).ok();
      if (HasProgramFailed()) return absl::OkStatus();
      Q_ASSIGN_OR_RETURN(const bool has_recovered, AwaitRecovery(failures));
      if (has_happened) faults_.back().end = clock_.Now();
      if (has_recovered || subject_.program == nullptr) continue;
      // Another node's fault could take somebody's cluster down.
      undecided_.push_back("the cluster did not recover in time, so no further fault was injected");
      return absl::OkStatus();
    }
  }
}

absl::Status FaultSession::InjectPlan(Failures& failures) {
  using Kind = chaos::PlanStep::Kind;
  Say("Following the plan, while clients produce, consume and commit");
  const chaos::PlanStep* previous = nullptr;
  MonoTime end = begin_;
  for (const chaos::PlanStep& step : options_.plan) {
    const bool is_wait = step.kind == Kind::kWait;
    if (is_wait) {
      Q_RETURN_IF_ERROR(Pause(absl::ToChronoMicroseconds(step.time)));
    } else if (previous != nullptr && previous->kind != Kind::kWait && !step.continues) {
      Q_RETURN_IF_ERROR(Pause(kStepPause));
    }
    previous = &step;
    if (is_wait) continue;
    const FailureKind kind = failures.OfStep(step);
    const absl::Status done = Inject(kind);
    if (HasProgramFailed()) return absl::OkStatus();
    if (done.ok()) {
      end = std::max(end, clock_.Now() + step.timing.span());
    } else {
      (IsNotApplicable(done) ? not_checked_ : undecided_)
          .push_back(absl::StrFormat("'%s', which did not happen: %s", step.line, done.message()));
    }
  }
  Q_RETURN_IF_ERROR(Pause(std::max(end - clock_.Now(), kStepPause)));
  while (true) {
    Q_ASSIGN_OR_RETURN(const bool has_rules, subject_.control.HasLiveRules());
    if (!has_rules) return absl::OkStatus();
    Q_RETURN_IF_ERROR(Pause(Millis(kSessionPollMs)));
  }
}

absl::Status FaultSession::Pause(Micros time) {
  return stop_.Wait(static_cast<int>(time / Millis(1))) ? absl::CancelledError("interrupted")
                                                        : absl::OkStatus();
}

absl::StatusOr<bool> FaultSession::AwaitRecovery(Failures& failures) {
  // A real broker may return from its restart long before it has caught up.
  const Micros timeout =
      subject_.program != nullptr && !HasProgramFailed() ? 10 * kRecoveryTimeout : kRecoveryTimeout;
  for (const MonoTime end = clock_.Now() + timeout; clock_.Now() < end;) {
    Q_RETURN_IF_ERROR(Pause(Millis(kSessionPollMs)));
    if (failures.AreOver().value_or(false)) return true;  // Else a broker may be on its way up.
  }
  Say("  the cluster has not recovered after " +
      Counted(timeout / std::chrono::minutes(1), "minute"));
  return false;
}

FaultSession::Result FaultSession::ResultOf(sim::WorkloadOutcome outcome) {
  for (sim::FailureGaps& one : outcome.gaps) one.failures -= refused_[one.kind];
  std::erase_if(outcome.gaps, [](const auto& one) { return one.failures + one.gaps == 0; });
  verify::Observation seen;
  if (watch_loop_.has_value() && watcher_.has_value())
    watch_loop_->Run([&] { watcher_->Describe(&seen); });
  seen.least_gap = sim::kLeastGap;
  seen.gaps = outcome.single_gaps;
  std::erase_if(seen.gaps, [&seen](const auto& gap) { return gap.begin < seen.time.begin; });
  seen.faults = faults_;
  seen.figures = {static_cast<int64_t>(outcome.written), static_cast<int64_t>(outcome.read),
                  static_cast<int64_t>(outcome.commits),
                  static_cast<int64_t>(outcome.transactions)};
  seen.checked = {verify::Violation::Kind::kOther};
  for (const sim::Violation& one : outcome.violations) {
    // The last one stands for those that were only counted.
    const size_t more = &one == &outcome.violations.back()
                            ? outcome.violation_count - outcome.violations.size()
                            : 0;
    seen.violations.Add({verify::Violation::Kind::kOther, one.checker + ": " + one.text,
                         static_cast<int64_t>(1 + more)});
  }
  seen.undecided = undecided_;
  seen.not_checked = not_checked_;
  if (subject_.program != nullptr) DoubtNodeProgram(*subject_.program, &seen);
  if (faults_.empty()) seen.undecided.emplace_back("no fault was injected");
  if (!subject_.has_processes && options_.plan.empty())
    seen.not_checked.emplace_back("faults of nodes, which need --node-program");
  return {std::move(outcome), std::move(seen)};
}

}  // namespace quorate
