#include "console/web/charts.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/flow_words.h"
#include "history/moment.h"

namespace quorate {
namespace {

constexpr int kWidth = 1000;  // of a plot, in its own units
constexpr int kHeight = 100;
constexpr size_t kFewestSlots = 30;
constexpr size_t kBridged = 3;  // slots that are not known, and still no gap in a curve
constexpr size_t kMostFlags = 12;
constexpr double kClose = 0.03;  // of the width
constexpr size_t kMaxHoverColumns = 60;

// What is drawn: from the first slot of which anything is known until now.
struct Span {
  size_t first = 0;
  WallMillis begin = 0;
  WallMillis end = 0;

  double PlaceOf(WallMillis time) const {  // 0 to 1
    return std::clamp(static_cast<double>(time - begin) / static_cast<double>(end - begin), 0.0,
                      1.0);
  }
};

Span SpanOf(const SeenFlow& flow) {
  const std::vector<float>& values = flow.curves[0];
  const auto known = std::ranges::find_if(values, [](float value) { return !std::isnan(value); });
  Span span;
  span.first = std::min(static_cast<size_t>(known - values.begin()),
                        values.size() - std::min(values.size(), kFewestSlots));
  span.begin = flow.first_ms + static_cast<WallMillis>(span.first) * flow.step_ms;
  span.end = std::max(flow.now, span.begin + 1);
  return span;
}

std::string ClockText(WallMillis time, size_t length) { return TimeText(time).substr(11, length); }

std::string ValueText(const Chart& chart, float value) {
  return chart.of_bytes && !std::isnan(value) ? SizeText(std::llround(value)) : GroupedRate(value);
}

// The last value, if it is not old.
float NowOf(const std::vector<float>& values) {
  for (size_t back = 1; back <= std::min(kBridged, values.size()); ++back) {
    if (!std::isnan(values[values.size() - back])) return values[values.size() - back];
  }
  return NAN;
}

std::string PathOf(const SeenFlow& flow, const Span& span, const std::vector<float>& values,
                   float highest) {
  std::string path;
  size_t last = 0;
  for (size_t i = span.first; i < values.size(); ++i) {
    if (std::isnan(values[i])) continue;
    const double place = span.PlaceOf(flow.first_ms + static_cast<WallMillis>(i) * flow.step_ms);
    const std::string point = absl::StrFormat(
        "%.0f %.0f", place * kWidth, kHeight - kHeight * values[i] / std::max(highest, 1.0F));
    // A point alone is a dot.
    path += path.empty() || i - last > kBridged + 1 ? "M" + point + "L" + point : " " + point;
    last = i;
  }
  return path;
}

std::string_view ClassOf(const Flag& flag) {
  return flag.is_start ? "flag started" : flag.who.empty() ? "flag failed" : "flag";
}

// "5 minutes", "hour", "2 hours 30 minutes".
std::string DurationOf(const Span& span, WallMillis step_ms) {
  const int64_t unit = std::max<int64_t>(step_ms / 60'000, 1);  // minutes
  const int64_t minutes = ((span.end - span.begin) / unit + 30'000) / 60'000 * unit;
  if (minutes < 60) return Counted(minutes, "minute");
  if (minutes == 60) return "hour";
  if (minutes >= 24 * 60 - unit) return "24 hours";
  return Counted(minutes / 60, "hour") +
         (minutes % 60 == 0 ? "" : " " + Counted(minutes % 60, "minute"));
}

// The end of the y axis: a round number whose half is round too.
float AxisTopOf(const SeenFlow& flow, const Chart& chart) {
  float highest = 2;
  for (const Chart::Line& line : chart.lines) {
    for (const float value : flow.curves[line.curve]) highest = std::fmax(highest, value);
  }
  const double step = 2 * std::pow(10.0, std::floor(std::log10(highest)));
  return static_cast<float>(highest == step / 2 ? highest : std::ceil(highest / step) * step);
}

// "500", "20k", "3M".
std::string TickText(float value) {
  constexpr std::string_view kPrefixes[] = {"", "k", "M", "G", "T", "P"};
  size_t prefix = 0;
  for (; value >= 999.5F && prefix + 1 < std::size(kPrefixes); ++prefix) value /= 1000;
  return absl::StrFormat("%.0f%s", value, kPrefixes[prefix]);
}

// Columns of equal width over the plot. Each shows its highest sample, so no peak is out of reach.
Html HoverColumns(const SeenFlow& flow, const Span& span, const Chart& chart) {
  const std::vector<float>& first = flow.curves[chart.lines.front().curve];
  const std::vector<float>& last = flow.curves[chart.lines.back().curve];
  const auto height = [&](size_t slot) { return std::fmax(first[slot], last[slot]); };
  const auto time = [&](size_t slot) {
    return flow.first_ms + static_cast<WallMillis>(slot) * flow.step_ms;
  };
  std::vector<std::optional<size_t>> slots(
      std::clamp<size_t>(first.size() - span.first, 2, kMaxHoverColumns) - 1);
  for (size_t i = span.first; i < first.size(); ++i) {
    const auto column =
        static_cast<size_t>(span.PlaceOf(time(i)) * static_cast<double>(slots.size()));
    std::optional<size_t>& shown = slots[std::min(column, slots.size() - 1)];
    if (!std::isnan(height(i)) && (!shown || height(i) >= height(*shown))) shown = i;
  }
  Html out;
  out << "<div class=\"hover\">";
  for (const std::optional<size_t>& slot : slots) {
    out << "<i";
    if (slot) {
      out << " data-v=\"" << ClockText(time(*slot), flow.day ? 5 : 8);
      for (const Chart::Line& line : chart.lines)
        out << "\n" << line.name << " " << ValueText(chart, flow.curves[line.curve][*slot]);
      out << "\"";
    }
    out << "></i>";
  }
  return out << "</div>";
}

Html FlagMarks(const Span& span, const std::vector<const Flag*>& flags) {
  Html out;
  for (const Flag* const flag : flags) {
    const std::string x = absl::StrFormat("%.1f%%", 100 * span.PlaceOf(flag->time));
    out << "<g class=\"" << ClassOf(*flag) << "\"><title>" << flag->what << "</title><line x1=\""
        << x << "\" x2=\"" << x << "\" y1=\"32\" y2=\"138\"/></g>";
  }
  // Those that are close together share a label; labels take turns in two rows.
  for (size_t first = 0, row = 0; first < flags.size(); ++row) {
    const double place = span.PlaceOf(flags[first]->time);
    size_t end = first + 1;
    while (end < flags.size() && span.PlaceOf(flags[end]->time) - place < kClose) ++end;
    out << "<text x=\"" << absl::StrFormat("%.1f%%", 100 * place) << "\" y=\""
        << (row % 2 == 0 ? 28 : 14) << "\">" << first + 1;
    if (end > first + 1) out << "&ndash;" << end;
    out << "</text>";
    first = end;
  }
  return out;
}

Html FigureOf(const SeenFlow& flow, const Span& span, const Chart& chart,
              const std::vector<const Flag*>& flags) {
  const float highest = AxisTopOf(flow, chart);
  Html out;
  out << "<figure><figcaption><b>" << chart.caption << "</b>";
  for (size_t i = 0; i < chart.lines.size(); ++i) {
    out << " <span class=\"key k" << i << "\">" << chart.lines[i].name << " "
        << ValueText(chart, NowOf(flow.curves[chart.lines[i].curve])) << "</span>";
  }
  out << "</figcaption><div class=\"plot\" aria-hidden=\"true\"><svg class=\"chart\" "
         "width=\"100%\" height=\"140\"><text class=\"unit\" transform=\"translate(-44 "
         "90)rotate(-90)\">"
      << chart.unit << "</text>";
  for (const int halves : {0, 1, 2}) {
    const int y = 138 - 48 * halves;
    out << "<line class=\"floor\" x2=\"100%\" y1=\"" << y << "\" y2=\"" << y
        << "\"/><text class=\"tick\" x=\"-6\" y=\"" << y + 4 << "\">"
        << TickText(highest * static_cast<float>(halves) / 2) << "</text>";
  }
  out << FlagMarks(span, flags);
  out << "<svg y=\"42\" height=\"96\" width=\"100%\" viewBox=\"0 0 " << kWidth << " " << kHeight
      << "\" preserveAspectRatio=\"none\">";
  for (size_t i = 0; i < chart.lines.size(); ++i) {
    out << "<path class=\"k" << i << "\" d=\""
        << PathOf(flow, span, flow.curves[chart.lines[i].curve], highest) << "\"/>";
  }
  return out << "</svg></svg>" << HoverColumns(flow, span, chart)
             << "</div><p class=\"axis\"><span>" << ClockText(span.begin, 5) << "</span><span>"
             << ClockText((span.begin + span.end) / 2, 5) << "</span><span>"
             << ClockText(span.end, 5) << " UTC</span></p></figure>";
}

// Names the brokers whose lost samples leave a gap in the graph.
Html MissingSamplesNote(const SeenFlow& flow) {
  std::vector<int32_t> brokers;
  size_t last = 0;
  for (const auto& [broker, slot] : flow.missing_samples.last_lost) {
    if (!flow.curves.empty() && !std::isnan(flow.curves[0][slot])) continue;
    brokers.push_back(broker);
    last = std::max(last, slot);
  }
  if (brokers.empty()) return {};
  return Html() << "<p class=\"soon\">History is missing up to "
                << ClockText(flow.first_ms + static_cast<WallMillis>(last) * flow.step_ms,
                             flow.day ? 5 : 8)
                << " UTC: " << std::string_view(brokers.size() == 1 ? "broker " : "brokers ")
                << absl::StrJoin(brokers, ", ")
                << " stopped or did not respond, and samples are kept only in memory.</p>";
}

Html ListOf(const std::vector<const Flag*>& flags, size_t older, bool is_folded) {
  Html out;
  if (flags.empty()) return out;
  if (is_folded) {
    out << "<details class=\"events\"><summary>Show the "
        << (flags.size() == 1 ? "event that is" : std::to_string(flags.size()) + " events that are")
        << " numbered in the graph</summary>";
  }
  out << "<ol class=\"flags\" aria-label=\"Events in the graph\">";
  for (const Flag* const flag : flags) {
    const std::string record = std::to_string(flag->record.value());
    out << "<li><time datetime=\"" << TimeText(flag->time) << "\">" << ClockText(flag->time, 8)
        << "</time> ";
    const bool has_verb = flag->what.starts_with("created ") ||
                          flag->what.starts_with("deleted ") || flag->what.starts_with("set ");
    if (!flag->who.empty())
      out << "<b>" << flag->who << "</b>" << std::string_view(has_verb ? " " : ": ");
    out << "<a href=\"" << UrlOf({"metadata"}, {{"before", std::to_string(flag->end.value())}})
        << "\">" << flag->what << "</a>";
    if (flag->more > 0) out << ", and " << Grouped(flag->more) << " more like it";
    if (flag->is_setting) {
      out << " &middot; <a href=\"" << UrlOf({"metadata", "undo"}, {{"record", record}})
          << "\">how to undo it</a>";
    }
  }
  out << "</ol>";
  if (older > 0) {
    out << "<p class=\"dim\"><a href=\"/metadata\">Metadata</a> has "
        << Counted(static_cast<int64_t>(older), "earlier event") << ".</p>";
  }
  return is_folded ? out << "</details>" : out;
}

bool IsWanted(const Flag& flag, const SeenFlow& flow, const ChartsWanted& wanted) {
  if (wanted.topics.empty() && wanted.group.empty()) return true;
  const auto found = flow.scopes.find(flag.record);
  if (found == flow.scopes.end()) return true;  // The log no longer has its records.
  const EventScope& scope = *found->second;
  return (!wanted.group.empty() && scope.ConcernsGroup(wanted.group)) ||
         std::ranges::any_of(wanted.topics, [&](const TopicImage* topic) {
           return flag.topic == topic->name || scope.Concerns(*topic);
         });
}

}  // namespace

Html ChartsOf(const SeenFlow& flow, const ChartsWanted& wanted) {
  Html out;
  const std::string_view mark = wanted.url.find('?') == std::string::npos ? "?" : "&";
  const bool has_curves =
      !flow.has_no_curve && std::ranges::all_of(wanted.charts, [&flow](const Chart& chart) {
        return chart.lines.back().curve < flow.curves.size();
      });
  out << "<h2>" << (has_curves ? "The last " + DurationOf(SpanOf(flow), flow.step_ms) : "Graphs")
      << " <a href=\"" << wanted.url;
  if (flow.day) {
    out << "\">show up to an hour</a></h2>";
  } else {
    out << mark << "span=day\">show up to a day</a></h2>";
  }
  if (flow.has_no_curve) {
    return out << "<p class=\"dim\">No graph: a broker keeps history only for its busiest topics "
                  "and groups.</p>";
  }
  out << MissingSamplesNote(flow);
  if (!has_curves) {
    return out << "<p class=\"dim\">There are no samples yet. Brokers take one every ten "
                  "seconds.</p>";
  }
  const Span span = SpanOf(flow);
  std::vector<const Flag*> flags;
  if (wanted.with_flags && flow.flags != nullptr) {
    for (const Flag& flag : flow.flags->flags()) {
      if (flag.time >= span.begin && IsWanted(flag, flow, wanted)) flags.push_back(&flag);
    }
  }
  const size_t older = flags.size() - std::min(flags.size(), kMostFlags);
  flags.erase(flags.begin(), flags.begin() + static_cast<std::ptrdiff_t>(older));
  out << FigureOf(flow, span, wanted.charts[0], flags) << ListOf(flags, older, wanted.folds_events);
  if (wanted.with_flags && flow.flags == nullptr) {
    out << "<p class=\"dim\">Events are not marked: the metadata log has not been read to its "
           "end.</p>";
  }
  if (wanted.charts.size() == 1) return out;
  out << "<div class=\"pair\">";
  for (size_t i = 1; i < wanted.charts.size(); ++i) {
    out << FigureOf(flow, span, wanted.charts[i], flags);
  }
  return out << "</div>";
}

std::string GroupedRate(float rate) {
  return rate >= 1 ? Grouped(std::llround(rate)) : RateText(rate);
}

Html OutlookHtml(const pb::Flow::Group& group) {
  if (group.lag_is_partial()) return Html() << "unknown";
  const Outlook outlook = OutlookOf(group.lag(), group.members(), group.reads(), group.writes());
  if (!outlook.is_bad) return Html() << outlook.text;
  return Html() << "<span class=\"bad\">" << outlook.text << "</span>";
}

std::string LagText(const pb::Flow::Group& group) {
  return (group.lag_is_partial() ? "\u2265" : "") + Grouped(group.lag());
}

}  // namespace quorate
