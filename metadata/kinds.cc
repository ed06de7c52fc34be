#include "metadata/kinds.h"

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "metadata/acls.h"
#include "metadata/cleanup_pause.h"
#include "metadata/cluster_time.h"
#include "metadata/features.h"
#include "metadata/owed_markers.h"
#include "metadata/quotas.h"
#include "metadata/schema_registry.h"
#include "metadata/users.h"

namespace quorate {
namespace {

using Record = pb::MetadataRecord;

constexpr Kind kKinds[] = {
    {Record::kFeatureLevel, [](const Record& record) { return record.feature_level().name(); },
     [](const Record& record) {
       return record.feature_level().level() == 0 &&
              !CanBeSwitchedOff(record.feature_level().name());
     },
     /*level=*/0},
    {Record::kDeletedTopic,
     [](const Record& record) {
       const std::string& id = record.deleted_topic().topic_id();
       return id.size() == 16 ? Uuid::FromBytes(id).ToString() : std::string();
     },
     [](const Record& record) { return record.deleted_topic().gone(); }, kDeletedTopicsLevel},
    {Record::kClusterTime, [](const Record&) { return std::string(kClusterTimeKey); },
     [](const Record&) { return false; }, kClusterTimeLevel},
    {Record::kUserCredential,
     [](const Record& record) { return KeyOfCredential(record.user_credential()); },
     [](const Record& record) { return record.user_credential().gone(); }, kUsersLevel},
    {Record::kAcl, [](const Record& record) { return KeyOfAcl(record.acl()); },
     [](const Record& record) { return record.acl().gone(); }, kUsersLevel},
    {Record::kDrain,
     [](const Record& record) { return std::to_string(record.drain().broker_id()); },
     [](const Record& record) { return record.drain().gone(); }, kMovesLevel},
    {Record::kOwedMarker, [](const Record& record) { return KeyOfMarker(record.owed_marker()); },
     [](const Record& record) { return record.owed_marker().gone(); }, kDisksLevel},
    {Record::kDisks,
     [](const Record& record) { return std::to_string(record.disks().broker_id()); },
     [](const Record& record) { return record.disks().disks().empty(); }, kDisksLevel},
    {Record::kRescue, [](const Record&) { return std::string(kLastRescueKey); },
     [](const Record&) { return false; }, kQuarantineLevel},
    {Record::kQuota, [](const Record& record) { return QuotaEntity::Of(record.quota()).Key(); },
     [](const Record& record) { return QuotaValuesOf(record.quota()) == QuotaValues(); },
     kQuotasLevel},
    {Record::kDelegationToken,
     [](const Record& record) { return record.delegation_token().token_id(); },
     [](const Record& record) { return record.delegation_token().gone(); }, kQuotasLevel},
    {Record::kSchemaRegistry, [](const Record&) { return std::string(kSchemaRegistryKey); },
     [](const Record&) { return false; }, kSchemaRegistryLevel},
    {Record::kKafkaController,
     [](const Record& record) { return std::to_string(record.kafka_controller().controller_id()); },
     [](const Record& record) { return record.kafka_controller().gone(); }, kNeverWritten},
    {Record::kKafkaVoters, [](const Record&) { return std::string("current"); },
     [](const Record&) { return false; }, kNeverWritten},
    {Record::kKafkaClientMetrics,
     [](const Record& record) {
       return record.kafka_client_metrics().subscription() + "/" +
              record.kafka_client_metrics().name();
     },
     [](const Record& record) { return record.kafka_client_metrics().gone(); }, kNeverWritten},
    // Snapshots omit the state NONE.
    {Record::kKafkaZkMigration, [](const Record&) { return std::string("current"); },
     [](const Record& record) { return record.kafka_zk_migration().state() == "NONE"; },
     kNeverWritten},
};

}  // namespace

std::string NameOfParts(std::initializer_list<std::string_view> parts) {
  std::string name;
  for (const std::string_view part : parts) {
    absl::StrAppendFormat(&name, "%s%d:%s", name.empty() ? "" : " ", part.size(), part);
  }
  return name;
}

const Kind* FindKind(Record::RecordCase record) {
  for (const Kind& kind : kKinds) {
    if (kind.record == record) return &kind;
  }
  return nullptr;
}

Record ParseEntry(const std::string& bytes) {
  Record record;
  QCHECK(record.ParseFromString(bytes));  // replay parsed it
  return record;
}

std::optional<Record> FindEntry(const MetadataImage& image, Record::RecordCase kind,
                                std::string_view key) {
  const std::string* bytes = image.entries().Find(EntryKey{kind, std::string(key)});
  if (bytes == nullptr) return std::nullopt;
  return ParseEntry(*bytes);
}

int32_t FeatureLevel(const MetadataImage& image, std::string_view feature, int32_t otherwise) {
  const std::optional<Record> record = FindEntry(image, Record::kFeatureLevel, feature);
  return record ? record->feature_level().level() : otherwise;
}

bool IsAvailable(const MetadataImage& image, const Feature& feature) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= feature.metadata_level;
}

int32_t FinalizedLevel(const MetadataImage& image, const Feature& feature) {
  return IsAvailable(image, feature) ? FeatureLevel(image, feature.name, feature.finalized)
                                     : feature.earlier;
}

std::vector<Record> EntriesOfKind(const MetadataImage& image, Record::RecordCase kind) {
  std::vector<Record> records;
  for (auto it = image.entries().LowerBound(EntryKey{kind, ""});
       it != image.entries().end() && it->first.kind == kind; ++it)
    records.push_back(ParseEntry(it->second));
  return records;
}

bool HasEntryOfKind(const MetadataImage& image, Record::RecordCase kind) {
  const auto first = image.entries().LowerBound(EntryKey{kind, ""});
  return first != image.entries().end() && first->first.kind == kind;
}

}  // namespace quorate
