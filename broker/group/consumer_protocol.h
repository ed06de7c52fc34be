// broker/group/consumer_protocol.h
//
// The rules of ConsumerGroupHeartbeat, and of member epochs in offset requests. A heartbeat has two
// halves, so that its response can wait for the target that it caused:
//
//   CheckHeartbeat --> AcceptHeartbeat --> (assignment job) --> CompleteHeartbeat
//
// Pure. No rejection changes the group.
// Source: KIP-848, KIP-1082, KIP-1251.
#pragma once

#include <optional>
#include <string>

#include "broker/group/consumer_group.h"
#include "proto/kafka/error.h"

namespace quorate {

// An error with its message for the client.
struct GroupError {
  kafka::KafkaError code = kafka::KafkaError::kNone;
  std::string message = {};
  bool ok() const { return code == kafka::KafkaError::kNone; }
};

// An absent field is unchanged.
struct ConsumerHeartbeat {
  std::string group_id;
  std::string member_id;
  int32_t epoch = kJoinEpoch;
  std::optional<std::string> instance_id;
  std::optional<std::string> rack;
  std::optional<Micros> rebalance_timeout;
  std::optional<TopicNames> topics;
  std::optional<std::string> pattern;  // empty: none
  std::optional<std::string> assignor;
  std::optional<PartitionSet> owned;
  std::string client_id;
  std::string client_host;
  std::string principal;
  bool may_omit_member_id = false;  // in version 0 the coordinator chooses it
};

// The response to a ConsumerHeartbeat.
struct HeartbeatResult {
  GroupError error;
  std::optional<std::string> member_id;
  int32_t epoch = 0;
  Micros interval{0};
  std::optional<PartitionSet> assignment;  // absent: unchanged
};

// The checks that need no group. ERRORS: INVALID_REQUEST, UNSUPPORTED_ASSIGNOR.
GroupError CheckHeartbeat(const ConsumerHeartbeat& request, const ConsumerGroupOptions& options);

// Lets the member join, change or leave. REQUIRES: CheckHeartbeat passed, and RE2 takes the
// pattern. ERRORS: those of CheckIdentity and CheckAdmission, FENCED_MEMBER_EPOCH,
// UNRELEASED_INSTANCE_ID.
GroupError AcceptHeartbeat(ConsumerGroup& group, const ConsumerHeartbeat& request,
                           const ConsumerContext& context);

// REQUIRES: the request is the member's last accepted one, and no leave.
HeartbeatResult CompleteHeartbeat(ConsumerGroup& group, ConsumerMember& member,
                                  const ConsumerHeartbeat& request, const ConsumerContext& context);

// In place of both halves, while the log takes no records: a member keeps its session and its
// partitions. ERRORS: those of AcceptHeartbeat; COORDINATOR_NOT_AVAILABLE if the request would
// change the group.
HeartbeatResult HandleWithoutWriting(ConsumerGroup& group, const ConsumerHeartbeat& request,
                                     const ConsumerContext& context);

// ERRORS: UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID.
GroupError CheckIdentity(ConsumerGroup& group, const std::string& member_id,
                         const std::optional<std::string>& instance_id);

// Whether ConsumerGroup::Update may be called. ERRORS: GROUP_MAX_SIZE_REACHED, INVALID_REQUEST.
GroupError CheckAdmission(ConsumerGroup& group, const std::string& member_id,
                          const MemberProfile& profile, const ConsumerContext& context);

// An older epoch is valid for partitions that the member has held since then.
// ERRORS: UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION, UNSUPPORTED_VERSION.
kafka::KafkaError CheckConsumerCommit(ConsumerGroup& group, const CommitRequest& request);
kafka::KafkaError CheckConsumerFetch(ConsumerGroup& group,
                                     const std::optional<std::string>& member_id, int32_t epoch);

}  // namespace quorate
