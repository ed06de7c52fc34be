// admin/outages.h
//
// The parts of a cluster that an operation cannot ask, as lines for its gaps.
#pragma once

#include <set>

#include "admin/partial.h"
#include "client/broker_channel.h"

namespace quorate {

// The line for a fenced broker.
std::string DownBrokerGap(int32_t broker);
// A line for each registered broker that is down.
Gaps DownBrokers(BrokerChannel& any);

// "no leader; the replicas are on broker 2, 3".
std::string NoLeaderText(const std::set<int32_t>& replicas);

// A line if partitions of the internal `topic` have no leader, so that no broker lists their
// `things` ("groups"). For a user who may not describe the topic, the brokers that are down.
Gaps OfflineCoordinators(BrokerChannel& any, std::string_view topic, std::string_view things);

// A line for each partition of `topic` without a leader. `only`: one partition, or -1 for all.
absl::StatusOr<Gaps> OfflinePartitions(BrokerChannel& any, const std::string& topic, int32_t only);

}  // namespace quorate
