// Metadata (3): brokers, topics and leaders as the asker's listener sees them; creates topics that
// are merely named, if both sides allow it.
#include "proto/kafka/messages/metadata.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/control/topic_creator.h"
#include "broker/handlers/asker.h"
#include "broker/handlers/authorized_operations.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "broker/handlers/topics/sure_leaders.h"
#include "broker/handlers/topics/topic_rules.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::ErrorFor;
using kafka::KafkaError;
using kafka::MetadataRequest;
using kafka::MetadataResponse;
using Topic = MetadataResponse::MetadataResponseTopic;

// One request on its way: creations it waits for, then the answer.
struct MetadataCall {
  EventLoop* loop;
  const BrokerConfig* config;
  ImageView* images;
  ReplicaApi* replicas;
  StuckClients* stuck;
  RequestContext context;
  MetadataRequest request;
  Reply<MetadataResponse> reply;
  size_t creating = 0;
  // Topics whose creation was refused, with the error to tell.
  std::map<std::string, KafkaError> refused = {};
  HiddenLeaders hidden = {};

  bool MayDescribe(const std::string& topic) {
    return reply.access().AllowsTopic(AclOperation::kDescribe, topic);
  }
};

KafkaError CreationError(const absl::Status& status) {
  const KafkaError error = ErrorFor(status);
  switch (error) {
    case KafkaError::kInvalidTopicException:
    case KafkaError::kInvalidPartitions:
    case KafkaError::kPolicyViolation:
    case KafkaError::kTopicAuthorizationFailed:
    case KafkaError::kClusterAuthorizationFailed:
      return error;
    case KafkaError::kInvalidReplicationFactor:
      // Brokers are missing as yet. Producers of librdkafka wait only for a topic that is unknown.
      return KafkaError::kUnknownTopicOrPartition;
    default:
      // Not now; it may well be there at the next try.
      return KafkaError::kLeaderNotAvailable;
  }
}

void FillTopic(MetadataCall& call, const MetadataImage& image, const TopicImage& topic,
               Topic* out) {
  const int16_t version = call.context.version();
  out->name = topic.name;
  out->topic_id = topic.id;
  out->is_internal = IsInternalTopic(topic.name);
  out->partitions.reserve(topic.partitions.size());
  for (const auto& [index, state] : topic.partitions) {
    auto& partition = out->partitions.emplace_back();
    LeaderView leader = LeaderFor(image, state, call.context.listener());
    if (BUGGIFY("broker.leader_not_available", 0.02) ||
        call.hidden.Contains({topic.id, index}, state)) {
      leader = {KafkaError::kLeaderNotAvailable, kNoNode};
    }
    KafkaError error = leader.error;
    // Versions before 6 have no LISTENER_NOT_FOUND.
    if (error == KafkaError::kListenerNotFound && version < 6) {
      error = KafkaError::kLeaderNotAvailable;
    }
    partition.error_code = Code(error);
    partition.partition_index = index.value();
    partition.leader_id = leader.leader.value();
    partition.leader_epoch = state.leader_epoch.value();
    partition.replica_nodes = NumbersOf(state.replicas);
    partition.isr_nodes = NumbersOf(state.isr);
    partition.offline_replicas = OfflineReplicas(image, state);
  }
  if (call.request.include_topic_authorized_operations) {
    out->topic_authorized_operations = TopicOperations(call.reply.access(), topic.name);
  }
}

void FillNamed(MetadataCall& call, const MetadataImage& image,
               const MetadataRequest::MetadataRequestTopic& asked, Topic* out) {
  const bool by_id = !asked.topic_id.is_zero();
  Access& access = call.reply.access();
  if (call.context.version() < 12 && (by_id || !asked.name.has_value())) {
    access.NeedsNothing();
    out->name = asked.name.value_or("");
    out->topic_id = asked.topic_id;
    out->error_code = Code(KafkaError::kInvalidRequest);
    return;
  }
  if (by_id) {
    const TopicImage* topic = image.FindTopic(asked.topic_id);
    const KafkaError error = CheckById(access, AclOperation::kDescribe, topic);
    if (error == KafkaError::kNone) return FillTopic(call, image, *topic, out);
    out->name = std::nullopt;
    out->topic_id = asked.topic_id;
    out->error_code = Code(error);
    return;
  }
  const std::string name = asked.name.value_or("");
  const TopicImage* topic = image.FindTopicByName(name);
  const KafkaError error = CheckByName(access, AclOperation::kDescribe, name, topic);
  if (error == KafkaError::kNone) return FillTopic(call, image, *topic, out);
  out->name = name;
  auto refused = call.refused.find(name);
  if (error == KafkaError::kTopicAuthorizationFailed) {
    out->error_code = Code(error);
  } else if (refused != call.refused.end()) {
    out->error_code = Code(refused->second);
  } else if (!IsValidTopicName(name)) {
    out->error_code = Code(KafkaError::kInvalidTopicException);
  } else {
    out->error_code = Code(KafkaError::kUnknownTopicOrPartition);
  }
}

bool WantsAllTopics(const MetadataCall& call) {
  if (!call.request.topics.has_value()) return true;
  return call.context.version() == 0 && call.request.topics->empty();
}

void Answer(MetadataCall& call) {
  const ImagePtr image = call.images->image();
  call.hidden =
      call.stuck->Take(call.context.connection->id, *image, call.config->node_id, call.loop->Now());
  MetadataResponse response;
  const std::string& listener = call.context.listener();
  for (const auto& [id, broker] : image->brokers()) {
    const BrokerListener* address = LiveListener(*image, id, listener);
    // librdkafka loses a partition for a second if its old leader leaves the list in the answer
    // that names the new one.
    if (address == nullptr && !WantsAllTopics(call) && call.images->JustFenced(id)) {
      address = broker.FindListener(listener);
    }
    if (address == nullptr) continue;
    auto& out = response.brokers.emplace_back();
    out.node_id = id.value();
    out.host = AdvertisedHost(*image, *address, call.context.connection->advertised_host);
    out.port = address->port;
    out.rack = RackOf(broker);
  }
  response.cluster_id = call.config->cluster_id;
  response.controller_id = AdminTarget(*image, call.config->node_id, listener).value();
  if (call.request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations = ClusterOperations(call.reply.access());
  }
  if (WantsAllTopics(call)) {
    response.topics.reserve(image->topics().size());
    Access& access = call.reply.access();
    access.AsksForEach(image->topic_ids());
    for (const auto& [name, id] : image->topic_ids()) {
      if (!access.Shows(AclOperation::kDescribe, ResourceType::kTopic, name)) continue;
      FillTopic(call, *image, *image->FindTopic(id), &response.topics.emplace_back());
    }
  } else {
    call.reply.access().AsksForEach(*call.request.topics);
    std::set<std::pair<Uuid, std::string>> answered;  // each once, however often it is named
    for (const auto& asked : *call.request.topics) {
      if (!answered.emplace(asked.topic_id, asked.name.value_or("")).second) continue;
      FillNamed(call, *image, asked, &response.topics.emplace_back());
    }
  }
  call.reply.Send(response);
}

bool Names(MetadataCall& call, const MetadataImage& image, NodeId leader) {
  const auto led = [&call, leader](const TopicImage* topic) {
    return topic != nullptr &&
           std::any_of(topic->partitions.begin(), topic->partitions.end(),
                       [leader](const auto& entry) { return entry.second.leader == leader; }) &&
           call.MayDescribe(topic->name);
  };
  if (WantsAllTopics(call)) {
    return std::any_of(image.topics().begin(), image.topics().end(),
                       [&led, &image](const auto& t) { return led(image.FindTopic(t.first)); });
  }
  return std::any_of(
      call.request.topics->begin(), call.request.topics->end(), [&led, &image](const auto& asked) {
        return led(asked.topic_id.is_zero() ? image.FindTopicByName(asked.name.value_or(""))
                                            : image.FindTopic(asked.topic_id));
      });
}

// After a response without a controller, librdkafka's admin calls wait for their whole
// timeout without asking again. A broker that was only stalled is unfenced in a moment.
void AnswerWithController(const std::shared_ptr<MetadataCall>& call) {
  const MetadataImage& image = *call->images->image();
  const std::optional<MonoTime> until = call->images->JustFencedUntil();
  if (!until || AdminTarget(image, call->config->node_id, call->context.listener()) != kNoNode)
    return Answer(*call);
  call->images->WaitFor(image.index() + 1, *until, [call](bool) { AnswerWithController(call); });
}

void AnswerWhenSure(const std::shared_ptr<MetadataCall>& call) {
  WhenLeadersAreSure(
      call->images, call->replicas,
      [call](const MetadataImage& image, NodeId leader) { return Names(*call, image, leader); },
      [call] { AnswerWithController(call); });
}

// Names that have to be created first. Notes those that the client has no right to create.
std::vector<std::string> ToCreate(MetadataCall& call) {
  std::vector<std::string> names;
  if (WantsAllTopics(call) || !call.config->auto_create_topics ||
      !call.request.allow_auto_topic_creation) {
    return names;
  }
  const MetadataImage& image = *call.images->image();
  for (const auto& asked : *call.request.topics) {
    if (!asked.topic_id.is_zero() || !asked.name.has_value()) continue;
    const std::string& name = *asked.name;
    if (image.FindTopicByName(name) != nullptr || !call.MayDescribe(name)) continue;
    if (!MayCreate(call.reply.access(), name)) {
      call.refused[name] = KafkaError::kTopicAuthorizationFailed;
      continue;
    }
    if (IsValidTopicName(name) && !IsInternalTopic(name)) names.push_back(name);
  }
  return names;
}

void Metadata(const RequestContext& context, MetadataRequest request, Reply<MetadataResponse> reply,
              EventLoop* loop, const BrokerConfig* config, ImageView* images, ReplicaApi* replicas,
              TopicCreator* topics, ConnectedClients* clients) {
  auto call =
      std::make_shared<MetadataCall>(MetadataCall{loop, config, images, replicas, &clients->stuck(),
                                                  context, std::move(request), std::move(reply)});
  const std::vector<std::string> names = ToCreate(*call);
  if (names.empty()) {
    AnswerWhenSure(call);
    return;
  }
  call->creating = names.size();
  for (const std::string& name : names) {
    NewTopicSpec spec;
    spec.name = name;
    spec.asked_by = AskerOf(context);
    spec.partitions = OwnSetting(config, "num.partitions");
    spec.replication_factor = OwnSetting(config, "default.replication.factor");
    topics->Create(spec, [call, name](const absl::Status& status) {
      if (!status.ok()) call->refused[name] = CreationError(status);
      if (--call->creating == 0) AnswerWhenSure(call);
    });
  }
}

}  // namespace

void ServeMetadata(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, Metadata);
}

}  // namespace quorate
