// registry/formats/avro/decoder.h
//
// Converts Avro's binary encoding into plain JSON, in the forms that encoder.h lists. Decimals are
// numbers, and dates and timestamps are integers. The value of a union has a wrapper, as in
// {"long": 1}, only if it could otherwise be taken for another branch.
//
// Invariant: encoding the result gives the same value in the same branches. It gives the same bytes
// unless the producer used several blocks, padded numbers, repeated map keys or a special NaN.
//
// Pure. Source: Avro 1.12 specification, "Binary Encoding".
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "registry/formats/avro/type_graph.h"

namespace quorate::avro {

// ERRORS: INVALID_ARGUMENT, which names the field, for a payload that is truncated, corrupt or
// followed by more bytes, and for a value beyond kMaxSchemaNesting or kMaxDecodedBytes.
absl::StatusOr<std::string> DecodeValue(const Type& type, std::string_view payload);

}  // namespace quorate::avro
