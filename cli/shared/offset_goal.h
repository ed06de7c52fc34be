// cli/shared/offset_goal.h
//
// Where a consumer group is to go on, as people say it to `quorate group reset`:
//
//   --to-earliest  --to-latest  --to-current  --to-offset 120  --shift-by -10
//   --to-datetime 2026-12-19T03:14:07.000  --by-duration PT2H  --from-file offsets.csv
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/group_changes.h"
#include "base/clock.h"

namespace quorate {

// The options above as they were typed; empty: not given.
struct GoalWords {
  bool to_earliest = false;
  bool to_latest = false;
  bool to_current = false;
  std::string to_offset = {};
  std::string shift_by = {};
  std::string to_datetime = {};
  std::string by_duration = {};
  std::string from_file = {};
};

// ERRORS: kInvalidArgument: none of the options, or several; a value that is none.
absl::StatusOr<OffsetGoal> ParseGoal(const GoalWords& words, WallMillis now);

// A time as a person types it: "2026-12-19T03:14:07.120", "2026-12-19 03:14", with or without a
// zone such as +02:00 behind it (without: UTC), or milliseconds since 1970.
// ERRORS: kInvalidArgument: none of these.
absl::StatusOr<WallMillis> ParseTime(std::string_view text);

// "P1DT2H30M", as Java has durations, or "2h", "1h30m", "7d", in ms.
// ERRORS: kInvalidArgument.
absl::StatusOr<WallMillis> ParseSpan(std::string_view text);

// One line of a file of offsets.
struct OffsetLine {
  std::string group;
  PartitionName partition;
  int64_t offset = 0;
  bool operator==(const OffsetLine&) const = default;
};

// Lines as `group reset --export` and kafka-consumer-groups.sh write them: "orders,0,120", which
// are of `group`, or "billing,orders,0,120". partition_csv.h has the other forms.
// ERRORS: kInvalidArgument that names the line; also if a line names no group, and `group` is
// empty, or if it contradicts an earlier one.
absl::StatusOr<std::vector<OffsetLine>> ParseOffsetLines(const std::vector<std::string>& lines,
                                                         const std::string& group);

// `text` as a field of such a line, in quotes where Kafka's tool has them: if it needs them, and if
// it is long.
std::string CsvField(std::string_view text);

}  // namespace quorate
