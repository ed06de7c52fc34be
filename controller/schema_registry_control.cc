#include "controller/schema_registry_control.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr int64_t kSchemaIdsEnd = int64_t{1} << 31;

void StoreSchemaRegistry(const pb::SchemaRegistryRecord& registry, ChangeSet* changes) {
  const pb::SchemaRegistryRecord before = SchemaRegistryOf(changes->image());
  QCHECK_GE(registry.first_id(), before.first_id());
  QCHECK_GE(registry.id_limit(), before.id_limit());
  QCHECK_LE(registry.first_id(), registry.id_limit());
  if (registry.SerializeAsString() == before.SerializeAsString()) return;
  pb::MetadataRecord record;
  *record.mutable_schema_registry() = registry;
  changes->Add(record);
}

absl::Status CreateSchemasTopic(int32_t replication_factor, TopicControl* topics,
                                ChangeSet* changes) {
  pb::CreateTopicsRequest request;
  pb::CreateTopicsRequest::Topic& topic = *request.add_topics();
  topic.set_name(std::string(kSchemasTopic));
  topic.set_partitions(1);
  topic.set_replication_factor(replication_factor);
  // A stored schema can be longer than the request that brought it.
  for (const auto& [name, value] :
       {std::pair("cleanup.policy", "compact"), std::pair("max.message.bytes", "4194304")}) {
    auto& config = *topic.add_configs();
    config.set_name(name);
    config.set_value(value);
  }
  pb::CreateTopicsResponse response;
  topics->Create(request, changes, &response, {});
  const auto& created = response.topics(0);
  if (created.error() == 0) return absl::OkStatus();
  return kafka::KafkaStatus(kafka::ErrorFromCode(static_cast<int16_t>(created.error())),
                            absl::StrFormat("cannot create the topic _schemas with %d replicas "
                                            "(offsets.topic.replication.factor): %s",
                                            replication_factor, created.error_message()));
}

absl::Status CheckSchemasTopic(const MetadataImage& image, const TopicImage& topic) {
  if (topic.partitions.size() != 1) {
    return kafka::KafkaStatus(
        kafka::KafkaError::kInvalidPartitions,
        absl::StrFormat("the topic _schemas has %d partitions, but a schema registry needs one",
                        topic.partitions.size()));
  }
  const ConfigMap* const configs = image.FindConfigs(ConfigResourceType::kTopic, topic.name);
  if (configs != nullptr && configs->contains("cleanup.policy") &&
      configs->at("cleanup.policy") == "compact")
    return absl::OkStatus();
  return kafka::KafkaStatus(kafka::KafkaError::kInvalidConfig,
                            "the topic _schemas is not compacted, so it would lose schemas; run "
                            "`quorate config set --topic _schemas cleanup.policy=compact`");
}

}  // namespace

absl::Status ClaimSchemasTopic(int32_t replication_factor, TopicControl* topics,
                               ChangeSet* changes) {
  pb::SchemaRegistryRecord registry = SchemaRegistryOf(changes->image());
  if (const TopicImage* const topic = changes->image().FindTopicByName(kSchemasTopic)) {
    Q_RETURN_IF_ERROR(CheckSchemasTopic(changes->image(), *topic));
  } else {
    Q_RETURN_IF_ERROR(CreateSchemasTopic(replication_factor, topics, changes));
  }
  // While it was released, the topic may have been replaced by one that lacks the last IDs.
  if (registry.owner() != pb::SchemaRegistryRecord::QUORATE)
    registry.set_first_id(registry.id_limit());
  registry.set_owner(pb::SchemaRegistryRecord::QUORATE);
  StoreSchemaRegistry(registry, changes);
  return absl::OkStatus();
}

void ReleaseSchemasTopic(ChangeSet* changes) {
  pb::SchemaRegistryRecord registry = SchemaRegistryOf(changes->image());
  registry.set_owner(pb::SchemaRegistryRecord::RELEASED);
  StoreSchemaRegistry(registry, changes);
}

absl::Status ReserveSchemaIds(int64_t next_id, Random* random, ChangeSet* changes) {
  const PartitionState* const partition = SchemasPartition(changes->image());
  if (partition == nullptr || !IsOwnedByRegistry(changes->image(), kSchemasTopic) || next_id < 0 ||
      next_id > kSchemaIdsEnd)
    return kafka::KafkaStatus(kafka::KafkaError::kInvalidRequest, "no schema IDs can be reserved");
  pb::SchemaRegistryRecord registry = SchemaRegistryOf(changes->image());
  const int32_t rescues = RescuesBefore(changes->next_index());
  if (registry.is_restored() || registry.rescues() != rescues) {
    const int64_t known = std::max(registry.id_limit(), next_id);
    const int64_t gap =
        kSchemaIdsSkipped + static_cast<int64_t>(random->Next() % kSchemaIdsSkipped);
    // Imported IDs may have left little room.
    registry.set_first_id(known + std::min(gap, std::max<int64_t>(kSchemaIdsEnd - known, 0) / 4));
  } else if (registry.unclean_epoch() != partition->recovery.unclean_epoch.value()) {
    registry.set_first_id(registry.id_limit());
  }
  registry.set_is_restored(false);
  registry.set_rescues(rescues);
  registry.set_unclean_epoch(partition->recovery.unclean_epoch.value());
  if (const int64_t next = std::max(registry.first_id(), next_id); next >= registry.id_limit())
    registry.set_id_limit(next + kSchemaIdBlock);
  StoreSchemaRegistry(registry, changes);
  return absl::OkStatus();
}

}  // namespace quorate
