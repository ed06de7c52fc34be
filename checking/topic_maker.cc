#include "checking/topic_maker.h"

#include <chrono>

#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_topics.h"

namespace quorate::sim {

std::vector<PartitionName> PartitionsOf(const TopicPlan& topic) {
  std::vector<PartitionName> partitions;
  partitions.reserve(static_cast<size_t>(topic.partitions));
  for (int32_t i = 0; i < topic.partitions; ++i) partitions.push_back({topic.name, i});
  return partitions;
}

void TopicMaker::Ask() {
  if (done()) return;
  const TopicPlan& plan = plans_[next_];
  kafka::CreateTopicsRequest request;
  request.timeout_ms = client_.Stretched(2000);
  auto& topic = request.topics.emplace_back();
  topic.name = plan.name;
  topic.num_partitions = plan.partitions;
  topic.replication_factor = plan.replicas;
  const auto set = [&topic](const char* key, std::string value) {
    auto& config = topic.configs.emplace_back();
    config.name = key;
    config.value = std::move(value);
  };
  set("min.insync.replicas", plan.replicas > 2 ? "2" : "1");
  if (!plan.durability.empty()) set("quorate.durability", plan.durability);
  if (plan.segment_ms > 0) set("segment.ms", std::to_string(plan.segment_ms));
  if (plan.compacted) {
    set("cleanup.policy", "compact");
    set("min.cleanable.dirty.ratio", "0.1");
    set("delete.retention.ms", std::to_string(plan.deletion_ms));
  }
  if (plan.retention_ms > 0) {
    set("retention.ms", std::to_string(plan.retention_ms));
    set("message.timestamp.type", "LogAppendTime");
  }
  client_.AnyPeer()->Call(7, request, std::chrono::seconds(3),
                          [this](absl::StatusOr<kafka::CreateTopicsResponse> response) {
                            if (response.ok() && response->topics.size() == 1) {
                              const auto& result = response->topics[0];
                              const auto error = kafka::ErrorFromCode(result.error_code);
                              if (error == kafka::KafkaError::kNone ||
                                  error == kafka::KafkaError::kTopicAlreadyExists) {
                                ++next_;
                              } else {
                                last_error_ = std::string(kafka::Name(error)) + " " +
                                              result.error_message.value_or("");
                              }
                            } else {
                              last_error_ = response.status().ToString();
                            }
                            client_.loop().RunAfter(Millis(20), [this] { Ask(); });
                          });
}

}  // namespace quorate::sim
