#include "broker/handlers/coordinator_kind.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/share/share_coordinator.h"
#include "broker/txn/transaction_coordinator.h"

namespace quorate {
namespace {

constexpr int32_t kOffsetsSegmentBytes = 100 << 20;

}  // namespace

CoordinatorKind GroupCoordinators(GroupCoordinator* groups) {
  const GroupCoordinatorOptions& options = groups->options();
  NewTopicSpec topic;
  topic.name = kOffsetsTopic;
  topic.partitions = options.topic_partitions;
  topic.replication_factor = options.topic_replication_factor;
  topic.configs = {{"cleanup.policy", "compact"},
                   {"compression.type", "producer"},
                   {"segment.bytes", std::to_string(kOffsetsSegmentBytes)}};
  return {std::move(topic), "offsets.topic.replication.factor", "no consumer group can work yet",
          [groups](const std::string& key) { return groups->PartitionFor(key); }};
}

CoordinatorKind TransactionCoordinators(TransactionCoordinator* transactions) {
  const TransactionCoordinatorOptions& options = transactions->options();
  NewTopicSpec topic;
  topic.name = kTransactionTopic;
  topic.partitions = options.topic_partitions;
  topic.replication_factor = options.topic_replication_factor;
  topic.configs = {{"cleanup.policy", "compact"},
                   {"compression.type", "uncompressed"},
                   {"min.insync.replicas", std::to_string(options.topic_min_insync_replicas)},
                   {"segment.bytes", std::to_string(options.topic_segment_bytes)},
                   {"unclean.leader.election.enable", "false"}};
  return {std::move(topic), "transaction.state.log.replication.factor",
          "no transaction can work yet",
          [transactions](const std::string& key) { return transactions->PartitionFor(key); }};
}

CoordinatorKind ShareCoordinators(ShareCoordinator* shares) {
  constexpr int32_t kMinSegmentBytes = 1 << 20;  // of any topic
  const ShareStateOptions& options = shares->options();
  NewTopicSpec topic;
  topic.name = kShareStateTopic;
  topic.partitions = options.topic_partitions;
  topic.replication_factor = options.topic_replication_factor;
  topic.configs = {
      {"cleanup.policy", "delete"},
      {"compression.type", "producer"},
      {"min.insync.replicas",
       std::to_string(std::min(options.topic_min_isr, options.topic_replication_factor))},
      {"retention.ms", "-1"},
      {"segment.bytes", std::to_string(std::max(options.topic_segment_bytes, kMinSegmentBytes))}};
  return {std::move(topic), "share.coordinator.state.topic.replication.factor",
          "no share group can work yet",
          [shares](const std::string& key) { return shares->PartitionFor(key); }};
}

void EnsureTopic(const CoordinatorKind& kind, ImageView* images, TopicCreator* topics,
                 absl::AnyInvocable<void(const absl::Status&)> done) {
  const ImagePtr image = images->image();
  if (image->FindTopicByName(kind.topic.name) != nullptr) return done(absl::OkStatus());
  const auto known = static_cast<int32_t>(image->brokers().size());
  if (known < kind.topic.replication_factor) {
    // The cluster is just starting. Made now with fewer replicas, it would keep them: all would
    // hang on the first broker that stops.
    const std::string why =
        absl::StrFormat("%s is made once there are %d brokers (%s); there are %d", kind.topic.name,
                        kind.topic.replication_factor, kind.replicas_setting, known);
    LOG_EVERY_T(WARNING, 10) << kind.without << ": " << why;
    return done(absl::UnavailableError(why));
  }
  topics->Create(kind.topic, std::move(done));
}

}  // namespace quorate
