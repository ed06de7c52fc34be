// diagnosis/findings.h
//
// What is wrong with a cluster, in words: since when, what brought it about, what to do. `quorate
// why` and the console say it with the same sentences.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "diagnosis/troubles.h"

namespace quorate {

// One thing that is wrong.
struct WhyFinding {
  enum class Weight {
    kNow,   // somebody cannot work
    kNext,  // one more failure, or some more time, and somebody cannot
    kWas,   // somebody could not, and it is over
  };
  Weight weight = Weight::kNow;
  std::string kind;          // for programs, lasting: "broker-down"
  std::string what;          // a sentence
  WallMillis since = 0;      // 0: not known
  std::string because = {};  // may be empty
  std::string next = {};     // a command, or what to do; may be empty
  int32_t down_node = -1;    // the broker that is down or stalled, if that is what is wrong
  std::string topic = {};    // whose records were deleted unread, if that is what is wrong
  std::pair<int32_t, int64_t> log_start = {-1, -1};  // one such partition, and its first offset
};
using WhyFindings = std::vector<WhyFinding>;

// Puts `more` behind what `findings` has.
void AddFindings(WhyFindings more, WhyFindings* findings);

// Brokers and partitions. `topic`: "" for all, orders or orders/3.
WhyFindings FindingsIn(const Troubles& troubles, const std::string& topic);

// No majority of controllers is up; `because`: what tells so.
WhyFinding NoController(std::string because);

// "orders/1, orders/2 and 7 more".
std::string SomeOf(const std::vector<std::string>& names);
// "3 min", "2 days".
std::string SpanText(WallMillis span);

}  // namespace quorate
