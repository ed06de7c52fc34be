#include "cli/broker/move_calls.h"

#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_source.h"
#include "cluster/topic_metadata.h"
#include "node/config/config_keys.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/change_broker.h"
#include "proto/kafka/messages/describe_log_dirs.h"
#include "proto/kafka/messages/elect_leaders.h"
#include "proto/kafka/messages/list_partition_reassignments.h"
#include "proto/kafka/status_to_error.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kMovesInARequest = 2000;
// For the broker's own answer after the time that it was given.
constexpr int kLaterMs = 1000;
// A broker that takes longer to tell its sizes is left out.
constexpr int kSpaceTimeoutMs = 5000;

absl::Status Send(AdminClient& client, const kafka::AlterPartitionReassignmentsRequest& request) {
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, request.timeout_ms + kLaterMs));
  Q_RETURN_IF_ERROR(CheckAnswer(answer));
  for (const auto& topic : answer.responses) {
    for (const auto& partition : topic.partitions) {
      const KafkaError error = kafka::ErrorFromCode(partition.error_code);
      if (error == KafkaError::kNone || error == KafkaError::kUnknownTopicOrPartition ||
          error == KafkaError::kNoReassignmentInProgress) {
        continue;
      }
      return kafka::KafkaStatus(error,
                                absl::StrFormat("%s/%d: %s", topic.name, partition.partition_index,
                                                partition.error_message.value_or("")));
    }
  }
  return absl::OkStatus();
}

BrokerSpace SpaceIn(const kafka::DescribeLogDirsResponse& answer) {
  BrokerSpace space;
  std::set<std::pair<int64_t, int64_t>> disks;  // directories that share one tell the same
  for (const auto& directory : answer.results) {
    if (directory.total_bytes > 0 &&
        disks.emplace(directory.total_bytes, directory.usable_bytes >> 26).second) {
      space.total_bytes += directory.total_bytes;
      space.usable_bytes += directory.usable_bytes;
    }
    for (const auto& topic : directory.topics) {
      for (const auto& partition : topic.partitions) {
        space.replicas[{topic.name, partition.partition_index}] = partition.partition_size;
      }
    }
  }
  return space;
}

}  // namespace

absl::StatusOr<std::unique_ptr<AdminClient>> MoveCalls::Connect() {
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(client_.access, client_.timeout_ms));
  Q_ASSIGN_OR_RETURN(brokers_, BrokersOf(*client, client_.timeout_ms));
  std::string servers = client_.access.servers();
  const std::vector<std::string> known = SplitList(servers);
  for (const auto& [id, address] : brokers_) {
    if (!absl::c_linear_search(known, address)) servers += "," + address;
  }
  client_.access = client_.access.At(servers);
  return client;
}

absl::StatusOr<MetadataImage> MoveCalls::Image() {
  Q_RETURN_IF_ERROR(Connect().status());
  return ReadPresentImage(client_);
}

absl::Status MoveCalls::ChangeBroker(int32_t broker, BrokerChange change, bool validate_only) {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  kafka::ChangeBrokerRequest request;
  request.broker_id = broker;
  request.change = static_cast<int8_t>(change);
  request.validate_only = validate_only;
  request.timeout_ms = client_.timeout_ms;
  Q_ASSIGN_OR_RETURN(const auto answer, client->Call(request, client_.timeout_ms + kLaterMs));
  return CheckAnswer(answer);
}

absl::Status MoveCalls::Move(
    const std::map<PartitionName, std::optional<std::vector<int32_t>>>& targets,
    int64_t bytes_per_second) {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  absl::Status first;  // a refusal of one partition keeps no other from its move
  for (auto it = targets.begin(); it != targets.end();) {
    kafka::AlterPartitionReassignmentsRequest request;
    request.timeout_ms = client_.timeout_ms;
    request.bytes_per_second = bytes_per_second;
    for (int count = 0; count < kMovesInARequest && it != targets.end(); ++count, ++it) {
      const auto& [topic, partition] = it->first;
      kafka::TopicEntry(request.topics, topic).partitions.push_back({partition, it->second});
    }
    first.Update(Send(*client, request));
  }
  return first;
}

absl::StatusOr<OngoingMoves> MoveCalls::Moves() {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  kafka::ListPartitionReassignmentsRequest request;
  request.timeout_ms = client_.timeout_ms;
  Q_ASSIGN_OR_RETURN(const auto listed, client->Call(request, client_.timeout_ms + kLaterMs));
  Q_RETURN_IF_ERROR(CheckAnswer(listed));
  OngoingMoves moves;
  std::vector<std::string> names;
  for (const auto& topic : listed.topics) {
    names.push_back(topic.name);
    for (const auto& partition : topic.partitions) {
      moves[{topic.name, partition.partition_index}] = {
          partition.adding_replicas, partition.removing_replicas, {}};
    }
  }
  Q_ASSIGN_OR_RETURN(const auto told, MetadataOf(*client, names, client_.timeout_ms));
  for (const auto& topic : told.topics) {
    for (const auto& partition : topic.partitions) {
      const auto move = moves.find({topic.name.value_or(""), partition.partition_index});
      if (move == moves.end()) continue;
      move->second.isr = partition.isr_nodes;
      move->second.leader = partition.leader_id;
    }
  }
  return moves;
}

std::map<int32_t, BrokerSpace> MoveCalls::Space(const OngoingMoves* moves) {
  kafka::DescribeLogDirsRequest request;
  request.topics.reset();
  if (moves != nullptr) {
    auto& topics = request.topics.emplace();
    for (const auto& [name, move] : *moves) {
      kafka::TopicEntry(topics, name.first).partitions.push_back(name.second);
    }
  }
  std::map<int32_t, BrokerSpace> spaces;
  for (const auto& [id, address] : brokers_) {
    const auto client = AdminClient::Connect(client_.access.At(address), kSpaceTimeoutMs);
    if (!client.ok()) continue;
    const auto answer = (*client)->Call(request, kSpaceTimeoutMs);
    if (answer.ok() && answer->error_code == 0) spaces[id] = SpaceIn(*answer);
  }
  return spaces;
}

absl::Status MoveCalls::ElectPreferred(const std::vector<PartitionName>& partitions) {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  kafka::ElectLeadersRequest request;
  request.timeout_ms = client_.timeout_ms;
  auto& topics = request.topic_partitions.emplace();
  for (const auto& [topic, partition] : partitions) {
    kafka::TopicEntry(topics, topic).partitions.push_back(partition);
  }
  return client->Call(request, client_.timeout_ms + kLaterMs).status();
}

}  // namespace quorate
