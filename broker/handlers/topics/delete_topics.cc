// DeleteTopics (20): by name, or by id from version 6 on; decided by the controller.
#include "proto/kafka/messages/delete_topics.h"

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::DeleteTopicsRequest;
using kafka::DeleteTopicsResponse;
using kafka::KafkaError;
using DeletionResult = DeleteTopicsResponse::DeletableTopicResult;

struct DeleteTopicsCall {
  Reply<DeleteTopicsResponse> reply;
  DeleteTopicsResponse response;
  bool tell_kept = false;
  std::vector<size_t> forwarded;  // places in response, in the order they were forwarded
};

// What is asked, whatever the version.
std::vector<DeleteTopicsRequest::DeleteTopicState> TopicsToDelete(
    const RequestContext& context, const DeleteTopicsRequest& request) {
  if (context.version() >= 6) return request.topics;
  std::vector<DeleteTopicsRequest::DeleteTopicState> out;
  for (const std::string& name : request.topic_names) {
    out.emplace_back().name = name;
  }
  return out;
}

// Why the client may not delete the topic; kNone if it may, and the controller decides. Who may
// describe a topic hears its name.
KafkaError DeletionError(const DeleteTopicsRequest::DeleteTopicState& asked,
                         const MetadataImage& image, Access& access, DeletionResult* out) {
  if (access.HasOnCluster(AclOperation::kDelete)) return KafkaError::kNone;
  const bool by_id = !asked.topic_id.is_zero();
  const TopicImage* const topic =
      by_id ? image.FindTopic(asked.topic_id) : image.FindTopicByName(*asked.name);
  if (by_id && topic == nullptr) return KafkaError::kUnknownTopicId;
  const std::string& name = by_id ? topic->name : *asked.name;
  const bool may_describe = access.AllowsTopic(AclOperation::kDescribe, name);
  const bool may_delete = access.AllowsTopic(AclOperation::kDelete, name);
  if (may_delete && (by_id || may_describe)) return KafkaError::kNone;
  if (may_describe) out->name = name;
  return may_describe && topic == nullptr ? KafkaError::kUnknownTopicOrPartition
                                          : KafkaError::kTopicAuthorizationFailed;
}

void FinishDeleteTopics(DeleteTopicsCall& call,
                        const absl::StatusOr<pb::DeleteTopicsResponse>& answer) {
  for (size_t i = 0; i < call.forwarded.size(); ++i) {
    DeletionResult& out = call.response.responses[call.forwarded[i]];
    if (!answer.ok()) {
      SetError(&out, answer.status());
    } else if (i >= static_cast<size_t>(answer->topics_size())) {
      SetError(&out, KafkaError::kUnknownServerError, "the controller's response omits this topic");
    } else {
      // In the order asked.
      const auto& topic = answer->topics(static_cast<int>(i));
      CopyError(topic, &out);
      if (!topic.name().empty()) out.name = topic.name();
      if (topic.topic_id().size() == 16) out.topic_id = Uuid::FromBytes(topic.topic_id());
      if (call.tell_kept) out.kept_until_ms = topic.kept_until_ms();
    }
  }
  if (answer.ok()) call.reply.Throttle(answer->throttle_time_ms(), &call.response);
  call.reply.Send(call.response);
}

void DeleteTopics(const RequestContext& context, const DeleteTopicsRequest& request,
                  Reply<DeleteTopicsResponse> reply, const BrokerConfig* config, ImageView* images,
                  AdminCalls* admin) {
  auto call = std::make_shared<DeleteTopicsCall>(
      DeleteTopicsCall{std::move(reply), {}, request.tell_kept, {}});
  pb::DeleteTopicsRequest forward;
  forward.mutable_caller()->set_strict_quota(context.version() >= 5);
  forward.set_now(request.now);
  const auto all = TopicsToDelete(context, request);
  std::multiset<std::pair<std::string, Uuid>> named;
  for (const auto& asked : all) named.emplace(asked.name.value_or(""), asked.topic_id);
  const ImagePtr image = images->image();
  Access& access = call->reply.access();
  access.NeedsNothing();  // if the request is wrong in itself; else there is a right to ask for
  for (const auto& asked : all) {
    DeletionResult& out = call->response.responses.emplace_back();
    out.name = asked.name;
    out.topic_id = asked.topic_id;
    const bool by_id = !asked.topic_id.is_zero();
    if (!config->delete_topics_enabled) {
      SetError(&out, KafkaError::kTopicDeletionDisabled, "delete.topic.enable is false");
    } else if (by_id == asked.name.has_value()) {
      SetError(&out, KafkaError::kInvalidRequest, "exactly one of name and topic id is needed");
    } else if (named.count({asked.name.value_or(""), asked.topic_id}) > 1) {
      SetError(&out, KafkaError::kInvalidRequest, "the request names this topic twice");
    } else if (const KafkaError refusal = DeletionError(asked, *image, access, &out);
               refusal != KafkaError::kNone) {
      SetError(&out, refusal);
    } else {
      auto* topic = forward.add_topics();
      if (by_id) {
        topic->set_topic_id(asked.topic_id.ToBytes());
      } else {
        topic->set_name(*asked.name);
      }
      call->forwarded.push_back(call->response.responses.size() - 1);
    }
  }
  if (call->forwarded.empty()) return call->reply.Send(call->response);
  admin->Forward<pb::DeleteTopicsResponse>(
      context, "Controller.DeleteTopics", std::move(forward), AdminTimeout(request.timeout_ms),
      [call](const absl::StatusOr<pb::DeleteTopicsResponse>& answer) {
        FinishDeleteTopics(*call, answer);
      });
}

}  // namespace

void ServeDeleteTopics(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DeleteTopics);
}

}  // namespace quorate
