#include "cli/terminal/partition_csv.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

std::string UnquoteCsvField(std::string_view text) {
  std::string field;
  bool is_quoted = false;
  for (size_t i = 0; i < text.size(); ++i) {
    if (is_quoted && text.substr(i).starts_with("\"\"")) {
      field += text[++i];
    } else if (text[i] == '"') {
      is_quoted = !is_quoted;
    } else {
      field += text[i];
    }
  }
  return field;
}

// The fields between separators; one in quotes may have separators, and quotes written twice.
std::vector<std::string> CsvFieldsOf(const std::string& text, char separator,
                                     std::vector<std::string>* exact = nullptr) {
  std::vector<std::string> fields(1);
  // Files that were concatenated have byte order marks inside.
  const std::string line = absl::StrReplaceAll(text, {{"\xef\xbb\xbf", ""}});
  bool is_quoted = false;
  for (const char c : line) {
    if (c == '"') is_quoted = !is_quoted;
    if (c == separator && !is_quoted) {
      fields.emplace_back();
    } else {
      fields.back() += c;
    }
  }
  for (std::string& field : fields) field = UnquoteCsvField(TrimBlanks(field));
  if (exact != nullptr) *exact = fields;
  for (std::string& field : fields) field = std::string(TrimBlanks(field));
  while (!fields.empty() && fields.back().empty()) fields.pop_back();
  return fields;
}

std::string CsvColumnName(std::string field) {
  std::erase_if(field, [](char c) { return !absl::ascii_isalpha(c); });
  return absl::AsciiStrToLower(field);
}

// Other columns, such as "Note 1" and "Note 2", may repeat.
bool IsCsvColumnRead(const std::string& name) {
  for (const char* part : {"group", "topic", "partition", "offset", "replicas", "logdirs"}) {
    if (name.find(part) != std::string::npos) return true;
  }
  return false;
}

bool IsCsvData(const std::vector<std::string>& fields) {
  return fields.size() >= 3 && std::ranges::any_of(fields, [](const std::string& field) {
           return ParseInteger(field).has_value();
         });
}

bool IsCsvHeader(const std::vector<std::string>& fields) {
  return fields.size() >= 3 && !IsCsvData(fields) &&
         std::ranges::any_of(fields, [](const std::string& field) {
           return CsvColumnName(field).starts_with("partition");
         });
}

// The comma comes last, because it also separates the replicas within a field.
char CsvSeparatorOf(const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    for (const char separator : {'\t', ';', '|', ','}) {
      const std::vector<std::string> fields = CsvFieldsOf(line, separator);
      if (IsCsvData(fields) || IsCsvHeader(fields)) return separator;
    }
  }
  return ',';
}

}  // namespace

std::string CsvRow::Field(std::optional<size_t> column) const {
  return column && *column < fields.size() ? fields[*column] : "";
}

absl::Status CsvRow::Error(std::string_view problem) const {
  return absl::InvalidArgumentError(
      absl::StrFormat("line %d, '%.200s': %s", number, text, problem));
}

std::optional<size_t> PartitionCsv::Column(std::initializer_list<std::string_view> names) const {
  for (const std::string_view name : names) {
    for (size_t i = 0; header && i < header->fields.size(); ++i) {
      if (CsvColumnName(header->fields[i]) == name) return i;
    }
  }
  return std::nullopt;
}

absl::StatusOr<PartitionCsv> SplitPartitionCsv(const std::vector<std::string>& lines) {
  const char separator = CsvSeparatorOf(lines);
  PartitionCsv table;
  bool has_data = false;
  for (size_t i = 0; i < lines.size(); ++i) {
    CsvRow row{i + 1, lines[i], {}};
    row.fields = CsvFieldsOf(lines[i], separator, &row.exact);
    if (row.fields.empty() || (table.header && row.fields == table.header->fields)) continue;
    if (!has_data && !table.header && IsCsvHeader(row.fields)) {
      table.header = std::move(row);
      table.rows.clear();  // titles
    } else if (IsCsvData(row.fields) ||
               !(row.text.starts_with('#') || row.text.starts_with("sep="))) {
      has_data |= IsCsvData(row.fields);
      table.rows.push_back(std::move(row));
    }
  }
  for (const CsvRow& row : table.rows) {
    if (std::ranges::count(row.text, '"') % 2 != 0)
      return row.Error("a quote is not closed; the file may be truncated");
  }
  for (size_t i = 0; table.header && i < table.header->fields.size(); ++i) {
    const std::string name = CsvColumnName(table.header->fields[i]);
    const auto first = table.Column({name});
    const auto differs = [&](const CsvRow& row) { return row.Field(first) != row.Field(i); };
    if (IsCsvColumnRead(name) && std::ranges::any_of(table.rows, differs))
      return table.header->Error("the column " + name + " is repeated with different values");
  }
  const auto is_indented = [](const CsvRow& row) { return row.exact.front().empty(); };
  while (!table.header && !table.rows.empty() && std::ranges::all_of(table.rows, is_indented)) {
    for (CsvRow& row : table.rows) {
      row.fields.erase(row.fields.begin());
      row.exact.erase(row.exact.begin());
    }
  }
  return table;
}

}  // namespace quorate
