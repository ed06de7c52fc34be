// registry/formats/protobuf/wire_message.h
//
// Reads and writes one level of a message in Protobuf's wire format.
//
// DynamicMessage is not used for records. It allocates every field of every message, so two bytes
// of a record can cost 100 KB, and it recurses once for each type that a message can reach.
//
// Pure.
// Source: https://protobuf.dev/programming-guides/encoding/
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate::protobuf_format {

namespace pb = ::google::protobuf;

// One value of a field. The default is the zero value of every type.
struct WireValue {
  // An integer, enum or bool, sign-extended and without zigzag, or the bits of a float or double.
  uint64_t number = 0;
  // A string, bytes, or the body of a message. It points into the caller's buffer.
  std::string_view bytes = {};
};

// A field that is present.
struct WireField {
  const pb::FieldDescriptor* descriptor = nullptr;
  // Never empty. A singular scalar has one value, and a singular message has parts to be merged.
  std::vector<WireValue> values;
};

// The fields and extensions that a message has.
struct WireMessage {
  // By number. Fields without presence are left out if they are zero.
  std::map<int, WireField> fields;
  bool has_unknown_fields = false;
};

// Reads the concatenation of `parts`. The last value of a singular scalar or of a oneof counts.
// ERRORS: INVALID_ARGUMENT.
absl::StatusOr<WireMessage> ReadWireMessage(const pb::Descriptor& type,
                                            std::span<const WireValue> parts);

// Returns the values of the field `number`, or one zero value if it is absent.
std::span<const WireValue> ValuesOrZero(const WireMessage& message, int number);

// Returns a number or bool as both JSON and .proto text spell it, or "inf", "-inf" or "nan".
// REQUIRES: `field` is not a string, bytes or a message.
std::string NumberText(const pb::FieldDescriptor& field, const WireValue& value);

// Appends the tag and the value.
void AppendField(const pb::FieldDescriptor& field, const WireValue& value, std::string* out);
// REQUIRES: `field` is packable.
void AppendPackedField(const pb::FieldDescriptor& field, std::span<const WireValue> values,
                       std::string* out);

// Removes a varint from the front of `*bytes`.
std::optional<uint64_t> TakeVarint(std::string_view* bytes);
void AppendVarint(uint64_t value, std::string* out);

// Returns INVALID_ARGUMENT with "the field 'NAME' " and `problem`.
absl::Status FieldError(const pb::FieldDescriptor& field, std::string_view problem);

}  // namespace quorate::protobuf_format
