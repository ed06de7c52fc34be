// diagnosis/stall_probes.h
//
// Decides which partitions of a watched group stand still, and asks the brokers what is there.
#pragma once

#include <vector>

#include "diagnosis/group_progress.h"

namespace quorate {

// The partitions with records that waited at both moments, while their owner committed nothing in
// them and had no backlog in another partition that it could be working through. Pure.
std::vector<PartitionName> StandingPartitions(const WatchedGroup& group);

// Counts markers and aborted records at the end of such a partition as read, and sets `pending`.
// What the brokers do not tell stays as it is.
void ProbeStalls(BrokerClients& clients, WatchedGroup* group);

// Adds a finding if partitions of the group's members have no leader, so that no lag is known.
void AddLeaderless(BrokerClients& clients, const WatchedGroup& group, WhyFindings* findings);

}  // namespace quorate
