#include "chaos/plan.h"

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/printable.h"
#include "base/random.h"
#include "base/status_macros.h"
#include "chaos/jump.h"
#include "chaos/results/poison.h"
#include "chaos/rule.h"

namespace quorate::chaos {
namespace {

constexpr char kRuleLife[] = "3s";
constexpr char kEventDuration[] = "5s";
constexpr char kExpected[] =
    "'add RULE', 'do EVENT TARGET', 'wait 30s', 'clock +7d', 'input backlog', 'program kill', "
    "'program "
    "kill-before|kill-after REQUEST', 'program pause|zombie|delay-kill 10s', the same with "
    "'service NAME' for 'program', or 'dependency NAME disconnect|lose|outage 5s' is expected";

// "RULE --for 30s"; the rule may stand in quotes, as it has to in a shell.
absl::Status ParseRuleStep(std::string text, PlanStep* step) {
  step->life = kRuleLife;
  if (const size_t option = text.rfind(" --for "); option != std::string::npos) {
    step->life = std::string(absl::StripAsciiWhitespace(text.substr(option + 7)));
    text = std::string(absl::StripAsciiWhitespace(text.substr(0, option)));
    absl::Duration life;
    if (!absl::ParseDuration(step->life, &life)) {
      return absl::InvalidArgumentError("--for 30s is expected");
    }
  }
  const bool quoted =
      text.size() > 1 && (text[0] == '\'' || text[0] == '"') && text.back() == text[0];
  if (quoted) text = text.substr(1, text.size() - 2);
  step->what = text;
  const std::string example =
      absl::StrReplaceAll(text, {{"{topic}", "t"}, {"{group}", "g"}, {"{client}", "c"}});
  return ParseRule(example).status();
}

// "do EVENT TARGET --for 5s --round-trip 300ms". Stalls and delays always end by themselves,
// so that no plan depends on a later `heal`, which shuffling or shrinking could take away.
absl::Status ParseEventStep(std::vector<std::string> words, PlanStep* step) {
  const auto anyway = std::find(words.begin() + 3, words.end(), "--anyway");
  step->anyway = anyway != words.end();
  if (step->anyway) words.erase(anyway);
  step->kind = PlanStep::Kind::kEvent;
  step->what = words[1];
  step->target = words[2];
  std::string duration =
      step->what == "stall-disk" || step->what == "slow-network" ? kEventDuration : "";
  std::string round_trip;
  for (size_t i = 3; i < words.size(); i += 2) {
    if (i + 1 == words.size() || (words[i] != "--for" && words[i] != "--round-trip")) {
      return absl::InvalidArgumentError(
          "only --for 5s, --round-trip 300ms and --anyway may follow the target");
    }
    (words[i] == "--for" ? duration : round_trip) = words[i + 1];
  }
  Q_ASSIGN_OR_RETURN(step->timing, ParseEventTiming(step->what, duration, round_trip));
  return absl::OkStatus();
}

absl::Status ParseProgramStep(const std::string& verb, const std::string& argument,
                              PlanStep* step) {
  using enum PlanStep::Kind;
  if (verb == "kill-before" || verb == "kill-after") {
    step->kind = verb == "kill-before" ? kKillBefore : kKillAfter;
    step->what = argument;
    return ParseRule(argument + " -> silence").status();
  }
  for (const auto& [name, kind] :
       {std::pair("pause", kPauseProgram), {"zombie", kZombie}, {"delay-kill", kDelayKill}}) {
    step->kind = kind;
    if (verb == name && absl::ParseDuration(argument, &step->time) &&
        step->time > absl::ZeroDuration())
      return absl::OkStatus();
  }
  return absl::InvalidArgumentError(kExpected);
}

absl::Status ParseDependencyStep(const std::vector<std::string>& words, PlanStep* step) {
  step->kind = PlanStep::Kind::kDependency;
  step->target = words[1];
  step->what = words[2];
  const bool is_outage = words.size() == 4 && step->what == "outage" &&
                         absl::ParseDuration(words[3], &step->time) &&
                         step->time > absl::ZeroDuration();
  const bool is_once = words.size() == 3 && (step->what == "disconnect" || step->what == "lose");
  return is_outage || is_once ? absl::OkStatus() : absl::InvalidArgumentError(kExpected);
}

absl::Status ParseStep(const std::string& line, PlanStep* step) {
  std::vector<std::string> words = absl::StrSplit(line, ' ', absl::SkipWhitespace());
  if (words.size() >= 3 && words[0] == "dependency") return ParseDependencyStep(words, step);
  if (words.size() >= 3 && words[0] == "service") {
    step->target = std::exchange(words[1], "program");
    words.erase(words.begin());
  }
  if (words.size() > 1 && words[0] == "add") {
    step->kind = PlanStep::Kind::kRule;
    // A name in it may have several blanks in a row.
    return ParseRuleStep(std::string(absl::StripAsciiWhitespace(line.substr(3))), step);
  }
  if (words.size() >= 3 && words[0] == "do") return ParseEventStep(words, step);
  if (words.size() == 2 && words[0] == "wait") {
    step->kind = PlanStep::Kind::kWait;
    const bool is_valid = absl::ParseDuration(words[1], &step->time) &&
                          step->time >= absl::ZeroDuration() && step->time <= absl::Hours(24);
    return is_valid ? absl::OkStatus()
                    : absl::InvalidArgumentError("a duration up to 24h is expected, such as 30s");
  }
  if (words.size() == 2 && words[0] == "clock") {
    step->kind = PlanStep::Kind::kClock;
    step->what = words[1];
    return ParseJump(words[1]).status();
  }
  if (words.size() == 2 && words[0] == "program" && words[1] == "kill") {
    step->kind = PlanStep::Kind::kKillProgram;
    return absl::OkStatus();
  }
  if (words.size() == 3 && words[0] == "program") return ParseProgramStep(words[1], words[2], step);
  if (words.size() == 2 && words[0] == "input") {
    step->what = words[1];
    step->kind = words[1] == "backlog" ? PlanStep::Kind::kBacklog : PlanStep::Kind::kPoison;
    if (words[1] == "backlog" || std::ranges::count(kPoisons, words[1]) > 0)
      return absl::OkStatus();
    return absl::InvalidArgumentError("the inputs are backlog, " +
                                      absl::StrJoin(kPoisons, ", ", absl::StreamFormatter()));
  }
  return absl::InvalidArgumentError(kExpected);
}

}  // namespace

absl::StatusOr<std::vector<PlanStep>> ParsePlan(const std::vector<std::string>& lines) {
  std::vector<PlanStep> plan;
  std::string title;
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::vector<std::string> words = absl::StrSplit(lines[i], ' ', absl::SkipWhitespace());
    const std::string line = absl::StrJoin(words, " ");
    if (line.empty() || line[0] == '#') {
      title = line.empty() ? "" : std::string(absl::StripLeadingAsciiWhitespace(line.substr(1)));
      continue;
    }
    PlanStep step;
    if (const absl::Status parsed =
            ParseStep(std::string(absl::StripAsciiWhitespace(lines[i])), &step);
        !parsed.ok()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("line %d, '%s': %s", i + 1, Printable(line), parsed.message()));
    }
    step.line = std::string(absl::StripAsciiWhitespace(lines[i]));
    step.title = title.empty() ? line : std::exchange(title, "");
    plan.push_back(std::move(step));
  }
  if (plan.empty()) return absl::InvalidArgumentError(std::string("it has no step; ") + kExpected);
  return plan;
}

Micros PlanStep::background_time() const {
  absl::Duration rule_life;
  const bool is_rule = kind == Kind::kRule && absl::ParseDuration(life, &rule_life);
  // A rule with a count usually ends much earlier.
  return is_rule && ParseRule(absl::StrReplaceAll(what, {{"{", ""}, {"}", ""}}))
                            .value_or(Rule())
                            .times == 0
             ? absl::ToChronoMicroseconds(rule_life)
             : timing.duration;
}

std::vector<Micros> PausesBefore(const std::vector<PlanStep>& plan, Micros time) {
  using enum PlanStep::Kind;
  std::vector<Micros> pauses(plan.size() + 1, time / static_cast<int64_t>(plan.size() + 1));
  for (size_t i = 0; i < plan.size(); ++i) {
    if (plan[i].kind == kWait) pauses[i] = Micros(0);
    if (plan[i].kind == kWait || (plan[i].kind == kBacklog && i + 1 < plan.size()))
      pauses[i + 1] = Micros(0);
  }
  return pauses;
}

// What would hide mistakes comes first: a program that is sent back does again what it had missed,
// and one that is started anew has forgotten that it stood still.
const std::vector<std::string>& DefaultPlan() {
  static const auto* const kPlan = new std::vector<std::string>{
      "# Offset out of range",
      "add fetch client={client} -> OFFSET_OUT_OF_RANGE once --for 15s",
      "# The application crashes",
      "program kill",
      "# The application is killed before its commit arrives",
      "program kill-before offset-commit,end-txn",
      "# A backlog builds up",
      "input backlog",
      "# The application is killed right after a commit",
      "program kill-after offset-commit,end-txn",
      "# Writes are delayed past an automatic commit, and the application is killed",
      "program delay-kill 6s",
      "# A second instance takes over from a paused one",
      "program zombie 5s",
      "# Brokers reject writes",
      "add produce -> NOT_ENOUGH_REPLICAS",
      "# Produce responses are lost",
      "add produce share=50% -> close after",
      "# A write fails permanently",
      "add produce client={client} -> INVALID_RECORD once --for 15s",
      "# A leader crashes",
      "do kill leader:{topic}/0",
      "# Brokers reject fetches",
      "add fetch -> NOT_LEADER_OR_FOLLOWER",
      "# A coordinator crashes",
      "do kill coordinator:{group}",
      "# A leader loses unreplicated records",
      "do lose-tail {topic}/0",
      "# All responses are slow",
      "add any -> slow 300ms",
      "# The application is paused",
      "program pause 8s",
      "# A group member expires",
      "do expire {group}",
  };
  return *kPlan;
}

absl::StatusOr<std::vector<PlanStep>> ForServices(const std::vector<PlanStep>& plan,
                                                  const std::vector<std::string>& services,
                                                  const std::vector<std::string>& dependencies) {
  std::vector<PlanStep> all;
  for (const PlanStep& step : plan) {
    const bool is_call = step.kind == PlanStep::Kind::kDependency;
    const bool names_one = is_call || (step.acts_on_application() && !step.target.empty());
    if (names_one && std::ranges::count(is_call ? dependencies : services, step.target) == 0) {
      return absl::InvalidArgumentError(
          absl::StrFormat("'%s': %s has this name", Printable(step.line),
                          is_call ? "no --dependency" : "none of several --service options"));
    }
    if (names_one || !step.acts_on_application() || services.empty()) {
      all.push_back(step);
      continue;
    }
    for (const std::string& service : services) {
      PlanStep& one = all.emplace_back(step);
      one.target = service;
      one.line = "service " + service + step.line.substr(step.line.find(' '));
      one.title = service + ": " + step.title;
    }
  }
  return all;
}

void Shuffle(uint64_t seed, std::vector<PlanStep>* plan) {
  SeededRandom random(seed);
  for (size_t i = plan->size(); i > 1; --i) std::swap((*plan)[i - 1], (*plan)[random.Below(i)]);
}

}  // namespace quorate::chaos
