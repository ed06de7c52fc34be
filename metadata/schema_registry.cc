#include "metadata/schema_registry.h"

#include "metadata/kinds.h"

namespace quorate {

pb::SchemaRegistryRecord SchemaRegistryOf(const MetadataImage& image) {
  const auto record = FindEntry(image, pb::MetadataRecord::kSchemaRegistry, kSchemaRegistryKey);
  return record ? record->schema_registry() : pb::SchemaRegistryRecord();
}

bool IsOwnedByRegistry(const MetadataImage& image, std::string_view topic) {
  return topic == kSchemasTopic &&
         SchemaRegistryOf(image).owner() == pb::SchemaRegistryRecord::QUORATE;
}

const PartitionState* SchemasPartition(const MetadataImage& image) {
  const TopicImage* const topic = image.FindTopicByName(kSchemasTopic);
  return topic == nullptr ? nullptr : topic->FindPartition(PartitionIndex(0));
}

SchemaIdRange ReservedSchemaIds(const MetadataImage& image) {
  const pb::SchemaRegistryRecord registry = SchemaRegistryOf(image);
  const PartitionState* const partition = SchemasPartition(image);
  if (partition == nullptr || registry.is_restored() ||
      registry.rescues() != RescuesBefore(image.index()) ||
      registry.unclean_epoch() != partition->recovery.unclean_epoch.value())
    return {};
  return {registry.first_id(), registry.id_limit()};
}

}  // namespace quorate
