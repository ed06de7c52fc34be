// registry/formats/avro/avro_schema.h
//
// The Schema of the type AVRO. The headers beside this one describe its parts:
//
//   text --parser.h--> TypeGraph --printer.h-----> Canonical, Normalized
//                                --resolution.h--> CheckReads
//                                --encoder.h-----> Encode
//                                --decoder.h-----> Decode
//
// Pure. Source: Avro 1.12 specification.
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "registry/formats/schema.h"

namespace quorate {

// ERRORS: as ParseSchema.
absl::StatusOr<std::unique_ptr<const Schema>> ParseAvroSchema(const SchemaSource& source);

}  // namespace quorate
