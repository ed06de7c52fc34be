// broker/streams/streams_group.h
//
// StreamsGroup is the state of one streams group: its topology, its members and their tasks. A
// member follows its target as in a consumer group (consumer_member.h, task_names.h).
//
// Pure. Invariant: a member receives an active task only while no other member runs it, and any
// task only while no other thread of its process has it.
// Source: KIP-1071; record types 17 and 19 to 23 of __consumer_offsets.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/group/managed_group.h"
#include "broker/streams/streams_options.h"
#include "broker/streams/task_names.h"
#include "broker/streams/topology_plan.h"
#include "proto/kafka/messages/streams_group_describe.h"
#include "proto/kafka/messages/streams_group_heartbeat.h"
#include "proto/kafka/messages/streams_member_record.h"

namespace quorate {

// A StreamsGroupHeartbeat with its sender.
struct StreamsHeartbeat : kafka::StreamsGroupHeartbeatRequest {
  std::string client_id;
  std::string client_host;
  std::optional<quorate::Topology> sent_topology;  // `topology` as it is stored
};

// The response, except for the error fields and the internal topics that its handler creates.
struct StreamsHeartbeatResult {
  GroupError error;
  kafka::StreamsGroupHeartbeatResponse response;
  std::vector<Topology::TopicInfo> missing_topics;
};

// The result of StreamsGroupDescribe.
struct StreamsGroupDescription {
  GroupError error;
  kafka::StreamsGroupDescribeResponse::DescribedGroup group;
  std::set<std::string> topics;
};

// A stream thread.
struct StreamsMember : ManagedMember {
  kafka::StreamsGroupMemberMetadataValue profile;
  MonoTime revocation_deadline = MonoTime::Max();
  bool knows_endpoints = false;  // this coordinator has sent the present ones
  // As last reported; they are not stored.
  std::vector<kafka::StreamsGroupHeartbeatRequest::TaskOffset> task_offsets;
  std::vector<kafka::StreamsGroupHeartbeatRequest::TaskOffset> task_end_offsets;
};

// The checks that need no group; fills `sent_topology`. ERRORS: INVALID_REQUEST, those of
// CheckTopology.
GroupError CheckStreamsHeartbeat(StreamsHeartbeat* request);

// One streams group.
class StreamsGroup final : public ManagedGroup {
 public:
  // `options` outlive it.
  StreamsGroup(std::string id, const StreamsGroupOptions* options)
      : ManagedGroup(GroupType::kStreams, std::move(id)), options_(*options) {}

  // Without `can_write`, a member only keeps its session and its tasks. REQUIRES:
  // CheckStreamsHeartbeat passed. ERRORS: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH,
  // FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, GROUP_MAX_SIZE_REACHED, INVALID_REQUEST,
  // COORDINATOR_NOT_AVAILABLE.
  GroupError Accept(const StreamsHeartbeat& request, uint64_t number, bool can_write,
                    const ManagedContext& context);
  // The second half. ERRORS: COORDINATOR_LOAD_IN_PROGRESS if the member has gone or sent another
  // one.
  StreamsHeartbeatResult Complete(const StreamsHeartbeat& request, uint64_t number, bool can_write,
                                  const ManagedContext& context);
  StreamsGroupDescription Describe() const;

  // ManagedGroup
  absl::Status Replay(const LogRecord& record) override;
  void Start(const ManagedContext& context) override;
  void Tick(const ManagedContext& context) override;
  std::optional<Job> MaybeStartJob(const ManagedContext& context) override;
  size_t size() const override { return members_.size(); }
  std::string_view State() const override;
  std::vector<LogRecord> Records() const override;
  kafka::KafkaError CheckCommit(const CommitRequest& request) const override;
  kafka::KafkaError CheckFetch(const std::optional<std::string>& member_id,
                               int32_t epoch) const override;
  std::set<std::string> SubscribedTopics() const override;

 private:
  // streams_heartbeat.cc
  GroupError CheckSender(const StreamsHeartbeat& request);
  GroupError CheckTopologyAndTasks(const StreamsHeartbeat& request) const;
  // REQUIRES: CheckTopologyAndTasks passed.
  std::optional<PartitionSet> OwnedIn(const StreamsHeartbeat& request) const;
  GroupError Update(const StreamsHeartbeat& request, bool can_write, const ManagedContext& context);
  void Respond(StreamsMember& member, const StreamsHeartbeat& request, bool is_repeated,
               const ManagedContext& context, StreamsHeartbeatResult* result);

  // streams_group.cc
  StreamsMember* FindStatic(const std::optional<std::string>& instance_id);
  // Adds the member, in the place of the one that has its instance id.
  StreamsMember& Add(const std::string& id, const kafka::StreamsGroupMemberMetadataValue& profile,
                     const ManagedContext& context);
  void Remove(StreamsMember& member, GroupEvent::Kind why, const ManagedContext& context);
  void Advance(StreamsMember& member, const std::optional<PartitionSet>& owned,
               const ManagedContext& context);
  bool IsFreeFor(const StreamsMember& member, const TopicPartition& task) const;
  void SetProgress(StreamsMember& member, MemberProgress progress, const ManagedContext& context);
  void SetHolder(const StreamsMember& member, bool holds);
  void OnEndpointsChanged();
  // Raises the epoch if the topics or the configs have changed.
  void FollowCluster(bool can_write, const ManagedContext& context);

  // streams_records.cc
  LogRecord EpochRecord() const override;
  LogRecord TargetEpochRecord() const override;
  LogRecord TopologyRecord() const;
  LogRecord ProfileRecordOf(const StreamsMember& member) const;
  LogRecord TargetRecordOf(const StreamsMember& member) const;
  LogRecord ProgressRecordOf(const StreamsMember& member) const;
  // Those three.
  std::vector<LogRecord> RecordsOf(const StreamsMember& member) const;

  // streams_views.cc
  std::vector<kafka::StreamsGroupHeartbeatResponse::EndpointToPartitions> Endpoints() const;

  const StreamsGroupOptions& options_;
  std::optional<Topology> topology_;
  std::map<std::string, StreamsMember> members_;
  mutable TaskNames names_;
  std::map<TopicPartition, std::vector<const StreamsMember*>> holders_;  // by task and role
  int32_t standby_replicas_ = 0;                                         // of the group epoch
  TopologyPlan plan_;
  uint64_t planned_for_ = 0;  // the topics_version of the plan
  MonoTime delayed_until_;    // the end of the initial rebalance delay
  int32_t endpoints_epoch_ = 0;
  std::optional<std::string> shutdown_by_;  // until the group is empty
};

}  // namespace quorate
