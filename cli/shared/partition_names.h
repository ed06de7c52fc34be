// cli/shared/partition_names.h
//
// Partitions as people name them: "orders" is all of a topic, "orders:0,2" are two of them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "client/broker_channel.h"

namespace quorate {

struct NamedPartitions {
  std::string topic;
  std::vector<int32_t> partitions;  // empty: all
  bool operator==(const NamedPartitions&) const = default;
};

// Pure. ERRORS: kInvalidArgument: neither of the forms above.
absl::StatusOr<NamedPartitions> ParseNamedPartitions(std::string_view text);

struct TopicPartitions {
  bool is_internal = false;
  std::vector<int32_t> partitions;  // in their order
};
// All topics by name. BLOCKS. ERRORS: as AdminClient.
absl::StatusOr<std::map<std::string, TopicPartitions>> TopicsOf(BrokerClients& clients);

// The partitions that `texts` name, each once, in order. BLOCKS.
// ERRORS: kInvalidArgument as ParseNamedPartitions; kNotFound for a topic that is not there, with
// the nearest name; kOutOfRange for a partition that its topic has not; as AdminClient.
absl::StatusOr<std::vector<PartitionName>> PartitionsNamed(BrokerClients& clients,
                                                           const std::vector<std::string>& texts);

}  // namespace quorate
