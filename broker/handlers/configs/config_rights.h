// broker/handlers/configs/config_rights.h
//
// Which right the configs of a resource need.
//
// Pure, but that `access` remembers that it was asked.
#pragma once

#include <cstdint>
#include <string_view>

#include "broker/auth/authorizer.h"
#include "proto/kafka/error.h"

namespace quorate {

// Of Kafka's ConfigResource.Type.
enum class ConfigResourceKind : int8_t {
  kTopic = 2,
  kBroker = 4,
  kBrokerLogger = 8,
  kClientMetrics = 16,
  kGroup = 32,
};
inline constexpr auto kTopicResource = static_cast<int8_t>(ConfigResourceKind::kTopic);
inline constexpr auto kGroupResource = static_cast<int8_t>(ConfigResourceKind::kGroup);
inline constexpr auto kBrokerResource = static_cast<int8_t>(ConfigResourceKind::kBroker);

// Why a request may not do `operation`, to describe or to alter configs, with those of a resource;
// kNone: it may, or `type` is none that has configs.
inline kafka::KafkaError CheckConfigs(Access& access, AclOperation operation, int8_t type,
                                      std::string_view name) {
  using kafka::KafkaError;
  switch (static_cast<ConfigResourceKind>(type)) {
    case ConfigResourceKind::kTopic:
      return access.AllowsTopic(operation, name) ? KafkaError::kNone
                                                 : KafkaError::kTopicAuthorizationFailed;
    case ConfigResourceKind::kGroup:
      return access.AllowsGroup(operation, name) ? KafkaError::kNone
                                                 : KafkaError::kGroupAuthorizationFailed;
    case ConfigResourceKind::kBroker:
    case ConfigResourceKind::kBrokerLogger:
    case ConfigResourceKind::kClientMetrics:
      return access.AllowsCluster(operation) ? KafkaError::kNone
                                             : KafkaError::kClusterAuthorizationFailed;
  }
  access.NeedsNothing();
  return KafkaError::kNone;
}

}  // namespace quorate
