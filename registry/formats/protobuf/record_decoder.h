// registry/formats/protobuf/record_decoder.h
//
// Converts a message from the wire format to proto3 JSON.
//
// Fields have the names and the order of the .proto file. Those without presence are printed even
// if they are zero or empty, because the wire format cannot tell that from absence. Unknown fields
// are left out. An Any of an unknown type has its bytes in "value", in base64.
//
// Pure.
// Source: https://protobuf.dev/programming-guides/json/
#pragma once

#include <google/protobuf/descriptor.h>

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace quorate::protobuf_format {

// ERRORS: INVALID_ARGUMENT, also beyond kMaxSchemaNesting messages or kMaxDecodedBytes.
absl::StatusOr<std::string> DecodeRecord(const google::protobuf::Descriptor& type,
                                         std::string_view bytes);

}  // namespace quorate::protobuf_format
