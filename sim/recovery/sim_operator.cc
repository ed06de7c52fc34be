#include "sim/recovery/sim_operator.h"

#include <algorithm>

#include "base/event_loop.h"
#include "metadata/cleanup_pause.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/create_partitions.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate::sim {
namespace {

constexpr int32_t kOperatorTimeoutMs = 2000;
constexpr char kUncleanElectionKey[] = "unclean.leader.election.enable";

}  // namespace

template <typename Request>
void SimOperator::Repeat(int16_t version, const Request& request,
                         const std::function<bool()>& is_done) {
  cluster_.Await([&, this]() -> std::string {
    if (in_flight_) return "an admin request gets no response";
    if (is_done()) return "";
    in_flight_ = true;
    client_.loop().RunAfter(Micros(0), [this, version, request] {
      client_.AnyPeer()->Call<Request>(
          version, request, Millis(2 * kOperatorTimeoutMs),
          [this](const absl::StatusOr<kafka::ResponseTo<Request>>&) { in_flight_ = false; });
    });
    return "an admin request has no effect";
  });
}

void SimOperator::SetConfig(ConfigResourceType type, const std::vector<std::string>& names,
                            const std::string& key, const std::string& value) {
  kafka::IncrementalAlterConfigsRequest request;
  for (const std::string& name : names) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(type);
    resource.resource_name = name;
    auto& config = resource.configs.emplace_back();
    config.name = key;
    config.value = value;
  }
  Repeat(1, request, [&, this] {
    return std::ranges::all_of(names, [&, this](const std::string& name) {
      const ConfigMap* const configs = cluster_.image().FindConfigs(type, name);
      return configs != nullptr && configs->contains(key) && configs->at(key) == value;
    });
  });
}

void SimOperator::AllowUncleanElections(bool allowed) {
  if (allowed) cluster_.Note("unclean elections allowed", "for all topics");
  std::vector<std::string> topics;
  for (const auto& [id, topic] : cluster_.image().topics()) topics.push_back(topic.name);
  SetConfig(ConfigResourceType::kTopic, topics, kUncleanElectionKey, allowed ? "true" : "false");
}

void SimOperator::SetRetentionBytes(const std::string& topic, int64_t bytes) {
  cluster_.Note(bytes < 0 ? "retention lifted" : "retention shortened", topic);
  SetConfig(ConfigResourceType::kTopic, {topic}, "retention.bytes", std::to_string(bytes));
}

void SimOperator::ResumeCleanup() {
  SetConfig(ConfigResourceType::kBroker, {""}, std::string(kDefaultCleanupPausedKey), "false");
}

void SimOperator::ReplaceBroker(NodeId from, NodeId to) {
  cluster_.Note("broker replaced", HostOf(from) + " by " + HostOf(to));
  kafka::AlterPartitionReassignmentsRequest request;
  request.timeout_ms = kOperatorTimeoutMs;
  Repeat(0, request, [&, this] {
    request.topics.clear();
    for (const auto& [id, topic] : cluster_.image().topics()) {
      for (const auto& [index, state] : topic.partitions) {
        ReplicaList target = state.replicas;
        if (!state.move.empty() || !Contains(target, from) || Contains(target, to)) continue;
        std::ranges::replace(target, from, to);
        request.topics.push_back({topic.name, {{index.value(), NumbersOf(target)}}});
      }
    }
    return request.topics.empty();
  });
}

void SimOperator::AddPartition(const std::string& topic) {
  if (!cluster_.verdict().ok()) return;
  cluster_.Note("partition added", topic);
  const auto count = [&, this] {
    return static_cast<int32_t>(cluster_.image().FindTopicByName(topic)->partitions.size());
  };
  kafka::CreatePartitionsRequest request;
  request.timeout_ms = kOperatorTimeoutMs;
  auto& wanted = request.topics.emplace_back();
  wanted.name = topic;
  wanted.count = count() + 1;
  Repeat(3, request, [&] { return count() == wanted.count; });
}

}  // namespace quorate::sim
