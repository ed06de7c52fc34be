#include "sim/clients/streams_member.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"

namespace quorate::sim {
namespace {

std::vector<kafka::StreamsGroupHeartbeatRequest::TaskIds> TaskIdsOf(
    const std::set<PartitionName>& tasks) {
  std::vector<kafka::StreamsGroupHeartbeatRequest::TaskIds> ids;
  for (const PartitionName& task : tasks) {
    if (ids.empty() || ids.back().subtopology_id != task.topic)
      ids.emplace_back().subtopology_id = task.topic;
    ids.back().partitions.push_back(task.index);
  }
  return ids;
}

std::set<PartitionName> TasksIn(
    const std::vector<kafka::StreamsGroupHeartbeatResponse::TaskIds>& ids) {
  std::set<PartitionName> tasks;
  for (const auto& one : ids) {
    for (const int32_t index : one.partitions) tasks.insert({one.subtopology_id, index});
  }
  return tasks;
}

}  // namespace

kafka::StreamsGroupHeartbeatRequest StreamsMember::RequestAt(int32_t epoch) const {
  kafka::StreamsGroupHeartbeatRequest request;
  request.group_id = group_.id;
  request.member_id = member_id_;
  request.member_epoch = epoch;
  request.instance_id = instance_id_;
  return request;
}

kafka::StreamsGroupHeartbeatRequest::Topology StreamsMember::MakeTopology() const {
  kafka::StreamsGroupHeartbeatRequest::Topology topology;
  for (const std::string& topic : group_.topics) {
    auto& subtopology = topology.subtopologies.emplace_back();
    subtopology.subtopology_id = topic;
    subtopology.source_topics = {topic};
  }
  if (group_.changelog.empty()) return topology;
  auto& changelog = topology.subtopologies.front().state_changelog_topics.emplace_back();
  changelog.name = group_.changelog;
  changelog.replication_factor = 3;
  return topology;
}

void StreamsMember::Poll() {
  if (member_id_.empty()) member_id_ = absl::StrFormat("%016x", client_.random().Next());
  kafka::StreamsGroupHeartbeatRequest request = RequestAt(epoch_);
  if (epoch_ == 0) request.topology = MakeTopology();
  if (std::exchange(has_failed_, false) || epoch_ == 0) {
    request.rebalance_timeout_ms = static_cast<int32_t>(group_.timeout.count());
    request.process_id = client_.name();
    request.client_tags.emplace();
    reported_.reset();
  }
  if (reported_ != owned()) {
    reported_ = owned();
    request.active_tasks = TaskIdsOf(owned());
    request.standby_tasks = TaskIdsOf(standby_);
    request.warmup_tasks.emplace();
  }
  Call(version_, request, std::bind_front(&StreamsMember::OnHeartbeat, this));
}

void StreamsMember::OnHeartbeat(const kafka::StreamsGroupHeartbeatResponse& response) {
  if (kafka::ErrorFromCode(response.error_code) == kafka::KafkaError::kUnsupportedVersion) {
    ++group_.effects["heartbeats before the upgrade"];
    return Retry();
  }
  if (Failed("StreamsGroupHeartbeat", response.error_code)) return;
  if (client_.loop().Now() < group_.supported_from)
    group_.history.OnOutrage("group", "a streams heartbeat succeeds at the older level", {});
  epoch_ = response.member_epoch;
  const std::set<PartitionName> before = standby_;
  if (response.standby_tasks) standby_ = TasksIn(*response.standby_tasks);
  if (response.active_tasks) {
    Adopt(TasksIn(*response.active_tasks), !std::ranges::includes(before, standby_));
    reported_.reset();
  }
  // The rebalance timeout also runs until a revoked standby task is reported.
  if (std::ranges::includes(standby_, before)) Confirm(sent_);
  Work(owned(), /*is_at_target=*/true);
}

void StreamsMember::Leave() {
  if (member_id_.empty()) return End();
  Call(version_, RequestAt(instance_id_ && client_.random().Chance(0.7) ? -2 : -1),
       [this](const kafka::StreamsGroupHeartbeatResponse&) { End(); });
}

}  // namespace quorate::sim
