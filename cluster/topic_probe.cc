#include "cluster/topic_probe.h"

#include <poll.h>

#include <chrono>

#include "base/status_macros.h"
#include "node/config/config_keys.h"
#include "proto/kafka/messages/describe_configs.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int8_t kTopicResource = 2;
constexpr char kLimit[] = "max.message.bytes";
// Apache Kafka's brokers answer before they have made the topic.
constexpr std::chrono::milliseconds kCreationWait(2000);
constexpr int kProbeRetryMs = 50;

absl::StatusOr<KafkaError> ErrorOfTopic(AdminClient& client, const std::string& topic, bool create,
                                        int timeout_ms) {
  kafka::MetadataRequest request;
  request.topics.emplace().emplace_back().name = topic;
  request.allow_auto_topic_creation = create;
  Q_ASSIGN_OR_RETURN(const auto response, client.Call(request, timeout_ms));
  if (response.topics.size() != 1) {
    return absl::InvalidArgumentError("the broker's answer does not name the topic");
  }
  return kafka::ErrorFromCode(response.topics[0].error_code);
}

}  // namespace

absl::Status ProbeTopic(AdminClient& client, const std::string& topic, bool create,
                        int timeout_ms) {
  const auto deadline = std::chrono::steady_clock::now() + kCreationWait;
  while (true) {
    Q_ASSIGN_OR_RETURN(const KafkaError error, ErrorOfTopic(client, topic, create, timeout_ms));
    if (error == KafkaError::kNone || error == KafkaError::kLeaderNotAvailable) {
      return absl::OkStatus();
    }
    if (error != KafkaError::kUnknownTopicOrPartition) return kafka::KafkaStatus(error);
    if (!create || std::chrono::steady_clock::now() >= deadline) {
      return kafka::KafkaStatus(error, create ? "there is no such topic, and the broker makes none "
                                                "that is merely named"
                                              : "there is no such topic");
    }
    poll(nullptr, 0, kProbeRetryMs);
  }
}

std::optional<int64_t> MaxMessageBytes(AdminClient& client, const std::string& topic,
                                       int timeout_ms) {
  kafka::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = kTopicResource;
  resource.resource_name = topic;
  resource.configuration_keys = {kLimit};
  const auto response = client.Call(request, timeout_ms);
  if (!response.ok()) return std::nullopt;
  for (const auto& result : response->results) {
    for (const auto& config : result.configs) {
      if (config.name == kLimit) return ParseInteger(config.value.value_or(""));
    }
  }
  return std::nullopt;
}

}  // namespace quorate
