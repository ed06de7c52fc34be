// registry/formats/protobuf/protobuf_schema.h
//
// The Protobuf format of the schema registry, for proto2 and proto3.
//
//   text or base64 -> ParseFile -> SurveyFile -> LinkFile -> PrintFile -> canonical text
//                         ^                                                    |
//                         +------------- until the text is unchanged ----------+
//
// Invariant: a Schema is always linked from its canonical text. It therefore behaves the same when
// it is registered and when it is loaded again, and a text that would not load is never stored.
//
// Thread-safe.
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "registry/formats/schema.h"

namespace quorate {

// See ParseSchema. Encode takes a message's name with or without its package.
absl::StatusOr<std::unique_ptr<const Schema>> ParseProtobufSchema(const SchemaSource& source);

}  // namespace quorate
