// chaos/event_timing.h
//
// The options of the events that last for a time. The command line, plans and the HTTP API
// all validate them here.
//
//   quorate chaos do slow-network 2 --for 10s --round-trip 150ms
//   POST /v1/nodes/2/slow-network?for=10s&round-trip=150ms
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"

namespace quorate::chaos {

// As a node's ID, it stands for the target `all`.
inline constexpr int32_t kAllNodes = -1;

// How long an event lasts, and how slow it is. A value.
struct EventTiming {
  Micros duration{0};    // 0: until heal, start or resume; a killed node restarts at once
  Micros round_trip{0};  // 0: the default

  // " for 10s with a round trip of 150ms"; empty without options.
  std::string Text() const;
  // "&for=10s&round-trip=150ms"; empty without options.
  std::string Query() const;
};

// Whether `event` accepts a duration.
bool HasDuration(std::string_view event);

// An empty text is an option that was not given. ERRORS: kInvalidArgument if a value is out of
// range, or `event` has no such option.
absl::StatusOr<EventTiming> ParseEventTiming(std::string_view event, const std::string& duration,
                                             const std::string& round_trip);

}  // namespace quorate::chaos
