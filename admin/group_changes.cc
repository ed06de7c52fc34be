#include "admin/group_changes.h"

#include <set>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/alter_share_group_offsets.h"
#include "proto/kafka/messages/delete_groups.h"
#include "proto/kafka/messages/delete_share_group_offsets.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/offset_delete.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kGroupRetryMs = 100;
constexpr int16_t kOffsetCommitByName = 9;  // later versions name topics by their ids

// Whether the group has no coordinator that could answer, which is soon over.
bool IsMoving(const absl::Status& status) {
  if (status.ok()) return false;
  const KafkaError error = kafka::ErrorFor(status);
  return error == KafkaError::kCoordinatorLoadInProgress ||
         error == KafkaError::kCoordinatorNotAvailable || error == KafkaError::kNotCoordinator;
}

// Runs `change` on the group's coordinator, and retries while that moves, loads or lags.
absl::Status AtCoordinator(BrokerClients& clients, const std::string& group,
                           absl::FunctionRef<absl::Status(BrokerChannel&)> change) {
  const MonoTime deadline = clients.clock().Now() + Millis(clients.timeout_ms());
  while (true) {
    const auto found = FindCoordinator(clients, group);
    const absl::Status status = found.ok() ? change(clients.At(found->node_id)) : found.status();
    const bool may_lag = kafka::CarriedError(status) == KafkaError::kUnknownTopicOrPartition;
    if (may_lag && clients.BackOffForMetadata()) continue;
    if (!IsMoving(status) || clients.clock().Now() >= deadline) return status;
    clients.Sleep(Millis(kGroupRetryMs));
  }
}

kafka::OffsetCommitRequest CommitOf(const std::string& group, const GroupOffsets& offsets) {
  kafka::OffsetCommitRequest request;
  request.group_id = group;
  for (const auto& [name, offset] : offsets) {
    auto& partition = kafka::TopicEntry(request.topics, name.first).partitions.emplace_back();
    partition.partition_index = name.second;
    partition.committed_offset = offset;
    partition.committed_metadata = "";
  }
  return request;
}

// `since` is the offset at the goal's time.
PlannedOffset PlanPartition(const GroupPlace& at, const OffsetGoal& goal, int64_t given,
                            int64_t since) {
  using Kind = OffsetGoal::Kind;
  const auto exactly = [](int64_t offset) { return PlannedOffset{offset, offset}; };
  if (goal.kind == Kind::kEarliest) return exactly(at.begin);
  if (goal.kind == Kind::kLatest) return exactly(at.end);
  if (goal.kind == Kind::kCurrent) return exactly(at.committed >= 0 ? at.committed : at.end);
  if (goal.kind == Kind::kSince) return {since >= 0 ? since : at.end, since};
  if (goal.kind == Kind::kRewind)
    return exactly(since >= 0 ? std::min(since, at.committed) : at.committed);
  const int64_t wanted = goal.kind == Kind::kShift
                             ? at.committed + std::min(goal.value, INT64_MAX - at.committed)
                             : given;
  return {wanted > at.end ? at.end : std::max(wanted, at.begin), wanted};
}

}  // namespace

absl::StatusOr<kafka::FindCoordinatorResponse::Coordinator> FindCoordinator(BrokerChannel& broker,
                                                                            const std::string& key,
                                                                            int8_t type) {
  kafka::FindCoordinatorRequest request;
  request.key_type = type;
  request.coordinator_keys = {key};
  request.key = key;  // before version 4, whose response has no list either
  Q_ASSIGN_OR_RETURN(auto response, broker.Send(request));
  if (response.coordinators.empty() && !response.host.empty()) {
    auto& only = response.coordinators.emplace_back();
    only.key = key;
    only.node_id = response.node_id;
    only.host = response.host;
    only.port = response.port;
  }
  return OnlyResult(response.coordinators);
}

absl::Status CommitOffsets(BrokerClients& clients, const std::string& group,
                           const GroupOffsets& offsets) {
  const kafka::OffsetCommitRequest request = CommitOf(group, offsets);
  return AtCoordinator(clients, group, [&](BrokerChannel& coordinator) -> absl::Status {
    Q_ASSIGN_OR_RETURN(const auto answer, coordinator.Send(request, kOffsetCommitByName));
    for (const auto& topic : answer.topics) {
      for (const auto& partition : topic.partitions) {
        const KafkaError error = kafka::ErrorFromCode(partition.error_code);
        if (error == KafkaError::kNone) continue;
        return kafka::KafkaStatus(
            error,
            absl::StrFormat("%s/%d: %s", topic.name, partition.partition_index, Message(error)));
      }
    }
    return absl::OkStatus();
  });
}

absl::Status ResetOffsets(BrokerClients& clients, const GroupView& group,
                          const GroupOffsets& offsets) {
  if (!group.is_share()) return CommitOffsets(clients, group.id, offsets);
  kafka::AlterShareGroupOffsetsRequest request;
  request.group_id = group.id;
  for (const auto& [name, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().topic_name != name.first)
      request.topics.emplace_back().topic_name = name.first;
    request.topics.back().partitions.push_back({name.second, offset});
  }
  return AtCoordinator(clients, group.id, [&](BrokerChannel& coordinator) -> absl::Status {
    Q_ASSIGN_OR_RETURN(const auto response, coordinator.Send(request));
    for (const auto& topic : response.responses) {
      for (const auto& partition : topic.partitions) {
        const KafkaError error = kafka::ErrorFromCode(partition.error_code);
        if (error == KafkaError::kNone) continue;
        return kafka::KafkaStatus(
            error, absl::StrFormat("%s/%d: %s", topic.topic_name, partition.partition_index,
                                   Message(error)));
      }
    }
    return absl::OkStatus();
  });
}

absl::Status DeleteGroup(BrokerClients& clients, const std::string& group) {
  return AtCoordinator(clients, group, [&](BrokerChannel& coordinator) -> absl::Status {
    kafka::DeleteGroupsRequest request;
    request.groups_names = {group};
    Q_ASSIGN_OR_RETURN(const auto answer, coordinator.Send(request));
    return OnlyResult(answer.results).status();
  });
}

absl::StatusOr<PartitionResults> DeleteOffsets(BrokerClients& clients, const std::string& group,
                                               const std::vector<PartitionName>& partitions) {
  kafka::OffsetDeleteRequest request;
  request.group_id = group;
  for (const auto& [topic, partition] : partitions) {
    kafka::TopicEntry(request.topics, topic).partitions.emplace_back().partition_index = partition;
  }
  PartitionResults outcomes;
  const auto forget = [&](BrokerChannel& coordinator) -> absl::Status {
    Q_ASSIGN_OR_RETURN(const auto answer, coordinator.Send(request));
    for (const auto& topic : answer.topics) {
      for (const auto& partition : topic.partitions) {
        outcomes[{topic.name, partition.partition_index}] = CheckCode(partition.error_code);
      }
    }
    return absl::OkStatus();
  };
  Q_RETURN_IF_ERROR(AtCoordinator(clients, group, forget));
  return outcomes;
}

absl::Status CheckWholeTopics(const GroupView& group,
                              const std::vector<PartitionName>& partitions) {
  const std::set<PartitionName> named(partitions.begin(), partitions.end());
  for (const auto& [name, position] : group.positions) {
    if (position.committed < 0 || named.contains(name)) continue;
    const auto sibling = named.lower_bound({name.first, 0});
    if (sibling == named.end() || sibling->first != name.first) continue;
    return absl::InvalidArgumentError(absl::StrFormat(
        "a share group deletes the offsets of whole topics only: name %s without partitions",
        name.first));
  }
  return absl::OkStatus();
}

absl::StatusOr<PartitionResults> DeleteShareOffsets(BrokerClients& clients, const GroupView& group,
                                                    const std::vector<PartitionName>& partitions) {
  Q_RETURN_IF_ERROR(CheckWholeTopics(group, partitions));
  std::map<std::string, std::vector<PartitionName>> by_topic;
  for (const PartitionName& name : partitions) by_topic[name.first].push_back(name);
  kafka::DeleteShareGroupOffsetsRequest request;
  request.group_id = group.id;
  for (const auto& [topic, names] : by_topic) request.topics.push_back({topic});
  PartitionResults outcomes;
  const auto forget = [&](BrokerChannel& coordinator) -> absl::Status {
    Q_ASSIGN_OR_RETURN(const auto response, coordinator.Send(request));
    for (const auto& topic : response.responses) {
      // The error for a topic without offsets. Nothing is left to delete, as in other groups.
      const bool is_absent = topic.error_code == Code(KafkaError::kUnknownTopicOrPartition);
      for (const PartitionName& name : by_topic[topic.topic_name])
        outcomes[name] = is_absent ? absl::OkStatus() : CheckCode(topic.error_code);
    }
    return absl::OkStatus();
  };
  Q_RETURN_IF_ERROR(AtCoordinator(clients, group.id, forget));
  return outcomes;
}

absl::StatusOr<std::map<PartitionName, PlannedOffset>> PlanReset(BrokerClients& clients,
                                                                 const GroupView& view,
                                                                 const GroupOffsets& scope,
                                                                 const OffsetGoal& goal) {
  using Kind = OffsetGoal::Kind;
  std::map<PartitionName, GroupPlace> positions;
  std::vector<PartitionName> timed;
  for (const auto& [name, offset] : scope) {
    const auto known = view.positions.find(name);
    positions[name].committed = known == view.positions.end() ? -1 : known->second.committed;
    if (goal.kind == Kind::kSince || goal.kind == Kind::kRewind) timed.push_back(name);
  }
  Gaps gaps;
  Q_RETURN_IF_ERROR(ReadEnds(clients, &positions).Take(&gaps));
  Q_ASSIGN_OR_RETURN(GroupOffsets since, OffsetsSince(clients, timed, goal.value).Take(&gaps));
  std::map<PartitionName, PlannedOffset> plan;
  for (const auto& [name, at] : positions) {
    const std::string text = absl::StrFormat("%s/%d", name.first, name.second);
    if (at.begin < 0 || at.end < 0 || (!timed.empty() && !since.contains(name)))
      return absl::UnavailableError(text + " is not there, or has no leader" +
                                    (gaps.empty() ? "" : " (" + gaps[0] + ")"));
    if (goal.kind == Kind::kShift && at.committed < 0)
      return absl::FailedPreconditionError("the group has no offset of " + text +
                                           " that could be shifted");
    plan[name] = PlanPartition(at, goal, scope.at(name), since[name]);
  }
  return plan;
}

}  // namespace quorate
