#include "sim/clients/sim_user.h"

#include <iterator>

#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/produce.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr int64_t kUserPauseHigh = 800'000;
constexpr int32_t kUserAckTimeoutMs = 1500;
constexpr int16_t kFirstProduceWithTopicIds = 13;  // of Produce
constexpr char kNoTopic[] = "team-of-nobody";

}  // namespace

void SimUser::ActLater() {
  Random& random = client_.random();
  client_.loop().RunAfter(Micros(random.Between(1000, kUserPauseHigh)), [this, &random] {
    if (stopped_) return;
    ActLater();
    const std::string& topic = topics_[random.Below(topics_.size())];
    const int32_t broker =
        std::next(user_.brokers.begin(), static_cast<int64_t>(random.Below(user_.brokers.size())))
            ->first;
    switch (random.Below(4)) {
      case 0:
        return Commit(broker, topics_[random.Below(topics_.size())], topic);
      case 1:
        return LookUp(broker);
      default:
        const LeaderView* const leader = client_.LeaderOf({topic, 0});
        return Write(leader == nullptr ? broker : leader->leader, topic);
    }
  });
}

void SimUser::Write(int32_t broker, const std::string& topic) {
  if (client_.TopicId(topic) == nullptr) return client_.RefreshMetadata();
  const int64_t record = history_.OnRecordSent();
  RecordBatchBuilder builder;
  builder.Add(client_.loop().clock().WallNow(), std::nullopt, std::to_string(record));
  kafka::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = kUserAckTimeoutMs;
  auto& data = request.topic_data.emplace_back();
  data.name = topic;
  data.topic_id = *client_.TopicId(topic);
  data.partition_data.emplace_back().records = kafka::Records(SharedBytes::Copy(builder.Build()));
  const auto version = static_cast<int16_t>(client_.random().Between(9, kFirstProduceWithTopicIds));
  connections_.Call(
      broker, version, request,
      [this, broker, topic, record](const absl::StatusOr<kafka::ProduceResponse>& response,
                                    int64_t since) {
        if (!response.ok() || response->responses.size() != 1) return;
        const KafkaError error =
            kafka::ErrorFromCode(response->responses[0].partition_responses.at(0).error_code);
        if (error == KafkaError::kUnknownTopicId) return;
        const bool passed = error != KafkaError::kTopicAuthorizationFailed;
        if (!passed) history_.OnRecordRefused(record);
        if (error != KafkaError::kNone) client_.RefreshMetadata();
        Tell(broker, AclOperation::kWrite, ResourceType::kTopic, topic, since, passed);
      });
}

void SimUser::Commit(int32_t broker, const std::string& group, const std::string& topic) {
  kafka::OffsetCommitRequest request;
  request.group_id = group;
  auto& asked = request.topics.emplace_back();
  asked.name = topic;
  asked.partitions.emplace_back();
  connections_.Call(
      broker, 8, request,
      [this, broker, group, topic](const absl::StatusOr<kafka::OffsetCommitResponse>& response,
                                   int64_t since) {
        if (!response.ok() || response->topics.size() != 1) return;
        const KafkaError error =
            kafka::ErrorFromCode(response->topics[0].partitions.at(0).error_code);
        const bool may_use_group = error != KafkaError::kGroupAuthorizationFailed;
        Tell(broker, AclOperation::kRead, ResourceType::kGroup, group, since, may_use_group);
        if (!may_use_group) return;
        Tell(broker, AclOperation::kRead, ResourceType::kTopic, topic, since,
             error != KafkaError::kTopicAuthorizationFailed);
      });
}

void SimUser::LookUp(int32_t broker) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.topics.emplace();
  for (const std::string& topic : topics_) request.topics->emplace_back().name = topic;
  request.topics->emplace_back().name = kNoTopic;
  connections_.Call(
      broker, 12, request,
      [this, broker](const absl::StatusOr<kafka::MetadataResponse>& response, int64_t since) {
        if (!response.ok()) return;
        for (const auto& topic : response->topics) {
          const KafkaError error = kafka::ErrorFromCode(topic.error_code);
          Tell(broker, AclOperation::kDescribe, ResourceType::kTopic, topic.name.value_or(""),
               since, error != KafkaError::kTopicAuthorizationFailed);
        }
      });
}

}  // namespace quorate::sim
