#include "chaos/report.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <nlohmann/json.hpp>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/printable.h"
#include "chaos/finding.h"
#include "chaos/page_parts.h"
#include "chaos/verdict_json.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

constexpr int kHeight = 100;      // of a chart, in its own units
constexpr size_t kMaxMarks = 99;  // failures on the chart; the table has them all

std::string TimeOf(int64_t ms) {
  return absl::StrFormat("%d:%02d", std::max<int64_t>(ms, 0) / 60'000,
                         std::max<int64_t>(ms, 0) / 1000 % 60);
}

// One column of the verdict's seconds.
std::vector<int64_t> Column(const json& verdict, size_t index) {
  std::vector<int64_t> values;
  for (const json& row : verdict["seconds"]["rows"]) values.push_back(row[index].get<int64_t>());
  return values;
}

std::string Curve(const std::vector<int64_t>& values, int64_t highest) {
  std::string path;
  for (size_t i = 0; i < values.size(); ++i) {
    const double height = static_cast<double>(values[i]) * kHeight /
                          static_cast<double>(std::max<int64_t>(highest, 1));
    absl::StrAppendFormat(&path, "%c%d %.1f", i == 0 ? 'M' : 'L', i, kHeight - height);
  }
  return absl::StrFormat("<path d=\"%s\"/>", path);
}

class Page {
 public:
  Page(const json& verdict, const std::string& subject) : verdict_(verdict), subject_(subject) {
    seconds_ = static_cast<int64_t>(verdict["seconds"]["rows"].size());
  }

  std::string Make(const Coverage& coverage) {
    const int64_t open = std::count_if(verdict_["findings"].begin(), verdict_["findings"].end(),
                                       [](const json& one) { return !one.contains("accepted"); });
    page_ = PageHead(subject_ + " under failures");
    absl::StrAppendFormat(
        &page_,
        "<h1><code>%s</code> under failures</h1>"
        "<p class=\"sum %s\">%s</p>"
        "<p class=\"dim\">%s, in %s.</p>",
        Escaped(subject_),
        open > 0                                                      ? "bad"
        : coverage.covers_results && !verdict_.contains("not_judged") ? "good"
                                                                      : "",
        open == 0 ? Escaped(verdict_.value("not_judged", "No finding")) : Counted(open, "finding"),
        TrafficText(verdict_.value("clients", int64_t{0}),
                    verdict_.value("records_written", int64_t{0}),
                    verdict_.value("steps_happened", verdict_["events"].size())),
        TimeOf(seconds_ * 1000));
    for (const std::string& line : coverage.Lines())
      page_ += "<p class=\"dim\">" + Escaped(line) + "</p>";
    for (const json& finding : verdict_["findings"]) AddFinding(finding);
    if (!verdict_["notes"].empty()) {
      page_ += "<h2>May be as it was meant</h2>";
      for (const json& note : verdict_["notes"]) AddFinding(note, /*is_note=*/true);
    }
    if (seconds_ > 1) AddTimeline();
    AddFailures();
    return page_ + "</body></html>\n";
  }

  std::string MakeSoFar(const std::string& progress) {
    page_ =
        absl::StrReplaceAll(PageHead(subject_ + " under failures"),
                            {{"</head>", "<meta http-equiv=\"refresh\" content=\"3\"></head>"}});
    absl::StrAppendFormat(
        &page_, "<h1><code>%s</code> under failures</h1><p class=\"sum\">No verdict yet: %s</p>",
        Escaped(subject_), Escaped(progress));
    if (seconds_ > 1) AddTimeline();
    AddFailures();
    return page_ + "</body></html>\n";
  }

 private:
  void AddFinding(const json& finding, bool is_note = false) {
    const std::string accepted = finding.value("accepted", "");
    const std::string advice = finding.value("advice", "");
    absl::StrAppendFormat(&page_, "<div class=\"card%s\"><p>%s</p>",
                          accepted.empty() && !is_note ? "" : " ok",
                          Escaped(finding.value("text", "")));
    if (!accepted.empty()) {
      absl::StrAppendFormat(&page_, "<p class=\"dim\">Accepted: %s</p>", Escaped(accepted));
    } else if (!advice.empty()) {
      absl::StrAppendFormat(&page_, "<p><b>What avoids it:</b> <code>%s</code></p>",
                            Escaped(advice));
    } else {
      page_ +=
          "<p>Its settings were correct: the library, or the cluster, broke its guarantee.</p>";
    }
    page_ += "</div>";
  }

  // Where a moment lies on the charts, in percent.
  double PlaceOf(const json& one) const {
    const double at = one.value("at_ms", int64_t{0}) / 1000.0;
    return std::clamp(at * 100 / static_cast<double>(seconds_ - 1), 0.0, 100.0);
  }

  void AddMarks(const json& list, const char* kind) {
    page_ += "<div class=\"marks\">";
    for (size_t i = 0; i < std::min(list.size(), kMaxMarks); ++i) {
      absl::StrAppendFormat(
          &page_, "<span class=\"%s\" style=\"left:%.1f%%\" title=\"%s\">%d</span>", kind,
          PlaceOf(list[i]), Escaped(list[i].value("what", list[i].value("text", ""))), i + 1);
    }
    page_ += "</div>";
  }

  // One for each failure, from its first stroke to its last, and wide enough to be seen.
  std::string Bands() const {
    std::string bands;
    const json& events = verdict_["events"];
    for (size_t i = 0; i < std::min(events.size(), kMaxMarks); ++i) {
      const double at = events[i].value("at_ms", int64_t{0}) / 1000.0;
      const double until = events[i].value("until_ms", int64_t{0}) / 1000.0;
      absl::StrAppendFormat(
          &bands, "<rect x=\"%.1f\" width=\"%.2f\" height=\"%d\"><title>%s</title></rect>", at,
          std::max(until - at, static_cast<double>(seconds_) / 200), kHeight,
          Escaped(events[i].value("what", "")));
    }
    return bands;
  }

  void AddPlot(const char* caption, const std::vector<int64_t>& values, const char* unit) {
    const int64_t highest = *std::max_element(values.begin(), values.end());
    absl::StrAppendFormat(
        &page_,
        "<figure><figcaption>%s</figcaption><div class=\"plot\"><svg viewBox=\"0 0 %d %d\" "
        "preserveAspectRatio=\"none\" aria-hidden=\"true\">%s</svg><span class=\"top\">%d%s</span>"
        "</div><div class=\"axis\"><span>0:00</span><span>%s</span><span>%s</span></div></figure>",
        caption, seconds_ - 1, kHeight, Bands() + Curve(values, highest), highest, unit,
        TimeOf((seconds_ - 1) * 500), TimeOf((seconds_ - 1) * 1000));
  }

  void AddTimeline() {
    page_ += "<h2>What happened when</h2><p class=\"dim\">Failures, as numbered below</p>";
    AddMarks(verdict_["events"], "e");
    const char* const captions[] = {"Records written per second", "Records read per second",
                                    "Slowest produce response"};
    for (size_t i = 0; i < std::size(captions); ++i) {
      AddPlot(captions[i], Column(verdict_, i), i == 2 ? " ms" : "");
    }
    if (const auto silence = verdict_.find("silence");
        silence != verdict_.end() && silence->is_string()) {
      absl::StrAppendFormat(&page_, "<p>The longest silence: %s.</p>",
                            Escaped(silence->get<std::string>()));
    }
    if (verdict_["findings"].empty()) return;
    page_ += "<p class=\"dim\">Findings, in the order above</p>";
    AddMarks(verdict_["findings"], "f");
  }

  void AddFailures() {
    if (verdict_["events"].empty()) return;
    page_ += "<h2>Failures</h2><table><tr><th>No.</th><th>At</th><th>What</th><th>Times</th></tr>";
    for (size_t i = 0; i < verdict_["events"].size(); ++i) {
      const json& event = verdict_["events"][i];
      absl::StrAppendFormat(&page_,
                            "<tr><td>%d</td><td>%s</td><td><code>%s</code></td><td>%d</td></tr>",
                            i + 1, TimeOf(event.value("at_ms", int64_t{0})),
                            Escaped(event.value("what", "")), event.value("times", int64_t{1}));
    }
    page_ += "</table>";
  }

  const json& verdict_;
  const std::string& subject_;
  int64_t seconds_ = 0;
  std::string page_;
};

}  // namespace

std::string AdviceText(const std::string& advice) {
  return advice.empty()
             ? "its settings were correct: the library, or the cluster, broke its guarantee"
             : advice;
}

std::string TrafficText(int64_t clients, int64_t records, size_t failures) {
  return absl::StrFormat("%s, %s written, %s", Counted(clients, "client"),
                         Counted(records, "different record"),
                         Counted(static_cast<int64_t>(failures), "failure"));
}

std::string HtmlReport(const std::string& verdict, const std::string& subject) {
  const json parsed = json::parse(verdict);
  return Page(parsed, subject).Make(CoverageIn(verdict));
}

std::string HtmlReportSoFar(const std::string& timeline, const std::string& subject,
                            const std::string& progress) {
  const json parsed = json::parse(timeline);
  return Page(parsed, subject).MakeSoFar(progress);
}

std::string JunitOutput(const Coverage& coverage) {
  return "  <system-out>" + Escaped(absl::StrJoin(coverage.Lines(), "\n")) + "</system-out>\n";
}

std::string JunitReport(const std::string& verdict_text, const std::string& subject) {
  const json verdict = json::parse(verdict_text);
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
