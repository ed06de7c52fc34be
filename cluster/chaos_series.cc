#include "cluster/chaos_series.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/evidence.h"
#include "chaos/rule.h"
#include "cluster/chaos_events.h"

namespace quorate {
namespace {

using chaos::PlanStep;

constexpr char kClients[] = "/v1/clients";
constexpr int kLookMs = 50;
constexpr Micros kWatchEvery = std::chrono::seconds(3);
// After the last failure the program goes on for so long: retries come to their ends.
constexpr Micros kCalm = std::chrono::seconds(15);

}  // namespace

absl::StatusOr<bool> ChaosSeries::Run(const std::vector<PlanStep>& plan, Micros time) {
  const Micros pause = time / static_cast<int64_t>(plan.size() + 1);
  steps_ = plan.size();
  const auto reckon = [&] {
    end_ = clock_.Now() + pause * static_cast<int64_t>(steps_ - steps_done_ + 1) + kCalm;
  };
  reckon();
  for (const PlanStep& step : plan) {
    Q_ASSIGN_OR_RETURN(const bool goes_on, Wait(pause));
    if (!goes_on) return false;
    const absl::StatusOr<std::string> done = Do(step);
    const std::string how =
        done.ok() ? *done : absl::StrFormat("left out, %s", done.status().message());
    ++steps_done_;
    reckon();
    say_(absl::StrFormat("%s: %s (%s)", Printable(step.title), Printable(how), Progress()));
  }
  Q_ASSIGN_OR_RETURN(const bool goes_on, Wait(pause));
  if (!goes_on) return false;
  Q_RETURN_IF_ERROR(control_.Ask("DELETE", "/v1/rules").status());
  tend_ = nullptr;
  return Wait(kCalm);
}

std::string ChaosSeries::Progress() const {
  const int64_t left = std::max<int64_t>((end_ - clock_.Now()) / std::chrono::seconds(1), 0);
  return absl::StrFormat("%d of %d failures, %d:%02d left", steps_done_, steps_, left / 60,
                         left % 60);
}

absl::StatusOr<bool> ChaosSeries::Wait(Micros time) {
  const MonoTime end = clock_.Now() + time;
  for (MonoTime now = clock_.Now(); now < end;) {
    if (stop_.Wait(kLookMs)) return false;
    const MonoTime woken = clock_.Now();
    longest_stall_ = std::max(longest_stall_, woken - now - Millis(kLookMs));
    Q_RETURN_IF_ERROR(program_.Keep());
    if (tend_) Q_RETURN_IF_ERROR(tend_());
    if (watch_ && woken - watched_ >= kWatchEvery) {
      watched_ = woken;
      watch_(Progress());
    }
    now = clock_.Now();
  }
  return true;
}

absl::StatusOr<std::vector<std::string>> ChaosSeries::Used(const char* list) {
  return control_.Texts(kClients, list);
}

absl::StatusOr<std::string> ChaosSeries::WithNames(std::string text, bool in_rule) {
  for (const auto& [place, list] :
       {std::pair("{topic}", "topics_written"), std::pair("{group}", "groups")}) {
    if (!absl::StrContains(text, place)) continue;
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, Used(list));
    if (names.empty()) return absl::NotFoundError("the program uses none");
    const std::string& name = names[0];
    text = absl::StrReplaceAll(text, {{place, in_rule ? chaos::PatternFor(name) : name}});
  }
  return text;
}

absl::StatusOr<std::string> ChaosSeries::AddRule(const PlanStep& step) {
  Q_ASSIGN_OR_RETURN(const std::string rule, WithNames(step.what, /*in_rule=*/true));
  const std::string target = "/v1/rules?for=" + step.life;
  if (!absl::StrContains(rule, "{client}")) {
    Q_RETURN_IF_ERROR(control_.Ask("POST", target, rule).status());
    return rule;
  }
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> clients,
                     control_.Texts(kClients, "clients", "client"));
  const std::set<std::string> ids(clients.begin(), clients.end());
  if (ids.empty()) return absl::NotFoundError("no client is there");
  for (const std::string& id : ids) {
    const std::string one = absl::StrReplaceAll(rule, {{"{client}", chaos::PatternFor(id)}});
    Q_RETURN_IF_ERROR(control_.Ask("POST", target, one).status());
  }
  return absl::StrFormat("%s, for each of %d clients",
                         absl::StrReplaceAll(rule, {{" client={client}", ""}}), ids.size());
}

absl::Status ChaosSeries::Tell(const std::string& what) {
  return control_.Ask("POST", "/v1/failures", what).status();
}

// Else whoever is started next waits for the dead one's session, 45 s in most libraries, and the
// failures that follow meet nobody at work.
absl::Status ChaosSeries::EndGroups() {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> groups, Used("groups"));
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
      return DoChaosEvent(control_, {.name = step.what, .target = target});
    }
    case PlanStep::Kind::kClock:
      Q_RETURN_IF_ERROR(JumpChaosClock(control_, step.what));
      return step.what;
    case PlanStep::Kind::kKillProgram:
      if (!program_.exists()) return absl::NotFoundError("there is none");
      program_.Kill();  // what comes after the word is the next one's
      Q_RETURN_IF_ERROR(Tell(chaos::kProgramKilled));
      Q_RETURN_IF_ERROR(EndGroups());
      return "kill -9";
    case PlanStep::Kind::kPauseProgram: {
      if (!program_.exists()) return absl::NotFoundError("there is none");
      Q_RETURN_IF_ERROR(Tell("pause the program"));
      program_.Pause();
      const absl::StatusOr<bool> waited = Wait(Micros(absl::ToInt64Microseconds(step.time)));
      program_.Resume();
      Q_RETURN_IF_ERROR(waited.status());
      return "for " + absl::FormatDuration(step.time);
    }
  }
  return absl::InternalError("no such step");
}

}  // namespace quorate
