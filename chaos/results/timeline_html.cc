#include "chaos/results/timeline_html.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"
#include "chaos/results/test_report.h"

namespace quorate::chaos {
namespace {

constexpr int kPlotHeight = 100;         // in the chart's own units
constexpr size_t kMaxMarks = 99;         // of each kind; the tables have them all
constexpr double kMarkWidthPercent = 7;  // of the chart, on a phone
constexpr int64_t kMaxTimeTicks = 7;

// `end`: the last second of the charts.
double PercentOf(int64_t at_ms, int64_t end) {
  return std::clamp(static_cast<double>(at_ms) / 10 / static_cast<double>(end), 0.0, 100.0);
}

std::string MarkRows(const char* label, const char* kind, const std::vector<TimelineMark>& marks,
                     int64_t end) {
  struct Row {
    std::vector<double> places;
    std::string html;
  };
  std::vector<Row> rows;
  for (size_t i = 0; i < std::min(marks.size(), kMaxMarks); ++i) {
    const double place = PercentOf(marks[i].at_ms, end);
    auto row = std::ranges::find_if(rows, [place](const Row& one) {
      return std::ranges::all_of(one.places, [place](double other) {
        return std::abs(place - other) >= kMarkWidthPercent;
      });
    });
    if (row == rows.end()) row = rows.emplace(row);
    row->places.push_back(place);
    absl::StrAppendFormat(&row->html,
                          "<span class=\"%s\" style=\"left:%.1f%%\" title=\"%s\">%d</span>", kind,
                          place, Escaped(marks[i].text), marks[i].number);
  }
  if (rows.empty()) return "";
  std::string html = absl::StrFormat("<p class=\"dim\">%s</p>", label);
  for (const Row& row : rows) html += "<div class=\"marks\">" + row.html + "</div>";
  return html;
}

// A band for each fault, wide enough to be seen, and a line for each finding.
std::string MarksInPlot(const std::vector<TimelineMark>& faults,
                        const std::vector<TimelineMark>& findings, int64_t end) {
  std::string svg;
  for (size_t i = 0; i < std::min(faults.size(), kMaxMarks); ++i) {
    const TimelineMark& fault = faults[i];
    const double seconds = static_cast<double>(fault.until_ms - fault.at_ms) / 1000;
    absl::StrAppendFormat(
        &svg, "<rect x=\"%.1f\" width=\"%.2f\" height=\"%d\"><title>%s</title></rect>",
        static_cast<double>(fault.at_ms) / 1000, std::max(seconds, static_cast<double>(end) / 200),
        kPlotHeight, Escaped(fault.text));
  }
  for (size_t i = 0; i < std::min(findings.size(), kMaxMarks); ++i) {
    const double x = PercentOf(findings[i].at_ms, end) * static_cast<double>(end) / 100;
    absl::StrAppendFormat(&svg, "<line x1=\"%.1f\" x2=\"%.1f\" y2=\"%d\"/>", x, x, kPlotHeight);
  }
  return svg;
}

// A round number whose half is round too.
int64_t AxisTop(const std::vector<int64_t>& values) {
  const int64_t highest = std::max<int64_t>(std::ranges::max(values), 1);
  int64_t step = 2;
  while (step * 5 < highest) step *= 10;
  return (highest + step - 1) / step * step;
}

std::string TimeAxis(int64_t end) {
  int64_t step = 1;
  for (const int64_t round : {2, 5, 10, 15, 30, 60}) {
    if (end / step >= kMaxTimeTicks) step = round;
  }
  while (end / step >= kMaxTimeTicks) step *= 2;
  std::string html = "<div class=\"axis\">";
  for (int64_t second = 0; second <= end; second += step) {
    absl::StrAppendFormat(&html, "<span style=\"left:%.1f%%\">%s</span>",
                          PercentOf(second * 1000, end), MinutesText(second * 1000));
  }
  return html + "</div>";
}

std::string FigureHtml(const TimelineChart& chart, const std::string& marks, int64_t end) {
  const int64_t top = AxisTop(chart.values);
  std::string path;
  for (size_t i = 0; i < chart.values.size(); ++i) {
    const double share = static_cast<double>(chart.values[i]) / static_cast<double>(top);
    absl::StrAppendFormat(&path, "%c%d %.1f", i == 0 ? 'M' : 'L', i, kPlotHeight * (1 - share));
  }
  std::string html = absl::StrFormat(
      "<figure><figcaption>%s</figcaption><div class=\"plot\"><svg viewBox=\"0 0 %d %d\" "
      "preserveAspectRatio=\"none\" aria-hidden=\"true\">%s<path d=\"%s\"/></svg>",
      Escaped(chart.caption), end, kPlotHeight, marks, path);
  for (const int halves : {0, 1, 2}) {
    absl::StrAppendFormat(&html, "<div class=\"level\" style=\"bottom:%d%%\"><span>%d</span></div>",
                          50 * halves, top * halves / 2);
  }
  return html + "</div>" + TimeAxis(end) + "</figure>";
}

}  // namespace

std::string MinutesText(int64_t ms) {
  const int64_t seconds = std::max<int64_t>(ms, 0) / 1000;
  return absl::StrFormat("%d:%02d", seconds / 60, seconds % 60);
}

std::string TimelineHtml(const std::vector<TimelineChart>& charts,
                         const std::vector<TimelineMark>& faults,
                         const std::vector<TimelineMark>& findings) {
  const int64_t end = std::ssize(charts.front().values) - 1;
  std::string html = "<div class=\"timeline\">" +
                     MarkRows("Faults, as numbered in the table below", "e", faults, end) +
                     MarkRows("Findings, as numbered above", "f", findings, end);
  const std::string marks = MarksInPlot(faults, findings, end);
  for (const TimelineChart& chart : charts) html += FigureHtml(chart, marks, end);
  return html + "</div>";
}

}  // namespace quorate::chaos
