#include "chaos/event_timing.h"

#include <algorithm>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate::chaos {
namespace {

constexpr absl::Duration kMaxEventDuration = absl::Hours(24);
constexpr absl::Duration kMaxRoundTrip = absl::Minutes(1);

std::string TimingText(const char* before, Micros time) {
  return time == Micros(0) ? "" : before + absl::FormatDuration(absl::FromChrono(time));
}

absl::StatusOr<Micros> ParseTimingOption(const char* option, const std::string& text,
                                         absl::Duration max) {
  if (text.empty()) return Micros(0);
  absl::Duration time;
  if (absl::ParseDuration(text, &time) && time >= absl::Milliseconds(1) && time <= max)
    return absl::ToChronoMicroseconds(time);
  return absl::InvalidArgumentError(
      absl::StrFormat("--%s '%s': a duration from 1ms to %s is expected", option, Printable(text),
                      absl::FormatDuration(max)));
}

std::vector<std::string> EventsWithOption(const std::string& option) {
  if (option == "round-trip") return {"slow-network"};
  if (option == "linger") return {"kill", "pause"};
  if (option == "new-address" || option == "warm-up") return {"kill", "stop", "restart"};
  return {"stop",   "kill",          "pause",      "isolate",
          "outage", "reject-writes", "stall-disk", "slow-network"};
}

absl::Status CheckOptionApplies(std::string_view event, const std::string& option) {
  std::vector<std::string> events = EventsWithOption(option);
  if (std::ranges::count(events, event) > 0) return absl::OkStatus();
  const std::string last = std::move(events.back());
  events.pop_back();
  return absl::InvalidArgumentError(absl::StrFormat("--%s applies only to %s%s%s", option,
                                                    absl::StrJoin(events, ", "),
                                                    events.empty() ? "" : " and ", last));
}

}  // namespace

std::string EventTiming::Text() const {
  return TimingText(" for ", duration) + TimingText(" with a round trip of ", round_trip) +
         TimingText(", still in the metadata for ", linger) +
         (old_address == OldAddress::kKept ? "" : ", back at a new address") +
         TimingText(", with a warm-up of ", warm_up);
}

std::string EventTiming::Query() const {
  const char* const address = old_address == OldAddress::kSilent     ? "&new-address=silent"
                              : old_address == OldAddress::kRefusing ? "&new-address=refuse"
                                                                     : "";
  return TimingText("&for=", duration) + TimingText("&round-trip=", round_trip) +
         TimingText("&linger=", linger) + TimingText("&warm-up=", warm_up) + address;
}

absl::StatusOr<EventTiming> ParseEventTiming(std::string_view event,
                                             const std::map<std::string, std::string>& options) {
  for (const auto& [option, value] : options) {
    if (!value.empty()) Q_RETURN_IF_ERROR(CheckOptionApplies(event, option));
  }
  const auto text = [&options](const char* option) {
    return options.contains(option) ? options.at(option) : "";
  };
  const auto time = [&text](const char* option, absl::Duration max) {
    return ParseTimingOption(option, text(option), max);
  };
  EventTiming timing;
  Q_ASSIGN_OR_RETURN(timing.duration, time("for", kMaxEventDuration));
  Q_ASSIGN_OR_RETURN(timing.round_trip, time("round-trip", kMaxRoundTrip));
  Q_ASSIGN_OR_RETURN(timing.linger, time("linger", kMaxEventDuration));
  Q_ASSIGN_OR_RETURN(timing.warm_up, time("warm-up", kMaxEventDuration));
  const std::string address = text("new-address");
  if (!address.empty() && address != "silent" && address != "refuse") {
    return absl::InvalidArgumentError(absl::StrFormat(
        "--new-address '%s': say what the old address does, silent or refuse", Printable(address)));
  }
  if (!address.empty())
    timing.old_address = address == "silent" ? OldAddress::kSilent : OldAddress::kRefusing;
  // Kafka, too, lets a broker register again only when its old session has expired.
  timing.duration = std::max(timing.duration, timing.linger);
  const bool needs_duration =
      event == "outage" || event == "reject-writes" || (event == "stop" && timing.needs_proxy());
  if (needs_duration && timing.duration == Micros(0))
    return absl::InvalidArgumentError("say how long it lasts, as in --for 30s");
  return timing;
}

}  // namespace quorate::chaos
