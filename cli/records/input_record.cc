#include "cli/records/input_record.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/shared/property.h"

namespace quorate {
namespace {

// "a:1,b:2" as Kafka's console producer reads it.
absl::Status ParseHeaders(std::string_view text, const LineFormat& format,
                          std::vector<ClientHeader>* headers) {
  if (text == format.null_marker) return absl::OkStatus();
  while (!text.empty()) {
    const std::string_view item = text.substr(0, text.find(format.headers_separator));
    text.remove_prefix(std::min(item.size() + format.headers_separator.size(), text.size()));
    const size_t colon = item.find(format.headers_key_separator);
    headers->push_back({std::string(item.substr(0, colon)), std::nullopt});
    if (colon != std::string_view::npos) {
      const std::string_view value = item.substr(colon + format.headers_key_separator.size());
      if (value.empty() || value != format.null_marker) headers->back().value = std::string(value);
    } else if (!format.ignore_error) {
      return absl::InvalidArgumentError(
          absl::StrFormat("header '%s' has no '%s'", item, format.headers_key_separator));
    }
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
  const std::map<std::string, std::string*> separators = {
      {"key.separator", &format->key_separator},
      {"headers.delimiter", &format->headers_delimiter},
      {"headers.separator", &format->headers_separator},
      {"headers.key.separator", &format->headers_key_separator}};
  if (const auto flag = flags.find(key); flag != flags.end()) {
    Q_ASSIGN_OR_RETURN(*flag->second, ParseTruth(text, value));
  } else if (separators.contains(key) && !value.empty()) {
    *separators.at(key) = value;
  } else if (key == "null.marker") {
    format->null_marker = value;
  } else {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s: parse.key, key.separator, parse.headers, headers.{delimiter,separator,key.separator}, "
        "null.marker or ignore.error expected",
        text));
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
    const size_t end = line.find(format.headers_delimiter);
    if (end != std::string_view::npos) {
      Q_RETURN_IF_ERROR(ParseHeaders(line.substr(0, end), format, &record.headers));
      line.remove_prefix(end + format.headers_delimiter.size());
    } else if (!format.ignore_error) {
      return absl::InvalidArgumentError(
          absl::StrFormat("no %s after the headers",
                          format.headers_delimiter == "\t" ? "tab" : "headers.delimiter"));
    }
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
