#include "history/moment.h"

#include <time.h>

#include <algorithm>
#include <cstdint>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"

namespace quorate {
namespace {

constexpr size_t kMostDigits = 18;

std::optional<int64_t> Number(std::string_view text) {
  if (text.empty() || text.size() > kMostDigits) return std::nullopt;
  int64_t number = 0;
  for (char c : text) {
    if (c < '0' || c > '9') return std::nullopt;
    number = number * 10 + (c - '0');
  }
  return number;
}

// "2h", "1h30m", "3d", in milliseconds.
std::optional<int64_t> Span(std::string_view text) {
  if (text.ends_with('d')) {
    const std::optional<int64_t> days = Number(text.substr(0, text.size() - 1));
    return days && *days < 100'000 ? std::optional(*days * 24 * 3600 * 1000) : std::nullopt;
  }
  absl::Duration span;
  if (text.empty() || text[0] < '0' || text[0] > '9' ||
      !absl::ParseDuration(std::string(text), &span) || span == absl::InfiniteDuration()) {
    return std::nullopt;
  }
  return absl::ToInt64Milliseconds(span);
}

std::optional<WallMillis> Time(std::string text) {
  std::replace(text.begin(), text.end(), ' ', 'T');
  for (const char* form : {"%Y-%m-%d", "%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%E*S", "%Y-%m-%dT%H:%M%Ez",
                           "%Y-%m-%dT%H:%M:%E*S%Ez"}) {
    absl::Time time;
    if (!absl::ParseTime(form, text, &time, nullptr)) continue;
    const WallMillis millis = absl::ToUnixMillis(time);
    return millis > 0 ? std::optional(millis) : std::nullopt;  // a year of two digits
  }
  return std::nullopt;
}

}  // namespace

absl::StatusOr<Moment> ParseMoment(std::string_view text, WallMillis now) {
  if (text == "now") return Moment{};
  std::optional<WallMillis> time;
  if (const auto number = Number(text)) {
    // Milliseconds, as JSON has them, are more than any log has records.
    if (*number < 100'000'000'000) return Moment{LogIndex(*number), std::nullopt};
    time = *number;
  } else if (text.starts_with('-')) {
    if (const auto span = Span(text.substr(1))) time = now - *span;
  } else {
    time = Time(std::string(text));
  }
  if (!time) {
    return absl::InvalidArgumentError(
        absl::StrFormat("'%s' is not a point in time: give %s", text, kMomentForms));
  }
  if (*time > now) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s is in the future: the time is now %s", TimeText(*time), TimeText(now)));
  }
  return Moment{std::nullopt, time};
}

std::string TimeText(WallMillis millis) {
  const time_t seconds = millis / 1000;
  tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &parts);
  return absl::StrFormat("%s.%03dZ", text, static_cast<int>(millis % 1000));
}

}  // namespace quorate
