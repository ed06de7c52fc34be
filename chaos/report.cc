#include "chaos/report.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "base/json_parse.h"
#include "chaos/finding.h"
#include "chaos/page_parts.h"
#include "chaos/results/result_line.h"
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

// `text`: the field that describes an element of `list`.
std::vector<TimelineMark> MarksOf(const json& list, const char* text) {
  std::vector<TimelineMark> marks;
  for (const json& one : list) {
    const int64_t at = one.value("at_ms", int64_t{0});
    marks.push_back({one.value(text, ""), at, one.value("until_ms", at)});
  }
  return marks;
}

class Page {
 public:
  Page(const std::string& verdict, const std::string& subject)
      : text_(verdict), verdict_(ParseOwnJson(verdict)), subject_(subject) {}

  std::string Make() {
    const Coverage coverage = CoverageIn(text_);
    const TestOutcome outcome = OutcomeOfVerdict(text_);
    page_ = PageHead(subject_ + " under faults");
    AddHeading(outcome == TestOutcome::kFailed                              ? "bad"
               : outcome == TestOutcome::kPassed && coverage.covers_results ? "good"
                                                                            : "",
               ResultLineOfVerdict(text_));
    int number = 0;
    for (const json& finding : verdict_["findings"]) AddFinding(finding, ++number);
    if (!verdict_["notes"].empty()) {
      page_ += "<h2>Notes: these may be intended</h2>";
      for (const json& note : verdict_["notes"]) AddFinding(note, /*number=*/0);
    }
    AddList("The test looked for violations of these properties", coverage.checked);
    AddList("Not checked", coverage.not_checked);
    return WithTimeline();
  }

  std::string MakeSoFar(const std::string& progress) {
    page_ =
        absl::StrReplaceAll(PageHead(subject_ + " under faults"),
                            {{"</head>", "<meta http-equiv=\"refresh\" content=\"3\"></head>"}});
    AddHeading("", "No verdict yet: " + progress);
    return WithTimeline();
  }

 private:
  // A run has the steps of its plan. Otherwise, the faults are those that the proxy saw.
  bool has_plan() const { return verdict_.contains("steps"); }
  const json& faults() const { return verdict_[has_plan() ? "steps" : "events"]; }

  void AddHeading(const char* tone, const std::string& result) {
    absl::StrAppendFormat(&page_, "<h1><code>%s</code> under faults</h1><p class=\"sum %s\">%s</p>",
                          Escaped(subject_), tone, Escaped(result));
  }

  void AddList(const char* heading, const std::vector<std::string>& items) {
    if (items.empty()) return;
    absl::StrAppendFormat(&page_, "<h2>%s</h2><ul>", heading);
    for (const std::string& item : items) page_ += "<li>" + Escaped(item) + "</li>";
    page_ += "</ul>";
  }

  // The step of the plan that caused the event beside the finding; nullopt if none is known.
  std::optional<size_t> StepBeside(const json& finding) const {
    constexpr int64_t kLeadMs = 1000;  // as in FailureBeside
    std::optional<size_t> found;
    for (size_t i = 0; has_plan() && i < faults().size(); ++i) {
      const json& step = faults()[i];
      if (std::ranges::count(step["events"], json(finding.value("beside", ""))) > 0 &&
          (!found || step["at_ms"] <= finding.value("at_ms", int64_t{0}) + kLeadMs))
        found = i;
    }
    return found;
  }

  // `number` is 0 for a note.
  void AddFinding(const json& finding, int number) {
    const std::string accepted = finding.value("accepted", "");
    const std::string advice = finding.value("advice", "");
    const std::optional<size_t> step = StepBeside(finding);
    std::string text = finding.value("text", "");
    if (step)
      text = std::string(absl::StripSuffix(text, ", after: " + finding.value("beside", "")));
    absl::StrAppendFormat(
        &page_, "<div class=\"card%s\"><p>%s%s</p>", accepted.empty() && number > 0 ? "" : " ok",
        number > 0 ? absl::StrFormat("<b>Finding %d.</b> ", number) : "", Escaped(text));
    if (step) {
      absl::StrAppendFormat(&page_, "<p class=\"dim\">After fault %d: %s</p>", *step + 1,
                            Escaped(faults()[*step].value("title", "")));
    }
    if (!accepted.empty()) {
      absl::StrAppendFormat(&page_, "<p class=\"dim\">Accepted: %s</p>", Escaped(accepted));
    } else if (!advice.empty()) {
      absl::StrAppendFormat(&page_, "<p><b>How to avoid it:</b> %s</p>", Escaped(advice));
    } else {
      page_ +=
          "<p>Its settings were correct: the library, or the cluster, broke its guarantee.</p>";
    }
    page_ += "</div>";
  }

  // Ends the page.
  std::string WithTimeline() {
    if (verdict_["seconds"]["rows"].size() > 1) {
      page_ += "<h2>Timeline</h2>" +
               TimelineHtml({{"Records written per second", Column(verdict_, 0)},
                             {"Records read per second", Column(verdict_, 1)},
                             {"Slowest produce response, in ms", Column(verdict_, 2)}},
                            MarksOf(faults(), has_plan() ? "title" : "what"),
                            MarksOf(verdict_["findings"], "text"));
    }
    if (const auto silence = verdict_.find("silence");
        silence != verdict_.end() && silence->is_string()) {
      absl::StrAppendFormat(&page_, "<p>The longest silence: %s.</p>",
                            Escaped(silence->get<std::string>()));
    }
    AddFaults();
    return page_ + "</body></html>\n";
  }

  void AddFaults() {
    if (faults().empty()) return;
    absl::StrAppendFormat(
        &page_, "<h2>Faults</h2><table><tr><th>No.</th><th>At</th><th>Fault</th><th>%s</th></tr>",
        has_plan() ? "Line of the plan" : "Times");
    int number = 0;
    for (const json& fault : faults()) {
      absl::StrAppendFormat(
          &page_, "<tr><td>%d</td><td>%s</td><td>%s</td><td>%s</td></tr>", ++number,
          MinutesText(fault.value("at_ms", int64_t{0})),
          Escaped(fault.value(has_plan() ? "title" : "what", "")),
          has_plan() ? "<code class=\"dim\">" + Escaped(fault.value("line", "")) + "</code>"
                     : std::to_string(fault.value("times", int64_t{1})));
    }
    page_ += "</table>";
  }

  const std::string& text_;
  const json verdict_;
  const std::string& subject_;
  std::string page_;
};

}  // namespace

std::string AdviceText(const std::string& advice) {
  return advice.empty()
             ? "its settings were correct: the library, or the cluster, broke its guarantee"
             : advice;
}

std::string HtmlReport(const std::string& verdict, const std::string& subject) {
  return Page(verdict, subject).Make();
}

std::string HtmlReportSoFar(const std::string& timeline, const std::string& subject,
                            const std::string& progress) {
  return Page(timeline, subject).MakeSoFar(progress);
}

std::string JunitOutput(const Coverage& coverage) {
  return "  <system-out>" + Escaped(absl::StrJoin(coverage.Lines(), "\n")) + "</system-out>\n";
}

std::string JunitReport(const std::string& verdict_text, const std::string& subject) {
  const json verdict = ParseOwnJson(verdict_text);
  const Coverage coverage = CoverageIn(verdict_text);
  std::string tests;
  int cases = 0;
  int failed = 0;
  int skipped = 0;
  for (const auto kind : kFindingKinds) {
    std::string open;
    std::string accepted;
    for (const json& finding : verdict["findings"]) {
      if (finding.value("kind", "") != KindName(kind)) continue;
      const std::string reason = finding.value("accepted", "");
      (reason.empty() ? open : accepted) +=
          finding.value("text", "") + "\n  " +
          (reason.empty() ? AdviceText(finding.value("advice", "")) : reason) + "\n";
    }
    // Few runs have an invariant, and the others must not seem to have passed one.
    if (kind == Finding::Kind::kViolated && open.empty() && accepted.empty()) continue;
    ++cases;
    absl::StrAppendFormat(&tests, "  <testcase classname=\"%s\" name=\"no records %s\">",
                          Escaped(subject), KindName(kind));
    if (!open.empty()) {
      ++failed;
      absl::StrAppendFormat(&tests, "<failure message=\"%s\">%s</failure>",
                            Escaped(open.substr(0, open.find('\n'))), Escaped(open));
    } else if (!accepted.empty()) {
      ++skipped;
      absl::StrAppendFormat(&tests, "<skipped message=\"%s\"/>", Escaped(accepted));
    } else if (!coverage.covers_results &&
               (kind == Finding::Kind::kUnprocessed || kind == Finding::Kind::kRepeated)) {
      ++skipped;
      tests += "<skipped message=\"results were not checked\"/>";
    }
    tests += "</testcase>\n";
  }
  tests += JunitOutput(coverage);
  const bool has_clients = verdict.value("clients", int64_t{0}) > 0;
  if (!has_clients || verdict.contains("not_judged")) {
    tests = absl::StrFormat(
        "  <testcase classname=\"%s\" name=\"%s\"><error message=\"%s\"/></testcase>\n",
        Escaped(subject), has_clients ? "verdict" : "connects",
        has_clients ? Escaped(verdict.value("not_judged", "")) : "no client connected");
    return absl::StrFormat(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
        "<testsuite name=\"quorate chaos\" tests=\"1\" errors=\"1\">\n%s</testsuite>\n",
        tests);
  }
  return absl::StrFormat(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuite name=\"quorate chaos\" tests=\"%d\" failures=\"%d\" skipped=\"%d\">\n"
      "%s</testsuite>\n",
      cases, failed, skipped, tests);
}

}  // namespace quorate::chaos
