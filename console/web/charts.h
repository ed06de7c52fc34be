// console/web/charts.h
//
// Curves as SVG, with a numbered flag at each event and a list of the events below. Texts
// keep their size at any width. Values appear on hover through the style sheet, without script.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "console/web/flow_reader.h"
#include "console/web/html.h"

namespace quorate {

struct Chart {
  struct Line {
    std::string_view name;
    size_t curve = 0;  // of ClusterFlow::curves
  };
  std::string_view caption;
  std::string_view unit;    // labels the y axis
  std::vector<Line> lines;  // one or two
  bool of_bytes = false;
};

struct ChartsWanted {
  std::vector<Chart> charts;
  std::string url;  // of the page
  bool with_flags = false;
  // If either is set, only the events that concern them are marked.
  std::vector<const TopicImage*> topics = {};
  std::string group = {};
  bool folds_events = true;  // their list opens on a click
};

// With a heading, and the link to the other span.
Html ChartsOf(const SeenFlow& flow, const ChartsWanted& wanted);

// A rate for people: "12 345", "0.4", "?".
std::string GroupedRate(float rate);
// "catches up in 3 min", marked if it is bad.
Html OutlookHtml(const pb::Flow::Group& group);
// With "at least" if some of it is not known.
std::string LagText(const pb::Flow::Group& group);

}  // namespace quorate
