// chaos/event_timing.h
//
// The options of the events that last for a time. The command line, plans and the HTTP API
// all validate them here.
//
//   quorate chaos do slow-network 2 --for 10s --round-trip 150ms
//   POST /v1/nodes/2/kill?for=40s&linger=9s&new-address=silent&warm-up=5s
//
// Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"

namespace quorate::chaos {

// As a node's ID, it stands for the target `all`.
inline constexpr int32_t kAllNodes = -1;

// Their names, without dashes.
inline constexpr std::array<const char*, 5> kEventOptions = {"for", "round-trip", "linger",
                                                             "new-address", "warm-up"};

// What clients meet at the address that a broker had before it left.
enum class OldAddress {
  kKept,      // the broker, which returns to it
  kRefusing,  // a closed port
  kSilent,    // a port that accepts connections and never responds
};

// How long an event lasts, and what clients see of it. A value.
struct EventTiming {
  Micros duration{0};    // 0: until heal, start or resume; a killed node restarts at once
  Micros round_trip{0};  // 0: the default
  Micros linger{0};      // The metadata names the broker for so long; at most `duration`.
  Micros warm_up{0};     // After its return, it holds requests for so long.
  OldAddress old_address = OldAddress::kKept;

  // For how long clients are affected.
  Micros span() const { return duration + warm_up; }
  bool needs_proxy() const { return span() > Micros(0) || old_address != OldAddress::kKept; }
  // " for 10s with a round trip of 150ms"; empty without options.
  std::string Text() const;
  // "&for=10s&round-trip=150ms"; empty without options.
  std::string Query() const;
};

// `options` has values by the names of kEventOptions; an empty one was not given.
// ERRORS: kInvalidArgument if a value is out of range, or does not fit `event`.
absl::StatusOr<EventTiming> ParseEventTiming(std::string_view event,
                                             const std::map<std::string, std::string>& options);

}  // namespace quorate::chaos
