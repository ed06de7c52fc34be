#include "chaos/plan.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/jump.h"
#include "chaos/results/poison.h"
#include "chaos/rule.h"
#include "chaos/service/error_response.h"

namespace quorate::chaos {
namespace {

constexpr char kRuleLife[] = "3s";
constexpr char kEventDuration[] = "5s";
constexpr char kExpected[] =
    "'add RULE', 'do EVENT TARGET', 'wait 30s', 'clock +7d', 'input backlog', 'program kill', "
    "'program "
    "kill-before|kill-after REQUEST', 'program pause|zombie|delay-kill 10s', the same with "
    "'service NAME' for 'program', or 'dependency NAME disconnect|lose|hang 5s|outage 5s|error 5s' "
    "is "
    "expected";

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
  std::map<std::string, std::string> options;
  if (step->what == "stall-disk" || step->what == "slow-network") options["for"] = kEventDuration;
  for (size_t i = 3; i < words.size(); i += 2) {
    const auto is_named = [&](const char* name) { return words[i] == std::string("--") + name; };
    if (i + 1 == words.size() || std::ranges::none_of(kEventOptions, is_named)) {
      return absl::InvalidArgumentError(
          "only --anyway, and with a value --" +
          absl::StrJoin(kEventOptions, ", --", absl::StreamFormatter()) + " may follow the target");
    }
    options[words[i].substr(2)] = words[i + 1];
  }
  Q_ASSIGN_OR_RETURN(step->timing, ParseEventTiming(step->what, options));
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
  const bool has_status = words.size() == 6 && step->what == "error" && words[4] == "--status";
  if (step->what == "error") step->http_status = kUnavailableStatus;
  if (has_status && !(absl::SimpleAtoi(words[5], &step->http_status) && step->http_status >= 400 &&
                      step->http_status <= 599)) {
    return absl::InvalidArgumentError("--status: an HTTP status from 400 to 599 is expected");
  }
  const bool lasts = (words.size() == 4 || has_status) &&
                     (step->what == "hang" || step->what == "outage" || step->what == "error") &&
                     absl::ParseDuration(words[3], &step->time) &&
                     step->time > absl::ZeroDuration();
  const bool is_once = words.size() == 3 && (step->what == "disconnect" || step->what == "lose");
  return lasts || is_once ? absl::OkStatus() : absl::InvalidArgumentError(kExpected);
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

Rule RuleOfStep(const PlanStep& step) {
  return ParseRule(absl::StrReplaceAll(step.what, {{"{", ""}, {"}", ""}})).value_or(Rule());
}

// Takes the lines of a plan, one after the other.
class PlanReader {
 public:
  absl::Status Read(const std::string& text) {
    const std::vector<std::string> words = absl::StrSplit(text, ' ', absl::SkipWhitespace());
    const std::string line = absl::StrJoin(words, " ");
    if (line.empty() || line[0] == '#') {
      title_ = line.empty() ? "" : std::string(absl::StripLeadingAsciiWhitespace(line.substr(1)));
      return absl::OkStatus();
    }
    if (words[0] == "begin" || line == "end") return ReadBoundary(words);
    if (words[0] == "nodes") {
      const bool is_valid = words.size() == 2 && absl::SimpleAtoi(words[1], &nodes_) &&
                            nodes_ >= 1 && nodes_ <= kMaxPlanNodes;
      return is_valid ? absl::OkStatus() : absl::InvalidArgumentError("1 to 9 nodes are expected");
    }
    PlanStep step;
    Q_RETURN_IF_ERROR(ParseStep(text, &step));
    step.line = text;
    step.title = title_.empty() ? line : std::exchange(title_, "");
    step.scenario = scenario_;
    step.continues = std::exchange(has_step_, !scenario_.empty());
    steps_.push_back(std::move(step));
    return absl::OkStatus();
  }

  const std::string& open_scenario() const { return scenario_; }
  const std::vector<PlanStep>& steps() const { return steps_; }
  int nodes() const { return nodes_; }

 private:
  absl::Status ReadBoundary(const std::vector<std::string>& words) {
    const bool begins = words[0] == "begin";
    if (begins && words.size() == 1) return absl::InvalidArgumentError("the scenario needs a name");
    if (begins != scenario_.empty()) {
      return absl::InvalidArgumentError(begins ? "the scenario before it has no `end`"
                                               : "no scenario has begun");
    }
    scenario_ = absl::StrJoin(words.begin() + 1, words.end(), " ");
    has_step_ = false;
    return absl::OkStatus();
  }

  std::vector<PlanStep> steps_;
  std::string title_;
  std::string scenario_;
  bool has_step_ = false;  // in the open scenario
  int nodes_ = 0;
};

}  // namespace

absl::StatusOr<std::vector<PlanStep>> ParsePlan(const std::vector<std::string>& lines) {
  PlanReader reader;
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string line(absl::StripAsciiWhitespace(lines[i]));
    if (const absl::Status read = reader.Read(line); !read.ok()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("line %d, '%s': %s", i + 1, Printable(line), read.message()));
    }
  }
  if (!reader.open_scenario().empty())
    return absl::InvalidArgumentError("'begin " + Printable(reader.open_scenario()) +
                                      "' has no `end`");
  if (reader.steps().empty())
    return absl::InvalidArgumentError(std::string("it has no step; ") + kExpected);
  return reader.steps();
}

int NodesOfPlan(const std::vector<std::string>& lines) {
  PlanReader reader;
  for (const std::string& line : lines)
    QCHECK(reader.Read(std::string(absl::StripAsciiWhitespace(line))).ok());
  return reader.nodes();
}

Micros PlanStep::background_time() const {
  absl::Duration rule_life;
  const bool is_rule = kind == Kind::kRule && absl::ParseDuration(life, &rule_life);
  // A rule with a count usually ends much earlier.
  return is_rule && RuleOfStep(*this).times == 0 ? absl::ToChronoMicroseconds(rule_life)
                                                 : timing.span();
}

FaultLimits PlanStep::limits() const {
  if (kind == Kind::kDelayKill) return {.delay = absl::ToChronoMicroseconds(time)};
  if (kind == Kind::kDependency) return {.dependency_outage = absl::ToChronoMicroseconds(time)};
  if (kind == Kind::kEvent && what == "reject-writes") return {.write_outage = timing.duration};
  if (kind == Kind::kEvent && target == "all") return {.outage = timing.duration};
  const Rule rule = RuleOfStep(*this);
  if (kind != Kind::kRule || !rule.FitsApi(kafka::ApiKey::kProduce)) return {};
  if (rule.effect.kind == Effect::Kind::kError && rule.share >= 1 && rule.times == 0 &&
      rule.nth == 0)
    return {.write_outage = background_time()};
  return {.delay =
              rule.effect.kind == Effect::Kind::kSilence ? background_time() : rule.effect.time};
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
      one.continues |= !step.scenario.empty() && service != services.front();
      one.target = service;
      one.line = "service " + service + step.line.substr(step.line.find(' '));
      one.title = service + ": " + step.title;
    }
  }
  return all;
}

}  // namespace quorate::chaos
