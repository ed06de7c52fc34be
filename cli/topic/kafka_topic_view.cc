#include "cli/topic/kafka_topic_view.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/configs.h"

namespace quorate {
namespace {

constexpr int8_t kSourceDefault = 5;

using Configs = std::vector<kafka::DescribeConfigsResponse::DescribeConfigsResourceResult>;
using DescribedPartition =
    kafka::describe_topic_partitions_response::DescribeTopicPartitionsResponsePartition;

size_t MinIsr(const Configs& configs) {
  size_t min_isr = 1;
  for (const auto& config : configs) {
    if (config.name == "min.insync.replicas" && !absl::SimpleAtoi(*config.value, &min_isr)) {
      min_isr = 1;
    }
  }
  return min_isr;
}

// As in Kafka each filter lets partitions in.
bool IsShown(const DescribedPartition& p, const KafkaTopicFilter& filter, size_t factor,
             size_t min_isr) {
  if (!filter.of_partitions()) return true;
  return (filter.under_replicated && p.isr_nodes.size() < factor) ||
         (filter.unavailable && p.leader_id < 0) ||
         (filter.under_min_isr && p.isr_nodes.size() < min_isr) ||
         (filter.at_min_isr && p.isr_nodes.size() == min_isr);
}

}  // namespace

std::string KafkaTopicText(
    const kafka::DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponseTopic& topic,
    const std::vector<kafka::DescribeConfigsResponse::DescribeConfigsResourceResult>& configs,
    const KafkaTopicFilter& filter, const ListedMoves& moves) {
  const std::string name = topic.name.value_or("");
  std::string text;
  const bool has_own = std::any_of(configs.begin(), configs.end(), [](const auto& config) {
    return config.config_source == kSourceTopic;
  });
  if (filter.with_overrides && !has_own) return text;
  if (!filter.of_partitions()) {
    std::vector<std::string> set;
    for (const auto& config : configs) {
      if (config.config_source != kSourceDefault) {
        set.push_back(config.name + "=" + config.value.value_or(""));
      }
    }
    text = absl::StrFormat(
        "Topic: %s\tTopicId: %s\tPartitionCount: %d\tReplicationFactor: %d\tConfigs: %s\n", name,
        topic.topic_id.ToString(), topic.partitions.size(), moves.Factor(topic),
        absl::StrJoin(set, ","));
  }
  if (filter.with_overrides) return text;
  const size_t min_isr = MinIsr(configs);
  for (const auto& p : topic.partitions) {
    if (!IsShown(p, filter, moves.Factor(name, p), min_isr)) continue;
    const ListedMoves::Move move = moves.Of(name, p.partition_index);
    const std::string moving =
        move.adding.empty() && move.removing.empty()
            ? ""
            : absl::StrFormat("\tAdding Replicas: %s\tRemoving Replicas: %s",
                              absl::StrJoin(move.adding, ","), absl::StrJoin(move.removing, ","));
    const std::vector<int32_t> none;
    absl::StrAppendFormat(
        &text,
        "\tTopic: %s\tPartition: %d\tLeader: %s\tReplicas: %s\tIsr: %s%s\tElr: %s\tLastKnownElr: "
        "%s\n",
        name, p.partition_index, p.leader_id < 0 ? "none" : std::to_string(p.leader_id),
        absl::StrJoin(p.replica_nodes, ","), absl::StrJoin(p.isr_nodes, ","), moving,
        absl::StrJoin(p.eligible_leader_replicas.value_or(none), ","),
        absl::StrJoin(p.last_known_elr.value_or(none), ","));
  }
  return text;
}

}  // namespace quorate
