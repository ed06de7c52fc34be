#include "chaos/event_timing.h"

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate::chaos {
namespace {

constexpr absl::Duration kMaxEventDuration = absl::Hours(24);
constexpr absl::Duration kMaxRoundTrip = absl::Minutes(1);

std::string TimingText(Micros time) { return absl::FormatDuration(absl::FromChrono(time)); }

absl::StatusOr<Micros> ParseTimingOption(const char* option, const std::string& text,
                                         absl::Duration max) {
  if (text.empty()) return Micros(0);
  absl::Duration time;
  if (absl::ParseDuration(text, &time) && time >= absl::Milliseconds(1) && time <= max)
    return absl::ToChronoMicroseconds(time);
  return absl::InvalidArgumentError(
      absl::StrFormat("%s '%s': a duration from 1ms to %s is expected", option, Printable(text),
                      absl::FormatDuration(max)));
}

}  // namespace

std::string EventTiming::Text() const {
  return (duration == Micros(0) ? "" : " for " + TimingText(duration)) +
         (round_trip == Micros(0) ? "" : " with a round trip of " + TimingText(round_trip));
}

std::string EventTiming::Query() const {
  return (duration == Micros(0) ? "" : "&for=" + TimingText(duration)) +
         (round_trip == Micros(0) ? "" : "&round-trip=" + TimingText(round_trip));
}

bool HasDuration(std::string_view event) {
  return event == "stall-disk" || event == "slow-network" || event == "stop" || event == "kill" ||
         event == "pause" || event == "isolate";
}

absl::StatusOr<EventTiming> ParseEventTiming(std::string_view event, const std::string& duration,
                                             const std::string& round_trip) {
  if (!duration.empty() && !HasDuration(event))
    return absl::InvalidArgumentError(
        "--for applies only to stop, kill, pause, isolate, stall-disk and slow-network");
  if (!round_trip.empty() && event != "slow-network")
    return absl::InvalidArgumentError("--round-trip applies only to slow-network");
  EventTiming timing;
  Q_ASSIGN_OR_RETURN(timing.duration, ParseTimingOption("--for", duration, kMaxEventDuration));
  Q_ASSIGN_OR_RETURN(timing.round_trip,
                     ParseTimingOption("--round-trip", round_trip, kMaxRoundTrip));
  return timing;
}

}  // namespace quorate::chaos
