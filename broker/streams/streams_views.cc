// What clients, tools and offset requests learn from a StreamsGroup (streams_group.h).
#include <algorithm>

#include "broker/streams/streams_group.h"

namespace quorate {

using kafka::KafkaError;

namespace {

using DescribedStreams = kafka::StreamsGroupDescribeResponse;

std::vector<DescribedStreams::TopicInfo> DescribedTopics(
    const std::vector<Topology::TopicInfo>& topics, const TopologyPlan& plan) {
  std::vector<DescribedStreams::TopicInfo> described;
  for (const Topology::TopicInfo& topic : topics) {
    const auto planned = plan.internal_partitions.find(topic.name);
    auto& out = described.emplace_back(DescribedStreams::TopicInfo{
        topic.name,
        planned == plan.internal_partitions.end() ? topic.partitions : planned->second,
        topic.replication_factor,
        {}});
    for (const auto& [key, value] : topic.topic_configs) out.topic_configs.push_back({key, value});
  }
  return described;
}

DescribedStreams::Assignment DescribedTasks(const PartitionSet& tasks, const TaskNames& names) {
  DescribedStreams::Assignment out;
  names.Put(tasks, TaskRole::kActive, &out.active_tasks);
  names.Put(tasks, TaskRole::kStandby, &out.standby_tasks);
  return out;
}

DescribedStreams::Member DescribedThread(const StreamsMember& member, const TaskNames& names) {
  const kafka::StreamsGroupMemberMetadataValue& profile = member.profile;
  DescribedStreams::Member out;
  out.member_id = member.id;
  out.member_epoch = member.progress.epoch;
  out.instance_id = profile.instance_id;
  out.rack_id = profile.rack_id;
  out.client_id = profile.client_id;
  out.client_host = profile.client_host;
  out.topology_epoch = profile.topology_epoch;
  out.process_id = profile.process_id;
  if (profile.user_endpoint)
    out.user_endpoint = {{profile.user_endpoint->host, profile.user_endpoint->port}};
  for (const auto& [key, value] : profile.client_tags) out.client_tags.push_back({key, value});
  for (const auto& one : member.task_offsets)
    out.task_offsets.push_back({one.subtopology_id, one.partition, one.offset});
  for (const auto& one : member.task_end_offsets)
    out.task_end_offsets.push_back({one.subtopology_id, one.partition, one.offset});
  out.assignment = DescribedTasks(IdsOf(member.progress.assigned), names);
  out.target_assignment = DescribedTasks(member.target, names);
  return out;
}

}  // namespace

std::string_view StreamsGroup::State() const {
  if (members_.empty()) return "Empty";
  if (plan_.obstacle) return "NotReady";
  if (group_.epoch > target_.epoch) return "Assigning";
  const bool is_stable = std::ranges::all_of(members_, [this](const auto& entry) {
    const MemberProgress& progress = entry.second.progress;
    return progress.state == MemberProgress::State::kStable && progress.epoch == target_.epoch;
  });
  return is_stable ? "Stable" : "Reconciling";
}

StreamsGroupDescription StreamsGroup::Describe() const {
  StreamsGroupDescription description;
  DescribedStreams::DescribedGroup& out = description.group;
  out.group_id = id_;
  out.group_state = State();
  out.group_epoch = group_.epoch;
  out.assignment_epoch = target_.epoch;
  out.assignor_name = "sticky";
  for (const auto& [id, member] : members_) out.members.push_back(DescribedThread(member, names_));
  if (!topology_) return description;
  description.topics = AllTopicsOf(*topology_);
  out.topology.emplace().epoch = topology_->epoch;
  auto& subtopologies = out.topology->subtopologies.emplace();
  for (const Topology::Subtopology& one : topology_->subtopologies) {
    subtopologies.push_back({one.subtopology_id, one.source_topics, one.repartition_sink_topics,
                             DescribedTopics(one.state_changelog_topics, plan_),
                             DescribedTopics(one.repartition_source_topics, plan_)});
  }
  return description;
}

std::vector<kafka::StreamsGroupHeartbeatResponse::EndpointToPartitions> StreamsGroup::Endpoints()
    const {
  std::map<std::string, std::vector<std::string>> inputs;
  for (const Topology::Subtopology& one : topology_->subtopologies)
    inputs[one.subtopology_id] = InputsOf(one);
  // The threads of one process have the same endpoint.
  using ByTopic = std::map<std::pair<TaskRole, std::string>, std::vector<int32_t>>;
  std::map<std::pair<std::string, uint16_t>, ByTopic> by_endpoint;
  for (const auto& [id, member] : members_) {
    const auto& endpoint = member.profile.user_endpoint;
    if (!endpoint) continue;
    ByTopic& topics = by_endpoint[{endpoint->host, endpoint->port}];
    for (const HeldPartition& held : member.progress.assigned) {
      for (const std::string& topic : inputs[names_.SubtopologyOf(held.id)]) {
        // A task reads nothing from a topic with fewer partitions.
        const auto count = plan_.input_partitions.find(topic);
        if (count != plan_.input_partitions.end() && held.id.partition.value() < count->second)
          topics[{RoleOf(held.id), topic}].push_back(held.id.partition.value());
      }
    }
  }
  std::vector<kafka::StreamsGroupHeartbeatResponse::EndpointToPartitions> all;
  for (const auto& [endpoint, topics] : by_endpoint) {
    auto& out = all.emplace_back();
    out.user_endpoint = {endpoint.first, endpoint.second};
    for (const auto& [key, partitions] : topics) {
      (key.first == TaskRole::kActive ? out.active_partitions : out.standby_partitions)
          .push_back({key.second, SortedSet(partitions)});
    }
  }
  return all;
}

std::set<std::string> StreamsGroup::SubscribedTopics() const {
  std::set<std::string> topics;
  if (!topology_) return topics;
  for (const Topology::Subtopology& one : topology_->subtopologies) {
    for (std::string& name : InputsOf(one)) topics.insert(std::move(name));
  }
  return topics;
}

KafkaError StreamsGroup::CheckCommit(const CommitRequest& request) const {
  const int32_t epoch = request.generation;
  if (epoch < 0 && members_.empty()) return KafkaError::kNone;
  // Producers before KIP-447 name no member.
  if (request.transaction && epoch < 0 && request.member_id.empty() && !request.instance_id)
    return KafkaError::kNone;
  const auto found = members_.find(request.member_id);
  if (found == members_.end()) return KafkaError::kUnknownMemberId;
  if (!request.transaction && !request.knows_member_epochs) return KafkaError::kUnsupportedVersion;
  const MemberProgress& progress = found->second.progress;
  // An older epoch is valid for the active tasks that the member has run since then (KIP-1251).
  const auto has_run = [&](const CommitRequest::Entry& entry) {
    return std::ranges::any_of(topology_->subtopologies, [&](const Topology::Subtopology& one) {
      const HeldPartition* const held =
          progress.Find(names_.TaskOf(one.subtopology_id, entry.key.partition, TaskRole::kActive));
      return held != nullptr && held->since_epoch <= epoch &&
             std::ranges::count(InputsOf(one), entry.key.topic) > 0;
    });
  };
  if (epoch == progress.epoch ||
      (epoch < progress.epoch && std::ranges::all_of(request.entries, has_run)))
    return KafkaError::kNone;
  return request.knows_member_epochs ? KafkaError::kStaleMemberEpoch
                                     : KafkaError::kIllegalGeneration;
}

KafkaError StreamsGroup::CheckFetch(const std::optional<std::string>& member_id,
                                    int32_t epoch) const {
  if (!member_id && epoch < 0) return KafkaError::kNone;
  const auto found = members_.find(member_id.value_or(""));
  if (found == members_.end()) return KafkaError::kUnknownMemberId;
  return epoch == found->second.progress.epoch ? KafkaError::kNone : KafkaError::kStaleMemberEpoch;
}

}  // namespace quorate
