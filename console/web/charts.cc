#include "console/web/charts.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "absl/strings/str_format.h"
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

Html FigureOf(const SeenFlow& flow, const Span& span, const Chart& chart,
              const std::vector<const Flag*>& flags) {
  float highest = 0;
  for (const Chart::Line& line : chart.lines) {
    for (const float value : flow.curves[line.curve]) highest = std::fmax(highest, value);
  }
  Html out;
  out << "<figure><figcaption><b>" << chart.caption << "</b>";
  for (size_t i = 0; i < chart.lines.size(); ++i) {
    out << " <span class=\"key k" << i << "\">" << chart.lines[i].name << " "
        << ValueText(chart, NowOf(flow.curves[chart.lines[i].curve])) << "</span>";
  }
  out << " <span class=\"dim\">upper line " << ValueText(chart, highest)
      << "</span></figcaption><svg class=\"chart\" width=\"100%\" height=\"140\" "
         "aria-hidden=\"true\"><line class=\"floor\" x2=\"100%\" y1=\"138\" y2=\"138\"/>";
  out << "<line class=\"floor\" x2=\"100%\" y1=\"42\" y2=\"42\"/>";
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
    if (end > first + 1) out << "-" << end;
    out << "</text>";
    first = end;
  }
  out << "<svg y=\"42\" height=\"96\" width=\"100%\" viewBox=\"0 0 " << kWidth << " " << kHeight
      << "\" preserveAspectRatio=\"none\">";
  for (size_t i = 0; i < chart.lines.size(); ++i) {
    out << "<path class=\"k" << i << "\" d=\""
        << PathOf(flow, span, flow.curves[chart.lines[i].curve], highest) << "\"/>";
  }
  return out << "</svg></svg><p class=\"axis\"><span>" << ClockText(span.begin, 5)
             << "</span><span>" << ClockText((span.begin + span.end) / 2, 5) << "</span><span>"
             << ClockText(span.end, 5) << " UTC</span></p></figure>";
}

Html ListOf(const std::vector<const Flag*>& flags, size_t older) {
  Html out;
  if (flags.empty()) return out;
  out << "<ol class=\"flags\">";
  for (const Flag* const flag : flags) {
    const std::string record = std::to_string(flag->record.value());
    out << "<li><time datetime=\"" << TimeText(flag->time) << "\">" << ClockText(flag->time, 8)
        << "</time> ";
    if (!flag->who.empty()) out << "<b>" << flag->who << "</b>: ";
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
    out << "<p class=\"dim\">" << older
        << " before them are in <a href=\"/metadata\">Metadata</a>.</p>";
  }
  return out;
}

}  // namespace

Html ChartsOf(const SeenFlow& flow, const ChartsWanted& wanted) {
  Html out;
  const std::string_view mark = wanted.url.find('?') == std::string::npos ? "?" : "&";
  if (flow.day) {
    out << "<h2>The last day <a href=\"" << wanted.url << "\">last hour</a></h2>";
  } else {
    out << "<h2>The last hour <a href=\"" << wanted.url << mark << "span=day\">last day</a></h2>";
  }
  if (flow.has_no_curve) {
    return out << "<p class=\"dim\">No graph: a broker keeps history only for its busiest topics "
                  "and groups.</p>";
  }
  const bool has_curves = std::ranges::all_of(wanted.charts, [&flow](const Chart& chart) {
    return chart.lines.back().curve < flow.curves.size();
  });
  if (!has_curves) {
    return out << "<p class=\"dim\">Nothing has been counted yet. Brokers take a sample every ten "
                  "seconds.</p>";
  }
  const Span span = SpanOf(flow);
  std::vector<const Flag*> flags;
  if (wanted.with_flags && flow.flags != nullptr) {
    for (const Flag& flag : flow.flags->flags()) {
      const bool concerns = flag.topic.empty() || wanted.topics.empty() ||
                            std::ranges::count(wanted.topics, flag.topic) > 0;
      if (concerns && flag.time >= span.begin) flags.push_back(&flag);
    }
  }
  const size_t older = flags.size() - std::min(flags.size(), kMostFlags);
  flags.erase(flags.begin(), flags.begin() + static_cast<std::ptrdiff_t>(older));
  out << FigureOf(flow, span, wanted.charts[0], flags) << ListOf(flags, older);
  if (wanted.with_flags && flow.flags == nullptr) {
    out << "<p class=\"dim\">Without flags: the metadata log has not been read to its end.</p>";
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
  if (group.lag_is_partial()) return Html() << "not known";
  const Outlook outlook = OutlookOf(group.lag(), group.members(), group.reads(), group.writes());
  if (!outlook.is_bad) return Html() << outlook.text;
  return Html() << "<span class=\"bad\">" << outlook.text << "</span>";
}

std::string LagText(const pb::Flow::Group& group) {
  return (group.lag_is_partial() ? "\u2265" : "") + Grouped(group.lag());
}

Html MissingFrom(const SeenFlow& flow, const MetadataImage& image, std::string_view what) {
  Html out;
  for (const std::string& missing : flow.missing) {
    out << "<p class=\"dim\">" << what << " of " << missing << "</p>";
  }
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced)
      out << "<p class=\"dim\">" << what << " of broker " << id.value() << ": it is down</p>";
  }
  return out;
}

}  // namespace quorate
