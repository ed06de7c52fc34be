#include "chaos/verify/probe_topics.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/configs.h"
#include "admin/records.h"
#include "admin/topics.h"
#include "base/error_reason.h"
#include "base/status_macros.h"
#include "chaos/verify/probe_record.h"
#include "proto/kafka/messages/create_partitions.h"
#include "proto/kafka/messages/describe_acls.h"
#include "storage/records/record_iterator.h"

namespace quorate::verify {
namespace {

using Configs = std::map<std::string, std::string>;
using ListedBroker = kafka::MetadataResponse::MetadataResponseBroker;

constexpr char kMinIsrKey[] = "min.insync.replicas";
constexpr size_t kUsualReplicas = 3;
constexpr size_t kTransactionPartitions = 3;
constexpr Micros kLeaderTimeout = std::chrono::seconds(30);
constexpr int kDeleteOperation = 6;  // its bit among the authorized operations

// What decides whether an acknowledged record survives, in Kafka, Quorate and Redpanda.
const std::vector<std::string>& DurabilityKeys() {
  static const auto* const kKeys =
      new std::vector<std::string>{kMinIsrKey,       "unclean.leader.election.enable",
                                   "flush.messages", "flush.ms",
                                   "flush.bytes",    "quorate.durability",
                                   "write.caching"};
  return *kKeys;
}

absl::Status About(const std::string& what, const absl::Status& status) {
  if (status.ok()) return status;
  const std::string message = what + ": " + std::string(status.message());
  const std::optional<kafka::KafkaError> error = kafka::CarriedError(status);
  return error.has_value() ? kafka::KafkaStatus(*error, message) : Reworded(status, message);
}

// The replication factor and the configs of the new topics.
struct TopicShape {
  size_t replicas = 0;
  Configs configs = {};
};

NewTopic NewTopicOf(const std::string& name, size_t partitions, const TopicShape& shape) {
  NewTopic topic;
  topic.name = name;
  topic.num_partitions = static_cast<int32_t>(partitions);
  topic.replication_factor = static_cast<int16_t>(shape.replicas);
  for (const auto& [key, value] : shape.configs) topic.configs.push_back({key, value});
  return topic;
}

absl::StatusOr<TopicShape> ShapeLike(BrokerChannel& cluster, const std::string& model) {
  Q_ASSIGN_OR_RETURN(const TopicMetadata topic, MetadataOfTopic(cluster, model));
  // A partition has more replicas while it is reassigned.
  TopicShape shape{INT16_MAX};
  for (const auto& partition : topic.partitions)
    shape.replicas = std::min(shape.replicas, partition.replica_nodes.size());
  Q_ASSIGN_OR_RETURN(const auto configs,
                     DescribeConfigs(cluster, kTopicResource, model, DurabilityKeys()));
  for (const DescribedConfig& config : configs) {
    // The new topics inherit the same defaults.
    if (config.config_source == kSourceTopic && config.value.has_value() &&
        std::ranges::count(DurabilityKeys(), config.name) > 0) {
      shape.configs[config.name] = *config.value;
    }
  }
  return shape;
}

// A topic that cannot spare a replica would hold up a script that checks min.insync.replicas.
TopicShape UsualShape(BrokerClients& cluster, const std::string& name) {
  TopicShape shape{std::min(cluster.brokers().size(), kUsualReplicas)};
  NewTopic by_default = NewTopicOf(name, 1, shape);
  by_default.replication_factor = -1;
  auto trial = CreateTopic(cluster, by_default, /*dry_run=*/true);
  if (trial.ok() && trial->replication_factor > 1) {
    shape.replicas = static_cast<size_t>(trial->replication_factor);
  } else if (!trial.ok()) {
    trial = CreateTopic(cluster, NewTopicOf(name, 1, shape), /*dry_run=*/true);
  }
  // Redpanda allows only odd numbers.
  if (shape.replicas == 2 &&
      kafka::CarriedError(
          CreateTopic(cluster, NewTopicOf(name, 1, shape), /*dry_run=*/true).status()) ==
          kafka::KafkaError::kInvalidReplicationFactor) {
    return {1};
  }
  const size_t highest = std::max<size_t>(shape.replicas - 1, 1);
  if (!trial.ok() || !trial->configs.has_value()) return shape;
  for (const auto& config : *trial->configs) {
    size_t value = 0;
    if (config.name == kMinIsrKey && absl::SimpleAtoi(config.value.value_or(""), &value) &&
        value > highest) {
      shape.configs[kMinIsrKey] = std::to_string(highest);
    }
  }
  return shape;
}

absl::Status Create(BrokerChannel& cluster, const std::string& name, size_t partitions,
                    const TopicShape& shape, ProbeTopics* topics) {
  // The cluster's defaults might delete records before they are read back.
  TopicShape kept = shape;
  kept.configs.insert({{"cleanup.policy", "delete"},
                       {"retention.bytes", "-1"},
                       {"retention.ms", std::to_string(7 * kDayMs)}});
  absl::Status status = CreateTopic(cluster, NewTopicOf(name, partitions, kept)).status();
  const std::optional<kafka::KafkaError> error = kafka::CarriedError(status);
  if (error == kafka::KafkaError::kPolicyViolation || error == kafka::KafkaError::kInvalidConfig)
    status = CreateTopic(cluster, NewTopicOf(name, partitions, shape)).status();
  // Without a response, it may exist.
  if (status.ok() || !kafka::CarriedError(status).has_value()) topics->created.push_back(name);
  return About("cannot create the topic " + name, status);
}

// Waits until the topic has at least `count` partitions, and each has a leader.
absl::StatusOr<kafka::MetadataResponse> AwaitLeaders(BrokerChannel& cluster,
                                                     const std::string& name, size_t count) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  request.topics.emplace().emplace_back().name = name;
  for (const MonoTime deadline = cluster.clock().Now() + kLeaderTimeout;;
       cluster.Sleep(Millis(50))) {
    Q_ASSIGN_OR_RETURN(kafka::MetadataResponse response, cluster.Send(request));
    const absl::StatusOr<TopicMetadata> topic = OnlyResult(response.topics);
    const auto error = kafka::CarriedError(topic.status());
    if (!topic.ok() && !(error.has_value() && kafka::IsRetriable(*error)))
      return About(name, topic.status());
    if (topic.ok() && topic->partitions.size() >= count &&
        std::ranges::all_of(topic->partitions,
                            [](const auto& one) { return one.leader_id >= 0; })) {
      return response;
    }
    if (cluster.clock().Now() >= deadline)
      return absl::UnavailableError("a partition of " + name + " has no leader");
  }
}

// The first partition that each broker leads, by broker.
std::map<int32_t, int32_t> LedPartitions(const kafka::MetadataResponse& metadata) {
  std::map<int32_t, int32_t> led;
  for (const auto& partition : metadata.topics.front().partitions) {
    int32_t& index = led.try_emplace(partition.leader_id, INT32_MAX).first->second;
    index = std::min(index, partition.partition_index);
  }
  return led;
}

// `leader` and the brokers after it, in as many racks as there are.
std::vector<int32_t> ReplicasLedBy(const std::vector<ListedBroker>& brokers, size_t leader,
                                   size_t count) {
  std::vector<int32_t> replicas;
  std::set<std::optional<std::string>> racks;
  for (size_t i = 0; i < 2 * brokers.size() && replicas.size() < count; ++i) {
    const ListedBroker& broker = brokers[(leader + i) % brokers.size()];
    const bool is_welcome = racks.insert(broker.rack).second || i >= brokers.size();
    if (is_welcome && std::ranges::count(replicas, broker.node_id) == 0)
      replicas.push_back(broker.node_id);
  }
  return replicas;
}

// One to which the cluster has given no replica may be cordoned, and about to be removed.
std::vector<ListedBroker> BrokersWithReplicas(const kafka::MetadataResponse& metadata) {
  std::set<int32_t> used;
  for (const auto& partition : metadata.topics.front().partitions)
    used.insert(partition.replica_nodes.begin(), partition.replica_nodes.end());
  std::vector<ListedBroker> brokers = metadata.brokers;
  std::erase_if(brokers, [&used](const ListedBroker& one) { return !used.contains(one.node_id); });
  return brokers;
}

// The cluster's own placement leaves out brokers if its racks differ in size.
absl::Status AddMissingLeaders(BrokerChannel& cluster, size_t replicas,
                               kafka::MetadataResponse* metadata) {
  const std::map<int32_t, int32_t> led = LedPartitions(*metadata);
  kafka::CreatePartitionsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = metadata->topics.front().name.value_or("");
  auto& assignments = topic.assignments.emplace();
  const std::vector<ListedBroker> brokers = BrokersWithReplicas(*metadata);
  for (size_t i = 0; i < brokers.size(); ++i) {
    if (!led.contains(brokers[i].node_id))
      assignments.push_back({ReplicasLedBy(brokers, i, replicas)});
  }
  if (assignments.empty()) return absl::OkStatus();
  const size_t count = metadata->topics.front().partitions.size() + assignments.size();
  topic.count = static_cast<int32_t>(count);
  Q_ASSIGN_OR_RETURN(const auto response, cluster.Send(request));
  // The user may lack the ACL. The brokers are then named.
  if (!CheckEach(response.results).ok()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(*metadata, AwaitLeaders(cluster, topic.name, count));
  return absl::OkStatus();
}

// Whether the partition's first record, if it has any, is from an earlier test.
absl::StatusOr<bool> IsFreeForTests(BrokerChannel& leader, const quorate::PartitionName& name) {
  constexpr int32_t kFirstBytes = 64 << 10;
  Q_ASSIGN_OR_RETURN(const int64_t start, OffsetAt(leader, name, kEarliest));
  Q_ASSIGN_OR_RETURN(const int64_t end, OffsetAt(leader, name, kLatest));
  if (start == end) return true;
  Q_ASSIGN_OR_RETURN(const FetchedPartition fetched,
                     FetchRecords(leader, name, start, kFirstBytes, /*read_committed=*/false));
  if (fetched.records.empty()) return false;
  std::string_view bytes = fetched.records.bytes().view();
  for (auto batch = RecordBatchView::Parse(bytes); batch.ok();
       batch = RecordBatchView::Parse(bytes)) {
    bytes.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    if (batch->is_control()) continue;
    Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(*batch));
    Q_ASSIGN_OR_RETURN(const std::optional<Record> first, records.Next());
    if (first.has_value()) return ParseProbeRecord(first->value.value_or("")).has_value();
  }
  return bytes.empty();
}

absl::Status CheckUnused(BrokerClients& cluster, const TopicMetadata& topic) {
  const std::string name = topic.name.value_or("");
  if (topic.is_internal) return absl::FailedPreconditionError(name + " is an internal topic");
  for (const auto& partition : topic.partitions) {
    const absl::StatusOr<bool> is_free =
        IsFreeForTests(cluster.At(partition.leader_id), {name, partition.partition_index});
    Q_RETURN_IF_ERROR(About("cannot read " + name, is_free.status()));
    if (*is_free) continue;
    return absl::FailedPreconditionError(
        name +
        " has records, and its consumers would get the test's; --topic needs an empty topic");
  }
  return absl::OkStatus();
}

std::string SettingsText(BrokerChannel& cluster, const TopicMetadata& topic) {
  std::string text =
      absl::StrFormat("replication factor %d", topic.partitions.front().replica_nodes.size());
  const auto configs =
      DescribeConfigs(cluster, kTopicResource, topic.name.value_or(""), DurabilityKeys());
  for (const DescribedConfig& one : configs.value_or(std::vector<DescribedConfig>())) {
    const bool matters =
        one.name == kMinIsrKey || one.config_source == kSourceTopic || one.value == "true";
    if (matters && std::ranges::count(DurabilityKeys(), one.name) > 0)
      absl::StrAppendFormat(&text, ", %s=%s", one.name, one.value.value_or(""));
  }
  return text;
}

bool HasAuthorizer(BrokerChannel& cluster, const std::string& topic) {
  constexpr int8_t kAny = 1;
  kafka::DescribeAclsRequest request;
  request.resource_type_filter = request.pattern_type_filter = kAny;
  request.operation = request.permission_type = kAny;
  request.resource_name_filter = topic;
  return kafka::CarriedError(cluster.Send(request).status()) !=
         kafka::KafkaError::kSecurityDisabled;
}

void ChoosePartitions(const kafka::MetadataResponse& metadata, ProbeTopics* topics) {
  const std::string name = metadata.topics.front().name.value_or("");
  const std::map<int32_t, int32_t> led = LedPartitions(metadata);
  for (const auto& [broker, index] : led) topics->partitions.push_back({name, index});
  std::ranges::sort(topics->partitions);
  std::set<int32_t> idle;
  for (const auto& broker : metadata.brokers) {
    if (!led.contains(broker.node_id)) idle.insert(broker.node_id);
  }
  if (idle.empty()) return;
  topics->not_checked.push_back(
      absl::StrFormat("the failover of broker%s %s, which led no partition of %s",
                      idle.size() > 1 ? "s" : "", absl::StrJoin(idle, " and "), name));
}

absl::StatusOr<kafka::MetadataResponse> CreateOwn(BrokerClients& cluster, const TopicWish& wish,
                                                  ProbeTopics* topics) {
  const absl::StatusOr<TopicShape> shape =
      wish.like.empty() ? UsualShape(cluster, wish.name) : ShapeLike(cluster, wish.like);
  Q_RETURN_IF_ERROR(About("--like " + wish.like, shape.status()));
  const size_t brokers = cluster.brokers().size();
  // Transaction markers would interrupt the offsets of the records, which the ledger has to store.
  const std::string second = wish.name + "-transactions";
  const size_t count = std::min(brokers, kTransactionPartitions);
  Q_RETURN_IF_ERROR(Create(cluster, wish.name, brokers, *shape, topics));
  Q_RETURN_IF_ERROR(Create(cluster, second, count, *shape, topics));
  for (size_t i = 0; i < count; ++i)
    topics->transaction_partitions.push_back({second, static_cast<int32_t>(i)});
  Q_ASSIGN_OR_RETURN(kafka::MetadataResponse metadata, AwaitLeaders(cluster, wish.name, brokers));
  Q_RETURN_IF_ERROR(AddMissingLeaders(cluster, shape->replicas, &metadata));
  const int32_t operations = metadata.topics.front().topic_authorized_operations;
  topics->may_delete = operations == INT32_MIN || (operations >> kDeleteOperation & 1) != 0;
  return metadata;
}

absl::StatusOr<kafka::MetadataResponse> UseExisting(BrokerClients& cluster,
                                                    const std::string& name) {
  Q_RETURN_IF_ERROR(About("--topic " + name, MetadataOfTopic(cluster, name).status()));
  Q_ASSIGN_OR_RETURN(kafka::MetadataResponse metadata, AwaitLeaders(cluster, name, 1));
  Q_RETURN_IF_ERROR(CheckUnused(cluster, metadata.topics.front()));
  return metadata;
}

}  // namespace

absl::Status PrepareTopics(BrokerClients& cluster, const TopicWish& wish, ProbeTopics* topics) {
  if (cluster.brokers().empty()) return absl::UnavailableError("the metadata lists no broker");
  Q_ASSIGN_OR_RETURN(const kafka::MetadataResponse metadata,
                     wish.existing.empty() ? CreateOwn(cluster, wish, topics)
                                           : UseExisting(cluster, wish.existing));
  ChoosePartitions(metadata, topics);
  if (topics->transaction_partitions.empty()) {
    topics->transaction_partitions = topics->partitions;
    topics->transaction_partitions.resize(
        std::min(topics->partitions.size(), kTransactionPartitions));
  }
  const std::string name = topics->partitions.front().topic;
  int64_t retention_ms = -1;
  if (absl::SimpleAtoi(TopicConfigValue(cluster, name, "retention.ms").value_or(""),
                       &retention_ms) &&
      retention_ms >= 0 && retention_ms < kDayMs) {
    topics->short_retention = absl::StrFormat("retention.ms=%d", retention_ms);
  }
  topics->may_hide_topics = HasAuthorizer(cluster, name);
  topics->settings = SettingsText(cluster, metadata.topics.front());
  return absl::OkStatus();
}

}  // namespace quorate::verify
