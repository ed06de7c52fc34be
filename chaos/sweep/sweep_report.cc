#include "chaos/sweep/sweep_report.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "base/json_parse.h"
#include "base/printable.h"
#include "chaos/report.h"
#include "security/login/hide_secrets.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

constexpr size_t kMostNamed = 4;  // of several tries in one line

constexpr char kSquares[] = R"(
.grid{display:block;overflow-x:auto}
.grid th,.grid td{padding:.15rem .9rem .15rem 0;vertical-align:middle}
.grid td:first-child{white-space:normal}.grid td+td,.grid th+th{text-align:center}
.sq{display:inline-block;width:1.6rem;height:1.6rem;line-height:1.6rem;border-radius:.25rem;
text-align:center;font-weight:700;text-decoration:none;color:var(--page);background:var(--dim)}
.sq.survived{background:var(--good)}.sq.failed{background:var(--bad)}
a.sq:hover,a.sq:focus-visible{outline:3px solid var(--curve);outline-offset:1px}
)";

// The findings or the notes of a try; each text without the failure, which the try's name says.
json ListOf(const Try& one, const char* list) {
  if (one.result.verdict.empty()) return json::array();
  json found = ParseOwnJson(one.result.verdict)[list];
  for (json& finding : found) {
    const std::string text = finding.value("text", "");
    finding["text"] =
        std::string(absl::StripSuffix(text, ", after: " + finding.value("beside", "")));
  }
  return found;
}

std::string Again(const Sweep& sweep, const Try& one) {
  return absl::StrFormat("quorate chaos sweep --only %s %s", ShellWord(one.aim.ToString()),
                         sweep.arguments);
}

std::string MishapText(const Sweep& sweep, const Try& one) {
  return sweep.tally.moments()[one.moment].Describe(one.aim.mishap,
                                                    UsesConsumerProtocol(sweep.tally.moments()));
}

// "billing: commit orders:17 (OffsetCommit)"
std::string Title(const Moment& moment) {
  if (moment.origin != Origin::kKafka) return moment.name();
  return absl::StrFormat("%s: %s (%s)",
                         moment.client.empty() ? "a client without an id" : moment.client,
                         moment.name(), moment.request());
}

std::string Spaced(Outcome outcome) { return absl::StrReplaceAll(WordFor(outcome), {{"-", " "}}); }

std::string OutcomeText(Outcome outcome) {
  return outcome == Outcome::kSurvived ? "without a finding" : Spaced(outcome);
}

// For a try that has not run.
const char* HowToRun(const Try& one) {
  if (one.outcome == Outcome::kLeftOut) return "let the sweep finish, without --minutes or Ctrl-C";
  if (one.outcome == Outcome::kNotReached)
    return "their injection points depend on timing, so repeat them with --only";
  if (one.outcome == Outcome::kNotJudged)
    return "remove the cause that is named above, and repeat them with --only";
  return one.result.struck
             ? "the group must rebalance, and a second instance must be able to start "
               "and take over, with {port} if it listens"
             : "a longer backlog needs more lines in --input";
}

// Of the tries that were judged. A delay that ends at the next commit has no certain length.
FaultLimits LimitsOf(const Sweep& sweep) {
  FaultLimits limits;
  for (const Try& one : sweep.tally.tries()) {
    if (one.outcome < Outcome::kSurvived) continue;
    if (one.aim.mishap == Mishap::kLongDelay) limits.delay = kLongDelayTime;
    if (one.aim.mishap == Mishap::kOutage)
      (one.aim.origin == Origin::kKafka ? limits.outage : limits.dependency_outage) = kOutageTime;
  }
  return limits;
}

// Why the absence of findings proves nothing; empty if it does.
std::string DoubtOfSweep(const Sweep& sweep) {
  const Tally& tally = sweep.tally;
  if (sweep.was_interrupted) return "interrupted";
  if (tally.Count(Outcome::kNotJudged) > 0) return "not every try could be checked";
  if (tally.Count(Outcome::kSurvived) + tally.Count(Outcome::kAccepted) == 0)
    return "no try was checked";
  return sweep.needs_results && sweep.coverage.consumes && !sweep.coverage.covers_results
             ? kResultsNotCompared
             : "";
}

std::string Summary(const Sweep& sweep) {
  const Tally& tally = sweep.tally;
  const int64_t tried = tally.CountTried();
  std::string text =
      absl::StrFormat("%s, %s tried in %s: %d %s",
                      Counted(static_cast<int64_t>(tally.moments().size()), "injection point"),
                      Counted(tried, "fault"), TimeText(sweep.took),
                      tally.Count(Outcome::kSurvived), OutcomeText(Outcome::kSurvived));
  for (const Outcome outcome : {Outcome::kFailed, Outcome::kAccepted, Outcome::kNotReached,
                                Outcome::kNotJudged, Outcome::kSkipped, Outcome::kLeftOut}) {
    if (tally.Count(outcome) == 0) continue;
    absl::StrAppendFormat(&text, "%s %d %s",
                          outcome == Outcome::kLeftOut || outcome == Outcome::kSkipped ? ";" : ",",
                          tally.Count(outcome), Spaced(outcome));
  }
  text += "; " + LimitsOf(sweep).Text();
  if (!sweep.coverage.covers_results) text += "; results not checked";
  const TestOutcome outcome = OutcomeOfSweep(sweep);
  if (outcome == TestOutcome::kInconclusive || sweep.was_interrupted)
    text += "; " + DoubtOfSweep(sweep);
  return ResultLine(outcome, text);
}

Coverage CoverageOfSweep(const Sweep& sweep) {
  Coverage coverage = sweep.coverage;
  coverage.not_checked.push_back(LimitsOf(sweep).Beyond());
  coverage.not_checked.emplace_back(
      "two faults at once, and those of several brokers (needs `quorate chaos run`)");
  if (sweep.unsteady > 0) {
    coverage.not_checked.push_back(Counted(sweep.unsteady, "injection point") +
                                   " that occurred in only one of the two fault-free runs");
  }
  if (sweep.alike > 0)
    coverage.not_checked.push_back(Counted(sweep.alike, "later injection point") +
                                   " like those before them");
  return coverage;
}

std::string Some(const std::vector<const Try*>& tries) {
  std::vector<std::string> names;
  for (const Try* one : tries) {
    if (names.size() < kMostNamed) names.push_back(one->aim.ToString());
  }
  const size_t more = tries.size() - names.size();
  return absl::StrJoin(names, "; ") + (more == 0 ? "" : absl::StrFormat("; and %d more", more));
}

void AddFindingLines(const Sweep& sweep, std::vector<std::string>* lines) {
  // In the order of the first try that has each.
  std::vector<std::pair<json, std::vector<const Try*>>> alike;
  for (const Try& one : sweep.tally.tries()) {
    for (const json& finding : ListOf(one, "findings")) {
      auto same = std::find_if(alike.begin(), alike.end(), [&](const auto& other) {
        return other.first["kind"] == finding["kind"] && other.first["topic"] == finding["topic"] &&
               other.first["advice"] == finding["advice"] &&
               other.first.contains("accepted") == finding.contains("accepted");
      });
      if (same == alike.end()) same = alike.emplace(same, finding, std::vector<const Try*>());
      if (same->second.empty() || same->second.back() != &one) same->second.push_back(&one);
    }
  }
  // A stall can be a loss that no later commit has covered yet, so it comes last.
  std::ranges::stable_partition(alike,
                                [](const auto& one) { return one.first["kind"] != "stopped"; });
  for (const auto& [finding, tries] : alike) {
    const Try& first = *tries.front();
    const std::string accepted = finding.value("accepted", "");
    lines->push_back(Title(sweep.tally.moments()[first.moment]));
    lines->push_back(absl::StrFormat(
        "  %s%s: %s", MishapText(sweep, first),
        accepted.empty() ? absl::StrFormat(", %d of %d times", first.failures, first.judged) : "",
        finding.value("text", "")));
    lines->push_back(accepted.empty() ? "  next     " + AdviceText(finding.value("advice", ""))
                                      : "  accepted " + accepted);
    if (tries.size() > 1) lines->push_back("  also at  " + Some({tries.begin() + 1, tries.end()}));
    lines->push_back("  again    " + Again(sweep, first));
  }
}

// All that is known of a try that failed or was not judged, as plain text.
std::string StoryOf(const Try& one) {
  std::string text = absl::StrJoin(one.result.story, "\n");
  if (!one.result.said.empty())
    text += "\n\nLast output of the application:\n" + HideSecrets(one.result.said);
  return text;
}

bool HasStory(const Try& one) {
  return one.outcome == Outcome::kNotJudged || one.outcome >= Outcome::kAccepted;
}

std::string Square(const Sweep& sweep, size_t index) {
  const Try& one = sweep.tally.tries()[index];
  const char* const sign = one.outcome == Outcome::kSurvived ? "&#10003;"
                           : one.outcome == Outcome::kFailed ? "&#10007;"
                                                             : "&ndash;";
  const std::string label =
      Escaped(absl::StrFormat("%s: %s", MishapText(sweep, one), OutcomeText(one.outcome)));
  const std::string looks = absl::StrFormat("class=\"sq %s\" title=\"%s\" aria-label=\"%s\"",
                                            WordFor(one.outcome), label, label);
  if (HasStory(one)) return absl::StrFormat("<a href=\"#try-%d\" %s>%s</a>", index, looks, sign);
  return absl::StrFormat("<span role=\"img\" %s>%s</span>", looks, sign);
}

std::string Grid(const Sweep& sweep) {
  std::string page = "<table class=\"grid\" tabindex=\"0\"><tr><th>Injection point</th>";
  std::set<Mishap> columns;
  for (const Try& one : sweep.tally.tries()) columns.insert(one.aim.mishap);
  for (const Mishap mishap : columns) absl::StrAppendFormat(&page, "<th>%s</th>", WordFor(mishap));
  page += "</tr>";
  const std::vector<Try>& tries = sweep.tally.tries();
  for (size_t next = 0; next < tries.size();) {
    const size_t moment = tries[next].moment;
    absl::StrAppendFormat(&page, "<tr><td title=\"%s\"><code>%s</code></td>",
                          Escaped(Title(sweep.tally.moments()[moment])),
                          Escaped(tries[next].aim.moment));
    for (const Mishap mishap : columns) {
      const bool is_there =
          next < tries.size() && tries[next].moment == moment && tries[next].aim.mishap == mishap;
      page += "<td>" + (is_there ? Square(sweep, next++) : "") + "</td>";
    }
    page += "</tr>";
  }
  return page + "</table>";
}

TestReport::Card CardOfTry(const Sweep& sweep, size_t index) {
  const Try& one = sweep.tally.tries()[index];
  TestReport::Card card{.label = Title(sweep.tally.moments()[one.moment]),
                        .text = MishapText(sweep, one),
                        .is_bad = one.outcome == Outcome::kFailed,
                        .log = StoryOf(one),
                        .command = Again(sweep, one),
                        .id = absl::StrFormat("try-%d", index)};
  if (card.is_bad) absl::StrAppendFormat(&card.text, ", %d of %d times", one.failures, one.judged);
  if (one.outcome == Outcome::kNotJudged)
    card.details.emplace_back("Not judged", one.result.not_judged);
  for (const json& finding : ListOf(one, "findings")) {
    card.details.emplace_back("Finding", finding.value("text", ""));
    finding.contains("accepted")
        ? card.details.emplace_back("Accepted", finding.value("accepted", ""))
        : card.details.emplace_back("How to avoid it", AdviceText(finding.value("advice", "")));
  }
  return card;
}

TestReport::Case CaseOfTry(const Sweep& sweep, const Try& one) {
  using enum TestReport::Case::State;
  const std::string name = one.aim.ToString();
  if (one.outcome == Outcome::kSurvived) return {name};
  if (one.outcome == Outcome::kNotJudged) return {name, kError, one.result.not_judged};
  if (one.outcome != Outcome::kFailed) return {name, kSkipped, Spaced(one.outcome)};
  std::string text;
  for (const json& finding : ListOf(one, "findings")) {
    if (finding.contains("accepted")) continue;
    absl::StrAppendFormat(&text, "%s\n  %s\n", finding.value("text", ""),
                          AdviceText(finding.value("advice", "")));
  }
  return {name, kFailed, text + "\n" + StoryOf(one) + "\n\n" + Again(sweep, one)};
}

}  // namespace

TestOutcome OutcomeOfSweep(const Sweep& sweep) {
  if (sweep.tally.Count(Outcome::kFailed) > 0) return TestOutcome::kFailed;
  return DoubtOfSweep(sweep).empty() ? TestOutcome::kPassed : TestOutcome::kInconclusive;
}

std::string Unproven(const Sweep& sweep) {
  const Tally& tally = sweep.tally;
  std::vector<std::string> gaps = sweep.gaps;
  if (!sweep.coverage.covers_results) {
    const std::string& results = sweep.coverage.unproven;
    gaps.insert(gaps.begin(), results.empty() ? "the results" : results);
  }
  if (!sweep.is_whole) gaps.emplace_back("the other injection points; leave out --only");
  std::map<std::string, int64_t> unrun;
  for (const Try& one : tally.tries()) {
    if (one.outcome < Outcome::kSurvived) ++unrun[Spaced(one.outcome) + "; " + HowToRun(one)];
  }
  for (const auto& [why, count] : unrun)
    gaps.push_back(
        absl::StrFormat("%d of %d tries, which were %s", count, tally.tries().size(), why));
  return absl::StrJoin(gaps, ". Also ");
}

std::string FirstNews(const Try& one) {
  for (const json& finding : ListOf(one, "findings")) {
    if (finding.contains("accepted")) continue;
    return Printable(absl::StrFormat("first finding, at '%s': %s", one.aim.ToString(),
                                     finding.value("text", "")));
  }
  return "";
}

std::string TimeText(Micros time) {
  const int64_t seconds = std::chrono::ceil<std::chrono::seconds>(time).count();
  if (seconds < 60) return absl::StrFormat("%d s", seconds);
  return absl::StrFormat("%d min %d s", seconds / 60, seconds % 60);
}

std::vector<std::string> SweepLines(const Sweep& sweep) {
  std::vector<std::string> lines;
  AddFindingLines(sweep, &lines);
  std::map<std::string, std::vector<const Try*>> others;  // by what is to say of them
  for (const Try& one : sweep.tally.tries()) {
    if (one.outcome == Outcome::kNotJudged)
      others["not judged (" + one.result.not_judged + ")"].push_back(&one);
    if (one.outcome == Outcome::kSkipped)
      others["skipped (" + one.result.skipped + ")"].push_back(&one);
    if (one.outcome <= Outcome::kNotReached) others[Spaced(one.outcome)].push_back(&one);
    if (!ListOf(one, "notes").empty())
      others["note: inputs have duplicate results, which at-least-once processing allows"]
          .push_back(&one);
  }
  for (const auto& [what, tries] : others) lines.push_back(what + ": " + Some(tries));
  for (std::string& line : CoverageOfSweep(sweep).Lines()) lines.push_back(std::move(line));
  if (const std::string unproven = Unproven(sweep); !unproven.empty())
    lines.push_back("unproven: " + unproven);
  lines.push_back(Summary(sweep));
  for (std::string& line : lines) line = Printable(line);
  return lines;
}

std::string SweepJson(const Sweep& sweep) {
  json tries = json::array();
  json counts = json::object();
  for (int outcome = 0; outcome <= static_cast<int>(Outcome::kFailed); ++outcome)
    counts[WordFor(static_cast<Outcome>(outcome))] =
        sweep.tally.Count(static_cast<Outcome>(outcome));
  for (const Try& one : sweep.tally.tries()) {
    const Moment& moment = sweep.tally.moments()[one.moment];
    tries.push_back({{"moment", moment.name()},
                     {"request", moment.request()},
                     {"service", moment.service},
                     {"client", moment.client},
                     {"failure", std::string(WordFor(one.aim.mishap))},
                     {"outcome", WordFor(one.outcome)},
                     {"runs_judged", one.judged},
                     {"runs_failed", one.failures},
                     {"findings", ListOf(one, "findings")},
                     {"notes", ListOf(one, "notes")},
                     {"not_judged", one.result.not_judged},
                     {"skipped", one.result.skipped},
                     {"story", HasStory(one) ? StoryOf(one) : ""},
                     {"again", Again(sweep, one)}});
  }
  const json all = {{"schema", "quorate.chaos.sweep/1"},
                    {"moments", sweep.tally.moments().size()},
                    {"moments_not_tried", sweep.unsteady + sweep.alike},
                    {"outcomes", counts},
                    {"summary", Summary(sweep)},
                    {"longest_delay_ms", LimitsOf(sweep).delay / Millis(1)},
                    {"longest_outage_ms", LimitsOf(sweep).outage / Millis(1)},
                    {"checked", sweep.coverage.checked},
                    {"not_checked", CoverageOfSweep(sweep).not_checked},
                    {"results_checked", sweep.coverage.covers_results},
                    {"unproven", Unproven(sweep)},
                    {"took_ms", std::chrono::duration_cast<Millis>(sweep.took).count()},
                    {"tries", tries}};
  return all.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

TestReport ReportOfSweep(const Sweep& sweep) {
  const Coverage coverage = CoverageOfSweep(sweep);
  TestReport report{
      .suite = "quorate chaos sweep",
      .subject = sweep.subject,
      .title = "at each injection point",
      .outcome = OutcomeOfSweep(sweep),
      .result_line = Summary(sweep),
      .duration = sweep.took,
      .checked = coverage.checked,
      .not_checked = coverage.not_checked,
      .output = coverage.Lines(),
      .figures =
          "<h2>In order of execution</h2><p class=\"dim\">Green: no finding. Red: a finding; the "
          "square links to its details. Grey: not reached, not judged, skipped, accepted or left "
          "out.</p>" +
          Grid(sweep),
      .style = kSquares};
  if (report.outcome == TestOutcome::kInconclusive) report.undecided = {DoubtOfSweep(sweep)};
  if (const std::string unproven = Unproven(sweep); !unproven.empty())
    report.cards.push_back({"Unproven", unproven});
  for (size_t i = 0; i < sweep.tally.tries().size(); ++i) {
    report.cases.push_back(CaseOfTry(sweep, sweep.tally.tries()[i]));
    if (HasStory(sweep.tally.tries()[i])) report.cards.push_back(CardOfTry(sweep, i));
  }
  return report;
}

}  // namespace quorate::chaos
