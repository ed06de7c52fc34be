#include "admin/reassignments.h"

#include "admin/topics.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/elect_leaders.h"
#include "proto/kafka/messages/list_partition_reassignments.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {

absl::StatusOr<OngoingMoves> ListReassignments(BrokerChannel& broker, bool with_isr) {
  Q_ASSIGN_OR_RETURN(const auto listed, broker.Send(kafka::ListPartitionReassignmentsRequest()));
  OngoingMoves moves;
  std::vector<std::string> names;
  for (const auto& topic : listed.topics) {
    names.push_back(topic.name);
    for (const auto& partition : topic.partitions) {
      moves[{topic.name, partition.partition_index}] = {
          partition.adding_replicas, partition.removing_replicas, {}, -1, partition.replicas};
    }
  }
  if (!with_isr) return moves;
  Q_ASSIGN_OR_RETURN(const auto told, MetadataOf(broker, names));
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

absl::StatusOr<PartitionResults> Reassign(BrokerChannel& broker, const ReplicaTargets& targets,
                                          int64_t bytes_per_second, bool may_change_factor) {
  constexpr int kMaxPerRequest = 2000;
  PartitionResults results;
  for (auto it = targets.begin(); it != targets.end();) {
    kafka::AlterPartitionReassignmentsRequest request;
    request.bytes_per_second = bytes_per_second;
    request.allow_replication_factor_change = may_change_factor;
    for (int count = 0; count < kMaxPerRequest && it != targets.end(); ++count, ++it) {
      const auto& [topic, partition] = it->first;
      kafka::TopicEntry(request.topics, topic).partitions.push_back({partition, it->second});
    }
    Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
    for (const auto& topic : response.responses) {
      for (const auto& one : topic.partitions)
        results[{topic.name, one.partition_index}] = CheckAnswer(one);
    }
  }
  return results;
}

absl::StatusOr<PartitionResults> ElectLeaders(BrokerChannel& broker,
                                              const std::vector<PartitionName>& partitions,
                                              bool unclean) {
  kafka::ElectLeadersRequest request;
  request.election_type = unclean ? 1 : 0;
  auto& topics = request.topic_partitions.emplace();
  for (const auto& [topic, partition] : partitions) {
    kafka::TopicEntry(topics, topic).partitions.push_back(partition);
  }
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  PartitionResults results;
  for (const auto& topic : response.replica_election_results) {
    for (const auto& one : topic.partition_result) {
      const bool is_done =
          kafka::ErrorFromCode(one.error_code) == kafka::KafkaError::kElectionNotNeeded;
      results[{topic.topic, one.partition_id}] = is_done ? absl::OkStatus() : CheckAnswer(one);
    }
  }
  return results;
}

ReplicaTargets PlanUndrain(const OngoingMoves& moves, int32_t broker) {
  ReplicaTargets targets;
  for (const auto& [name, move] : moves) {
    if (std::ranges::count(move.removing, broker) == 0) continue;
    auto& target = targets[name];
    if (move.removing.size() == 1 && move.adding.size() <= 1) continue;  // cancelled
    std::vector<int32_t> replicas = move.replicas;
    for (const int32_t id : move.removing) std::erase(replicas, id);
    if (move.adding.empty()) {
      replicas.push_back(broker);
    } else {
      int32_t spare = move.adding.back();  // preferably one whose copy is not complete
      for (const int32_t id : move.adding) {
        if (std::ranges::count(move.isr, id) == 0) spare = id;
      }
      std::ranges::replace(replicas, spare, broker);
    }
    target = std::move(replicas);
  }
  return targets;
}

}  // namespace quorate
