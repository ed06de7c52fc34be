// history/moment.h
//
// A moment of the metadata log's past, as a person types it.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/ids.h"

namespace quorate {

// Before a record, or before the first one that was appended at a time or later. Neither: now,
// behind all there is.
struct Moment {
  std::optional<LogIndex> index;
  std::optional<WallMillis> time;
  bool operator==(const Moment&) const = default;
};

// For the help of options that take one.
inline constexpr char kMomentForms[] =
    "an offset, a time such as '2026-12-19 03:14' (UTC, unless it ends in a zone such as +02:00), "
    "-2h, -30m or now";

// ERRORS: kInvalidArgument: none of these forms; a time after `now`.
absl::StatusOr<Moment> ParseMoment(std::string_view text, WallMillis now);

// "2026-12-19T03:14:07.120Z".
std::string TimeText(WallMillis millis);

}  // namespace quorate
