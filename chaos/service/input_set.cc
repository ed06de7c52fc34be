#include "chaos/service/input_set.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/json_parse.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

absl::StatusOr<std::string> DecodeBase64(const std::string& text) {
  std::string bytes;
  if (absl::Base64Unescape(text, &bytes) || absl::WebSafeBase64Unescape(text, &bytes)) return bytes;
  return absl::InvalidArgumentError("it is not base64; write one value per line (base64 -w0)");
}

// The exact bytes are in NAME_base64 if NAME could not hold them.
absl::StatusOr<std::optional<std::string>> BytesIn(const json& object, const std::string& name) {
  const bool is_encoded = object.contains(name + "_base64");
  const std::string key = is_encoded ? name + "_base64" : name;
  if (!object.contains(key) || object[key].is_null()) return std::nullopt;
  if (!object[key].is_string())
    return absl::InvalidArgumentError(absl::StrFormat("\"%s\" must be a string or null", key));
  if (!is_encoded) return object[key].get<std::string>();
  Q_ASSIGN_OR_RETURN(std::string bytes, DecodeBase64(object[key].get<std::string>()));
  return bytes;
}

absl::StatusOr<InputRecord> ParseJsonRecord(const std::string& line) {
  const json object = ParseJson(line);
  if (!object.is_object() || !(object.contains("value") || object.contains("value_base64"))) {
    return absl::InvalidArgumentError(
        R"(a JSON object with a "value" is expected, as `quorate consume -o jsonl` prints it)");
  }
  InputRecord record;
  Q_ASSIGN_OR_RETURN(record.key, BytesIn(object, "key"));
  Q_ASSIGN_OR_RETURN(record.value, BytesIn(object, "value"));
  if (!object.contains("headers") || object["headers"].is_null()) return record;
  const absl::Status malformed =
      absl::InvalidArgumentError(R"("headers" must be a list of {"name": ..., "value": ...})");
  if (!object["headers"].is_array()) return malformed;
  for (const json& header : object["headers"]) {
    if (!header.is_object()) return malformed;
    Q_ASSIGN_OR_RETURN(const auto name, BytesIn(header, "name"));
    if (!name) return malformed;
    Q_ASSIGN_OR_RETURN(auto value, BytesIn(header, "value"));
    record.headers.emplace_back(*name, std::move(value));
  }
  return record;
}

absl::StatusOr<InputRecord> ParseInput(const std::string& line, std::string_view format,
                                       int64_t number) {
  InputRecord record{std::to_string(number), line};
  if (format == "records") {
    Q_ASSIGN_OR_RETURN(record, ParseJsonRecord(line));
  } else if (format == "base64") {
    Q_ASSIGN_OR_RETURN(record.value, DecodeBase64(line));
  }
  size_t bytes = record.key.value_or("").size() + record.value.value_or("").size();
  for (const auto& [name, value] : record.headers) bytes += name.size() + value.value_or("").size();
  if (bytes <= InputSet::kMaxRecordBytes) return record;
  return absl::InvalidArgumentError(absl::StrFormat("the record has %d bytes, and the limit is %d",
                                                    bytes, InputSet::kMaxRecordBytes));
}

}  // namespace

std::string Excerpt(std::string_view text, size_t limit) {
  size_t end = std::min(limit, text.size());
  while (end > 0 && end < text.size() && (text[end] & 0xc0) == 0x80) --end;
  const std::string part(text.substr(0, end));
  return (IsUtf8(part) ? Printable(part) : absl::CHexEscape(part)) +
         (end < text.size() ? "..." : "");
}

std::string InputRecord::ToString() const {
  std::string text = absl::StrFormat("key %s, value %s", Excerpt(key.value_or("null"), 60),
                                     Excerpt(value.value_or("null")));
  for (size_t i = 0; i < std::min<size_t>(headers.size(), 3); ++i) {
    absl::StrAppendFormat(&text, ", header %s=%s", Excerpt(headers[i].first, 40),
                          Excerpt(headers[i].second.value_or("null"), 40));
  }
  return text;
}

absl::StatusOr<InputSet> InputSet::Parse(const std::vector<std::string>& lines,
                                         std::string_view format, bool has_ids) {
  InputSet set;
  set.has_own_keys_ = format == "records";
  for (size_t i = 0; i < lines.size(); ++i) {
    if ((format != "text" || has_ids) && absl::StripAsciiWhitespace(lines[i]).empty()) continue;
    absl::StatusOr<InputRecord> record = ParseInput(lines[i], format, std::ssize(set.records_) + 1);
    if (!record.ok()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("line %d: %s", i + 1, record.status().message()));
    }
    record->line = static_cast<int64_t>(i) + 1;
    set.records_.push_back(*std::move(record));
  }
  set.size_ = std::ssize(set.records_);
  return set;
}

void InputSet::Limit(int64_t count) {
  QCHECK_GT(count, 0);
  size_ = std::min(size_, count);
}

absl::Status InputSet::SetIds(std::vector<std::string> ids) {
  QCHECK_EQ(std::ssize(ids), size_);
  for (int64_t number = 1; number <= size_; ++number) {
    const std::string& id = ids[number - 1];
    if (id.empty()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("line %d has no id: %s", At(number).line, At(number).ToString()));
    }
    const auto [first, is_new] = numbers_.emplace(id, number);
    if (is_new) continue;
    return absl::InvalidArgumentError(absl::StrFormat("lines %d and %d have the same id '%s'",
                                                      At(first->second).line, At(number).line,
                                                      Excerpt(id)));
  }
  ids_ = std::move(ids);
  return absl::OkStatus();
}

InputRecord InputSet::At(int64_t number) const {
  QCHECK(number >= 1 && number <= size_);
  if (!records_.empty()) return records_[number - 1];
  return {std::to_string(number), std::to_string(number), {}, number};
}

std::string InputSet::IdOf(int64_t number) const {
  QCHECK(number >= 1 && number <= size_);
  return has_own_ids() ? ids_[number - 1] : std::to_string(number);
}

int64_t InputSet::NumberOf(std::string_view id) const {
  int64_t number = 0;
  if (has_own_ids()) {
    const auto found = numbers_.find(std::string(id));
    if (found != numbers_.end()) number = found->second;
  } else if (!absl::SimpleAtoi({id.data(), id.size()}, &number)) {
    return 0;
  }
  return number >= 1 && number <= size_ ? number : 0;
}

std::vector<int64_t> InputSet::NamedIn(std::string_view text) const {
  std::vector<int64_t> numbers;
  const auto take = [&](absl::string_view id) {
    const int64_t number = NumberOf({id.data(), id.size()});
    if (number != 0) numbers.push_back(number);
    return number != 0;
  };
  const absl::string_view all(text.data(), text.size());
  if (take(all)) return numbers;  // A binary key may contain any separator.
  for (const absl::string_view line : absl::StrSplit(all, '\n')) {
    if (take(absl::StripAsciiWhitespace(line))) continue;
    for (const absl::string_view item : absl::StrSplit(line, absl::ByAnyChar(",[]\""))) {
      if (take(absl::StripAsciiWhitespace(item))) continue;
      for (const absl::string_view word : absl::StrSplit(item, absl::ByAnyChar(" \t"))) take(word);
    }
  }
  return numbers;
}

}  // namespace quorate::chaos
