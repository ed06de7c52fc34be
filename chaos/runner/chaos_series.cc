#include "chaos/runner/chaos_series.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/json_parse.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/evidence.h"
#include "chaos/plan_units.h"
#include "chaos/rule.h"
#include "chaos/runner/chaos_events.h"
#include "chaos/runner/second_instance.h"
#include "chaos/service/error_response.h"

namespace quorate {
namespace {

using chaos::PlanStep;

constexpr char kClients[] = "/v1/clients";
constexpr int kLookMs = 50;
constexpr Micros kWatchEvery = std::chrono::seconds(3);
// Longer than the interval of automatic commits.
constexpr Micros kRequestTimeout = std::chrono::seconds(10);
// A resumed member learns with its next heartbeat that it has lost its partitions.
constexpr Micros kZombieOverlap = std::chrono::seconds(4);

// How long a step keeps the plan waiting, at a guess.
Micros DurationOf(const PlanStep& step) {
  const Micros time(absl::ToInt64Microseconds(step.time));
  if (step.kind == PlanStep::Kind::kZombie) return time + kZombieOverlap;
  const bool awaits_commit =
      step.kind == PlanStep::Kind::kKillBefore || step.kind == PlanStep::Kind::kKillAfter;
  return awaits_commit ? kRequestTimeout / 4 : time;
}

}  // namespace

ChaosSeries::ChaosSeries(const ChaosControl& control, std::vector<ChaosProgram*> programs,
                         StopSignal& stop, std::function<absl::Status()> tend, SayLine say)
    : control_(control),
      programs_(std::move(programs)),
      stop_(stop),
      tend_(std::move(tend)),
      say_(std::move(say)) {
  QCHECK(!programs_.empty());
  for (ChaosProgram* const program : programs_) {
    program->OnCrash([this, program] {
      if (!tend_) ++late_crashes_;
      IgnoreError(Tell(chaos::kProgramExited), "the verdict reports a lost proxy");
      IgnoreError(EndSessions(*program), "they time out");
    });
  }
}

ChaosSeries::~ChaosSeries() {
  for (ChaosProgram* const program : programs_) program->OnCrash(nullptr);
}

absl::StatusOr<bool> ChaosSeries::Run(const std::vector<PlanStep>& plan, Micros time, Micros calm) {
  const std::vector<Micros> pauses = chaos::PausesBefore(plan, time);
  steps_ = static_cast<size_t>(std::ranges::count_if(plan, &PlanStep::is_fault));
  calm_ = calm;
  for (const PlanStep& step : plan) {
    if (step.kind == PlanStep::Kind::kWait || step.holds()) work_time_.Expect(DurationOf(step));
  }
  MonoTime events_end = clock_.Now();
  const auto reckon = [&](size_t next) {
    Micros until_step{0};
    Micros until_end = events_end - clock_.Now();
    for (size_t i = next; i < plan.size(); ++i) {
      until_step += pauses[i] + DurationOf(plan[i]);
      until_end = std::max(until_end, until_step + plan[i].background_time());
    }
    until_end = std::max(until_end, until_step + pauses.back());
    end_ = clock_.Now() + until_end + calm;
    // This much is left even while the next step takes longer than expected.
    least_remaining_ =
        next < plan.size() ? until_step - pauses[next] - DurationOf(plan[next]) : Micros(0);
  };
  for (size_t i = 0; i < plan.size(); ++i) {
    const PlanStep& step = plan[i];
    const bool is_wait = step.kind == PlanStep::Kind::kWait;
    reckon(i);
    if (is_wait) work_time_.BeginWait(clock_.Now(), DurationOf(step));
    Q_ASSIGN_OR_RETURN(const bool goes_on, Wait(is_wait ? DurationOf(step) : pauses[i]));
    if (!goes_on) return false;
    step_times_.push_back(clock_.Now());
    reports_.push_back({step.line, "", {}, step.is_fault(), step.title});
    reports_.back().is_wait = is_wait;
    reports_.back().limits = step.limits();
    if (is_wait) continue;
    const absl::StatusOr<std::string> done = Do(step);
    if (done.ok()) events_end = std::max(events_end, clock_.Now() + step.timing.span());
    if (!done.ok() && step.holds()) work_time_.Cancel(DurationOf(step));
    const std::string how =
        done.ok() ? *done : absl::StrFormat("skipped, because %s", done.status().message());
    reports_.back().skipped = std::string(done.status().message());
    reports_.back().was_refused = !done.ok() && !IsNotApplicable(done.status());
    reckon(i + 1);
    say_(absl::StrFormat("%s: %s (%s)", Printable(step.title), Printable(how),
                         step.is_fault() ? Progress() : "no fault"));
  }
  return Settle(std::max(pauses.back(), events_end - clock_.Now()));
}

// The calm begins only when every fault has lasted for as long as its step says.
absl::StatusOr<bool> ChaosSeries::Settle(Micros pause) {
  for (bool has_rules = true; has_rules; pause = Millis(4 * kLookMs)) {
    Q_ASSIGN_OR_RETURN(const bool goes_on, Wait(pause));
    if (!goes_on) return false;
    Q_ASSIGN_OR_RETURN(has_rules, control_.HasLiveRules());
  }
  Q_RETURN_IF_ERROR(control_.Ask("DELETE", "/v1/rules").status());
  // A plan need not start what it has stopped, and a shrunk one may have lost that step.
  for (const char* const order : {"heal", "start"})
    Q_RETURN_IF_ERROR(control_.Inject(kAllNodes, {.name = order}));
  end_ = clock_.Now() + calm_;
  tend_ = nullptr;
  return Wait(calm_);
}

std::string ChaosSeries::Progress() const {
  const int64_t left = std::max<int64_t>((end_ - clock_.Now()) / std::chrono::seconds(1), 0);
  return absl::StrFormat("fault %d of %d, %d:%02d left",
                         std::ranges::count_if(reports_, &chaos::StepReport::is_failure), steps_,
                         left / 60, left % 60);
}

absl::StatusOr<bool> ChaosSeries::Wait(Micros time) {
  const MonoTime end = clock_.Now() + time;
  for (MonoTime now = clock_.Now(); now < end;) {
    if (stop_.Wait(kLookMs)) return false;
    const MonoTime woken = clock_.Now();
    longest_stall_ = std::max(longest_stall_, woken - now - Millis(kLookMs));
    for (ChaosProgram* const program : programs_) Q_RETURN_IF_ERROR(program->Keep());
    if (tend_) Q_RETURN_IF_ERROR(tend_());
    if (watch_ && woken - watched_ >= kWatchEvery) {
      watched_ = woken;
      watch_(Progress());
    }
    now = clock_.Now();
  }
  return true;
}

absl::StatusOr<std::vector<std::string>> ChaosSeries::Used(const char* list,
                                                           const std::string& service) {
  return control_.Texts(kClients + (service.empty() ? "" : "?service=" + service), list);
}

absl::StatusOr<std::string> ChaosSeries::WithNames(std::string text, bool in_rule) {
  for (const auto& [place, list] :
       {std::pair("{topic}", "topics_written"), std::pair("{group}", "groups")}) {
    if (!absl::StrContains(text, place)) continue;
    Q_ASSIGN_OR_RETURN(std::vector<std::string> names, Used(list));
    if (names.empty() && place == std::string_view("{topic}")) {
      Q_ASSIGN_OR_RETURN(names, Used("topics_read"));
    }
    if (names.empty()) return NotApplicable("the application uses none");
    const std::string& name = names[0];
    text = absl::StrReplaceAll(text, {{place, in_rule ? chaos::PatternFor(name) : name}});
  }
  return text;
}

absl::StatusOr<std::string> ChaosSeries::AddRule(const PlanStep& step) {
  Q_ASSIGN_OR_RETURN(const std::string rule, WithNames(step.what, /*in_rule=*/true));
  const auto add = [&](const std::string& text) -> absl::Status {
    Q_ASSIGN_OR_RETURN(const std::string added,
                       control_.Ask("POST", "/v1/rules?for=" + step.life, text));
    reports_.back().rules.push_back(ParseOwnJson(added).value("rule", ""));
    return absl::OkStatus();
  };
  if (!absl::StrContains(rule, "{client}")) {
    Q_RETURN_IF_ERROR(add(rule));
    return rule;
  }
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> clients,
                     control_.Texts(kClients, "clients", "client"));
  const std::set<std::string> ids(clients.begin(), clients.end());
  if (ids.empty()) return NotApplicable("no client is connected");
  for (const std::string& id : ids) {
    const std::string one = absl::StrReplaceAll(rule, {{"{client}", chaos::PatternFor(id)}});
    Q_RETURN_IF_ERROR(add(one));
  }
  return absl::StrFormat("%s, for %s", absl::StrReplaceAll(rule, {{" client={client}", ""}}),
                         Counted(std::ssize(ids), "client"));
}

absl::Status ChaosSeries::Tell(const std::string& what, Micros time) {
  const std::string query = time > Micros(0) ? absl::StrFormat("?for=%dus", time.count()) : "";
  return control_.Ask("POST", "/v1/failures" + query, what).status();
}

// Else whoever is started next waits for the dead one's session, 45 s in most libraries, and the
// failures that follow meet nobody at work.
absl::Status ChaosSeries::EndGroups(const ChaosProgram& program) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> groups, Used("groups", program.name()));
  for (const std::string& group : groups) {
    IgnoreError(EndMembers(control_, group), "its session ends later");
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> ChaosSeries::Do(const PlanStep& step) {
  switch (step.kind) {
    case PlanStep::Kind::kRule:
      return AddRule(step);
    case PlanStep::Kind::kEvent: {
      Q_ASSIGN_OR_RETURN(const std::string target, WithNames(step.target, /*in_rule=*/false));
      return DoChaosEvent(control_, {step.what, target, step.anyway, step.timing});
    }
    case PlanStep::Kind::kClock:
      Q_RETURN_IF_ERROR(JumpChaosClock(control_, step.what));
      return step.what;
    case PlanStep::Kind::kBacklog:
    case PlanStep::Kind::kPoison:
      if (!send_) return NotApplicable("it needs --input");
      Q_RETURN_IF_ERROR(send_(step));
      Q_RETURN_IF_ERROR(Tell(step.line));
      return "sent";
    case PlanStep::Kind::kDependency:
      return FailCall(step);
    default:
      return DoToProgram(step);
  }
}

absl::StatusOr<std::string> ChaosSeries::FailCall(const PlanStep& step) {
  using Fate = chaos::DependencyDirector::Fate;
  if (calls_ == nullptr) return NotApplicable("it needs --dependency");
  const Micros outage(absl::ToInt64Microseconds(step.time));
  if (step.http_status != 0) {
    calls_->ArmErrors(step.target, step.http_status, outage);
  } else {
    const Fate lasting = step.what == "hang" ? Fate::kHang : Fate::kClose;
    calls_->Arm(step.target, step.what == "lose" ? Fate::kDoomed : lasting, outage);
  }
  const absl::Cleanup disarm = [this] { calls_->Disarm(); };
  for (const MonoTime end = clock_.Now() + kRequestTimeout; !calls_->has_struck();) {
    if (clock_.Now() >= end) {
      return NotApplicable(step.http_status == 0 ? "the application made no such call"
                                                 : std::string("the application made no call in ") +
                                                       chaos::kErrorProtocols);
    }
    Q_ASSIGN_OR_RETURN(const bool goes_on, Wait(Millis(kLookMs)));
    if (!goes_on) return absl::CancelledError("interrupted");
  }
  has_failed_call_ = true;
  Q_RETURN_IF_ERROR(Tell(step.line, outage));
  work_time_.BeginWait(clock_.Now(), outage);
  Q_RETURN_IF_ERROR(Wait(outage).status());
  return "done";
}

absl::Status ChaosSeries::EndSessions(const ChaosProgram& program) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> ids, Used("transactional_ids", program.name()));
  for (const std::string& id : ids) IgnoreError(EndTransaction(control_, id), "it times out");
  return EndGroups(program);
}

absl::Status ChaosSeries::KillProgram(ChaosProgram& program) {
  program.Kill();  // what comes after the word is the next one's
  Q_RETURN_IF_ERROR(Tell(chaos::kProgramKilled));
  return EndSessions(program);
}

absl::Status ChaosSeries::KillWhileHeld(ChaosProgram& program, const std::string& requests,
                                        const char* effect, Micros delay) {
  using nlohmann::json;
  const std::string rule = absl::StrFormat(
      "%s%s%s -> %s", requests, program.name().empty() ? "" : " service=", program.name(), effect);
  Q_ASSIGN_OR_RETURN(const std::string added, control_.Ask("POST", "/v1/rules", rule));
  const int64_t id = ParseOwnJson(added).value("id", int64_t{0});
  const absl::Cleanup remove = [&] {
    IgnoreError(control_.Ask("DELETE", absl::StrFormat("/v1/rules/%d", id)).status(),
                "all rules end with the plan");
  };
  // A program that has written before may still be starting, and this fault must not be missed.
  const Micros timeout = delay > Micros(0) ? 4 * kRequestTimeout : kRequestTimeout;
  for (const MonoTime end = clock_.Now() + timeout; clock_.Now() < end;) {
    Q_ASSIGN_OR_RETURN(const bool goes_on, Wait(Millis(kLookMs)));
    if (!goes_on) return absl::CancelledError("interrupted");
    Q_ASSIGN_OR_RETURN(const std::string rules, control_.Ask("GET", "/v1/rules"));
    for (const json& one : ParseOwnJson(rules).value("rules", json::array())) {
      if (one["id"] != id || one["struck"] == 0) continue;
      // Without a delay, the program stands still while the broker carries out the request.
      delay == Micros(0) ? program.Pause() : work_time_.BeginWait(clock_.Now(), delay);
      IgnoreError(Wait(std::max<Micros>(delay, Millis(kLookMs))).status(), "the next wait has it");
      return KillProgram(program);
    }
  }
  return NotApplicable("the application sent no such request");
}

absl::Status ChaosSeries::TakeOver(ChaosProgram& program, Micros time) {
  Q_RETURN_IF_ERROR(Tell("a second instance takes over"));
  std::string ending;
  {
    SecondInstance second(program.second_arguments(), program.output_path());
    program.Pause();
    absl::Cleanup resume = [&program] { program.Resume(); };
    Q_RETURN_IF_ERROR(EndGroups(program));
    Q_RETURN_IF_ERROR(second.Start());
    Q_RETURN_IF_ERROR(Wait(time).status());
    ending = second.Ending();
    std::move(resume).Invoke();
    if (ending.empty()) Q_RETURN_IF_ERROR(Wait(kZombieOverlap).status());
  }
  Q_RETURN_IF_ERROR(Tell(chaos::kProgramKilled));
  Q_RETURN_IF_ERROR(EndGroups(program));
  return ending.empty() ? absl::OkStatus()
                        : NotApplicable("a second instance cannot start: it " + ending);
}

absl::StatusOr<std::string> ChaosSeries::DoToProgram(const PlanStep& step) {
  using enum PlanStep::Kind;
  const auto named = std::ranges::find(programs_, step.target, &ChaosProgram::name);
  if (named == programs_.end()) return NotApplicable("there is no such service");
  ChaosProgram& program = **named;
  if (!program.exists()) return NotApplicable("the test runs no application");
  const Micros time(absl::ToInt64Microseconds(step.time));
  if (step.kind == kDelayKill || step.kind == kZombie) {
    Q_ASSIGN_OR_RETURN(const auto used,
                       Used(step.kind == kZombie ? "groups" : "topics_written", program.name()));
    if (used.empty())
      return NotApplicable(step.kind == kZombie ? "the application is in no group"
                                                : "the application writes no records");
    Q_RETURN_IF_ERROR(step.kind == kZombie ? TakeOver(program, time)
                                           : KillWhileHeld(program, "produce", "silence", time));
  } else if (step.kind == kPauseProgram) {
    Q_RETURN_IF_ERROR(Tell("pause the program"));
    program.Pause();
    const absl::StatusOr<bool> waited = Wait(time);
    program.Resume();
    Q_RETURN_IF_ERROR(waited.status());
  } else {
    const char* const effect = step.kind == kKillAfter ? "silence after" : "silence";
    Q_RETURN_IF_ERROR(step.kind == kKillProgram
                          ? KillProgram(program)
                          : KillWhileHeld(program, step.what, effect, Micros(0)));
    return "kill -9";
  }
  return "for " + absl::FormatDuration(step.time);
}

}  // namespace quorate
