#include "cli/records/record_format.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "cli/shared/property.h"
#include "cli/terminal/text.h"

namespace quorate {
namespace {

using nlohmann::json;

std::string_view WithoutPackage(std::string_view java_class) {
  return java_class.substr(java_class.rfind('.') + 1);  // npos + 1 is 0
}

void AddBytes(const std::string& name, std::optional<std::string_view> bytes, json* out) {
  (*out)[name] = bytes ? json(std::string(*bytes)) : json();
  if (bytes && !IsUtf8(*bytes)) {
    (*out)[name + "_base64"] = absl::Base64Escape(absl::string_view(bytes->data(), bytes->size()));
  }
}

// By the class of Kafka that reads them, without its package. Text stands for bytes as they are.
absl::StatusOr<Serialised> DeserialiserOf(const std::string& property, const std::string& name) {
  static const auto& known = *new std::map<std::string_view, Serialised>{
      {"StringDeserializer", Serialised::kText},   {"ByteArrayDeserializer", Serialised::kText},
      {"BytesDeserializer", Serialised::kText},    {"ByteBufferDeserializer", Serialised::kText},
      {"ShortDeserializer", Serialised::kShort},   {"IntegerDeserializer", Serialised::kInt},
      {"LongDeserializer", Serialised::kLong},     {"FloatDeserializer", Serialised::kFloat},
      {"DoubleDeserializer", Serialised::kDouble}, {"BooleanDeserializer", Serialised::kBoolean},
      {"UUIDDeserializer", Serialised::kText},  // it writes them as text
  };
  const auto found = known.find(WithoutPackage(name));
  if (found != known.end()) return found->second;
  return absl::InvalidArgumentError(absl::StrFormat(
      "%s: only Kafka's own deserializers for strings, bytes, numbers and booleans are supported",
      property));
}

template <typename Number, typename Bits>
std::string NumberText(std::string_view bytes) {
  if (bytes.size() != sizeof(Bits)) {
    return absl::StrFormat("(%d bytes, no such number)", bytes.size());
  }
  Bits bits = 0;
  for (const char byte : bytes) bits = static_cast<Bits>(bits << 8 | static_cast<uint8_t>(byte));
  if constexpr (std::is_integral_v<Number>) {
    return std::to_string(static_cast<Number>(bits));
  } else {
    return nlohmann::json(std::bit_cast<Number>(bits)).dump();
  }
}

std::string TextOf(std::string_view bytes, Serialised kind) {
  switch (kind) {
    case Serialised::kShort:
      return NumberText<int16_t, uint16_t>(bytes);
    case Serialised::kInt:
      return NumberText<int32_t, uint32_t>(bytes);
    case Serialised::kLong:
      return NumberText<int64_t, uint64_t>(bytes);
    case Serialised::kFloat:
      return NumberText<float, uint32_t>(bytes);
    case Serialised::kDouble:
      return NumberText<double, uint64_t>(bytes);
    case Serialised::kBoolean:
      return bytes == std::string_view("\1", 1) ? "true" : "false";
    case Serialised::kText:
      break;
  }
  return std::string(bytes);
}

bool HasSizeOf(std::optional<std::string_view> bytes, Serialised kind) {
  using enum Serialised;
  if (!bytes || kind == kText) return true;
  if (kind == kLong || kind == kDouble) return bytes->size() == 8;
  if (kind == kInt || kind == kFloat) return bytes->size() == 4;
  return bytes->size() == (kind == kShort ? 2u : 1u);
}

}  // namespace

bool CanDeserialize(const ConsumedRecord& record, const RecordFormat& format) {
  const auto fits = [&format](const ClientHeader& header) {
    return HasSizeOf(header.value, format.headers_are);
  };
  return (!format.key || HasSizeOf(record.key, format.key_is)) &&
         (!format.value || HasSizeOf(record.value, format.value_is)) &&
         (!format.headers || std::ranges::all_of(record.headers, fits));
}

absl::Status ApplyFormatter(const std::string& java_class, RecordFormat* format) {
  const std::string_view name = WithoutPackage(java_class);
  if (name.empty() || name == "DefaultMessageFormatter") return absl::OkStatus();
  if (name == "LoggingMessageFormatter") {
    format->timestamp = true;
    format->key = true;
    return absl::OkStatus();
  }
  format->nothing = name == "NoOpMessageFormatter";
  if (format->nothing) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrFormat(
      "--formatter %s: DefaultMessageFormatter, LoggingMessageFormatter or NoOpMessageFormatter "
      "expected",
      java_class));
}

absl::Status ApplyFormatterProperty(const std::string& text, RecordFormat* format) {
  Q_ASSIGN_OR_RETURN(const auto property, ParseProperty("--property", text));
  const auto& [key, value] = property;
  const std::map<std::string, bool*> flags = {
      {"print.timestamp", &format->timestamp}, {"print.key", &format->key},
      {"print.offset", &format->offset},       {"print.partition", &format->partition},
      {"print.headers", &format->headers},     {"print.value", &format->value}};
  const std::map<std::string, std::string*> texts = {
      {"key.separator", &format->key_separator},
      {"line.separator", &format->line_separator},
      {"headers.separator", &format->headers_separator},
      {"null.literal", &format->null_literal}};
  if (key == "key.deserializer" || key == "value.deserializer") {
    Serialised* const kind = key[0] == 'k' ? &format->key_is : &format->value_is;
    Q_ASSIGN_OR_RETURN(*kind, DeserialiserOf(text, value));
  } else if (key == "headers.deserializer") {
    Q_ASSIGN_OR_RETURN(format->headers_are, DeserialiserOf(text, value));
  } else if (key == "print.epoch" || key == "print.delivery") {
    Q_ASSIGN_OR_RETURN(const bool wanted, ParseTruth(text, value));
    if (wanted)
      return absl::InvalidArgumentError(key +
                                        " is not supported; use Apache Kafka's console consumer");
  } else if (const auto flag = flags.find(key); flag != flags.end()) {
    Q_ASSIGN_OR_RETURN(*flag->second, ParseTruth(text, value));
  } else if (const auto it = texts.find(key); it != texts.end()) {
    *it->second = value;
  } else {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s: print.{timestamp,key,offset,partition,headers,value}, key.separator, line.separator, "
        "headers.separator, null.literal, key.deserializer or value.deserializer expected",
        text));
  }
  return absl::OkStatus();
}

std::string FormatRecord(const ConsumedRecord& record, const RecordFormat& format) {
  if (format.nothing) return "";
  std::vector<std::string> parts;
  if (format.timestamp) {
    parts.push_back(absl::StrFormat("%s:%d", record.append_time ? "LogAppendTime" : "CreateTime",
                                    record.timestamp_ms));
  }
  if (format.partition) parts.push_back(absl::StrFormat("Partition:%d", record.partition));
  if (format.offset) parts.push_back(absl::StrFormat("Offset:%d", record.offset));
  if (format.headers) {
    std::string headers;
    for (const ClientHeader& header : record.headers) {
      headers += (headers.empty() ? "" : format.headers_separator) + header.name + ":" +
                 (header.value ? TextOf(*header.value, format.headers_are) : format.null_literal);
    }
    parts.push_back(record.headers.empty() ? "NO_HEADERS" : headers);
  }
  const auto text = [&format](std::optional<std::string_view> bytes, Serialised kind) {
    return bytes ? TextOf(*bytes, kind) : format.null_literal;
  };
  if (format.key) parts.push_back(text(record.key, format.key_is));
  if (format.value) parts.push_back(text(record.value, format.value_is));
  return absl::StrJoin(parts, format.key_separator) + format.line_separator;
}

std::string JsonRecord(const ConsumedRecord& record) {
  json headers = json::array();
  for (const ClientHeader& header : record.headers) {
    json& entry = headers.emplace_back(json::object());
    AddBytes("name", header.name, &entry);
    AddBytes("value", header.value, &entry);
  }
  json out = {{"topic", std::string(record.topic)},
              {"partition", record.partition},
              {"offset", record.offset},
              {"timestamp_ms", record.timestamp_ms},
              {"headers", headers}};
  AddBytes("key", record.key, &out);
  AddBytes("value", record.value, &out);
  return out.dump(-1, ' ', false, json::error_handler_t::replace) + "\n";
}

}  // namespace quorate
