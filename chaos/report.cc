#include "chaos/report.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "base/json_parse.h"
#include "chaos/finding.h"
#include "chaos/results/result_line.h"
#include "chaos/results/test_report.h"
#include "chaos/results/timeline_html.h"
#include "chaos/verdict_json.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

// One column of the verdict's seconds.
std::vector<int64_t> Column(const json& verdict, size_t index) {
  std::vector<int64_t> values;
  for (const json& row : verdict["seconds"]["rows"]) values.push_back(row[index].get<int64_t>());
  return values;
}

// `text`: the field that describes an element of `list`. Of steps, only the faults are marked.
std::vector<TimelineMark> MarksOf(const json& list, const char* text) {
  std::vector<TimelineMark> marks;
  for (const json& one : list) {
    const int64_t at = one.value("at_ms", int64_t{0});
    const int64_t number =
        one.contains("line") ? one.value("fault", int64_t{0}) : std::ssize(marks) + 1;
    if (number > 0) marks.push_back({one.value(text, ""), at, one.value("until_ms", at), number});
  }
  return marks;
}

// A run has the steps of its plan. Otherwise, the faults are those that the proxy saw.
std::string TimelineOfVerdict(const json& verdict) {
  const bool has_plan = verdict.contains("steps");
  const json& list = verdict[has_plan ? "steps" : "events"];
  const std::vector<TimelineMark> faults = MarksOf(list, has_plan ? "title" : "what");
  std::string html;
  if (verdict["seconds"]["rows"].size() > 1) {
    html = "<h2>Timeline</h2>" +
           TimelineHtml({{"Records written per second", Column(verdict, 0)},
                         {"Records read per second", Column(verdict, 1)},
                         {"Slowest produce response, in ms", Column(verdict, 2)}},
                        faults, MarksOf(verdict["findings"], "text"));
  }
  if (const json silence = verdict.value("silence", json()); silence.is_string())
    html += "<p>The longest silence: " + Escaped(silence.get<std::string>()) + ".</p>";
  if (faults.empty()) return html;
  absl::StrAppendFormat(
      &html, "<h2>Faults</h2><table><tr><th>No.</th><th>At</th><th>Fault</th><th>%s</th></tr>",
      has_plan ? "Line of the plan" : "Times");
  auto mark = faults.begin();
  for (const json& fault : list) {
    if (has_plan && !fault.contains("fault")) continue;
    absl::StrAppendFormat(
        &html, "<tr><td>%d</td><td>%s</td><td>%s</td><td>%s</td></tr>", mark->number,
        MinutesText(mark->at_ms), Escaped(mark->text),
        has_plan ? "<code class=\"dim\">" + Escaped(fault.value("line", "")) + "</code>"
                 : std::to_string(fault.value("times", int64_t{1})));
    ++mark;
  }
  return html + "</table>";
}

TestReport::Card CardOfFinding(const json& finding, std::string label) {
  TestReport::Card card{.label = std::move(label),
                        .text = finding.value("text", ""),
                        .log = finding.value("log", ""),
                        .command = finding.value("again", "")};
  if (finding.contains("fault")) {
    card.text =
        std::string(absl::StripSuffix(card.text, ", after: " + finding.value("beside", "")));
    card.details.emplace_back(absl::StrFormat("After fault %d", finding.value("fault", 0)),
                              finding.value("fault_title", ""));
  }
  finding.contains("accepted")
      ? card.details.emplace_back("Accepted", finding.value("accepted", ""))
      : card.details.emplace_back("How to avoid it", AdviceText(finding.value("advice", "")));
  return card;
}

TestReport::Case CaseOfKind(const json& verdict, const Coverage& coverage, const char* kind) {
  using enum TestReport::Case::State;
  TestReport::Case test{std::string("no records ") + kind};
  std::string accepted;
  for (const json& finding : verdict["findings"]) {
    if (finding.value("kind", "") != kind) continue;
    const TestReport::Card card = CardOfFinding(finding, "");
    std::string& text = finding.contains("accepted") ? accepted : test.text;
    text += card.text + "\n";
    for (const auto& [label, detail] : card.details)
      absl::StrAppendFormat(&text, "  %s: %s\n", label, detail);
    if (!card.command.empty()) text += "  To reproduce it: " + card.command + "\n";
    text += card.log;
  }
  if (!test.text.empty()) return {test.name, kFailed, test.text};
  if (!accepted.empty()) return {test.name, kSkipped, accepted};
  return coverage.kinds.contains(kind) ? test
                                       : TestReport::Case{test.name, kSkipped, "not checked"};
}

}  // namespace

std::string AdviceText(const std::string& advice) {
  return advice.empty()
             ? "its settings were correct: the library, or the cluster, broke its guarantee"
             : advice;
}

TestReport ReportOfVerdict(const std::string& verdict, const std::string& subject) {
  const json parsed = ParseOwnJson(verdict);
  const Coverage coverage = CoverageIn(verdict);
  TestReport report{.subject = subject,
                    .title = "under faults",
                    .outcome = OutcomeOfVerdict(verdict),
                    .result_line = ResultLineOfVerdict(verdict),
                    .duration = Millis(parsed.value("duration_ms", int64_t{0})),
                    .checked = coverage.checked,
                    .not_checked = coverage.not_checked,
                    .output = coverage.Lines(),
                    .figures = TimelineOfVerdict(parsed)};
  if (report.outcome == TestOutcome::kInconclusive) report.undecided = {DoubtOfVerdict(verdict)};
  for (const json& finding : parsed["findings"]) {
    report.cards.push_back(
        CardOfFinding(finding, absl::StrFormat("Finding %d", report.cards.size() + 1)));
    report.cards.back().is_bad = !finding.contains("accepted");
  }
  for (const json& note : parsed["notes"])
    report.cards.push_back(CardOfFinding(note, "Note, which may be intended"));
  for (const Finding::Kind kind : kFindingKinds)
    report.cases.push_back(CaseOfKind(parsed, coverage, KindName(kind)));
  return report;
}

TestReport ReportSoFar(const std::string& timeline, const std::string& subject,
                       const std::string& progress) {
  return {.subject = subject,
          .title = "under faults",
          .result_line = "No verdict yet: " + progress,
          .is_growing = true,
          .figures = TimelineOfVerdict(ParseOwnJson(timeline))};
}

}  // namespace quorate::chaos
