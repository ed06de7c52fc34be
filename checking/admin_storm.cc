#include "checking/admin_storm.h"

#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_partitions.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr Micros kAdminPauseHigh = std::chrono::milliseconds(300);
constexpr Micros kAdminTimeout = std::chrono::seconds(3);
constexpr uint64_t kTopics = 5;
constexpr int32_t kMaxPartitions = 6;
constexpr int8_t kTopicResource = 2;

// What is an answer to requests that cross each other, or of a cluster under faults.
bool AdminMayGet(KafkaError error) {
  switch (error) {
    case KafkaError::kNone:
    case KafkaError::kTopicAlreadyExists:
    case KafkaError::kUnknownTopicOrPartition:
    case KafkaError::kInvalidPartitions:
    case KafkaError::kInvalidReplicationFactor:  // too few brokers are up
    case KafkaError::kInvalidReplicaAssignment:  // the same in Apache Kafka, of added partitions
    case KafkaError::kInvalidConfig:
    case KafkaError::kRequestTimedOut:
    case KafkaError::kNotController:
    case KafkaError::kBrokerNotAvailable:
    case KafkaError::kLeaderNotAvailable:
    case KafkaError::kNetworkException:
    case KafkaError::kCoordinatorNotAvailable:
      return true;
    default:
      return false;
  }
}

}  // namespace

void AdminStorm::BlowUntil(MonoTime end) {
  end_ = end;
  if (std::exchange(asking_, true)) return;
  client_.loop().Post([this] { Ask(); });
}

void AdminStorm::Ask() {
  if (client_.loop().Now() >= end_) {
    asking_ = false;
    return;
  }
  Random& random = client_.random();
  client_.loop().RunAfter(Micros(random.Between(1'000, kAdminPauseHigh.count())),
                          [this] { Ask(); });
  const std::string topic = options_.prefix + std::to_string(random.Below(kTopics));
  switch (random.Below(5)) {
    case 0:
    case 1:
      return Create(topic);
    case 2:
      return Delete(topic);
    case 3:
      return Grow(topic);
    default:
      return Configure(topic);
  }
}

template <typename Request, typename Results>
void AdminStorm::Send(const char* what, const std::string& topic, int16_t version,
                      const Request& request, Results results) {
  const auto done = [this, what, topic,
                     results](absl::StatusOr<kafka::ResponseTo<Request>> response) {
    if (!response.ok() || ((*response).*results).size() != 1) return;
    ++answers_;
    const KafkaError error = kafka::ErrorFromCode(((*response).*results)[0].error_code);
    if (AdminMayGet(error)) return;
    history_.OnOutrage("admin",
                       absl::StrFormat("%s of topic %s: %s", what, topic, kafka::Name(error)), {});
  };
  client_.AnyPeer()->Call<Request>(version, request, kAdminTimeout, done);
}

void AdminStorm::Create(const std::string& topic) {
  Random& random = client_.random();
  kafka::CreateTopicsRequest request;
  request.timeout_ms = 2000;
  auto& wanted = request.topics.emplace_back();
  wanted.name = topic;
  wanted.num_partitions = static_cast<int32_t>(random.Between(1, 3));
  wanted.replication_factor = static_cast<int16_t>(random.Between(1, options_.replicas_high));
  if (options_.own_configs) {
    auto& config = wanted.configs.emplace_back();
    config.name = "quorate.durability";
    config.value = random.Chance(0.5) ? "os" : "flush-before-ack";
  }
  Send("the creation", topic, 7, request, &kafka::CreateTopicsResponse::topics);
}

void AdminStorm::Delete(const std::string& topic) {
  kafka::DeleteTopicsRequest request;
  request.timeout_ms = 2000;
  request.topics.emplace_back().name = topic;
  request.topic_names = {topic};
  Send("the deletion", topic, 6, request, &kafka::DeleteTopicsResponse::responses);
}

void AdminStorm::Grow(const std::string& topic) {
  kafka::CreatePartitionsRequest request;
  request.timeout_ms = 2000;
  auto& wanted = request.topics.emplace_back();
  wanted.name = topic;
  wanted.count = static_cast<int32_t>(client_.random().Between(2, kMaxPartitions));
  Send("more partitions", topic, 3, request, &kafka::CreatePartitionsResponse::results);
}

void AdminStorm::Configure(const std::string& topic) {
  Random& random = client_.random();
  kafka::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = kTopicResource;
  resource.resource_name = topic;
  auto& config = resource.configs.emplace_back();
  switch (uint64_t which = random.Below(3); !options_.own_configs && which == 1 ? 2 : which) {
    case 0:
      config.name = "min.insync.replicas";
      config.value = std::to_string(random.Between(1, 3));
      break;
    case 1:
      config.name = "quorate.durability";
      config.value = random.Chance(0.5) ? "os" : "flush-before-ack";
      break;
    default:
      config.name = "segment.bytes";
      config.value = std::to_string(random.Between(1 << 20, 1 << 24));
  }
  Send("a change of configs", topic, 1, request,
       &kafka::IncrementalAlterConfigsResponse::responses);
}

}  // namespace quorate::sim
