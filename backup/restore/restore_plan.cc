#include "backup/restore/restore_plan.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "backup/restore/differences.h"
#include "base/byte_order.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "metadata/cluster_time.h"
#include "metadata/internal_topics.h"
#include "metadata/kinds.h"
#include "metadata/schema_registry.h"
#include "metadata/users.h"
#include "security/keys/sealing.h"

namespace quorate {
namespace {

// More than the old cluster is likely to have used since.
constexpr int32_t kEpochsSkippedByRestore = 10'000;
constexpr int64_t kProducerIdsSkippedByRestore = 1'000'000'000'000;

absl::Status CheckSource(const pb::BackupManifest& manifest, const MetadataImage& image,
                         const RestoreSpec& spec) {
  const bool all_fit = std::ranges::all_of(manifest.partitions(), [&image](const auto& partition) {
    const TopicImage* const topic = image.FindTopicByName(partition.topic());
    if (topic == nullptr || topic->id.ToBytes() != partition.topic_id()) return false;
    const PartitionState* const state = topic->FindPartition(PartitionIndex(partition.partition()));
    return state != nullptr && state->leader_epoch.value() < INT32_MAX / 2;
  });
  if (!all_fit || manifest.partitions_size() != image.partition_count() ||
      image.next_producer_id().value() > INT64_MAX / 2)
    return absl::DataLossError("the manifest does not fit the backup's metadata");
  for (const std::string& topic : spec.topics) {
    if (image.FindTopicByName(topic) == nullptr)
      return absl::NotFoundError("--topic: the source has no topic '" + Printable(topic) + "'");
  }
  return absl::OkStatus();
}

using Placements = std::map<std::string, std::vector<ReplicaList>>;  // by topic id

absl::StatusOr<Placements> PlaceTopics(const MetadataImage& old, const RestoreSpec& spec,
                                       std::vector<std::string>* notices) {
  Placements placements;
  uint64_t start = 0;
  int capped = 0;
  for (const auto& [id, topic] : old.topics()) {
    size_t widest = 1;
    for (const auto& [index, state] : topic.partitions)
      widest = std::max(widest, state.Target().size());
    capped += widest > spec.brokers.size() ? 1 : 0;
    std::vector<ReplicaList>& placed = placements[id.ToBytes()];
    Q_ASSIGN_OR_RETURN(
        placed, PlaceReplicas(spec.brokers, static_cast<int32_t>(topic.partitions.size()),
                              static_cast<int32_t>(std::min(widest, spec.brokers.size())), start));
    for (const auto& [index, state] : topic.partitions) {
      ReplicaList& replicas = placed[static_cast<size_t>(index.value())];
      replicas.resize(std::clamp<size_t>(state.Target().size(), 1, replicas.size()));
    }
    start += topic.partitions.size();
  }
  if (capped > 0)
    notices->push_back(
        absl::StrFormat("the replication factor of %s is lowered to %d, the number of brokers",
                        Counted(capped, "topic"), spec.brokers.size()));
  return placements;
}

pb::PartitionRecord RestoredPartition(const pb::PartitionRecord& old,
                                      const Placements& placements) {
  pb::PartitionRecord partition;
  partition.set_topic_id(old.topic_id());
  partition.set_partition(old.partition());
  for (const NodeId broker : placements.at(old.topic_id())[static_cast<size_t>(old.partition())])
    partition.add_replicas(broker.value());
  partition.set_leader(kNoNode.value());
  partition.set_leader_epoch(old.leader_epoch() + kEpochsSkippedByRestore);
  partition.set_partition_epoch(partition.leader_epoch());
  *partition.mutable_elr() = partition.replicas();
  return partition;
}

absl::StatusOr<pb::ImageRecords> RestoredRecords(const RestoreSource& source,
                                                 const MetadataImage& old, const RestoreSpec& spec,
                                                 std::vector<std::string>* notices) {
  Q_ASSIGN_OR_RETURN(const Placements placements, PlaceTopics(old, spec, notices));
  pb::ImageRecords records;
  pb::MetadataRecord record;
  bool lowers_min_isr = false;
  for (const std::string& bytes : source.metadata.records.records()) {
    QCHECK(record.ParseFromString(bytes));
    if (record.has_owed_marker() && !placements.contains(record.owed_marker().topic_id())) continue;
    if (record.has_schema_registry()) continue;
    if (record.has_partition())
      *record.mutable_partition() = RestoredPartition(record.partition(), placements);
    size_t min_isr = 0;
    if (record.config().name() == "min.insync.replicas" &&
        absl::SimpleAtoi(record.config().value(), &min_isr) && min_isr > spec.brokers.size()) {
      record.mutable_config()->set_value(std::to_string(spec.brokers.size()));
      lowers_min_isr = true;
    }
    records.add_records(record.SerializeAsString());
  }
  if (lowers_min_isr)
    notices->push_back(absl::StrFormat(
        "min.insync.replicas is lowered to %d, the number of brokers", spec.brokers.size()));
  ClusterEra era = ClusterEraOf(old);
  era.time = std::max(era.time, source.manifest.time_ms());
  record = RecordOf(era);
  record.mutable_cluster_time()->set_is_stopped(true);
  records.add_records(record.SerializeAsString());
  record.mutable_producer_ids()->set_next_producer_id(old.next_producer_id().value() +
                                                      kProducerIdsSkippedByRestore);
  records.add_records(record.SerializeAsString());
  pb::SchemaRegistryRecord& registry = *record.mutable_schema_registry() = SchemaRegistryOf(old);
  if (SchemasPartition(old) != nullptr || registry.ByteSizeLong() > 0) {
    registry.set_is_restored(true);
    records.add_records(record.SerializeAsString());
  }
  record.mutable_feature_level()->set_name(std::string(kMetadataLevelFeature));
  record.mutable_feature_level()->set_level(MetadataLevel());
  records.add_records(record.SerializeAsString());
  return records;
}

void NoteFewerRacks(const RestoreSource& source, const RestoreSpec& spec,
                    std::vector<std::string>* notices) {
  std::set<std::string> racks;
  for (const PlacementBroker& broker : spec.brokers) racks.insert(broker.rack);
  if (std::ssize(racks) >= std::min<int64_t>(source.metadata.racks, std::ssize(spec.brokers)))
    return;
  notices->push_back(absl::StrFormat(
      "the source's brokers were in %d racks, and the new ones are in %d; to spread the replicas, "
      "give --brokers ID:RACK,...",
      source.metadata.racks, racks.size()));
}

std::string DigestOfPlan(const pb::ImageRecords& records, const pb::BackupManifest& manifest,
                         const RestoreSpec& spec) {
  std::string inputs = records.SerializeAsString() + absl::StrJoin(spec.topics, ",");
  for (const PlacementBroker& broker : spec.brokers)
    absl::StrAppendFormat(&inputs, " %d:%s", broker.id.value(), broker.rack);
  for (const pb::BackupPartition& partition : manifest.partitions())
    absl::StrAppendFormat(&inputs, " %d-%d", partition.log_start(), partition.end());
  return Sha256Of(inputs);
}

}  // namespace

bool RestorePlan::RestoresRecordsOf(const std::string& topic) const {
  return topics.empty() || topics.contains(topic) || IsInternalTopic(topic) ||
         topic == kSchemasTopic;
}

int64_t RestorePlan::BytesOf(const pb::BackupPartition& partition) const {
  return RestoresRecordsOf(partition.topic()) ? partition.size_bytes() : 0;
}

const PartitionState& RestorePlan::StateOf(const pb::BackupPartition& partition) const {
  return *image.FindPartition(Uuid::FromBytes(partition.topic_id()),
                              PartitionIndex(partition.partition()));
}

absl::StatusOr<RestorePlan> PlanRestore(const RestoreSource& source, RestoreSpec spec,
                                        const std::vector<ScramUser>& users) {
  QCHECK(!spec.brokers.empty());
  std::ranges::sort(spec.brokers, {}, &PlacementBroker::id);
  Q_ASSIGN_OR_RETURN(const MetadataImage old, ImageOf(source.metadata.records));
  Q_RETURN_IF_ERROR(CheckSource(source.manifest, old, spec));
  RestorePlan plan{.image = {}, .topics = spec.topics, .notices = source.metadata.notices};
  NoteFewerRacks(source, spec, &plan.notices);
  for (const auto& [topic, error] : source.incomplete_topics) {
    if (plan.RestoresRecordsOf(topic)) return error;
  }
  Q_ASSIGN_OR_RETURN(pb::ImageRecords records, RestoredRecords(source, old, spec, &plan.notices));
  for (const std::string& bytes : source.metadata.credentials.records()) {
    pb::MetadataRecord record;
    QCHECK(record.ParseFromString(bytes));
    // A user who gets a new password loses the old one for all mechanisms.
    if (std::ranges::count(users, record.user_credential().user(), &ScramUser::name) == 0)
      records.add_records(bytes);
  }
  for (const ScramUser& user : users)
    records.add_records(RecordOf(user.name, user.mechanism, user.credential).SerializeAsString());
  const std::string digest = DigestOfPlan(records, source.manifest, spec);
  plan.identity = static_cast<uint64_t>(LoadBe64(digest.data())) | 1;
  for (const PlacementBroker& broker : spec.brokers) {
    pb::MetadataRecord record;
    pb::RegisterBrokerRecord& awaited = *record.mutable_register_broker();
    awaited.set_broker_id(broker.id.value());
    awaited.set_incarnation_id(digest.substr(0, 16));
    awaited.set_rack(broker.rack);
    awaited.set_fenced(true);
    records.add_records(record.SerializeAsString());
  }
  Q_ASSIGN_OR_RETURN(plan.image, ImageOf(records));
  std::ranges::move(AclDifferences(source.manifest, plan.image), std::back_inserter(plan.notices));
  std::set<std::string> without_password = source.metadata.users;
  for (const auto& [key, iterations] : CredentialsIn(plan.image)) without_password.erase(key.first);
  if (!without_password.empty())
    plan.notices.push_back("these users are not restored, and need a password: " +
                           Printable(absl::StrJoin(without_password, ", ")));
  return plan;
}

}  // namespace quorate
