// StreamsGroupHeartbeat (88): a stream thread joins with its topology, reports its tasks, learns
// its next ones, or leaves. Missing internal topics are created with its rights and under its
// quota.
#include "proto/kafka/messages/streams_group_heartbeat.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "broker/control/topic_creator.h"
#include "broker/handlers/asker.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/groups/group_responses.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/streams/streams_service.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::StreamsGroupHeartbeatResponse;
using StreamsReply = GatheredResponse<StreamsGroupHeartbeatResponse>;

GroupError CheckTopicsOf(const Topology& topology, Access& access) {
  GroupError error;
  for (const std::string& topic : AllTopicsOf(topology)) {
    if (IsInternalTopic(topic) || !IsValidTopicName(topic))
      return {KafkaError::kStreamsInvalidTopology, "a topology cannot use the topic " + topic};
    if (!access.AllowsTopic(AclOperation::kDescribe, topic))
      error.code = KafkaError::kTopicAuthorizationFailed;
  }
  return error;
}

void NoteNotCreated(const std::string& topic, std::string_view why,
                    StreamsGroupHeartbeatResponse* response) {
  constexpr size_t kMaxDetail = 4000;
  for (auto& status : *response->status) {
    if (status.status_code == static_cast<int8_t>(StreamsStatus::Code::kMissingInternalTopics) &&
        status.status_detail.size() < kMaxDetail)
      status.status_detail += "; " + topic + " was not created: " + std::string(why);
  }
}

// The response waits for the outcome, so that it can name a failure.
void CreateInternalTopic(const Topology::TopicInfo& topic, const RequestContext& context,
                         const BrokerConfig* config, TopicCreator* creator,
                         const std::shared_ptr<StreamsReply>& reply) {
  if (!MayCreate(reply->access(), topic.name))
    return NoteNotCreated(topic.name, "this user lacks the ACL Create", &reply->response);
  NewTopicSpec spec;
  spec.name = topic.name;
  spec.partitions = topic.partitions;
  spec.replication_factor = topic.replication_factor > 0
                                ? topic.replication_factor
                                : OwnSetting(config, "default.replication.factor");
  for (const auto& [key, value] : topic.topic_configs) spec.configs[key] = value;
  spec.asked_by = AskerOf(context);
  reply->Expect();
  creator->Create(spec, [reply, name = topic.name](const absl::Status& status) {
    if (!status.ok()) NoteNotCreated(name, std::string(status.message()), &reply->response);
    reply->Arrive();
  });
}

void StreamsGroupHeartbeat(const RequestContext& context,
                           kafka::StreamsGroupHeartbeatRequest request,
                           Reply<StreamsGroupHeartbeatResponse> reply, StreamsService* streams,
                           TopicCreator* creator, const BrokerConfig* config,
                           ConnectedClients* clients) {
  clients->OnGroup(context.connection->id, request.group_id);
  StreamsHeartbeat heartbeat{std::move(request), context.client_id(),
                             "/" + context.connection->peer.host, std::nullopt};
  StreamsHeartbeatResult rejected;
  GroupError& error = rejected.error;
  error = CheckGroupRequest(reply.access(), AclOperation::kRead, heartbeat.group_id, *streams);
  if (error.ok()) error = CheckStreamsHeartbeat(&heartbeat);
  if (error.ok() && heartbeat.sent_topology)
    error = CheckTopicsOf(*heartbeat.sent_topology, reply.access());
  auto respond = [gathered = std::make_shared<StreamsReply>(std::move(reply)), context, config,
                  creator](StreamsHeartbeatResult result) {
    gathered->response = std::move(result.response);
    SetGroupError(result.error, &gathered->response);
    for (const Topology::TopicInfo& topic : result.missing_topics)
      CreateInternalTopic(topic, context, config, creator, gathered);
    gathered->Arrive();
  };
  if (!error.ok()) return respond(std::move(rejected));
  streams->Heartbeat(std::move(heartbeat), std::move(respond));
}

}  // namespace

void ServeStreamsGroupHeartbeat(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, StreamsGroupHeartbeat);
}

}  // namespace quorate
