// admin/reassignments.h
//
// Partition reassignment between brokers. Source: KIP-455.
#pragma once

#include "client/broker_channel.h"

namespace quorate {

// A reassignment in progress.
struct OngoingMove {
  std::vector<int32_t> adding;
  std::vector<int32_t> removing;
  std::vector<int32_t> isr;
  int32_t leader = -1;
  std::vector<int32_t> replicas = {};
};
using OngoingMoves = std::map<PartitionName, OngoingMove>;

// Fills `isr` and `leader` only `with_isr`, by a second request.
absl::StatusOr<OngoingMoves> ListReassignments(BrokerChannel& broker, bool with_isr = false);

// The new replicas of each partition; nullopt cancels its reassignment.
using ReplicaTargets = std::map<PartitionName, std::optional<std::vector<int32_t>>>;

// `bytes_per_second` limits all copies together; 0: no limit.
absl::StatusOr<PartitionResults> Reassign(BrokerChannel& broker, const ReplicaTargets& targets,
                                          int64_t bytes_per_second = 0,
                                          bool may_change_factor = true);

// Makes the first replica of each partition its leader. With `unclean`, it gives a partition
// without a leader any live replica instead. A partition that needs no election is OK.
absl::StatusOr<PartitionResults> ElectLeaders(BrokerChannel& broker,
                                              const std::vector<PartitionName>& partitions,
                                              bool unclean);

// The targets that keep the replicas of `broker` where they are. Other brokers still leave. Pure.
ReplicaTargets PlanUndrain(const OngoingMoves& moves, int32_t broker);

}  // namespace quorate
