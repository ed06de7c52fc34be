// cli/config/described_configs.h
//
// Settings as brokers describe them.
//
// BLOCKS.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cluster/group_view.h"
#include "proto/kafka/messages/describe_configs.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate {

// Resources of DescribeConfigs.
inline constexpr int8_t kTopicResource = 2;
inline constexpr int8_t kBrokerResource = 4;

// The config source of a value that is set on the topic itself.
inline constexpr int8_t kSourceTopic = 1;

// All of `resource`, or `keys`. ERRORS: as AdminClient; the resource's Kafka error.
using DescribedConfig = kafka::DescribeConfigsResponse::DescribeConfigsResourceResult;
absl::StatusOr<std::vector<DescribedConfig>> DescribeConfigs(
    AdminClient& client, int8_t type, const std::string& resource, int timeout_ms,
    const std::optional<std::vector<std::string>>& keys = std::nullopt);

// The values of `keys` by key and broker, of their own files and defaults; brokers that cannot be
// reached are left out.
using BrokerSettings = std::map<std::string, std::map<int32_t, std::string>>;
absl::StatusOr<BrokerSettings> SettingsOfBrokers(BrokerClients& clients,
                                                 const std::vector<std::string>& keys);

// Sends `request`. ERRORS: as AdminClient; the Kafka error of the first resource that is refused.
absl::Status ChangeConfigs(AdminClient& client,
                           const kafka::IncrementalAlterConfigsRequest& request, int timeout_ms);

}  // namespace quorate
