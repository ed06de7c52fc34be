// admin/replica_bytes.h
//
// The sizes of chosen replicas, at a cost that does not grow with the rest of the cluster.
#pragma once

#include <map>
#include <vector>

#include "admin/partial.h"
#include "client/broker_channel.h"

namespace quorate {

// The replicas to ask each broker about.
using ReplicasByBroker = std::map<int32_t, std::vector<PartitionName>>;

// The sizes that the brokers reported.
struct ReplicaBytes {
  // -1 if it is not known.
  int64_t Of(const PartitionName& partition, int32_t broker) const;

  std::map<int32_t, std::map<PartitionName, int64_t>> by_broker;
};

// Needs the Describe permission on the cluster. Each broker that fails is a gap.
Partial<ReplicaBytes> ReadReplicaBytes(BrokerClients& clients, const ReplicasByBroker& wanted);

}  // namespace quorate
