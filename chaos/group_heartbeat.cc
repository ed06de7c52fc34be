#include "chaos/group_heartbeat.h"

#include "chaos/message_reading.h"
#include "proto/kafka/messages/consumer_group_heartbeat.h"
#include "proto/kafka/messages/share_group_heartbeat.h"
#include "proto/kafka/messages/streams_group_heartbeat.h"

namespace quorate::chaos {
namespace {

template <typename Request>
std::optional<GroupHeartbeat> ReadGroupHeartbeat(const SharedBytes& body, int16_t version) {
  const auto request = ReadBody<Request>(body, version);
  if (!request) return std::nullopt;
  GroupHeartbeat heartbeat{request->group_id, request->member_id, request->member_epoch};
  const auto take = [&heartbeat](const auto& reported, auto name_of) {
    if (!reported) return;
    auto& owned = heartbeat.owned.emplace();
    for (const auto& one : *reported) {
      for (const int32_t partition : one.partitions) owned.emplace(name_of(one), partition);
    }
  };
  if constexpr (requires { request->topic_partitions; })
    take(request->topic_partitions, [](const auto& topic) { return topic.topic_id.ToBytes(); });
  if constexpr (requires { request->active_tasks; })
    take(request->active_tasks, [](const auto& tasks) { return tasks.subtopology_id; });
  return heartbeat;
}

}  // namespace

std::optional<GroupHeartbeat> GroupHeartbeatIn(const kafka::RequestHeader& header,
                                               const SharedBytes& body) {
  switch (header.key()) {
    case kafka::ApiKey::kConsumerGroupHeartbeat:
      return ReadGroupHeartbeat<kafka::ConsumerGroupHeartbeatRequest>(body, header.api_version);
    case kafka::ApiKey::kShareGroupHeartbeat:
      return ReadGroupHeartbeat<kafka::ShareGroupHeartbeatRequest>(body, header.api_version);
    case kafka::ApiKey::kStreamsGroupHeartbeat:
      return ReadGroupHeartbeat<kafka::StreamsGroupHeartbeatRequest>(body, header.api_version);
    default:
      return std::nullopt;
  }
}

}  // namespace quorate::chaos
