// cli/config/kafka_config_text.h
//
// Settings in the words of kafka-configs.sh, which scripts read, and as its options take them.
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "proto/kafka/messages/describe_configs.h"

namespace quorate {

using DescribedSettings =
    std::vector<kafka::DescribeConfigsResponse::DescribeConfigsResourceResult>;

// "Dynamic configs for topic orders are:" and a line for each of `configs`, by name, with where its
// value comes from. `of`: "topic orders"; empty: the defaults of all brokers. `all`: whether these
// are more than what was set while the cluster ran.
std::string KafkaConfigsText(std::string_view of, DescribedSettings configs, bool all);

// "retention.ms=1000,cleanup.policy=[compact,delete]" of --add-config: keys and values.
// ERRORS: kInvalidArgument in Kafka's words.
absl::StatusOr<std::vector<std::pair<std::string, std::string>>> ParseAddConfig(
    std::string_view text);

}  // namespace quorate
