#include "admin/topics.h"

#include "proto/kafka/messages/create_partitions.h"

namespace quorate {

absl::StatusOr<kafka::MetadataResponse> MetadataOf(BrokerChannel& broker,
                                                   const std::vector<std::string>& names) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  auto& topics = request.topics.emplace();
  for (const std::string& name : names) topics.emplace_back().name = name;
  return broker.Send(request);
}

absl::StatusOr<kafka::MetadataResponse> MetadataOfAll(BrokerChannel& broker) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.topics.reset();
  return broker.Send(request);
}

absl::StatusOr<TopicMetadata> MetadataOfTopic(BrokerChannel& broker, const std::string& name) {
  Q_ASSIGN_OR_RETURN(auto response, MetadataOf(broker, {name}));
  return OnlyResult(std::move(response.topics));
}

absl::StatusOr<TopicDescription> DescribeTopic(BrokerChannel& broker, const std::string& name) {
  kafka::DescribeTopicPartitionsRequest request;
  request.topics.emplace_back().name = name;
  decltype(TopicDescription::partitions) partitions;
  while (true) {
    Q_ASSIGN_OR_RETURN(auto page, broker.Send(request));
    Q_ASSIGN_OR_RETURN(TopicDescription topic, OnlyResult(std::move(page.topics)));
    partitions.insert(partitions.end(), topic.partitions.begin(), topic.partitions.end());
    if (!page.next_cursor) {
      topic.partitions = std::move(partitions);
      return topic;
    }
    request.cursor = {page.next_cursor->topic_name, page.next_cursor->partition_index};
  }
}

bool IsTopicVisible(BrokerChannel& broker, const std::string& name) {
  // Listing from a cursor skips a hidden topic. Naming it would be logged as a denied request.
  kafka::DescribeTopicPartitionsRequest request;
  request.cursor.emplace().topic_name = name;
  request.response_partition_limit = 1;
  const auto listed = broker.Send(request);
  return listed.ok() && !listed->topics.empty() && listed->topics[0].name == name;
}

absl::Status ProbeTopic(BrokerChannel& broker, const std::string& topic, bool create) {
  using enum kafka::KafkaError;
  kafka::MetadataRequest request;
  request.topics.emplace().emplace_back().name = topic;
  request.allow_auto_topic_creation = create;
  // Apache Kafka's brokers respond before they have created the topic.
  for (const MonoTime deadline = broker.clock().Now() + Millis(2000);; broker.Sleep(Millis(50))) {
    Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
    const absl::Status status = OnlyResult(response.topics).status();
    if (kafka::CarriedError(status) == kLeaderNotAvailable) return absl::OkStatus();
    if (kafka::CarriedError(status) != kUnknownTopicOrPartition) return status;
    if (!create || broker.clock().Now() >= deadline) break;
  }
  return kafka::KafkaStatus(kUnknownTopicOrPartition,
                            create ? "there is no such topic, and the broker did not auto-create it"
                                   : "there is no such topic");
}

absl::StatusOr<CreatedTopic> CreateTopic(BrokerChannel& broker, NewTopic topic, bool dry_run) {
  kafka::CreateTopicsRequest request;
  request.validate_only = dry_run;
  request.topics.push_back(std::move(topic));
  Q_ASSIGN_OR_RETURN(auto response, broker.Send(request));
  return OnlyResult(std::move(response.topics));
}

absl::Status AddPartitions(BrokerChannel& broker, const std::string& topic, int32_t count,
                           bool dry_run) {
  kafka::CreatePartitionsRequest request;
  request.validate_only = dry_run;
  request.topics.push_back({topic, count, std::nullopt});
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return CheckEach(response.results);
}

}  // namespace quorate
