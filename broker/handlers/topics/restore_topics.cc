// RestoreTopics (31001): deleted topics come back; decided by the controller.
#include "proto/kafka/messages/restore_topics.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "metadata/deleted_topics.h"
#include "proto/kafka/error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::RestoreTopicsRequest;
using kafka::RestoreTopicsResponse;

// ERRORS: INVALID_REQUEST.
absl::Status Check(const RestoreTopicsRequest& request) {
  std::set<std::pair<std::string, Uuid>> named;
  for (const auto& asked : request.topics) {
    if (asked.topic_id.is_zero() != asked.name.has_value()) {
      return kafka::KafkaStatus(KafkaError::kInvalidRequest,
                                "exactly one of name and topic id is needed");
    }
    if (!named.emplace(asked.name.value_or(""), asked.topic_id).second) {
      return kafka::KafkaStatus(KafkaError::kInvalidRequest, "the request names a topic twice");
    }
  }
  return absl::OkStatus();
}

// Why the client may not have each topic back; kNone: it may, and the controller decides.
std::vector<KafkaError> RefusalsOf(const RestoreTopicsRequest& request, const MetadataImage& image,
                                   Access& access) {
  std::vector<KafkaError> refusals(request.topics.size(), KafkaError::kNone);
  const bool may_create_any = access.HasOnCluster(AclOperation::kCreate);
  std::map<Uuid, std::string> names;
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(image)) {
    if (topic.topic_id().size() == 16) names[Uuid::FromBytes(topic.topic_id())] = topic.name();
  }
  for (size_t i = 0; i < refusals.size(); ++i) {
    const auto& asked = request.topics[i];
    const auto known = names.find(asked.topic_id);
    if (!asked.name && known == names.end()) {
      if (!may_create_any) refusals[i] = KafkaError::kUnknownTopicId;
      continue;
    }
    const std::string& name = asked.name ? *asked.name : known->second;
    // A newer topic of that name has to give way: to its clients that is a deletion.
    const bool allowed =
        (may_create_any || access.AllowsTopic(AclOperation::kCreate, name)) &&
        (image.FindTopicByName(name) == nullptr || access.AllowsTopic(AclOperation::kDelete, name));
    if (!allowed) refusals[i] = KafkaError::kTopicAuthorizationFailed;
  }
  return refusals;
}

using Restored = RestoreTopicsResponse::RestoredTopic;

Restored NotRestored(const RestoreTopicsRequest::RestorableTopic& asked, const absl::Status& why) {
  Restored out;
  out.name = asked.name;
  out.topic_id = asked.topic_id;
  SetError(&out, why);
  return out;
}

Restored RestoredFromProto(const pb::RestoreTopicsResponse::Topic& topic) {
  Restored out;
  if (!topic.name().empty()) out.name = topic.name();
  if (topic.topic_id().size() == 16) out.topic_id = Uuid::FromBytes(topic.topic_id());
  if (topic.displaced_id().size() == 16) {
    out.displaced_name = topic.displaced_name();
    out.displaced_id = Uuid::FromBytes(topic.displaced_id());
  }
  CopyError(topic, &out);
  return out;
}

// `answer` has the topics that were not refused, in their order.
RestoreTopicsResponse RestoreResponseOf(const RestoreTopicsRequest& request,
                                        const std::vector<KafkaError>& refusals,
                                        const absl::StatusOr<pb::RestoreTopicsResponse>& answer) {
  RestoreTopicsResponse response;
  int next = 0;
  for (size_t i = 0; i < refusals.size(); ++i) {
    absl::Status why = kafka::KafkaStatus(refusals[i]);
    if (why.ok()) why = answer.status();
    if (why.ok() && next == answer->topics_size()) {
      why = absl::InternalError("the controller's response omits this topic");
    }
    response.topics.push_back(why.ok() ? RestoredFromProto(answer->topics(next++))
                                       : NotRestored(request.topics[i], why));
  }
  return response;
}

using ControllerResponse = absl::StatusOr<pb::RestoreTopicsResponse>;
constexpr std::string_view kRestoreMethod = "Controller.RestoreTopics";

// Names by its id each topic that `rehearsal` has found.
void NameByIds(const pb::RestoreTopicsResponse& rehearsal, pb::RestoreTopicsRequest* request) {
  for (int i = 0; i < std::min(rehearsal.topics_size(), request->topics_size()); ++i) {
    if (rehearsal.topics(i).error() != 0) continue;
    request->mutable_topics(i)->clear_name();
    request->mutable_topics(i)->set_topic_id(rehearsal.topics(i).topic_id());
  }
}

// A topic that could be restored at the rehearsal, and now exists, has been restored.
void AcceptEarlierAttempt(const pb::RestoreTopicsResponse& rehearsal, const MetadataImage& image,
                          pb::RestoreTopicsResponse* response) {
  for (int i = 0; i < std::min(rehearsal.topics_size(), response->topics_size()); ++i) {
    const pb::RestoreTopicsResponse::Topic& planned = rehearsal.topics(i);
    pb::RestoreTopicsResponse::Topic& result = *response->mutable_topics(i);
    if (result.error() != Code(KafkaError::kUnknownTopicId) || planned.error() != 0 ||
        planned.topic_id().size() != 16)
      continue;
    if (image.FindTopic(Uuid::FromBytes(planned.topic_id())) != nullptr) {
      result = planned;
    } else if (image.index() < LogIndex(response->log_index())) {
      result.set_name(planned.name());
      result.set_error(Code(KafkaError::kRequestTimedOut));
      result.set_error_message("the topic may have been restored; this broker does not know yet");
    }
  }
}

// A call is repeated after a timeout or a failover. By name, the repetition would fail, or restore
// an older topic of that name too. So a rehearsal finds the ids first.
void RestoreOnce(const RequestContext& context, pb::RestoreTopicsRequest request, Micros timeout,
                 ImageView* images, AdminCalls* admin,
                 absl::AnyInvocable<void(const ControllerResponse&)> done) {
  const bool is_dry_run = request.validate_only();
  pb::RestoreTopicsRequest first = request;
  first.set_validate_only(true);
  const AdminCalls::Call call = admin->Begin(context, timeout);
  admin->Continue<pb::RestoreTopicsResponse>(
      call, kRestoreMethod, std::move(first),
      [=, request = std::move(request),
       done = std::move(done)](const ControllerResponse& rehearsal) mutable {
        if (is_dry_run || !rehearsal.ok()) return done(rehearsal);
        NameByIds(*rehearsal, &request);
        admin->Continue<pb::RestoreTopicsResponse>(
            call, kRestoreMethod, std::move(request),
            [images, rehearsal, done = std::move(done)](ControllerResponse response) mutable {
              if (response.ok()) AcceptEarlierAttempt(*rehearsal, *images->image(), &*response);
              done(response);
            });
      });
}

void RestoreTopics(const RequestContext& context, RestoreTopicsRequest request,
                   Reply<RestoreTopicsResponse> reply, ImageView* images, AdminCalls* admin) {
  std::vector<KafkaError> refusals = RefusalsOf(request, *images->image(), reply.access());
  if (const absl::Status wrong = Check(request); !wrong.ok()) {
    refusals.assign(request.topics.size(), KafkaError::kNone);
    return reply.Send(RestoreResponseOf(request, refusals, wrong));
  }
  pb::RestoreTopicsRequest forward;
  forward.set_validate_only(request.validate_only);
  for (size_t i = 0; i < refusals.size(); ++i) {
    if (refusals[i] != KafkaError::kNone) continue;
    const auto& asked = request.topics[i];
    auto* const topic = forward.add_topics();
    if (asked.name) {
      topic->set_name(*asked.name);
    } else {
      topic->set_topic_id(asked.topic_id.ToBytes());
    }
  }
  if (forward.topics().empty() && !refusals.empty()) {
    return reply.Send(RestoreResponseOf(request, refusals, pb::RestoreTopicsResponse()));
  }
  const Micros timeout = AdminTimeout(request.timeout_ms);
  RestoreOnce(
      context, std::move(forward), timeout, images, admin,
      [request = std::move(request), refusals = std::move(refusals),
       reply = std::move(reply)](const absl::StatusOr<pb::RestoreTopicsResponse>& answer) mutable {
        reply.Send(RestoreResponseOf(request, refusals, answer));
      });
}

}  // namespace

void ServeRestoreTopics(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, RestoreTopics);
}

}  // namespace quorate
