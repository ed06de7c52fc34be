// admin/share_streams_view.h
//
// The parts of ViewGroup (group_view.h) for share groups (KIP-932) and streams groups (KIP-1071).
// Call them only on a broker that advertises their APIs.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "admin/group_view.h"

namespace quorate {

// With the start offsets and their lag, but without the ends of the partitions.
// ERRORS of both: NOT_COORDINATOR; GROUP_ID_NOT_FOUND, also for a group of another type.
absl::StatusOr<GroupView> DescribeShareGroup(BrokerClients& clients, int32_t broker,
                                             const std::string& group, int16_t offsets_version);

// Without its offsets, which are ordinary committed offsets.
absl::StatusOr<GroupView> DescribeStreamsGroup(BrokerClients& clients, int32_t broker,
                                               const std::string& group, int16_t version);

}  // namespace quorate
