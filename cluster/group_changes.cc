#include "cluster/group_changes.h"

#include <poll.h>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/delete_groups.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/offset_commit.h"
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

absl::StatusOr<AdminClient*> GroupCoordinatorOf(BrokerClients& clients, const std::string& group) {
  Q_ASSIGN_OR_RETURN(AdminClient* const any, clients.Any());
  kafka::FindCoordinatorRequest request;
  request.key_type = kGroupKey;
  request.coordinator_keys = {group};
  Q_ASSIGN_OR_RETURN(const auto answer, any->Call(request, clients.timeout_ms()));
  if (answer.coordinators.size() != 1) return absl::DataLossError("no answer for the group");
  const auto& found = answer.coordinators[0];
  Q_RETURN_IF_ERROR(CheckAnswer(found));
  return clients.At(found.node_id);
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

}  // namespace

absl::Status AtCoordinator(BrokerClients& clients, const std::string& group,
                           const std::function<absl::Status(AdminClient& coordinator)>& change) {
  const PosixClock clock;
  const MonoTime deadline = clock.Now() + Millis(clients.timeout_ms());
  while (true) {
    const absl::StatusOr<AdminClient*> coordinator = GroupCoordinatorOf(clients, group);
    const absl::Status status = coordinator.ok() ? change(**coordinator) : coordinator.status();
    if (!IsMoving(status) || clock.Now() >= deadline) return status;
    poll(nullptr, 0, kGroupRetryMs);
  }
}

absl::Status CommitOffsets(BrokerClients& clients, const std::string& group,
                           const GroupOffsets& offsets) {
  const kafka::OffsetCommitRequest request = CommitOf(group, offsets);
  return AtCoordinator(clients, group, [&](AdminClient& coordinator) -> absl::Status {
    Q_ASSIGN_OR_RETURN(const auto answer,
                       coordinator.Call(request, clients.timeout_ms(), kOffsetCommitByName));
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

absl::Status DeleteGroup(BrokerClients& clients, const std::string& group) {
  return AtCoordinator(clients, group, [&](AdminClient& coordinator) -> absl::Status {
    kafka::DeleteGroupsRequest request;
    request.groups_names = {group};
    Q_ASSIGN_OR_RETURN(const auto answer, coordinator.Call(request, clients.timeout_ms()));
    if (answer.results.size() != 1) return absl::DataLossError("no answer for the group");
    return CheckCode(answer.results[0].error_code);
  });
}

}  // namespace quorate
