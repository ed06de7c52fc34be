// CreatePartitions (37): raises a topic's partition count; decided by the controller.
#include "proto/kafka/messages/create_partitions.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "proto/kafka/error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::CreatePartitionsRequest;
using kafka::CreatePartitionsResponse;
using kafka::KafkaError;

// Puts the controller's answer where no error is yet.
void FillCreatedPartitions(const absl::StatusOr<pb::CreatePartitionsResponse>& answer,
                           CreatePartitionsResponse* response) {
  std::map<std::string, const pb::CreatePartitionsResponse::Topic*> answers;
  if (answer.ok()) {
    for (const auto& topic : answer->topics()) answers[topic.name()] = &topic;
  }
  for (auto& out : response->results) {
    if (out.error_code != 0) continue;
    auto found = answers.find(out.name);
    if (found != answers.end()) {
      CopyError(*found->second, &out);
    } else if (answer.ok()) {
      out.error_code = Code(KafkaError::kUnknownServerError);
    } else {
      SetError(&out, answer.status());
    }
  }
}

void CreatePartitions(const RequestContext& context, const CreatePartitionsRequest& request,
                      Reply<CreatePartitionsResponse> reply, AdminCalls* admin) {
  CreatePartitionsResponse response;
  pb::CreatePartitionsRequest forward;
  forward.mutable_caller()->set_strict_quota(context.version() >= 3);
  forward.set_validate_only(request.validate_only);
  std::multiset<std::string> names;
  for (const auto& topic : request.topics) names.insert(topic.name);
  Access& access = reply.access();
  access.AsksForEach(request.topics);
  for (const auto& topic : request.topics) {
    auto& out = response.results.emplace_back();
    out.name = topic.name;
    const bool allowed = access.AllowsTopic(AclOperation::kAlter, topic.name);
    if (names.count(topic.name) > 1) {
      SetError(&out, KafkaError::kInvalidRequest, "the request names this topic twice");
      continue;
    }
    if (!allowed) {
      out.error_code = Code(KafkaError::kTopicAuthorizationFailed);
      continue;
    }
    if (IsInternalTopic(topic.name)) {
      SetError(&out, KafkaError::kInvalidRequest,
               "groups would be looked for in other partitions than those that hold their offsets");
      continue;
    }
    auto* target = forward.add_topics();
    target->set_name(topic.name);
    target->set_count(topic.count);
    if (!topic.assignments.has_value()) continue;
    for (const auto& assignment : *topic.assignments) {
      auto* list = target->add_assignments();
      for (int32_t broker : assignment.broker_ids) list->add_values(broker);
    }
  }
  if (forward.topics().empty()) return reply.Send(response);
  admin->Forward<pb::CreatePartitionsResponse>(
      context, "Controller.CreatePartitions", std::move(forward), AdminTimeout(request.timeout_ms),
      [response = std::move(response), reply = std::move(reply)](
          const absl::StatusOr<pb::CreatePartitionsResponse>& answer) mutable {
        FillCreatedPartitions(answer, &response);
        if (answer.ok()) reply.Throttle(answer->throttle_time_ms(), &response);
        reply.Send(response);
      });
}

}  // namespace

void ServeCreatePartitions(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, CreatePartitions);
}

}  // namespace quorate
