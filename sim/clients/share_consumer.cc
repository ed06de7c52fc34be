#include "sim/clients/share_consumer.h"

#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate::sim {

void ShareConsumer::Start() {
  client_.OnMetadata([this] { Distribute(); });
  client_.RefreshMetadata();
  Retry();
}

template <typename Request>
void ShareConsumer::Call(int16_t version, const Request& request,
                         std::function<void(const kafka::ResponseTo<Request>&)> then) {
  KafkaPeer* const peer = coordinator_ < 0 ? client_.AnyPeer() : client_.PeerOf(coordinator_);
  if (peer == nullptr) {
    client_.RefreshMetadata();
    return Retry();
  }
  peer->Call<Request>(
      version, request, group_.session_timeout + Millis(3000),
      [this, then = std::move(then)](absl::StatusOr<kafka::ResponseTo<Request>> response) {
        response.ok() && !Misbehaves(0.04) ? then(*response) : Retry();
      });
}

void ShareConsumer::Continue(Micros delay) {
  if (Misbehaves(0.005)) {
    ++group_.effects["share consumers paused beyond their session"];
    delay += group_.session_timeout + Millis(client_.random().Between(0, 2000));
    member_.paused_until = client_.loop().Now() + delay;
  }
  client_.loop().RunAfter(delay, [this] { Step(); });
}

void ShareConsumer::Retry() {
  coordinator_ = -1;
  has_failed_ = true;
  Continue(Millis(client_.random().Between(50, 400)));
}

void ShareConsumer::Step() {
  is_configured_ = is_configured_ || group_.is_configured();
  if (!is_configured_) return Configure();
  coordinator_ < 0 ? FindCoordinator() : SendHeartbeat();
}

void ShareConsumer::Configure() {
  kafka::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ConfigResourceType::kGroup);
  resource.resource_name = group_.id;
  const auto set = [&resource](const char* name, const char* value) {
    auto& config = resource.configs.emplace_back();
    config.name = name;
    config.value = value;
  };
  set("share.auto.offset.reset", "earliest");
  if (group_.is_read_committed) set("share.isolation.level", "read_committed");
  Call(1, request, [this](const kafka::IncrementalAlterConfigsResponse& response) {
    // They are rejected at the older metadata level.
    for (const auto& one : response.responses) {
      if (one.error_code != 0) group_.last_error = "configs: " + one.error_message.value_or("");
    }
    Retry();
  });
}

void ShareConsumer::FindCoordinator() {
  kafka::FindCoordinatorRequest request;
  request.key = group_.id;
  Call(3, request, [this](const kafka::FindCoordinatorResponse& response) {
    if (group_.Failed(client_.name(), "FindCoordinator", response.error_code)) return Retry();
    coordinator_ = response.node_id;
    SendHeartbeat();
  });
}

void ShareConsumer::SendHeartbeat() {
  if (member_.id.empty()) member_.id = absl::StrFormat("%016x", client_.random().Next());
  kafka::ShareGroupHeartbeatRequest request;
  request.group_id = group_.id;
  request.member_id = member_.id;
  if (epoch_ > 0 && Misbehaves(0.01)) {
    request.member_epoch = -1;
    member_.id.clear();
    epoch_ = 0;
    assigned_.clear();
    Distribute();
    return Call(1, request, [this](const kafka::ShareGroupHeartbeatResponse&) { Retry(); });
  }
  request.member_epoch = epoch_;
  if (std::exchange(has_failed_, false) || epoch_ == 0)
    request.subscribed_topic_names = group_.topics;
  Call(1, request, std::bind_front(&ShareConsumer::OnHeartbeat, this));
}

void ShareConsumer::OnHeartbeat(const kafka::ShareGroupHeartbeatResponse& response) {
  using enum kafka::KafkaError;
  const kafka::KafkaError error = kafka::ErrorFromCode(response.error_code);
  if (error == kUnknownMemberId || error == kFencedMemberEpoch || error == kGroupIdNotFound) {
    ++group_.effects["share consumers fenced"];
    epoch_ = 0;
    assigned_.clear();
    Distribute();
  }
  if (group_.Failed(client_.name(), "ShareGroupHeartbeat", response.error_code)) return Retry();
  epoch_ = response.member_epoch;
  if (response.assignment) assigned_ = response.assignment->topic_partitions;
  group_.has_assignment = group_.has_assignment || !assigned_.empty();
  Distribute();
  Continue(Millis(response.heartbeat_interval_ms));
}

void ShareConsumer::Distribute() {
  std::map<int32_t, std::set<ConsumedPartition>> wanted;
  for (const auto& topic : assigned_) {
    for (const int32_t index : topic.partitions) {
      const PartitionName name{client_.TopicName(topic.topic_id), index};
      if (const LeaderView* const view = client_.LeaderOf(name)) {
        wanted[view->leader].insert({name, topic.topic_id});
        fetchers_.try_emplace(view->leader, client_, group_, member_, view->leader);
      } else {
        client_.RefreshMetadata();
      }
    }
  }
  for (auto& [broker, fetcher] : fetchers_) fetcher.Assign(std::move(wanted[broker]));
}

}  // namespace quorate::sim
