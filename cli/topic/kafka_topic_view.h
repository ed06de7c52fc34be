// cli/topic/kafka_topic_view.h
//
// Topics in the words of kafka-topics.sh, which scripts read.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/shared/listed_moves.h"
#include "proto/kafka/messages/describe_configs.h"
#include "proto/kafka/messages/describe_topic_partitions.h"

namespace quorate {

// Which partitions are shown; with any of them the topic's own line is left out.
struct KafkaTopicFilter {
  bool under_replicated = false;
  bool unavailable = false;
  bool under_min_isr = false;
  bool at_min_isr = false;
  // Only topics with settings of their own, and of these no partitions.
  bool with_overrides = false;

  bool of_partitions() const {
    return under_replicated || unavailable || under_min_isr || at_min_isr;
  }
};

// The topic's line and one for each partition, with a line end behind each.
std::string KafkaTopicText(
    const kafka::DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponseTopic& topic,
    const std::vector<kafka::DescribeConfigsResponse::DescribeConfigsResourceResult>& configs,
    const KafkaTopicFilter& filter, const ListedMoves& moves = {});

}  // namespace quorate
