// admin/group_changes.h
//
// What people change about a group from outside: where it resumes, and whether it exists.
//
//   "orders-reader"  --FindCoordinator-->  broker 2  --OffsetCommit, DeleteGroups-->  done
//
// A coordinator that starts or moves is waited for, at most as long as the clients' timeout.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "admin/group_view.h"
#include "client/broker_channel.h"
#include "proto/kafka/messages/find_coordinator.h"

namespace quorate {

// The coordinator of a group or a transactional id. The first request creates its internal topic.
absl::StatusOr<kafka::FindCoordinatorResponse::Coordinator> FindCoordinator(
    BrokerChannel& broker, const std::string& key, int8_t type = kGroupKey);

// The offsets at which a group goes on, by partition.
using GroupOffsets = std::map<PartitionName, int64_t>;

// A group that is not there yet is made.
// ERRORS: UNKNOWN_MEMBER_ID: the group has members, and nothing is changed. If only some partitions
// are refused, the error names the first of these, and the others are changed.
absl::Status CommitOffsets(BrokerClients& clients, const std::string& group,
                           const GroupOffsets& offsets);

// CommitOffsets for a group of any type. In a share group it sets the start offsets, and discards
// the delivery counts. ERRORS: also NON_EMPTY_GROUP.
absl::Status ResetOffsets(BrokerClients& clients, const GroupView& group,
                          const GroupOffsets& offsets);

// ERRORS: NON_EMPTY_GROUP: the group has members; GROUP_ID_NOT_FOUND.
absl::Status DeleteGroup(BrokerClients& clients, const std::string& group);

// Fails for the partitions of topics that members subscribe to. ERRORS: GROUP_ID_NOT_FOUND.
absl::StatusOr<PartitionResults> DeleteOffsets(BrokerClients& clients, const std::string& group,
                                               const std::vector<PartitionName>& partitions);

// Checks that `partitions` are whole topics, as a share group deletes no single start offset.
// ERRORS: kInvalidArgument.
absl::Status CheckWholeTopics(const GroupView& group, const std::vector<PartitionName>& partitions);

// DeleteOffsets for a share group. ERRORS: NON_EMPTY_GROUP; as CheckWholeTopics.
absl::StatusOr<PartitionResults> DeleteShareOffsets(BrokerClients& clients, const GroupView& group,
                                                    const std::vector<PartitionName>& partitions);

// Where an offset reset puts a group.
struct OffsetGoal {
  enum class Kind {
    kEarliest,
    kLatest,
    kCurrent,  // where the group is; the end where it has committed nothing
    kOffset,
    kShift,
    kSince,   // the first record of a time or later
    kFile,    // each partition has its own offset
    kRewind,  // kSince, but never forward
  };
  Kind kind = Kind::kCurrent;
  // Of kOffset the offset, of kShift how many further on (< 0: back), of kSince the time in ms.
  int64_t value = 0;
  bool operator==(const OffsetGoal&) const = default;
};

// The new offset of one partition.
struct PlannedOffset {
  int64_t offset = 0;
  int64_t wanted = 0;  // differs if it is out of range; -1 for a time after the last record
};

// Plans the reset of the partitions in `scope`, whose values are the offsets of kOffset and kFile.
// ERRORS: kUnavailable: one has no leader; kFailedPrecondition: it has no offset to shift.
absl::StatusOr<std::map<PartitionName, PlannedOffset>> PlanReset(BrokerClients& clients,
                                                                 const GroupView& view,
                                                                 const GroupOffsets& scope,
                                                                 const OffsetGoal& goal);

}  // namespace quorate
