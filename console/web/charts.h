// console/web/charts.h
//
// Curves as SVG, with a numbered flag at each thing that a person or a failure caused, and the
// flags' words below. Texts keep their size at any width, and all is said in words too.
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
  std::vector<Line> lines;  // one or two
  bool of_bytes = false;
};

struct ChartsWanted {
  std::vector<Chart> charts;
  std::string url;  // of the page
  bool with_flags = false;
  // Only the flags of these topics, and those that concern all; none: all flags.
  std::vector<std::string> topics = {};
};

// With a heading, and the link to the other span.
Html ChartsOf(const SeenFlow& flow, const ChartsWanted& wanted);

// A rate for people: "12 345", "0.4", "?".
std::string GroupedRate(float rate);
// "catches up in 3 min", marked if it is bad.
Html OutlookHtml(const pb::Flow::Group& group);
// With "at least" if some of it is not known.
std::string LagText(const pb::Flow::Group& group);
// Of brokers that did not tell, or are down; `what` is missing.
Html MissingFrom(const SeenFlow& flow, const MetadataImage& image, std::string_view what);

}  // namespace quorate
