// metadata/schema_registry.h
//
// What the metadata says about the schema registry: whether it owns the topic _schemas, and which
// schema IDs it may give out. The topic is not an internal one, because an external registry may
// own it.
//
// The topic alone cannot tell which IDs are free once it has lost records, so its leader reserves
// them here in blocks. After a loss, the controller skips what may have been used.
//
// Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

inline constexpr std::string_view kSchemasTopic = "_schemas";
// Of the only entry of the kind SchemaRegistryRecord.
inline constexpr std::string_view kSchemaRegistryKey = "current";
// Ends the rejection of a change that the registry could not bear.
inline constexpr char kSchemasAreOwned[] =
    "Quorate's schema registry owns the topic _schemas; `quorate schema release` gives it back";

// An empty record if the metadata has none.
pb::SchemaRegistryRecord SchemaRegistryOf(const MetadataImage& image);

// True if `topic` is _schemas, and only the brokers may write to it.
bool IsOwnedByRegistry(const MetadataImage& image, std::string_view topic);

// The only partition of _schemas; null if the topic does not exist.
const PartitionState* SchemasPartition(const MetadataImage& image);

// The reserved IDs [begin, end). Those that are also above all IDs in the topic were never used.
struct SchemaIdRange {
  int64_t begin = 0;
  int64_t end = 0;
  bool operator==(const SchemaIdRange&) const = default;
};
// Empty after a restore, a rescue or an unclean election, until the leader reserves IDs again.
SchemaIdRange ReservedSchemaIds(const MetadataImage& image);

}  // namespace quorate
