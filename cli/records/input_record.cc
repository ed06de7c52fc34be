#include "cli/records/input_record.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/records/property.h"

namespace quorate {
namespace {

// "a:1,b:2" as Kafka's console producer reads it.
absl::Status ParseHeaders(std::string_view text, std::vector<ClientHeader>* headers) {
  while (!text.empty()) {
    const size_t comma = std::min(text.find(','), text.size());
    const std::string_view item = text.substr(0, comma);
    text.remove_prefix(std::min(comma + 1, text.size()));
    const size_t colon = item.find(':');
    if (colon == std::string_view::npos) {
      return absl::InvalidArgumentError(absl::StrFormat("header '%s' has no ':'", item));
    }
    headers->push_back({std::string(item.substr(0, colon)), std::string(item.substr(colon + 1))});
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status ApplyReaderProperty(const std::string& text, LineFormat* format) {
  Q_ASSIGN_OR_RETURN(const auto property, ParseProperty("--property", text));
  const auto& [key, value] = property;
  const std::map<std::string, bool*> flags = {{"parse.key", &format->parse_key},
                                              {"parse.headers", &format->parse_headers},
                                              {"ignore.error", &format->ignore_error}};
  if (const auto flag = flags.find(key); flag != flags.end()) {
    Q_ASSIGN_OR_RETURN(*flag->second, ParseTruth(text, value));
  } else if (key == "key.separator" && !value.empty()) {
    format->key_separator = value;
  } else if (key == "null.marker") {
    format->null_marker = value;
  } else {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s: parse.key, key.separator, parse.headers, null.marker or ignore.error expected", text));
  }
  return absl::OkStatus();
}

absl::StatusOr<InputRecord> ParseLine(std::string_view line, const LineFormat& format) {
  InputRecord record;
  const auto nullable = [&format](std::string_view text) -> std::optional<std::string> {
    if (!format.null_marker.empty() && text == format.null_marker) return std::nullopt;
    return std::string(text);
  };
  if (format.parse_headers) {
    const size_t tab = line.find('\t');
    if (tab == std::string_view::npos) {
      return absl::InvalidArgumentError("no tab after the headers");
    }
    Q_RETURN_IF_ERROR(ParseHeaders(line.substr(0, tab), &record.headers));
    line.remove_prefix(tab + 1);
  }
  if (format.parse_key) {
    const size_t at = line.find(format.key_separator);
    if (at == std::string_view::npos) {
      if (!format.ignore_error) {
        return absl::InvalidArgumentError(
            absl::StrFormat("no key separator '%s'", format.key_separator));
      }
      record.value = nullable(line);
      return record;
    }
    record.key = nullable(line.substr(0, at));
    line.remove_prefix(at + format.key_separator.size());
  }
  record.value = nullable(line);
  return record;
}

}  // namespace quorate
