// registry/formats/avro/scalar_encoder.h
//
// Converts the JSON values that contain no others into Avro's binary encoding. encoder.h lists the
// accepted forms.
//
// Pure. Source: Avro 1.12 specification, "Binary Encoding".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "registry/formats/avro/type_graph.h"
#include "registry/formats/json_text.h"

namespace quorate::avro {

enum class Notation : uint8_t {
  // A value from a user.
  kInput,
  // A default in a schema. It has no wrappers, and a logical type has the form of the underlying
  // type. As in Java, unknown fields are ignored, and a fixed is padded or cut to its size.
  kDefault,
};

void AppendLong(int64_t value, std::string* out);
// Appends the length and then the bytes.
void AppendSized(std::string_view bytes, std::string* out);

// Returns false, and leaves `out` unchanged, if `value` is not a value of `type`.
// REQUIRES: `type` is a primitive type, an enum or a fixed, whose size the caller has bounded.
bool AppendScalar(const Type& type, const JsonValue& value, Notation notation, std::string* out);

// For messages: the JSON values that `type` takes, such as "a 32-bit integer".
std::string DescribeValuesOf(const Type& type, Notation notation);

}  // namespace quorate::avro
