// broker/group/group_requests.h
//
// Requests of handlers to the group coordinator, and their results. Errors are the client-visible
// codes of the Kafka protocol: the rules of groups are stated in terms of them.
//
// Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "proto/kafka/error.h"

namespace quorate {

// One assignment strategy a member offers; `metadata` (its subscription) is opaque to us.
struct GroupProtocol {
  std::string name;
  SharedBytes metadata;
  bool operator==(const GroupProtocol&) const = default;
};

struct JoinRequest {
  std::string group_id;
  std::string member_id;                   // empty: a new member
  std::optional<std::string> instance_id;  // set: a static member (KIP-345)
  std::string client_id;
  std::string client_host;
  Micros session_timeout{0};
  Micros rebalance_timeout{0};
  std::string protocol_type;
  std::vector<GroupProtocol> protocols;  // in the order the member prefers
  // If true, a new dynamic member first gets its id, and then joins with it (KIP-394, JoinGroup
  // v4).
  bool require_known_member_id = false;
  // If true, a replaced static leader may be asked to keep the assignment (KIP-814, JoinGroup v9).
  bool can_skip_assignment = false;
};

struct JoinedMember {
  std::string member_id;
  std::optional<std::string> instance_id;
  SharedBytes metadata;  // for the selected protocol
};

struct JoinResult {
  kafka::KafkaError error = kafka::KafkaError::kNone;
  int32_t generation = -1;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  std::string leader;
  std::string member_id;
  bool skip_assignment = false;
  std::vector<JoinedMember> members;  // for the leader only
};

struct MemberAssignment {
  std::string member_id;
  SharedBytes assignment;
};

struct SyncRequest {
  std::string group_id;
  int32_t generation = -1;
  std::string member_id;
  std::optional<std::string> instance_id;
  std::optional<std::string> protocol_type;  // set: must be the group's
  std::optional<std::string> protocol_name;
  std::vector<MemberAssignment> assignments;  // from the leader
};

struct SyncResult {
  kafka::KafkaError error = kafka::KafkaError::kNone;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  SharedBytes assignment;
};

// The identity that a member sends. With an empty member_id and an instance id: the member that has
// this instance id.
struct MemberIdentity {
  std::string member_id;
  std::optional<std::string> instance_id;
};

// Names a partition in the offsets of a group; topics by name, as in Kafka's records.
struct OffsetKey {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const OffsetKey&) const = default;
};

struct CommittedOffset {
  int64_t offset = -1;
  int32_t leader_epoch = -1;  // of the last record consumed; -1 = not sent
  std::string metadata;
  WallMillis commit_time = 0;
  WallMillis expire_time = -1;  // -1 = by offsets.retention.minutes
  Uuid topic_id;                // zero = not known (written by an older broker)
  Offset written = kNoOffset;   // start of its batch in the log; not in the record
  bool operator==(const CommittedOffset&) const = default;
};

struct CommitRequest {
  std::string group_id;
  int32_t generation = -1;  // -1 with an empty member id: a consumer that manages its partitions
  std::string member_id;
  std::optional<std::string> instance_id;
  Micros retention{-1};  // negative = the broker's default
  // The error for a member of an unknown group.
  kafka::KafkaError unknown_group = kafka::KafkaError::kIllegalGeneration;
  bool knows_member_epochs = false;  // from OffsetCommit 9 and TxnOffsetCommit 6
  struct Entry {
    OffsetKey key;
    Uuid topic_id;
    int64_t offset = -1;
    int32_t leader_epoch = -1;
    std::string metadata;
  };
  std::vector<Entry> entries;

  // If set, the offsets belong to this producer's transaction, and count once it is committed.
  struct Transaction {
    ProducerId producer_id = kNoProducerId;
    ProducerEpoch producer_epoch = kNoProducerEpoch;
    LeaderEpoch expected_epoch = kNoLeaderEpoch;  // see AppendRequest
    Offset coordinator_asked_at = kNoOffset;
  };
  std::optional<Transaction> transaction;
};

struct GroupListing {
  std::string group_id;
  std::string protocol_type;
  std::string state;
  std::string type = "classic";
};

struct DescribedMember {
  std::string member_id;
  std::optional<std::string> instance_id;
  std::string client_id;
  std::string client_host;
  SharedBytes metadata;
  SharedBytes assignment;
};

struct GroupDescription {
  kafka::KafkaError error = kafka::KafkaError::kNone;  // kGroupIdNotFound: there is none
  std::string state;
  std::string protocol_type;
  std::string protocol;  // the selected one; empty unless stable
  std::vector<DescribedMember> members;
};

}  // namespace quorate
