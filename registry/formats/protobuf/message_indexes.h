// registry/formats/protobuf/message_indexes.h
//
// The indexes by which a record names its message within the schema's file: their count, the index
// of a top-level message, and those of nested ones. All are zigzag varints. A count of 0 stands for
// the file's first message.
//
//   00          the first message
//   04 02 00    [1, 0]: the first type nested in the second message
//
// Pure.
// Source: "Wire format" in the documentation of Confluent's Schema Registry.
#pragma once

#include <google/protobuf/descriptor.h>

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace quorate::protobuf_format {

std::string MessageIndexesOf(const google::protobuf::Descriptor& message);

// Removes the indexes from the front of `*payload`, and returns their message.
// ERRORS: INVALID_ARGUMENT, which leaves `*payload` unchanged.
absl::StatusOr<const google::protobuf::Descriptor*> TakeMessageIndexes(
    const google::protobuf::FileDescriptor& file, std::string_view* payload);

}  // namespace quorate::protobuf_format
