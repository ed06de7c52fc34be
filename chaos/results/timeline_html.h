// chaos/results/timeline_html.h
//
// The charts of a report, with numbered marks for its faults and findings above them.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::chaos {

// A fault or a finding. Times count from the start of the run.
struct TimelineMark {
  std::string text;
  int64_t at_ms = 0;
  int64_t until_ms = 0;
  int64_t number = 0;
};

// One chart, with a value for each second.
struct TimelineChart {
  std::string caption;
  std::vector<int64_t> values;
};

// "1:05"
std::string MinutesText(int64_t ms);

// Marks that would overlap go into further rows.
// REQUIRES: there is a chart, and all have the same number of values, at least two.
std::string TimelineHtml(const std::vector<TimelineChart>& charts,
                         const std::vector<TimelineMark>& faults,
                         const std::vector<TimelineMark>& findings);

}  // namespace quorate::chaos
