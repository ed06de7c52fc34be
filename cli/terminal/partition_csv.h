// cli/terminal/partition_csv.h
//
// A table with a row for each partition, as people and spreadsheets save it:
//
//   Offsets before the upgrade        titles may precede a header row
//   Topic;Partition;Offset            optional
//   "orders";0;120                    commas, semicolons, tabs or bars, the same in all rows
//   ;;                                empty rows and columns are left out
//
// No line that may hold data is left out: the caller reads or rejects each row.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

// One line of the file.
struct CsvRow {
  size_t number = 0;  // from 1
  std::string text;
  std::vector<std::string> fields;      // without quotes, padding and trailing empty fields
  std::vector<std::string> exact = {};  // with the spaces inside quotes, which a group id may have

  // Empty if there is no such column.
  std::string Field(std::optional<size_t> column) const;
  // kInvalidArgument that quotes the line.
  absl::Status Error(std::string_view problem) const;
};

// The rows of a file.
struct PartitionCsv {
  std::optional<CsvRow> header;
  std::vector<CsvRow> rows;

  // The column with the first of `names` that the header has. Only letters count, in lower case.
  std::optional<size_t> Column(std::initializer_list<std::string_view> names) const;
  std::optional<size_t> TopicColumn() const { return Column({"topic", "topicname"}); }
  std::optional<size_t> PartitionColumn() const { return Column({"partition", "partitionid"}); }
};

absl::StatusOr<PartitionCsv> SplitPartitionCsv(const std::vector<std::string>& lines);

}  // namespace quorate
