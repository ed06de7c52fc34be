// CreateTopics (19): checked for form here, decided by the controller.
#include "proto/kafka/messages/create_topics.h"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "metadata/config/topic_config.h"
#include "proto/kafka/error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::CreateTopicsRequest;
using kafka::CreateTopicsResponse;
using kafka::KafkaError;
using CreationResult = CreateTopicsResponse::CreatableTopicResult;

struct CreateTopicsCall {
  const BrokerConfig* config;
  ImageView* images;
  CreateTopicsRequest request;
  Reply<CreateTopicsResponse> reply;
  CreateTopicsResponse response;
};

// Puts explicit assignments in order; false if they are not for partitions 0..n-1, each once.
bool CopyAssignments(const CreateTopicsRequest::CreatableTopic& asked,
                     pb::CreateTopicsRequest::Topic* out) {
  std::map<int32_t, const std::vector<int32_t>*> by_partition;
  for (const auto& assignment : asked.assignments) {
    by_partition[assignment.partition_index] = &assignment.broker_ids;
  }
  if (by_partition.size() != asked.assignments.size()) return false;
  int32_t next = 0;
  for (const auto& [partition, brokers] : by_partition) {
    if (partition != next++) return false;
    auto* list = out->add_assignments();
    for (int32_t broker : *brokers) list->add_values(broker);
  }
  return true;
}

// Adds the topic to `forward`, or refuses it in `out`.
void PrepareTopic(const CreateTopicsRequest::CreatableTopic& asked, bool repeated, Access& access,
                  pb::CreateTopicsRequest* forward, CreationResult* out) {
  out->name = asked.name;
  const bool allowed = MayCreate(access, asked.name);
  if (repeated) {
    return SetError(out, KafkaError::kInvalidRequest, "the request names this topic twice");
  }
  if (!allowed) return SetError(out, KafkaError::kTopicAuthorizationFailed);
  pb::CreateTopicsRequest::Topic topic;
  topic.set_name(asked.name);
  topic.set_partitions(asked.num_partitions);
  topic.set_replication_factor(asked.replication_factor);
  if (!asked.assignments.empty()) {
    if (asked.num_partitions != -1 || asked.replication_factor != -1) {
      return SetError(out, KafkaError::kInvalidRequest,
                      "with an assignment, partitions and replication factor must be -1");
    }
    if (!CopyAssignments(asked, &topic)) {
      return SetError(out, KafkaError::kInvalidReplicaAssignment,
                      "an assignment must name partitions 0 to n-1, each once");
    }
  }
  for (const auto& config : asked.configs) {
    auto* entry = topic.add_configs();
    entry->set_name(config.name);
    if (config.value.has_value()) entry->set_value(*config.value);
  }
  *forward->add_topics() = std::move(topic);
}

// All configs the topic has, or would have.
void FillConfigs(const CreateTopicsCall& call, const CreateTopicsRequest::CreatableTopic& asked,
                 CreationResult* out) {
  const MetadataImage& image = *call.images->image();
  auto& configs = out->configs.emplace();
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    ResolvedConfig resolved =
        ResolveTopicConfigKey(image, asked.name, kNoNode, call.config->static_configs, key);
    for (const auto& config : asked.configs) {
      if (config.name != key.name || !config.value.has_value()) continue;
      resolved.value = CanonicalTopicConfig(key, *config.value);
      resolved.source = ConfigSource::kTopic;
    }
    auto& entry = configs.emplace_back();
    entry.name = std::string(key.name);
    entry.value = resolved.value;
    entry.config_source = static_cast<int8_t>(resolved.source);
  }
}

void FinishCreateTopics(CreateTopicsCall& call,
                        const absl::StatusOr<pb::CreateTopicsResponse>& answer) {
  std::map<std::string, const pb::CreateTopicsResponse::Topic*> answers;
  if (answer.ok()) {
    for (const auto& topic : answer->topics()) answers[topic.name()] = &topic;
  }
  for (size_t i = 0; i < call.response.topics.size(); ++i) {
    CreationResult& out = call.response.topics[i];
    if (out.error_code != 0) continue;
    if (!answer.ok()) {
      SetError(&out, answer.status());
      continue;
    }
    auto found = answers.find(out.name);
    if (found == answers.end()) {
      SetError(&out, KafkaError::kUnknownServerError, "the controller's response omits this topic");
      continue;
    }
    const auto& topic = *found->second;
    CopyError(topic, &out);
    if (topic.error() != 0) continue;
    if (topic.topic_id().size() == 16) out.topic_id = Uuid::FromBytes(topic.topic_id());
    if (!call.reply.access().Shows(AclOperation::kDescribeConfigs, ResourceType::kTopic,
                                   out.name)) {
      out.topic_config_error_code = Code(KafkaError::kTopicAuthorizationFailed);
      continue;
    }
    out.num_partitions = topic.partitions();
    out.replication_factor = static_cast<int16_t>(topic.replication_factor());
    FillConfigs(call, call.request.topics[i], &out);
  }
  if (answer.ok()) call.reply.Throttle(answer->throttle_time_ms(), &call.response);
  call.reply.Send(call.response);
}

void CreateTopics(const RequestContext& context, CreateTopicsRequest request,
                  Reply<CreateTopicsResponse> reply, const BrokerConfig* config, ImageView* images,
                  AdminCalls* admin) {
  auto call = std::make_shared<CreateTopicsCall>(
      CreateTopicsCall{config, images, std::move(request), std::move(reply), {}});
  pb::CreateTopicsRequest forward;
  forward.mutable_caller()->set_strict_quota(context.version() >= 6);
  forward.set_validate_only(call->request.validate_only);
  std::multiset<std::string> names;
  for (const auto& topic : call->request.topics) names.insert(topic.name);
  Access& access = call->reply.access();
  access.AsksForEach(call->request.topics);
  for (const auto& topic : call->request.topics) {
    PrepareTopic(topic, names.count(topic.name) > 1, access, &forward,
                 &call->response.topics.emplace_back());
  }
  if (forward.topics().empty()) return call->reply.Send(call->response);
  admin->Forward<pb::CreateTopicsResponse>(
      context, "Controller.CreateTopics", std::move(forward),
      AdminTimeout(call->request.timeout_ms),
      [call](const absl::StatusOr<pb::CreateTopicsResponse>& answer) {
        FinishCreateTopics(*call, answer);
      });
}

}  // namespace

void ServeCreateTopics(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, CreateTopics);
}

}  // namespace quorate
