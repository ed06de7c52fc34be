// admin/topics.h
//
// Describes, creates and grows topics. Only ProbeTopic can trigger automatic topic creation.
#pragma once

#include "client/broker_channel.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/describe_topic_partitions.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {

using TopicMetadata = kafka::MetadataResponse::MetadataResponseTopic;
using TopicDescription =
    kafka::DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponseTopic;
using NewTopic = kafka::CreateTopicsRequest::CreatableTopic;
using CreatedTopic = kafka::CreateTopicsResponse::CreatableTopicResult;

// The brokers and the named topics, which may be none. Each topic has its own error code.
absl::StatusOr<kafka::MetadataResponse> MetadataOf(BrokerChannel& broker,
                                                   const std::vector<std::string>& names);
absl::StatusOr<kafka::MetadataResponse> MetadataOfAll(BrokerChannel& broker);
// ERRORS of these two: also the topic's Kafka error.
absl::StatusOr<TopicMetadata> MetadataOfTopic(BrokerChannel& broker, const std::string& name);
absl::StatusOr<TopicDescription> DescribeTopic(BrokerChannel& broker, const std::string& name);

// Whether the topic exists and the user may describe it. False if the request fails.
bool IsTopicVisible(BrokerChannel& broker, const std::string& name);

// OK if the topic exists, even without a leader. With `create`, the broker may create it. This lets
// a producer or consumer fail at once with the broker's reason, and not after its own timeout.
absl::Status ProbeTopic(BrokerChannel& broker, const std::string& topic, bool create);

absl::StatusOr<CreatedTopic> CreateTopic(BrokerChannel& broker, NewTopic topic,
                                         bool dry_run = false);
// `count` is the new total.
absl::Status AddPartitions(BrokerChannel& broker, const std::string& topic, int32_t count,
                           bool dry_run);

}  // namespace quorate
