#include "cli/shared/offset_goal.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"
#include "cli/terminal/partition_csv.h"
#include "history/moment.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

using GoalKind = OffsetGoal::Kind;

constexpr char kGoals[] =
    "--to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, "
    "--by-duration or --from-file";
constexpr double kMostSeconds = 100.0 * 365 * 24 * 3600;  // longer ago there are no records

absl::StatusOr<int64_t> NumberOf(const char* option, const std::string& text,
                                 bool can_be_negative) {
  const std::optional<int64_t> number = ParseInteger(text);
  if (number && (can_be_negative || *number >= 0)) return *number;
  return absl::InvalidArgumentError(absl::StrFormat(
      "%s %s: %s expected", option, text, can_be_negative ? "a whole number" : "an offset"));
}

// The seconds of "P1DT2H30M4.5S"; its parts come in this order, each at most once.
std::optional<double> JavaSeconds(std::string_view text) {
  double seconds = 0;
  bool is_time = false;
  bool has_part = false;
  const std::string_view units = "DTHMS";
  size_t next_unit = 0;
  text.remove_prefix(1);  // P
  while (!text.empty()) {
    size_t digits = 0;
    while (digits < text.size() && (absl::ascii_isdigit(text[digits]) || text[digits] == '.' ||
                                    (digits == 0 && (text[0] == '-' || text[0] == '+')))) {
      ++digits;
    }
    if (digits == text.size()) return std::nullopt;
    const size_t unit = units.find(absl::ascii_toupper(text[digits]), next_unit);
    if (unit == std::string_view::npos) return std::nullopt;
    next_unit = unit + 1;
    if (units[unit] == 'T') {
      if (digits > 0) return std::nullopt;
      is_time = true;
    } else {
      double number = 0;
      if (!absl::SimpleAtod(std::string(text.substr(0, digits)), &number)) return std::nullopt;
      if ((units[unit] == 'D') == is_time) return std::nullopt;
      const double lengths[] = {24 * 3600, 0, 3600, 60, 1};
      seconds += number * lengths[unit];
      has_part = true;
    }
    text.remove_prefix(digits + 1);
  }
  return has_part ? std::optional(seconds) : std::nullopt;
}

std::optional<OffsetLine> LineOf(const std::vector<std::string>& fields, const std::string& group) {
  if (fields.size() != 3 && fields.size() != 4) return std::nullopt;
  const size_t topic = fields.size() - 3;
  const std::optional<int64_t> partition = ParseInteger(fields[topic + 1]);
  const std::optional<int64_t> offset = ParseInteger(fields[topic + 2]);
  if (fields[topic].empty() || !partition || *partition < 0 || *partition > INT32_MAX || !offset) {
    return std::nullopt;
  }
  return OffsetLine{
      topic == 0 ? group : fields[0], {fields[topic], static_cast<int32_t>(*partition)}, *offset};
}

// Puts the columns that the header names in the order of --export, and drops the others.
absl::Status OrderOffsetColumns(PartitionCsv* table) {
  if (!table->header) {
    for (CsvRow& row : table->rows) {
      if (row.fields.size() == 4) row.fields[0] = row.exact[0];
    }
    return absl::OkStatus();
  }
  const auto group = table->Column({"group", "groupid", "groupname", "consumergroup"});
  const auto topic = table->TopicColumn();
  const auto partition = table->PartitionColumn();
  const auto offset = table->Column({"newoffset", "offset", "currentoffset", "committedoffset"});
  if (!topic || !partition || !offset)
    return table->header->Error("the header row needs the columns topic, partition and offset");
  for (CsvRow& row : table->rows) {
    if (row.fields.size() > table->header->fields.size())
      return row.Error("it has more fields than the header row");
    std::vector<std::string> fields = {row.Field(topic), row.Field(partition), row.Field(offset)};
    if (group) fields.insert(fields.begin(), *group < row.exact.size() ? row.exact[*group] : "");
    row.fields = std::move(fields);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<WallMillis> ParseTime(std::string_view text) {
  // A time may be yet to come; a moment of the past, which the parser is for, may not.
  const absl::StatusOr<Moment> moment = ParseMoment(text, INT64_MAX);
  if (moment.ok() && moment->time && !text.starts_with('-')) return *moment->time;
  return absl::InvalidArgumentError(absl::StrFormat(
      "'%s' is not a time: 2026-12-19T03:14:07.000 expected (UTC, or with +02:00 after it)", text));
}

absl::StatusOr<WallMillis> ParseSpan(std::string_view text) {
  std::optional<double> seconds;
  if (text.starts_with('P') || text.starts_with('p')) {
    seconds = JavaSeconds(text);
  } else {
    // What lies before a moment that is late enough for any span.
    constexpr WallMillis kLate = static_cast<WallMillis>(2 * kMostSeconds * 1000);
    const absl::StatusOr<Moment> moment = ParseMoment(absl::StrFormat("-%s", text), kLate);
    if (moment.ok() && moment->time) seconds = static_cast<double>(kLate - *moment->time) / 1000;
  }
  if (seconds && std::abs(*seconds) <= kMostSeconds) {
    return static_cast<WallMillis>(std::llround(*seconds * 1000));
  }
  return absl::InvalidArgumentError(
      absl::StrFormat("'%s' is not a duration: PT2H30M, P7D, 2h30m or 7d expected", text));
}

absl::StatusOr<OffsetGoal> ParseGoal(const GoalWords& words, WallMillis now) {
  std::vector<std::string> given;
  OffsetGoal goal;
  const auto take = [&](bool is_given, const char* option, GoalKind kind) {
    if (!is_given) return false;
    given.emplace_back(option);
    goal = {kind, 0};
    return true;
  };
  take(words.to_earliest, "--to-earliest", GoalKind::kEarliest);
  take(words.to_latest, "--to-latest", GoalKind::kLatest);
  take(words.to_current, "--to-current", GoalKind::kCurrent);
  take(!words.from_file.empty(), "--from-file", GoalKind::kFile);
  if (take(!words.to_offset.empty(), "--to-offset", GoalKind::kOffset)) {
    Q_ASSIGN_OR_RETURN(goal.value, NumberOf("--to-offset", words.to_offset, false));
  }
  if (take(!words.shift_by.empty(), "--shift-by", GoalKind::kShift)) {
    Q_ASSIGN_OR_RETURN(goal.value, NumberOf("--shift-by", words.shift_by, true));
  }
  if (take(!words.to_datetime.empty(), "--to-datetime", GoalKind::kSince)) {
    Q_ASSIGN_OR_RETURN(goal.value, ParseTime(words.to_datetime));
  }
  if (take(!words.by_duration.empty(), "--by-duration", GoalKind::kSince)) {
    Q_ASSIGN_OR_RETURN(const WallMillis span, ParseSpan(words.by_duration));
    goal.value = now - span;
  }
  if (given.size() == 1) return goal;
  return absl::InvalidArgumentError(
      given.empty()
          ? absl::StrFormat("the target offset is missing. Give %s", kGoals)
          : absl::StrFormat("%s exclude each other; give only one", absl::StrJoin(given, ", ")));
}

absl::StatusOr<std::vector<OffsetLine>> ParseOffsetLines(const std::vector<std::string>& lines,
                                                         const std::string& group) {
  std::vector<OffsetLine> offsets;
  Q_ASSIGN_OR_RETURN(PartitionCsv table, SplitPartitionCsv(lines));
  Q_RETURN_IF_ERROR(OrderOffsetColumns(&table));
  std::map<std::pair<std::string, PartitionName>, int64_t> seen;
  for (const CsvRow& row : table.rows) {
    std::optional<OffsetLine> line = LineOf(row.fields, group);
    if (!line) {
      return row.Error(
          "topic,partition,offset expected, or group,topic,partition,offset, with numbers in plain "
          "digits and the same separator in all lines");
    }
    if (!table.header && row.fields.size() == 4 && !group.empty() && line->group != group &&
        ParseInteger(row.fields[1]))
      return row.Error(
          "the offset seems to have a thousands separator; if the topic's name is a number, add a "
          "header row");
    if (line->group.empty())
      return row.Error("it has no group: name one group, or begin the line with it");
    if (seen.try_emplace({line->group, line->partition}, line->offset).first->second !=
        line->offset)
      return row.Error("an earlier line has another offset for this partition");
    offsets.push_back(*std::move(line));
  }
  return offsets;
}

std::string CsvField(std::string_view text) {
  constexpr size_t kLongest = 24;
  const bool is_plain = text.size() <= kLongest &&
                        std::all_of(text.begin(), text.end(), [](char c) { return c > ','; });
  if (is_plain) return std::string(text);
  return absl::StrFormat("\"%s\"", absl::StrReplaceAll(std::string(text), {{"\"", "\"\""}}));
}

}  // namespace quorate
