#include "cli/metadata/state_tables.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "history/moment.h"

namespace quorate {
namespace {

struct KafkaShellColumn {
  std::string_view root;  // of the path
  std::string_view field;
  std::string_view heading;
};
constexpr KafkaShellColumn kKafkaShellColumns[] = {
    {"topics", "isr", "IN SYNC"},
    {"topics", "elr", "ELIGIBLE"},
    {"topics", "last_known_elr", "LAST ELIGIBLE"},
    {"topics", "directories", "IN"},
    {"topics", "damaged", "DAMAGED"},
    {"brokers", "listeners", "AT"},
    {"brokers", "broker_epoch", "REGISTERED BY RECORD"},
    {"brokers", "failed_directories", "FAILED"}};

std::string StateHeading(const StatePath& path, const PartField& field, StateFormat format) {
  for (const KafkaShellColumn& column : kKafkaShellColumns) {
    if (format == StateFormat::kKafkaShell && column.root == path.parts()[0] &&
        column.field == field.name)
      return std::string(column.heading);
  }
  return absl::AsciiStrToUpper(field.words.empty() ? field.name : field.words);
}

std::string StateTitle(const PastState& state, StateFormat format) {
  const PastPlace& place = state.place;
  if (format == StateFormat::kNative)
    return ToString(place) + (state.parts.empty() ? ": no entries" : "");
  return absl::StrFormat("%s record %d (%s)%s", place.next_time ? "before" : "now, behind",
                         place.index.value() - (place.next_time ? 0 : 1),
                         TimeText(place.next_time.value_or(place.last_time)),
                         state.parts.empty() ? ": nothing" : "");
}

}  // namespace

void PrintStateTables(const PastState& state, StateFormat format) {
  PrintLine(StateTitle(state, format));
  std::vector<std::string> header;
  std::vector<std::vector<std::string>> rows;
  for (const StatePart& part : state.parts) {
    std::vector<std::string> names = {"PATH"};
    std::vector<std::string> row = {part.path.ToShortString()};
    for (const PartField& field : part.fields) {
      names.push_back(StateHeading(part.path, field, format));
      row.push_back(ToString(field.value));
    }
    if (names != header && !rows.empty()) {
      PrintTable(header, std::exchange(rows, {}));
      PrintLine("");
    }
    header = std::move(names);
    rows.push_back(std::move(row));
  }
  if (!rows.empty()) PrintTable(header, rows);
}

}  // namespace quorate
