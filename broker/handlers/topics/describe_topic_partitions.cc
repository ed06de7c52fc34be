// DescribeTopicPartitions (75): topics page by page, with the eligible leader replicas (KIP-966).
#include "proto/kafka/messages/describe_topic_partitions.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/authorized_operations.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "broker/handlers/topics/topic_rules.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::DescribeTopicPartitionsRequest;
using kafka::DescribeTopicPartitionsResponse;
using kafka::KafkaError;
using Response = DescribeTopicPartitionsResponse;

class Describer {
 public:
  Describer(const MetadataImage& image, Access& access, std::string listener, int32_t most,
            const DescribeTopicPartitionsRequest& request)
      : image_(image),
        access_(access),
        listener_(std::move(listener)),
        left_(std::clamp(request.response_partition_limit, 1, most)) {
    if (request.cursor.has_value()) {
      from_topic_ = request.cursor->topic_name;
      from_partition_ = std::max(0, request.cursor->partition_index);
    }
  }

  Response Named(const DescribeTopicPartitionsRequest& request) {
    std::set<std::string> names;
    for (const auto& topic : request.topics) names.insert(topic.name);
    for (auto it = names.lower_bound(from_topic_); it != names.end() && !full_; ++it) {
      const TopicImage* topic = image_.FindTopicByName(*it);
      const KafkaError error = CheckByName(access_, AclOperation::kDescribe, *it, topic);
      if (error == KafkaError::kNone) {
        AddTopic(*topic);
      } else if (left_ == 0) {
        SetCursor(*it, 0);
      } else {
        auto& out = response_.topics.emplace_back();
        out.name = *it;
        const bool invalid =
            error == KafkaError::kUnknownTopicOrPartition && !IsValidTopicName(*it);
        out.error_code = Code(invalid ? KafkaError::kInvalidTopicException : error);
      }
    }
    return std::move(response_);
  }

  Response All() {
    access_.AsksForEach(image_.topic_ids());
    for (auto it = image_.topic_ids().LowerBound(from_topic_);
         it != image_.topic_ids().end() && !full_; ++it) {
      if (!access_.Shows(AclOperation::kDescribe, ResourceType::kTopic, it->first)) continue;
      AddTopic(*image_.FindTopic(it->second));
    }
    return std::move(response_);
  }

 private:
  void SetCursor(const std::string& topic, int32_t partition) {
    full_ = true;
    auto& cursor = response_.next_cursor.emplace();
    cursor.topic_name = topic;
    cursor.partition_index = partition;
  }

  void AddTopic(const TopicImage& topic) {
    int32_t next = topic.name == from_topic_ ? from_partition_ : 0;
    if (left_ == 0) return SetCursor(topic.name, next);
    auto& out = response_.topics.emplace_back();
    out.name = topic.name;
    out.topic_id = topic.id;
    out.is_internal = IsInternalTopic(topic.name);
    out.topic_authorized_operations = TopicOperations(access_, topic.name);
    for (auto it = topic.partitions.LowerBound(PartitionIndex(next)); it != topic.partitions.end();
         ++it) {
      if (left_ == 0) return SetCursor(topic.name, it->first.value());
      --left_;
      const PartitionState& state = it->second;
      auto& partition = out.partitions.emplace_back();
      const LeaderView leader = LeaderFor(image_, state, listener_);
      partition.error_code = Code(leader.error);
      partition.partition_index = it->first.value();
      partition.leader_id = leader.leader.value();
      partition.leader_epoch = state.leader_epoch.value();
      partition.replica_nodes = NumbersOf(state.replicas);
      partition.isr_nodes = NumbersOf(state.isr);
      partition.eligible_leader_replicas = NumbersOf(state.elr);
      partition.last_known_elr = NumbersOf(state.last_known_elr);
      partition.offline_replicas = OfflineReplicas(image_, state);
    }
  }

  const MetadataImage& image_;
  Access& access_;
  const std::string listener_;
  int32_t left_;  // partitions that still fit
  std::string from_topic_;
  int32_t from_partition_ = 0;
  bool full_ = false;
  Response response_;
};

void DescribeTopicPartitions(const RequestContext& context,
                             const DescribeTopicPartitionsRequest& request,
                             Reply<DescribeTopicPartitionsResponse> reply,
                             const BrokerConfig* config, ImageView* images) {
  const ImagePtr image = images->image();
  Describer describer(*image, reply.access(), context.listener(), config->max_described_partitions,
                      request);
  reply.Send(request.topics.empty() ? describer.All() : describer.Named(request));
}

}  // namespace

void ServeDescribeTopicPartitions(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeTopicPartitions);
}

}  // namespace quorate
