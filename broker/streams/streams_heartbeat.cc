// The rules of StreamsGroupHeartbeat. Part of StreamsGroup (streams_group.h). No rejection changes
// the group.
#include <algorithm>

#include "absl/strings/str_format.h"
#include "broker/streams/streams_group.h"
#include "metadata/config/config_text.h"
#include "metadata/config/group_config.h"

namespace quorate {

using kafka::KafkaError;

namespace {

// Null: it is well-formed.
const char* WhyInvalidHeartbeat(const StreamsHeartbeat& request) {
  if (TrimBlanks(request.member_id).empty()) return "MemberId must not be empty";
  if (TrimBlanks(request.group_id).empty()) return "GroupId must not be empty";
  if (request.instance_id && TrimBlanks(*request.instance_id).empty())
    return "InstanceId must not be empty";
  if (request.rack_id && TrimBlanks(*request.rack_id).empty()) return "RackId must not be empty";
  if (request.member_epoch < kStaticLeaveEpoch) return "MemberEpoch must be at least -2";
  if (request.member_epoch == kStaticLeaveEpoch && !request.instance_id)
    return "InstanceId is required with MemberEpoch -2";
  const bool has_tasks = request.active_tasks.has_value();
  if (request.standby_tasks.has_value() != has_tasks ||
      request.warmup_tasks.has_value() != has_tasks)
    return "ActiveTasks, StandbyTasks and WarmupTasks must be sent together";
  if (request.member_epoch != kJoinEpoch)
    return request.topology ? "Topology is allowed only in a join" : nullptr;
  if (request.rebalance_timeout_ms == -1) return "RebalanceTimeoutMs is required in a join";
  if (!has_tasks || !request.active_tasks->empty() || !request.standby_tasks->empty() ||
      !request.warmup_tasks->empty())
    return "ActiveTasks, StandbyTasks and WarmupTasks must be empty lists in a join";
  return request.topology ? nullptr : "Topology is required in a join";
}

template <typename Sent>
std::vector<Topology::TopicInfo> StoredTopics(const std::vector<Sent>& sent) {
  std::vector<Topology::TopicInfo> topics;
  for (const Sent& one : sent) {
    auto& topic = topics.emplace_back(
        Topology::TopicInfo{one.name, one.partitions, one.replication_factor, {}});
    for (const auto& [key, value] : one.topic_configs) topic.topic_configs.push_back({key, value});
  }
  return topics;
}

// The order of subtopologies and of configs means nothing.
Topology Sorted(Topology topology) {
  std::ranges::sort(topology.subtopologies, {}, &Topology::Subtopology::subtopology_id);
  for (Topology::Subtopology& one : topology.subtopologies) {
    for (auto* topics : {&one.state_changelog_topics, &one.repartition_source_topics}) {
      for (auto& topic : *topics)
        std::ranges::sort(topic.topic_configs, {}, &Topology::TopicConfig::key);
    }
  }
  return topology;
}

kafka::StreamsGroupMemberMetadataValue UpdatedProfile(
    kafka::StreamsGroupMemberMetadataValue profile, const StreamsHeartbeat& request) {
  if (request.member_epoch == kJoinEpoch) {
    profile = {};
    profile.instance_id = request.instance_id;
    profile.rack_id.reset();
    profile.topology_epoch = request.topology->epoch;
    profile.client_id = request.client_id;
    profile.client_host = request.client_host;
  }
  if (request.rack_id) profile.rack_id = request.rack_id;
  if (request.rebalance_timeout_ms != -1)
    profile.rebalance_timeout_ms = request.rebalance_timeout_ms;
  if (request.process_id) profile.process_id = *request.process_id;
  if (request.user_endpoint)
    profile.user_endpoint = {{request.user_endpoint->host, request.user_endpoint->port}};
  if (!request.client_tags) return profile;
  profile.client_tags.clear();
  for (const auto& [key, value] : *request.client_tags) profile.client_tags.push_back({key, value});
  return profile;
}

}  // namespace

GroupError CheckStreamsHeartbeat(StreamsHeartbeat* request) {
  if (const char* why = WhyInvalidHeartbeat(*request)) return {KafkaError::kInvalidRequest, why};
  if (!request->topology) return {};
  Topology& topology = request->sent_topology.emplace();
  topology.epoch = request->topology->epoch;
  for (const auto& sent : request->topology->subtopologies) {
    auto& one = topology.subtopologies.emplace_back(
        Topology::Subtopology{sent.subtopology_id,
                              sent.source_topics,
                              sent.source_topic_regex,
                              StoredTopics(sent.state_changelog_topics),
                              sent.repartition_sink_topics,
                              StoredTopics(sent.repartition_source_topics),
                              {}});
    for (const auto& group : sent.copartition_groups) {
      one.copartition_groups.push_back(
          {group.source_topics, group.source_topic_regex, group.repartition_source_topics});
    }
  }
  return CheckTopology(topology);
}

GroupError StreamsGroup::CheckTopologyAndTasks(const StreamsHeartbeat& request) const {
  const std::optional<Topology>& sent = request.sent_topology;
  if (sent && topology_ && sent->epoch >= topology_->epoch && Sorted(*sent) != Sorted(*topology_)) {
    return {KafkaError::kInvalidRequest,
            "the topology differs from the group's, and cannot be updated: stop the application "
            "and delete the group, or use another application.id"};
  }
  if (!request.active_tasks) return {};
  for (const auto* tasks : {&request.active_tasks, &request.standby_tasks, &request.warmup_tasks}) {
    for (const auto& one : **tasks) {
      // The plan may have lost its tasks with a topic, while the member still runs them.
      const auto planned = plan_.tasks.find(one.subtopology_id);
      const int32_t count =
          plan_.obstacle || planned == plan_.tasks.end() || group_.epoch > request.member_epoch
              ? INT32_MAX
              : planned->second;
      if (!topology_ ||
          std::ranges::count(topology_->subtopologies, one.subtopology_id,
                             &Topology::Subtopology::subtopology_id) == 0 ||
          std::ranges::any_of(one.partitions, [=](int32_t i) { return i < 0 || i >= count; }))
        return {KafkaError::kInvalidRequest, "the topology lacks a task of " + one.subtopology_id};
    }
  }
  return {};
}

std::optional<PartitionSet> StreamsGroup::OwnedIn(const StreamsHeartbeat& request) const {
  if (!request.active_tasks) return std::nullopt;
  PartitionSet owned;
  names_.Add(*request.active_tasks, TaskRole::kActive, &owned);
  names_.Add(*request.standby_tasks, TaskRole::kStandby, &owned);
  return owned;
}

GroupError StreamsGroup::CheckSender(const StreamsHeartbeat& request) {
  const int32_t epoch = request.member_epoch;
  const auto found = members_.find(request.member_id);
  const StreamsMember* const member = found == members_.end() ? nullptr : &found->second;
  const bool is_own_instance =
      member != nullptr && member->profile.instance_id == request.instance_id;
  const StreamsMember* const holder = is_own_instance ? member : FindStatic(request.instance_id);
  if (epoch == kJoinEpoch) {
    if (holder != nullptr && holder != member &&
        (member != nullptr || holder->progress.epoch != kStaticLeaveEpoch)) {
      return {KafkaError::kUnreleasedInstanceId,
              absl::StrFormat(
                  "member %s at %s uses this instance id until it leaves or its session expires",
                  holder->id, holder->client_host)};
    }
    if (member != nullptr || holder != nullptr || members_.size() < options_.max_size) return {};
    return {KafkaError::kGroupMaxSizeReached,
            absl::StrFormat("the group is full: group.streams.max.size is %d", options_.max_size)};
  }
  if (holder != nullptr && holder != member)
    return {KafkaError::kFencedInstanceId,
            "member " + holder->id + " has taken over this instance id"};
  if (member == nullptr || (request.instance_id && holder == nullptr))
    return {KafkaError::kUnknownMemberId, request.member_id + " is not a member of group " + id_};
  const MemberProgress& progress = member->progress;
  const std::optional<PartitionSet> owned = OwnedIn(request);
  const bool has_lost_response =
      epoch == progress.previous_epoch && owned &&
      std::ranges::all_of(*owned, [&](const auto& task) { return progress.Find(task) != nullptr; });
  if (epoch < kJoinEpoch || epoch == progress.epoch || has_lost_response) return {};
  return {
      KafkaError::kFencedMemberEpoch,
      absl::StrFormat("the member's epoch is %d, not %d: it must give up its tasks and join again",
                      progress.epoch, epoch)};
}

GroupError StreamsGroup::Update(const StreamsHeartbeat& request, bool can_write,
                                const ManagedContext& context) {
  const auto found = members_.find(request.member_id);
  const bool is_new = found == members_.end();
  if (!is_new) RenewSession(found->second, context);
  const auto profile = UpdatedProfile(
      is_new ? kafka::StreamsGroupMemberMetadataValue() : found->second.profile, request);
  const bool has_changed = is_new || profile != found->second.profile;
  // Clients report a change once, unless they get an error.
  if (!can_write && (has_changed || request.member_epoch <= kJoinEpoch ||
                     !found->second.progress.revoking.empty()))
    return {KafkaError::kCoordinatorNotAvailable};
  if (!has_changed || request.member_epoch < kJoinEpoch) return {};
  const size_t topology_bytes = topology_ ? 0 : request.sent_topology->ToBytes(0).size();
  if (topology_bytes + profile.ToBytes(0).size() + (4 * (id_.size() + request.member_id.size())) >
      context.batch_bytes_max / 2) {
    return {KafkaError::kInvalidRequest,
            "the heartbeat takes more than half of max.message.bytes of __consumer_offsets"};
  }
  std::vector<LogRecord> unit;
  if (!topology_) {
    topology_ = request.sent_topology;
    unit.push_back(TopologyRecord());
  }
  StreamsMember& member = is_new ? Add(request.member_id, profile, context) : found->second;
  const bool joins = !std::exchange(member.has_profile, true);
  const bool moves = joins || !is_new || member.profile.process_id != profile.process_id;
  if (member.profile.user_endpoint != profile.user_endpoint) OnEndpointsChanged();
  member.profile = profile;
  member.client_id = profile.client_id;
  member.client_host = profile.client_host;
  RenewSession(member, context);
  unit.push_back(ProfileRecordOf(member));
  moves ? RaiseEpoch(std::move(unit), context) : Write(std::move(unit));
  if (moves) Note(joins ? GroupEvent::Kind::kJoined : GroupEvent::Kind::kAskedAgain, &member);
  return {};
}

GroupError StreamsGroup::Accept(const StreamsHeartbeat& request, uint64_t number, bool can_write,
                                const ManagedContext& context) {
  GroupError error = CheckTopologyAndTasks(request);
  if (error.ok()) error = CheckSender(request);
  if (error.ok()) error = Update(request, can_write, context);
  if (!error.ok()) return error;
  if (request.shutdown_application && !shutdown_by_) shutdown_by_ = request.member_id;
  StreamsMember& member = members_.at(request.member_id);
  member.last_request = number;
  if (request.member_epoch == kLeaveEpoch) {
    Remove(member, GroupEvent::Kind::kLeft, context);
  } else if (request.member_epoch == kStaticLeaveEpoch) {
    // Its tasks stay reserved until its session expires.
    MemberProgress suspended;
    suspended.epoch = suspended.previous_epoch = kStaticLeaveEpoch;
    suspended.assigned = member.progress.assigned;
    SetProgress(member, std::move(suspended), context);
    Write({ProgressRecordOf(member)});
  } else {
    if (request.task_offsets) member.task_offsets = *request.task_offsets;
    if (request.task_end_offsets) member.task_end_offsets = *request.task_end_offsets;
    FollowCluster(can_write, context);
  }
  return {};
}

StreamsHeartbeatResult StreamsGroup::Complete(const StreamsHeartbeat& request, uint64_t number,
                                              bool can_write, const ManagedContext& context) {
  StreamsHeartbeatResult result;
  result.response.member_id = request.member_id;
  result.response.member_epoch = request.member_epoch;
  if (request.member_epoch < kJoinEpoch) return result;
  const auto found = members_.find(request.member_id);
  // The tasks that the request reported may be outdated, so the client must send it again.
  if (found == members_.end() || found->second.last_request != number) {
    result.error.code = KafkaError::kCoordinatorLoadInProgress;
    return result;
  }
  StreamsMember& member = found->second;
  // As in a consumer group, a lost response is repeated as it was.
  const bool is_repeated =
      request.member_epoch != kJoinEpoch && request.member_epoch != member.progress.epoch;
  if (can_write && !is_repeated) Advance(member, OwnedIn(request), context);
  Respond(member, request, is_repeated, context, &result);
  return result;
}

void StreamsGroup::Respond(StreamsMember& member, const StreamsHeartbeat& request, bool is_repeated,
                           const ManagedContext& context, StreamsHeartbeatResult* result) {
  using Code = StreamsStatus::Code;
  kafka::StreamsGroupHeartbeatResponse& out = result->response;
  const GroupConfigs configs(*context.image, id_);
  const MemberProgress& progress = member.progress;
  out.member_epoch = progress.epoch;
  // Kafka Streams gives up on a missing source topic after two of the intervals that it is told.
  const bool lacks_source = plan_.obstacle && plan_.obstacle->code == Code::kMissingSourceTopics;
  const bool is_behind =
      progress.epoch < group_.epoch || progress.state != MemberProgress::State::kStable;
  out.heartbeat_interval_ms =
      static_cast<int32_t>(IntervalFor(is_behind && !lacks_source, context) / Millis(1));
  out.task_offset_interval_ms = static_cast<int32_t>(
      configs.Duration(kStreamsTaskOffsetInterval, options_.task_offset_interval,
                       options_.min_task_offset_interval, Micros::max()) /
      Millis(1));
  out.acceptable_recovery_lag =
      configs.Number(kStreamsRecoveryLag, options_.acceptable_recovery_lag, 0, INT64_MAX);
  const auto add = [&out](Code code, std::string detail) {
    out.status->push_back({static_cast<int8_t>(code), std::move(detail)});
  };
  out.status.emplace();
  if (member.profile.topology_epoch < topology_->epoch) {
    add(Code::kStaleTopology, absl::StrFormat("The member has topology epoch %d, and the group %d",
                                              member.profile.topology_epoch, topology_->epoch));
  }
  if (plan_.obstacle) add(plan_.obstacle->code, plan_.obstacle->detail);
  if (shutdown_by_) {
    add(Code::kShutdownApplication,
        "Member " + *shutdown_by_ + " has asked all members to shut the application down");
  }
  if (context.time.now < delayed_until_)
    add(Code::kAssignmentDelayed, "The first assignment waits for further members");
  result->missing_topics = plan_.missing;
  // A client that has missed a response reports other tasks than it was given.
  if (!std::exchange(member.knows_assignment, true) || is_repeated ||
      request.member_epoch == kJoinEpoch ||
      (request.active_tasks && OwnedIn(request) != IdsOf(progress.assigned))) {
    const PartitionSet assigned = IdsOf(progress.assigned);
    names_.Put(assigned, TaskRole::kActive, &out.active_tasks.emplace());
    names_.Put(assigned, TaskRole::kStandby, &out.standby_tasks.emplace());
    out.warmup_tasks.emplace();
  }
  out.endpoint_information_epoch = endpoints_epoch_;
  const bool is_told = std::exchange(member.knows_endpoints, true) || endpoints_epoch_ == 0;
  if (!is_told || request.endpoint_information_epoch != endpoints_epoch_)
    out.partitions_by_user_endpoint = Endpoints();
}

}  // namespace quorate
