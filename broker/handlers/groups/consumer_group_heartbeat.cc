// ConsumerGroupHeartbeat (68): a member joins, reports its partitions, learns its next ones, or
// leaves.
#include "proto/kafka/messages/consumer_group_heartbeat.h"

#include <algorithm>
#include <string>
#include <utility>

#include "broker/group/group_coordinator.h"
#include "broker/handlers/answer_errors.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/serve.h"

namespace quorate {
namespace {

using kafka::ConsumerGroupHeartbeatRequest;
using kafka::ConsumerGroupHeartbeatResponse;
using kafka::KafkaError;

ConsumerHeartbeat ToConsumerHeartbeat(const RequestContext& context,
                                      ConsumerGroupHeartbeatRequest request) {
  ConsumerHeartbeat out;
  out.group_id = std::move(request.group_id);
  out.member_id = std::move(request.member_id);
  out.epoch = request.member_epoch;
  out.instance_id = std::move(request.instance_id);
  out.rack = std::move(request.rack_id);
  if (request.rebalance_timeout_ms != -1)
    out.rebalance_timeout = Millis(std::max(request.rebalance_timeout_ms, 0));
  if (request.subscribed_topic_names)
    out.topics = SortedSet(std::move(*request.subscribed_topic_names));
  out.pattern = std::move(request.subscribed_topic_regex);
  out.assignor = std::move(request.server_assignor);
  if (request.topic_partitions) out.owned = FromTopicArray(*request.topic_partitions);
  out.client_id = context.client_id();
  out.client_host = "/" + context.connection->peer.host;  // as Kafka writes it
  out.principal = context.connection->principal;
  out.may_omit_member_id = context.version() == 0;
  return out;
}

ConsumerGroupHeartbeatResponse ToHeartbeatResponse(HeartbeatResult result) {
  ConsumerGroupHeartbeatResponse response;
  response.error_code = Code(result.error.code);
  if (!result.error.message.empty()) response.error_message = std::move(result.error.message);
  response.member_id = std::move(result.member_id);
  response.member_epoch = result.epoch;
  response.heartbeat_interval_ms = static_cast<int32_t>(result.interval / Millis(1));
  if (!result.assignment) return response;
  auto& topics = response.assignment.emplace().topic_partitions;
  for (const TopicPartition& id : *result.assignment) AddToTopicArray(id, &topics);
  return response;
}

KafkaError AuthorizeHeartbeat(const ConsumerGroupHeartbeatRequest& request, Access& access) {
  if (!access.AllowsGroup(AclOperation::kRead, request.group_id))
    return KafkaError::kGroupAuthorizationFailed;
  KafkaError error = KafkaError::kNone;
  if (!request.subscribed_topic_names) return error;
  for (const std::string& topic : *request.subscribed_topic_names) {
    if (!access.AllowsTopic(AclOperation::kDescribe, topic))
      error = KafkaError::kTopicAuthorizationFailed;
  }
  return error;
}

void ConsumerGroupHeartbeat(const RequestContext& context, ConsumerGroupHeartbeatRequest request,
                            Reply<ConsumerGroupHeartbeatResponse> reply, GroupCoordinator* groups,
                            ConnectedClients* clients) {
  clients->OnGroup(context.connection->id, request.group_id);
  HeartbeatResult rejected;
  rejected.error.code = AuthorizeHeartbeat(request, reply.access());
  if (rejected.error.ok()) rejected.error = groups->consumers().CheckEnabled();
  if (!rejected.error.ok()) return reply.Send(ToHeartbeatResponse(std::move(rejected)));
  TopicFilter may_describe;
  if (!reply.access().IsOpen()) {
    may_describe = [access = reply.access()](std::string_view topic) {
      return access.WouldAllow(AclOperation::kDescribe, ResourceType::kTopic, topic);
    };
  }
  groups->consumers().Heartbeat(ToConsumerHeartbeat(context, std::move(request)),
                                std::move(may_describe),
                                [reply = std::move(reply)](HeartbeatResult result) mutable {
                                  reply.Send(ToHeartbeatResponse(std::move(result)));
                                });
}

}  // namespace

void ServeConsumerGroupHeartbeat(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ConsumerGroupHeartbeat);
}

}  // namespace quorate
