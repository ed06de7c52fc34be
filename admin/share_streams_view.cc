#include "admin/share_streams_view.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/describe_share_group_offsets.h"
#include "proto/kafka/messages/share_group_describe.h"
#include "proto/kafka/messages/streams_group_describe.h"

namespace quorate {
namespace {

using DescribedTasks = std::vector<kafka::StreamsGroupDescribeResponse::TaskIds>;

template <typename Described>
GroupView ViewWithoutMembers(const std::string& group, GroupView::Kind kind, int32_t broker,
                             const Described& found) {
  GroupView view;
  view.id = group;
  view.kind = kind;
  view.state = found.group_state;
  view.coordinator = broker;
  view.epochs = GroupEpochs{found.group_epoch, found.assignment_epoch};
  return view;
}

template <typename Described>
GroupMemberView& AddDescribedMember(const Described& found, GroupView* view) {
  GroupMemberView& member = view->members.emplace_back();
  member.id = found.member_id;
  member.client_id = found.client_id;
  member.host = std::string(absl::StripPrefix(found.client_host, "/"));
  member.epoch = found.member_epoch;
  member.is_classic = false;
  return member;
}

absl::Status ReadStartOffsets(BrokerChannel& coordinator, int16_t version, GroupView* view) {
  kafka::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({view->id, std::nullopt});  // all topics
  Q_ASSIGN_OR_RETURN(auto response, coordinator.Send(request, version));
  Q_ASSIGN_OR_RETURN(const auto found, OnlyResult(std::move(response.groups)));
  for (const auto& topic : found.topics) {
    for (const auto& partition : topic.partitions) {
      Q_RETURN_IF_ERROR(CheckCode(partition.error_code));
      if (partition.start_offset < 0) continue;
      GroupPlace& position = view->positions[{topic.topic_name, partition.partition_index}];
      position.committed = partition.start_offset;
      position.share_lag = partition.lag < 0 ? std::nullopt : std::optional(partition.lag);
    }
  }
  return absl::OkStatus();
}

absl::Status ReadPartitionCounts(BrokerClients& clients, GroupView* view) {
  std::set<std::string> names;
  for (const SubtopologyView& part : view->topology) {
    names.insert(part.sources.begin(), part.sources.end());
    for (const auto& [name, count] : part.repartitions) names.insert(name);
    for (const auto& [name, count] : part.changelogs) names.insert(name);
  }
  if (names.empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOf(clients, {names.begin(), names.end()}));
  for (const std::string& name : names) view->partition_counts[name] = 0;
  for (const auto& topic : metadata.topics)
    view->partition_counts[topic.name.value_or("")] = static_cast<int32_t>(topic.partitions.size());
  return absl::OkStatus();
}

std::vector<std::string> NamesOfTasks(const DescribedTasks& tasks) {
  std::vector<std::string> names;
  for (const auto& one : tasks) {
    for (const int32_t index : one.partitions)
      names.push_back(absl::StrFormat("%s_%d", one.subtopology_id, index));
  }
  return names;
}

// A task reads nothing from a topic that has fewer partitions than its subtopology has tasks.
std::vector<PartitionName> InputsOfTasks(const DescribedTasks& tasks, const GroupView& view) {
  std::set<PartitionName> inputs;
  for (const auto& one : tasks) {
    const auto part = std::ranges::find(view.topology, one.subtopology_id, &SubtopologyView::id);
    if (part == view.topology.end()) continue;
    std::vector<std::string> topics = part->sources;
    for (const auto& [name, count] : part->repartitions) topics.push_back(name);
    for (const std::string& topic : topics) {
      for (const int32_t index : one.partitions) {
        if (index < view.partition_counts.at(topic)) inputs.emplace(topic, index);
      }
    }
  }
  return {inputs.begin(), inputs.end()};
}

}  // namespace

absl::StatusOr<GroupView> DescribeShareGroup(BrokerClients& clients, int32_t broker,
                                             const std::string& group, int16_t offsets_version) {
  kafka::ShareGroupDescribeRequest request;
  request.group_ids = {group};
  Q_ASSIGN_OR_RETURN(auto response, clients.At(broker).Send(request));
  Q_ASSIGN_OR_RETURN(const auto found, OnlyResult(std::move(response.groups)));
  GroupView view = ViewWithoutMembers(group, GroupView::Kind::kShare, broker, found);
  view.assignor = found.assignor_name;
  for (const auto& described : found.members) {
    GroupMemberView& member = AddDescribedMember(described, &view);
    member.topics = described.subscribed_topic_names;
    for (const auto& topic : described.assignment.topic_partitions) {
      for (const int32_t index : topic.partitions)
        member.partitions.emplace_back(topic.topic_name, index);
    }
    std::ranges::sort(member.partitions);
    member.target = member.partitions;  // Nothing is revoked in a share group.
    // The first fetch chooses the start offset, so there is no lag before it.
    for (const PartitionName& name : member.partitions) view.positions[name].share_lag = 0;
  }
  Q_RETURN_IF_ERROR(ReadStartOffsets(clients.At(broker), offsets_version, &view));
  return view;
}

absl::StatusOr<GroupView> DescribeStreamsGroup(BrokerClients& clients, int32_t broker,
                                               const std::string& group, int16_t version) {
  kafka::StreamsGroupDescribeRequest request;
  request.group_ids = {group};
  Q_ASSIGN_OR_RETURN(auto response, clients.At(broker).Send(request, version));
  Q_ASSIGN_OR_RETURN(const auto found, OnlyResult(std::move(response.groups)));
  GroupView view = ViewWithoutMembers(group, GroupView::Kind::kStreams, broker, found);
  view.assignor = found.assignor_name.value_or("");
  if (found.topology && found.topology->subtopologies) {
    for (const auto& one : *found.topology->subtopologies) {
      SubtopologyView part = {one.subtopology_id, one.source_topics};
      for (const auto& topic : one.repartition_source_topics)
        part.repartitions[topic.name] = topic.partitions;
      for (const auto& topic : one.state_changelog_topics)
        part.changelogs[topic.name] = topic.partitions;
      view.topology.push_back(std::move(part));
    }
  }
  Q_RETURN_IF_ERROR(ReadPartitionCounts(clients, &view));
  for (const auto& described : found.members) {
    GroupMemberView& member = AddDescribedMember(described, &view);
    member.instance_id = described.instance_id.value_or("");
    member.partitions = InputsOfTasks(described.assignment.active_tasks, view);
    member.target = InputsOfTasks(described.target_assignment.active_tasks, view);
    member.active_tasks = NamesOfTasks(described.assignment.active_tasks);
    member.standby_tasks = NamesOfTasks(described.assignment.standby_tasks);
  }
  return view;
}

}  // namespace quorate
