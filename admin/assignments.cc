#include "admin/assignments.h"

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/log_dirs.h"
#include "admin/nodes.h"
#include "admin/topics.h"
#include "controller/placement.h"
#include "metadata/metadata_image.h"

namespace quorate {
namespace {

constexpr char kLeaderRateKey[] = "leader.replication.throttled.rate";
constexpr char kFollowerRateKey[] = "follower.replication.throttled.rate";
constexpr char kLogDirRateKey[] = "replica.alter.log.dirs.io.max.bytes.per.second";
constexpr char kLeaderListKey[] = "leader.replication.throttled.replicas";
constexpr char kFollowerListKey[] = "follower.replication.throttled.replicas";

}  // namespace

std::vector<std::string> ReplicaLayout::Topics() const {
  std::vector<std::string> topics;
  for (const auto& [name, ids] : replicas) {
    if (topics.empty() || topics.back() != name.first) topics.push_back(name.first);
  }
  return topics;
}

absl::StatusOr<ReplicaLayout> ReadLayout(BrokerClients& clients,
                                         const std::vector<std::string>& topics) {
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOf(clients, topics));
  ReplicaLayout layout;
  std::map<int32_t, std::vector<PartitionName>> by_broker;
  for (const TopicMetadata& topic : metadata.topics) {
    if (topic.error_code == Code(kafka::KafkaError::kUnknownTopicOrPartition)) continue;
    if (const absl::Status status = CheckAnswer(topic); !status.ok()) {
      return kafka::KafkaStatus(
          kafka::ErrorFor(status),
          absl::StrFormat("'%s': %s", topic.name.value_or(""), status.message()));
    }
    for (const auto& one : topic.partitions) {
      const PartitionName name(topic.name.value_or(""), one.partition_index);
      layout.replicas[name] = one.replica_nodes;
      for (const int32_t id : one.replica_nodes) by_broker[id].push_back(name);
    }
  }
  for (const auto& [id, names] : by_broker) {
    if (!clients.Reach(id).ok()) continue;
    Q_ASSIGN_OR_RETURN(const auto described, DescribeLogDirs(clients.At(id), &names));
    for (const auto& directory : described.results) {
      for (const auto& topic : directory.topics) {
        for (const auto& one : topic.partitions) {
          ReplicaPaths& paths = one.is_future_key ? layout.future_paths : layout.paths;
          paths[id][{topic.name, one.partition_index}] = directory.log_dir;
        }
      }
    }
  }
  return layout;
}

absl::StatusOr<ReplicaAssignments> ProposeAssignments(BrokerChannel& any,
                                                      const ReplicaAssignments& current,
                                                      const std::set<int32_t>& brokers,
                                                      bool rack_aware) {
  Q_ASSIGN_OR_RETURN(const auto cluster, DescribeCluster(any));
  std::vector<PlacementBroker> usable;
  for (const int32_t id : brokers) {
    const auto found = std::ranges::find_if(cluster.brokers,
                                            [id](const auto& one) { return one.broker_id == id; });
    if (found == cluster.brokers.end())
      return absl::InvalidArgumentError(absl::StrFormat("broker %d is unknown or down", id));
    usable.push_back({NodeId(id), rack_aware ? found->rack.value_or("") : ""});
    if (usable.back().rack.empty() != usable.front().rack.empty())
      return absl::InvalidArgumentError(
          "only some of the brokers have a rack; disable rack awareness");
  }
  std::map<std::string, std::pair<int32_t, int32_t>> shapes;  // partitions, replication factor
  for (const auto& [name, ids] : current) {
    auto& [partitions, factor] = shapes[name.first];
    ++partitions;
    factor = std::max(factor, static_cast<int32_t>(ids.size()));
  }
  ReplicaAssignments proposed;
  for (const auto& [topic, shape] : shapes) {
    Q_ASSIGN_OR_RETURN(const auto placed,
                       PlaceReplicas(usable, shape.first, shape.second, /*start=*/proposed.size()));
    for (int32_t i = 0; i < shape.first; ++i) proposed[{topic, i}] = NumbersOf(placed[i]);
  }
  for (auto& [name, ids] : proposed) ids.resize(current.at(name).size());
  return proposed;
}

ConfigEdits ReplicationThrottle(const OngoingMoves& ongoing, const ReplicaAssignments& current,
                                const ReplicaAssignments& target, int64_t bytes_per_second) {
  ReplicaAssignments sources;
  ReplicaAssignments destinations = target;
  for (const auto& [name, ids] : target) sources[name] = current.at(name);
  for (const auto& [name, move] : ongoing) {
    sources[name] = move.replicas;
    for (const int32_t id : move.adding) std::erase(sources[name], id);
    destinations.emplace(name, move.adding);
  }
  ConfigEdits edits;
  const std::string rate = std::to_string(bytes_per_second);
  std::map<std::string, std::set<std::string>> leaders, followers;  // "partition:broker" by topic
  for (const auto& [name, from] : sources) {
    std::set<int32_t> involved(from.begin(), from.end());
    involved.insert(destinations[name].begin(), destinations[name].end());
    for (const int32_t id : involved) {
      auto& side = std::ranges::count(from, id) > 0 ? leaders : followers;
      side[name.first].insert(absl::StrFormat("%d:%d", name.second, id));
      edits[{kBrokerResource, std::to_string(id)}] = {{kLeaderRateKey, rate},
                                                      {kFollowerRateKey, rate}};
    }
  }
  for (const auto& [topic, replicas] : leaders) {
    edits[{kTopicResource, topic}] = {{kLeaderListKey, absl::StrJoin(replicas, ",")},
                                      {kFollowerListKey, absl::StrJoin(followers[topic], ",")}};
  }
  return edits;
}

ConfigEdits LogDirThrottle(const ReplicaPaths& target, int64_t bytes_per_second) {
  ConfigEdits edits;
  for (const auto& [id, paths] : target)
    edits[{kBrokerResource, std::to_string(id)}] = {
        {kLogDirRateKey, std::to_string(bytes_per_second)}};
  return edits;
}

ConfigEdits NoThrottles(const std::set<int32_t>& brokers, const std::vector<std::string>& topics) {
  ConfigEdits edits;
  for (const int32_t id : brokers)
    edits[{kBrokerResource, std::to_string(id)}] = {
        {kLeaderRateKey, {}}, {kFollowerRateKey, {}}, {kLogDirRateKey, {}}};
  for (const std::string& topic : topics)
    edits[{kTopicResource, topic}] = {{kLeaderListKey, {}}, {kFollowerListKey, {}}};
  return edits;
}

}  // namespace quorate
