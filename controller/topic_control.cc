#include "controller/topic_control.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/metadata_topic.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "controller/deleted_topics_control.h"
#include "controller/level_gate.h"
#include "controller/placement.h"
#include "controller/report_error.h"
#include "metadata/config/topic_config.h"
#include "metadata/deleted_topics.h"
#include "metadata/disks.h"
#include "metadata/entry_records.h"
#include "metadata/features.h"
#include "metadata/internal_topics.h"
#include "metadata/levels.h"
#include "metadata/partition_health.h"
#include "metadata/schema_registry.h"
#include "metadata/topic_name.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

constexpr int32_t kMaxReplicationFactor = 32767;

bool IsActive(const MetadataImage& image, NodeId id) {
  const BrokerImage* broker = image.FindBroker(id);
  return broker != nullptr && broker->IsActive();
}

// An assignment by hand: known brokers, none twice, one of them live.
absl::StatusOr<ReplicaList> ParseAssignment(const MetadataImage& image, const pb::IntList& list,
                                            int32_t partition) {
  const auto invalid = [&](const std::string& why) {
    return KafkaStatus(KafkaError::kInvalidReplicaAssignment,
                       absl::StrFormat("partition %d: %s", partition, why));
  };
  ReplicaList replicas;
  bool live = false;
  for (int32_t value : list.values()) {
    const NodeId id(value);
    if (Contains(replicas, id)) return invalid(absl::StrFormat("broker %d is named twice", value));
    if (image.FindBroker(id) == nullptr) {
      return invalid(absl::StrFormat("broker %d is not registered", value));
    }
    live |= IsActive(image, id);
    replicas.push_back(id);
  }
  if (replicas.empty()) return invalid("no replicas are assigned");
  if (!live) return invalid("none of its replicas is live");
  return replicas;
}

absl::Status CheckConfigs(const pb::CreateTopicsRequest_Topic& topic, ConfigMap* configs) {
  for (const auto& entry : topic.configs()) {
    if (!entry.has_value()) {
      return KafkaStatus(KafkaError::kInvalidConfig, entry.name() + " has no value");
    }
    (*configs)[entry.name()] = entry.value();
  }
  absl::Status status = ValidateTopicConfigs(*configs);
  for (const auto& [name, value] : *configs) {
    if (status.ok()) status = ValidateTopicConfigOf(topic.name(), name, value);
  }
  if (!status.ok()) {
    return KafkaStatus(KafkaError::kInvalidConfig, std::string(status.message()));
  }
  for (auto& [name, value] : *configs) {
    value = CanonicalTopicConfig(*FindTopicConfigKey(name), value);
  }
  return absl::OkStatus();
}

template <typename Request>
std::map<std::string, int> CountNames(const Request& request) {
  std::map<std::string, int> counts;
  for (const auto& topic : request.topics()) ++counts[topic.name()];
  return counts;
}

absl::Status TooManyPartitions(int32_t limit) {
  return KafkaStatus(KafkaError::kPolicyViolation,
                     absl::StrFormat("one request may create at most %d partitions; ask for fewer "
                                     "at once",
                                     limit));
}

absl::Status TwiceInRequest() {
  return KafkaStatus(KafkaError::kInvalidRequest, "the request names this topic twice");
}

}  // namespace

absl::Status ValidateTopicName(std::string_view name) {
  if (std::string fault = TopicNameFault(name); !fault.empty()) {
    return KafkaStatus(KafkaError::kInvalidTopicException, std::move(fault));
  }
  if (name == kMetadataTopic) {
    return KafkaStatus(KafkaError::kInvalidRequest,
                       absl::StrFormat("'%s' is the cluster's metadata log; no topic can have its "
                                       "name",
                                       name));
  }
  return absl::OkStatus();
}

// Topics whose names differ in '.' and '_' only would share metric names. Serves one request, which
// may ask for thousands of them.
class TopicControl::Collisions {
 public:
  // A topic of `image` whose name differs from `name` in that way only, or "". The image may have
  // got more topics since the last call, by Add.
  std::string Find(const MetadataImage& image, std::string_view name) {
    std::vector<size_t> places;
    for (size_t i = 0; i < name.size(); ++i) {
      if (name[i] == '.' || name[i] == '_') places.push_back(i);
    }
    if (places.size() > kPlacesToTry) return FindByNormalName(image, name);
    std::string other(name);
    for (size_t bits = 0; bits < (size_t{1} << places.size()); ++bits) {
      for (size_t i = 0; i < places.size(); ++i) other[places[i]] = (bits >> i) & 1 ? '.' : '_';
      if (other != name && image.topic_ids().contains(other)) return other;
    }
    return "";
  }

  void Add(const std::string& name) {
    if (!by_normal_name_.empty()) by_normal_name_.emplace(Normal(name), name);
  }

 private:
  static constexpr size_t kPlacesToTry = 6;

  static std::string Normal(std::string name) {
    std::replace(name.begin(), name.end(), '.', '_');
    return name;
  }

  std::string FindByNormalName(const MetadataImage& image, std::string_view name) {
    if (by_normal_name_.empty()) {
      for (const auto& [other, id] : image.topic_ids())
        by_normal_name_.emplace(Normal(other), other);
    }
    const auto found = by_normal_name_.find(Normal(std::string(name)));
    return found == by_normal_name_.end() ? "" : found->second;
  }

  std::map<std::string, std::string> by_normal_name_;  // empty until it is needed
};

int64_t TopicControl::AskedPartitions(const pb::CreateTopicsRequest_Topic& topic) const {
  if (topic.assignments_size() > 0) return topic.assignments_size();
  const int32_t count = topic.partitions() == -1 ? config_.default_partitions : topic.partitions();
  return count > config_.max_partitions_per_topic ? 0 : count;  // refused for another reason
}

void TopicControl::Create(const pb::CreateTopicsRequest& request, ChangeSet* changes,
                          pb::CreateTopicsResponse* response, MutationBudget budget) {
  const std::map<std::string, int> counts = CountNames(request);
  const bool too_many = request.topics_size() > config_.max_partitions_per_request;
  const int64_t before = changes->image().partition_count();
  directories_.emplace(&lookup_, &reports_);
  last_epochs_ = LastEpochsOfDeleted(changes->image());
  Collisions collisions;
  for (const auto& topic : request.topics()) {
    auto* out = response->add_topics();
    out->set_name(topic.name());
    if (counts.at(topic.name()) > 1) {
      ReportError(TwiceInRequest(), out);
      continue;
    }
    const ChangeSet::Mark mark = changes->Here();
    // Before any of it is made: a request may name a million.
    const int64_t made = changes->image().partition_count() - before;
    absl::Status status =
        too_many || made + AskedPartitions(topic) > config_.max_partitions_per_request
            ? TooManyPartitions(config_.max_partitions_per_request)
            : CreateOne(topic, &collisions, changes, out);
    if (status.ok()) status = EndTopic(topic.name(), mark, &budget, changes);
    if (status.ok()) collisions.Add(topic.name());
    if (!status.ok()) out->clear_topic_id();
    ReportError(status, out);
  }
  response->set_throttle_time_ms(budget.throttle_time_ms());
}

absl::Status TopicControl::CreateOne(const pb::CreateTopicsRequest_Topic& topic,
                                     Collisions* collisions, ChangeSet* changes,
                                     pb::CreateTopicsResponse_Topic* out) {
  const MetadataImage& image = changes->image();
  const bool believed = (MUTANT("accept-metadata-logs-name") && topic.name() == kMetadataTopic) ||
                        (MUTANT("accept-long-names") && topic.name().size() > 249);
  if (!believed) Q_RETURN_IF_ERROR(ValidateTopicName(topic.name()));
  if (image.FindTopicByName(topic.name()) != nullptr) {
    return KafkaStatus(KafkaError::kTopicAlreadyExists,
                       "Topic '" + topic.name() + "' already exists.");
  }
  if (const std::string other = collisions->Find(image, topic.name()); !other.empty()) {
    return KafkaStatus(KafkaError::kInvalidTopicException,
                       "Topic '" + topic.name() + "' collides with existing topic: " + other);
  }
  ConfigMap configs;
  Q_RETURN_IF_ERROR(CheckConfigs(topic, &configs));
  for (const auto& [name, value] : configs) Q_RETURN_IF_ERROR(CheckConfigIsKnown(name, image));
  std::vector<ReplicaList> partitions;
  if (topic.assignments_size() > 0) {
    Q_ASSIGN_OR_RETURN(partitions, Assigned(image, topic));
    for (const ReplicaList& replicas : partitions)
      Q_RETURN_IF_ERROR(directories_->CheckNotAllOutdated(image, replicas));
  } else {
    const int32_t count =
        topic.partitions() == -1 ? config_.default_partitions : topic.partitions();
    const int32_t factor = topic.replication_factor() == -1 ? config_.default_replication_factor
                                                            : topic.replication_factor();
    Q_ASSIGN_OR_RETURN(partitions, Placed(image, count, factor));
  }
  if (topic.name() == kTransactionTopic) {
    Q_RETURN_IF_ERROR(changes->RequireLevel(kTransactionsLevel, quorum_.Status()));
  }
  Uuid id = Uuid::Generate(random_);
  while (image.FindTopic(id) != nullptr) id = Uuid::Generate(random_);
  changes->Add(RecordOf(TopicImage{.id = id, .name = topic.name(), .partitions = {}}));
  for (const auto& [name, value] : configs) {
    changes->Add(RecordOf(ConfigResource{ConfigResourceType::kTopic, topic.name()}, name, value));
    auto* shown = out->add_configs();
    shown->set_name(name);
    shown->set_value(value);
  }
  AddPartitionRecords(id, 0, partitions, changes);
  out->set_topic_id(id.ToBytes());
  out->set_partitions(static_cast<int32_t>(partitions.size()));
  out->set_replication_factor(static_cast<int32_t>(partitions.front().size()));
  return absl::OkStatus();
}

absl::StatusOr<std::vector<ReplicaList>> TopicControl::Assigned(
    const MetadataImage& image, const pb::CreateTopicsRequest_Topic& topic) const {
  if (topic.replication_factor() != -1) {
    return KafkaStatus(KafkaError::kInvalidRequest,
                       "a replication factor and an assignment exclude each other");
  }
  if (topic.partitions() != -1 && topic.partitions() != topic.assignments_size()) {
    return KafkaStatus(KafkaError::kInvalidRequest,
                       absl::StrFormat("%d partitions are asked for, %d are assigned",
                                       topic.partitions(), topic.assignments_size()));
  }
  if (topic.assignments_size() > config_.max_partitions_per_topic) {
    return KafkaStatus(
        KafkaError::kInvalidPartitions,
        absl::StrFormat("a topic has at most %d partitions", config_.max_partitions_per_topic));
  }
  std::vector<ReplicaList> out;
  for (int i = 0; i < topic.assignments_size(); ++i) {
    Q_ASSIGN_OR_RETURN(ReplicaList replicas, ParseAssignment(image, topic.assignments(i), i));
    if (!out.empty() && replicas.size() != out[0].size()) {
      return KafkaStatus(KafkaError::kInvalidReplicaAssignment,
                         absl::StrFormat("partition %d has %d replicas, partition 0 has %d", i,
                                         replicas.size(), out[0].size()));
    }
    out.push_back(std::move(replicas));
  }
  return out;
}

absl::StatusOr<std::vector<ReplicaList>> TopicControl::Placed(const MetadataImage& image,
                                                              int32_t partitions,
                                                              int32_t replication_factor) {
  if (partitions < 1) {
    return KafkaStatus(KafkaError::kInvalidPartitions,
                       "Number of partitions must be larger than 0.");
  }
  if (partitions > config_.max_partitions_per_topic) {
    return KafkaStatus(KafkaError::kInvalidPartitions,
                       absl::StrFormat("%d partitions are more than the %d a topic may have",
                                       partitions, config_.max_partitions_per_topic));
  }
  if (replication_factor < 1 || replication_factor > kMaxReplicationFactor) {
    return KafkaStatus(KafkaError::kInvalidReplicationFactor,
                       "Replication factor must be larger than 0 and at most 32767.");
  }
  std::vector<PlacementBroker> brokers;
  for (const auto& [id, broker] : image.brokers()) {
    if (TakesReplicas(image, id)) brokers.push_back({id, broker.rack, broker.IsActive()});
  }
  // Like those that are down, brokers on outdated disks get replicas only if too few others are
  // left.
  const auto is_sound = [&, this](const PlacementBroker& broker) {
    return broker.is_up && !directories_->HasOnlyOutdated(image, broker.id);
  };
  if (std::ranges::any_of(brokers, is_sound)) {
    for (PlacementBroker& broker : brokers) broker.is_up = is_sound(broker);
  }
  const size_t closed = image.brokers().size() - brokers.size();
  auto placed = PlaceReplicas(std::move(brokers), partitions, replication_factor, random_.Next());
  if (placed.ok()) {
    for (const ReplicaList& replicas : *placed) {
      const absl::Status sound = directories_->CheckNotAllOutdated(image, replicas);
      // The client has assigned nothing, so this is a lack of brokers.
      if (!sound.ok())
        return KafkaStatus(KafkaError::kInvalidReplicationFactor, std::string(sound.message()));
    }
    return placed;
  }
  std::string why(placed.status().message());
  if (closed > 0) {
    absl::StrAppendFormat(&why, " (%s drained or cordoned)", Counted(closed, "other broker"));
  }
  return KafkaStatus(KafkaError::kInvalidReplicationFactor, why);
}

void TopicControl::AddPartitionRecords(const Uuid& topic_id, int32_t first,
                                       const std::vector<ReplicaList>& partitions,
                                       ChangeSet* changes) {
  const std::string name = changes->image().FindTopic(topic_id)->name;
  const int32_t min_isr = MinInsyncReplicas(changes->image(), name, config_.static_broker);
  const auto earlier = last_epochs_.find(name);
  // Records that a rescue has lost may have added the same partitions, whose logs still exist.
  LeaderEpoch epoch(RescuesBefore(changes->next_index()) * kEpochsSkippedByRescue);
  if (epoch > LeaderEpoch(0)) {  // The other partitions tell which epochs this rescue has drawn.
    for (const auto& [index, state] : changes->image().FindTopic(topic_id)->partitions) {
      epoch = std::max(epoch, state.leader_epoch);
    }
  }
  if (earlier != last_epochs_.end()) epoch = std::max(epoch, LeaderEpoch(earlier->second + 1));
  for (size_t i = 0; i < partitions.size(); ++i) {
    pb::MetadataRecord record;
    auto* out = record.mutable_partition();
    out->set_topic_id(topic_id.ToBytes());
    out->set_partition(first + static_cast<int32_t>(i));
    int32_t leader = kNoNode.value();
    for (NodeId id : partitions[i]) {
      out->add_replicas(id.value());
      if (!IsActive(changes->image(), id)) continue;
      out->add_isr(id.value());
      if (leader == kNoNode.value()) leader = id.value();
    }
    if (out->isr_size() < min_isr && KnowsCandidates(changes->image())) {
      // Nothing can be committed without the others, so they are candidates (candidates.h).
      for (const NodeId id : partitions[i]) {
        if (!IsActive(changes->image(), id)) out->mutable_recovery()->add_unverified(id.value());
      }
    }
    out->set_leader(leader);
    out->set_leader_epoch(epoch.value());
    for (const Uuid& directory : directories_->For(changes->image(), partitions[i])) {
      out->add_directories(directory.ToBytes());
    }
    changes->Add(record);
  }
}

absl::Status TopicControl::EndTopic(std::string_view topic, const ChangeSet::Mark& before,
                                    MutationBudget* budget, ChangeSet* changes) const {
  changes->AllowLargeUnits();
  if (changes->open_unit_bytes() > max_unit_bytes_) {
    const size_t bytes = changes->open_unit_bytes();
    changes->RollBack(before);
    return KafkaStatus(KafkaError::kPolicyViolation,
                       absl::StrFormat("its records take %d bytes, more than the %d of one batch; "
                                       "ask for fewer partitions at once",
                                       bytes, max_unit_bytes_));
  }
  absl::Status charged =
      budget->Charge(topic, changes->image().partition_count() - before.image.partition_count());
  charged.ok() ? changes->EndUnit() : changes->RollBack(before);
  return charged;
}

void TopicControl::Delete(const pb::DeleteTopicsRequest& request, ChangeSet* changes,
                          pb::DeleteTopicsResponse* response, MutationBudget budget) {
  for (const auto& topic : request.topics()) {
    auto* out = response->add_topics();
    out->set_name(topic.name());
    out->set_topic_id(topic.topic_id());
    const bool by_id = !topic.topic_id().empty();
    const TopicImage* found = nullptr;
    if (!by_id) {
      found = changes->image().FindTopicByName(topic.name());
    } else if (topic.topic_id().size() == 16) {
      found = changes->image().FindTopic(Uuid::FromBytes(topic.topic_id()));
    }
    if (!config_.delete_topic_enable) {
      ReportError(KafkaStatus(KafkaError::kTopicDeletionDisabled), out);
    } else if (found == nullptr) {
      ReportError(
          KafkaStatus(by_id ? KafkaError::kUnknownTopicId : KafkaError::kUnknownTopicOrPartition),
          out);
    } else if (IsOwnedByRegistry(changes->image(), found->name)) {
      ReportError(KafkaStatus(KafkaError::kPolicyViolation, kSchemasAreOwned), out);
    } else if (found->name == kShareStateTopic &&
               FinalizedLevel(changes->image(), kShareFeature) > 0) {
      ReportError(KafkaStatus(KafkaError::kPolicyViolation,
                              "without this topic all share groups would skip or repeat records; "
                              "disable the feature share.version first"),
                  out);
    } else if (const absl::Status charged =
                   budget.Charge(found->name, static_cast<int64_t>(found->partitions.size()));
               !charged.ok()) {
      ReportError(charged, out);
    } else {
      out->set_name(found->name);
      out->set_topic_id(found->id.ToBytes());
      pb::MetadataRecord record;
      record.mutable_remove_topic()->set_topic_id(found->id.ToBytes());
      if (!request.now()) out->set_kept_until_ms(deleted_.Keep(TopicImage(*found), changes));
      changes->Add(record);
      changes->EndUnit();
    }
  }
  response->set_throttle_time_ms(budget.throttle_time_ms());
}

void TopicControl::AddPartitions(const pb::CreatePartitionsRequest& request, ChangeSet* changes,
                                 pb::CreatePartitionsResponse* response, MutationBudget budget) {
  const std::map<std::string, int> counts = CountNames(request);
  const int64_t before = changes->image().partition_count();
  directories_.emplace(&lookup_, &reports_);
  last_epochs_ = LastEpochsOfDeleted(changes->image());
  for (const auto& topic : request.topics()) {
    auto* out = response->add_topics();
    out->set_name(topic.name());
    const ChangeSet::Mark mark = changes->Here();
    const int64_t made = changes->image().partition_count() - before;
    const int64_t left = config_.max_partitions_per_request - made;
    absl::Status status =
        counts.at(topic.name()) > 1 ? TwiceInRequest() : AddTo(topic, left, changes);
    if (status.ok()) status = EndTopic(topic.name(), mark, &budget, changes);
    ReportError(status, out);
  }
  response->set_throttle_time_ms(budget.throttle_time_ms());
}

absl::Status TopicControl::AddTo(const pb::CreatePartitionsRequest_Topic& topic, int64_t left,
                                 ChangeSet* changes) {
  const MetadataImage& image = changes->image();
  const TopicImage* found = image.FindTopicByName(topic.name());
  if (found == nullptr) return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
  Q_RETURN_IF_ERROR(ValidateTopicName(topic.name()));
  if (IsOwnedByRegistry(image, topic.name()))
    return KafkaStatus(KafkaError::kPolicyViolation, kSchemasAreOwned);
  const int32_t now = static_cast<int32_t>(found->partitions.size());
  if (topic.count() <= now) {
    return KafkaStatus(
        KafkaError::kInvalidPartitions,
        topic.count() == now
            ? absl::StrFormat("Topic already has %d partition(s).", now)
            : absl::StrFormat("The topic %s currently has %d partition(s); %d would not be an "
                              "increase.",
                              topic.name(), now, topic.count()));
  }
  if (topic.count() > config_.max_partitions_per_topic) {
    return KafkaStatus(
        KafkaError::kInvalidPartitions,
        absl::StrFormat("a topic has at most %d partitions", config_.max_partitions_per_topic));
  }
  if (topic.count() - now > left) return TooManyPartitions(config_.max_partitions_per_request);
  const size_t factor =
      now == 0 ? 1 : found->FindPartition(PartitionIndex(0))->replication_factor();
  const int32_t added = topic.count() - now;
  std::vector<ReplicaList> partitions;
  if (topic.assignments_size() == 0) {
    Q_ASSIGN_OR_RETURN(partitions, Placed(image, added, static_cast<int32_t>(factor)));
  } else if (topic.assignments_size() != added) {
    return KafkaStatus(KafkaError::kInvalidReplicaAssignment,
                       absl::StrFormat("%d partitions are added, %d are assigned", added,
                                       topic.assignments_size()));
  }
  for (int i = 0; i < topic.assignments_size(); ++i) {
    Q_ASSIGN_OR_RETURN(ReplicaList replicas, ParseAssignment(image, topic.assignments(i), now + i));
    if (replicas.size() != factor) {
      return KafkaStatus(KafkaError::kInvalidReplicaAssignment,
                         absl::StrFormat("partition %d has %d replicas, the topic has %d", now + i,
                                         replicas.size(), factor));
    }
    Q_RETURN_IF_ERROR(directories_->CheckNotAllOutdated(image, replicas));
    partitions.push_back(std::move(replicas));
  }
  AddPartitionRecords(found->id, now, partitions, changes);
  return absl::OkStatus();
}

}  // namespace quorate
