#include "chaos/verify/verify_pages.h"

#include <algorithm>
#include <map>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/verify/absence.h"

namespace quorate::verify {
namespace {

using chaos::Escaped;

constexpr size_t kMaxRowsOfPage = 2000;
constexpr int kAxisTicks = 3;

constexpr char kLaneStyle[] = R"(
.lanes{display:grid;grid-template-columns:max-content 1fr;gap:.35rem .75rem;align-items:center;
font-size:.85rem;margin:.75rem 0}
.lane{position:relative;height:1.5rem;background:var(--card)}
.lane i{position:absolute;top:0;bottom:0;min-width:3px}
.away{background:repeating-linear-gradient(135deg,var(--dim) 0 2px,transparent 2px 6px)}
.lane i.leads{top:auto;height:.4rem}.leads{background:var(--curve)}
.gap{background:var(--bad)}.fault{background:var(--dim)}
.ticks{display:flex;justify-content:space-between;color:var(--dim)}
.key i{display:inline-block;width:1.2rem;height:.7rem;margin:0 .3rem 0 .9rem}
.key i:first-child{margin-left:0}
.wide{overflow-x:auto}.wide td:last-child{min-width:16rem}.wide th,.wide td{overflow-wrap:normal}
)";

std::string Bar(const Observation& seen, const char* kind, const Span& span) {
  const auto percent = [&seen](MonoTime at) {
    const auto whole = static_cast<double>(std::max<int64_t>(seen.time.ElapsedMs(seen.end), 1));
    return std::clamp(100.0 * static_cast<double>(seen.time.ElapsedMs(at)) / whole, 0.0, 100.0);
  };
  return absl::StrFormat("<i class=\"%s\" style=\"left:%.2f%%;width:%.2f%%\" title=\"%s\"></i>",
                         kind, percent(span.begin), percent(span.end) - percent(span.begin),
                         Escaped(absl::StrFormat("%s, %s: %s", seen.time.Text(span.begin),
                                                 SecondsText(span.end - span.begin), span.text)));
}

// The bars of each broker's lane.
std::map<int32_t, std::string> BrokerBars(const Observation& seen) {
  std::map<int32_t, std::string> bars;
  for (const Absence& one : AbsencesIn(seen)) {
    bars[one.broker] +=
        Bar(seen, "away", {one.begin, one.end, one.has_left() ? "away" : "not responding"});
  }
  for (const PartitionStart& partition : seen.partitions) {
    int32_t leader = partition.leader;
    Span term{seen.time.begin, seen.end, "leads " + partition.name.ToString()};
    for (const ClusterEvent& event : seen.events) {
      if (event.kind != ClusterEvent::Kind::kLeaderMoved || event.partition != partition.name)
        continue;
      bars[leader] += Bar(seen, "leads", {term.begin, event.at, term.text});
      leader = event.broker;
      term.begin = event.at;
    }
    bars[leader] += Bar(seen, "leads", term);
  }
  return bars;
}

std::string LanesHtml(const Conclusion& conclusion) {
  const Observation& seen = conclusion.observation;
  std::string html = "<div class=\"lanes\">";
  const auto add_lane = [&html](const std::string& name, const std::string& bars) {
    absl::StrAppendFormat(&html, "<span>%s</span><div class=\"lane\">%s</div>", name, bars);
  };
  std::string faults;
  for (const Span& fault : seen.faults) faults += Bar(seen, "fault", fault);
  if (!faults.empty()) add_lane("Faults", faults);
  std::map<int32_t, std::string> bars = BrokerBars(seen);
  for (const int32_t id : seen.brokers) add_lane(absl::StrFormat("Broker %d", id), bars[id]);
  for (const auto kind : {PartitionGap::Kind::kWrites, PartitionGap::Kind::kReads}) {
    std::string gaps;
    for (const ExplainedGap& gap : conclusion.gaps) {
      if (gap.kind == kind)
        gaps += Bar(seen, "gap", {gap.begin, gap.begin + gap.length, gap.Explanation()});
    }
    // A test that injects faults measures only its writes.
    if (kind == PartitionGap::Kind::kWrites || faults.empty())
      add_lane(kind == PartitionGap::Kind::kWrites ? "Writes" : "Reads", gaps);
  }
  html += "<span>UTC</span><div class=\"ticks\">";
  for (int i = 0; i < kAxisTicks; ++i) {
    const MonoTime at = seen.time.begin + (seen.end - seen.time.begin) * i / (kAxisTicks - 1);
    html += "<span>" + seen.time.Text(at).substr(0, sizeof("hh:mm:ss") - 1) + "</span>";
  }
  return html +
         "</div></div><p class=\"key dim\"><i class=\"leads\"></i>leads a test partition"
         "<i class=\"away\"></i>away<i class=\"gap\"></i>gap</p>";
}

std::string TableHtml(const std::vector<std::string>& header,
                      const std::vector<std::vector<std::string>>& rows) {
  if (rows.empty()) return "<p class=\"dim\">None.</p>";
  std::string html =
      "<div class=\"wide\"><table><tr><th>" + absl::StrJoin(header, "</th><th>") + "</th></tr>";
  for (size_t i = 0; i < std::min(rows.size(), kMaxRowsOfPage); ++i) {
    html += "<tr>";
    for (const std::string& cell : rows[i]) html += "<td>" + Escaped(cell) + "</td>";
    html += "</tr>";
  }
  html += "</table></div>";
  if (rows.size() > kMaxRowsOfPage)
    absl::StrAppendFormat(&html, "<p class=\"dim\">The JSON output has all %d.</p>", rows.size());
  return html;
}

std::string FiguresHtml(const Conclusion& conclusion) {
  const Observation& seen = conclusion.observation;
  std::vector<std::vector<std::string>> gaps;
  for (const ExplainedGap& gap : conclusion.gaps) {
    gaps.push_back({seen.time.Text(gap.begin), (gap.is_open ? "> " : "") + SecondsText(gap.length),
                    gap.KindText(), gap.PartitionsText(), gap.Explanation()});
  }
  std::vector<std::vector<std::string>> events;
  for (const ClusterEvent& event : seen.events) {
    events.push_back({seen.time.Text(event.at),
                      event.metadata_offset < 0 ? "" : std::to_string(event.metadata_offset),
                      event.Text()});
  }
  return "<h2>Timeline</h2>" + LanesHtml(conclusion) + "<h2>Gaps of " +
         SecondsText(seen.least_gap) + " or more</h2>" +
         TableHtml({"Time", "Duration", "In", "Partitions", "Cause"}, gaps) + "<h2>Events</h2>" +
         TableHtml({"Time", "Metadata offset", "Event"}, events);
}

}  // namespace

chaos::TestReport ReportOfConclusion(const Conclusion& conclusion, const std::string& subject) {
  const Observation& seen = conclusion.observation;
  chaos::TestReport report{
      .subject = subject,
      .title = "in a failover test",
      .outcome = conclusion.outcome,
      .result_line = chaos::ResultLine(conclusion.outcome, conclusion.Summary()),
      .duration = seen.end - seen.time.begin,
      .undecided = seen.undecided,
      .not_checked = seen.not_checked,
      .figures = FiguresHtml(conclusion),
      .style = kLaneStyle};
  for (size_t kind = 0; kind < kViolationKinds; ++kind) {
    chaos::TestReport::Case test{WordsFor(static_cast<Violation::Kind>(kind)).check};
    for (const Violation& one : seen.violations.kept()) {
      if (static_cast<size_t>(one.kind) != kind) continue;
      test.state = chaos::TestReport::Case::State::kFailed;
      test.text += one.text + "\n";
      report.cards.push_back({KindName(one.kind), one.text, /*is_bad=*/true});
    }
    // What was not checked must not seem to have passed.
    if (test.text.empty() && !seen.checked.contains(static_cast<Violation::Kind>(kind))) continue;
    report.checked.push_back(test.name);
    report.cases.push_back(test);
  }
  for (const std::string& note : conclusion.Notes()) report.cards.push_back({"note", note});
  for (const ExplainedGap& gap : conclusion.gaps) {
    report.output.push_back(absl::StrFormat(
        "%s: %s of partitions %s stalled for %s: %s", seen.time.Text(gap.begin), gap.KindText(),
        gap.PartitionsText(), SecondsText(gap.length), gap.Explanation()));
  }
  return report;
}

}  // namespace quorate::verify
