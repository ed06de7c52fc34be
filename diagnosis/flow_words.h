// diagnosis/flow_words.h
//
// Rates and prospects in words, the same in the console and in the terminal.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>

namespace quorate {

// "0", "0.4", "145"; "?" for NaN.
std::string RateText(double rate);

struct Outlook {
  std::string text;  // "up to date", "catches up in 3 min", "lag grows by 145/s"
  bool is_bad = false;
};
// Of a group. `reads` and `writes`: records a second that it commits and that its partitions get;
// NaN: not known yet.
Outlook OutlookOf(int64_t lag, int64_t members, double reads, double writes);

}  // namespace quorate
