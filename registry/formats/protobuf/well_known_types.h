// registry/formats/protobuf/well_known_types.h
//
// The messages of google/protobuf that have a JSON form of their own.
//
// Pure.
// Source: https://protobuf.dev/programming-guides/json/
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::protobuf_format {

enum class JsonForm : uint8_t {
  kObject,     // Every other message.
  kOnlyField,  // Struct, ListValue and the wrappers look like their only field.
  kValue,
  kAny,
  kTimestamp,
  kDuration,
  kFieldMask,
};

// A schema may declare these names itself.
// ENSURES: unless the result is kObject, the fields have the usual order, numbers and types.
JsonForm JsonFormOf(const google::protobuf::Descriptor& type);

bool IsNullValue(const google::protobuf::FieldDescriptor& field);

// Returns the type that the URL of an Any names, or null if the schema and its imports lack it.
const google::protobuf::Descriptor* TypeForUrl(const google::protobuf::Descriptor& any,
                                               std::string_view url);

// The fields of a Timestamp or a Duration.
struct SecondsAndNanos {
  int64_t seconds = 0;
  int64_t nanos = 0;
};

// Convert from and to "2026-01-31T12:00:00.250Z" and "-1.500s". They fail outside the type's range.
// REQUIRES: `form` is kTimestamp or kDuration.
std::optional<std::string> TimeText(JsonForm form, SecondsAndNanos time);
std::optional<SecondsAndNanos> ParseTimeText(JsonForm form, const std::string& text);

// Converts a field's name or a FieldMask's path: "unit_price" and "unitPrice".
std::string ToCamelCase(std::string_view name);
std::string ToSnakeCase(std::string_view name);

}  // namespace quorate::protobuf_format
