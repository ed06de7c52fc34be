// broker/schemas/schemas_fixture.h
//
// Images with the topic _schemas, for tests.
#pragma once

#include <memory>

#include "metadata/schema_registry.h"
#include "metadata/testing/records.h"

namespace quorate {

inline pb::SchemaRegistryRecord OwnedSchemas() {
  pb::SchemaRegistryRecord registry;
  registry.set_owner(pb::SchemaRegistryRecord::QUORATE);
  return registry;
}

// The partition has leader epoch 0.
inline ImagePtr SchemasImage(const pb::SchemaRegistryRecord& registry, int leader) {
  pb::MetadataRecord record;
  *record.mutable_schema_registry() = registry;
  return std::make_shared<const MetadataImage>(testing::ImageOf(
      {testing::TopicRecord("_schemas", testing::TestUuid(1)),
       testing::PartitionRecord(testing::TestUuid(1), 0, {leader}), record.SerializeAsString()}));
}

}  // namespace quorate
