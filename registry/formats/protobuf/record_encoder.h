// registry/formats/protobuf/record_encoder.h
//
// Converts a message from proto3 JSON to the wire format. It accepts all that record_decoder.h
// prints, and also the JSON names of fields. A field's own name wins over another's JSON name. A
// key that names no field, or several, is an error.
//
// Pure.
// Source: https://protobuf.dev/programming-guides/json/
#pragma once

#include <google/protobuf/descriptor.h>

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace quorate::protobuf_format {

// ENSURES: the fields are written in the order of their numbers.
// ERRORS: INVALID_ARGUMENT, which names the field.
absl::StatusOr<std::string> EncodeRecord(const google::protobuf::Descriptor& type,
                                         std::string_view json);

}  // namespace quorate::protobuf_format
