// admin/manual_placement.h
//
// Changes of Kafka's tools that leave the placement of replicas to the operator.
#pragma once

#include "client/broker_channel.h"

namespace quorate {

// Grows `topic` to one partition for each entry of `replicas`. As in kafka-topics.sh, the entries
// of the existing partitions are not applied.
absl::Status AddAssignedPartitions(BrokerChannel& broker, const std::string& topic,
                                   const std::vector<std::vector<int32_t>>& replicas, bool dry_run);

// Kafka's way to remove a broker, which does not require that it is drained.
absl::Status RequestUnregistration(BrokerChannel& any, int32_t broker);
// The step of Kafka's tools after the removal of a voter. It changes nothing on Quorate.
absl::Status RequestControllerUnregistration(BrokerChannel& any, int32_t controller);

}  // namespace quorate
