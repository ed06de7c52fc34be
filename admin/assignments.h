// admin/assignments.h
//
// Replica assignments that an operator chooses by hand, and the throttles for reaching them.
//
// Source: KIP-73, KIP-113.
#pragma once

#include <set>

#include "admin/configs.h"
#include "admin/reassignments.h"
#include "client/broker_channel.h"

namespace quorate {

// The replicas of each partition, the preferred leader first.
using ReplicaAssignments = std::map<PartitionName, std::vector<int32_t>>;
// Log directories, by broker and partition.
using ReplicaPaths = std::map<int32_t, std::map<PartitionName, std::string>>;

// Where replicas are, or are to be. A replica without a path may be in any log directory.
struct ReplicaLayout {
  ReplicaAssignments replicas;
  ReplicaPaths paths;
  ReplicaPaths future_paths;  // of copies in progress between log directories

  std::vector<std::string> Topics() const;
};

// Leaves out topics that do not exist, and the paths on brokers that are down.
absl::StatusOr<ReplicaLayout> ReadLayout(BrokerClients& clients,
                                         const std::vector<std::string>& topics);

// Spreads the partitions of `current` over `brokers`, and keeps each partition's replication
// factor. ERRORS: kInvalidArgument: a broker is not up, there are too few, or only some have a
// rack.
absl::StatusOr<ReplicaAssignments> ProposeAssignments(BrokerChannel& any,
                                                      const ReplicaAssignments& current,
                                                      const std::set<int32_t>& brokers,
                                                      bool rack_aware);

// The edits that throttle the copies of `ongoing`, and those from `current` to `target`.
// REQUIRES: `current` has each partition of `target`. These three are pure.
ConfigEdits ReplicationThrottle(const OngoingMoves& ongoing, const ReplicaAssignments& current,
                                const ReplicaAssignments& target, int64_t bytes_per_second);
ConfigEdits LogDirThrottle(const ReplicaPaths& target, int64_t bytes_per_second);
// The edits that remove both kinds.
ConfigEdits NoThrottles(const std::set<int32_t>& brokers, const std::vector<std::string>& topics);

}  // namespace quorate
