#include "admin/replica_bytes.h"

#include "absl/strings/str_format.h"
#include "admin/log_dirs.h"

namespace quorate {

int64_t ReplicaBytes::Of(const PartitionName& partition, int32_t broker) const {
  const auto sizes = by_broker.find(broker);
  return sizes != by_broker.end() && sizes->second.contains(partition) ? sizes->second.at(partition)
                                                                       : -1;
}

Partial<ReplicaBytes> ReadReplicaBytes(BrokerClients& clients, const ReplicasByBroker& wanted) {
  ReplicaBytes bytes;
  Gaps gaps;
  for (const auto& [id, partitions] : wanted) {
    auto response = DescribeLogDirs(clients.At(id), &partitions);
    if (!response.ok()) {
      gaps.push_back(absl::StrFormat("sizes on broker %d: %s", id, response.status().message()));
      continue;
    }
    for (const auto& directory : response->results) {
      for (const auto& topic : directory.topics) {
        for (const auto& one : topic.partitions) {
          // A future replica is an unfinished copy on another disk of the broker.
          if (!one.is_future_key)
            bytes.by_broker[id][{topic.name, one.partition_index}] = one.partition_size;
        }
      }
    }
  }
  return {std::move(bytes), std::move(gaps)};
}

}  // namespace quorate
