// UnregisterBroker (64) and ChangeBroker (31004): a broker is drained, or taken out of the cluster;
// decided by the controller.
#include <utility>

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/messages/change_broker.h"
#include "proto/kafka/messages/unregister_broker.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using Change = pb::ChangeBrokerRequest;

constexpr int32_t kUnregisterTimeoutMs = 30'000;  // the request names none

template <typename Response>
void Forward(const RequestContext& context, Change change, int32_t timeout_ms,
             Reply<Response> reply, AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  admin->Forward<pb::ChangeBrokerResponse>(
      context, "Controller.ChangeBroker", std::move(change), AdminTimeout(timeout_ms),
      [reply = std::move(reply)](const absl::StatusOr<pb::ChangeBrokerResponse>& answer) mutable {
        auto response = ResponseWith<Response>(answer.status());
        if (response.error_code == kafka::Code(kafka::KafkaError::kResourceNotFound)) {
          response.error_code = kafka::Code(kafka::KafkaError::kBrokerIdNotRegistered);
        }
        reply.Send(response);
      });
}

void UnregisterBroker(const RequestContext& context, const kafka::UnregisterBrokerRequest& request,
                      Reply<kafka::UnregisterBrokerResponse> reply, AdminCalls* admin) {
  Change change;
  change.set_broker_id(request.broker_id);
  change.set_change(Change::UNREGISTER);
  Forward(context, std::move(change), kUnregisterTimeoutMs, std::move(reply), admin);
}

void ChangeBroker(const RequestContext& context, const kafka::ChangeBrokerRequest& request,
                  Reply<kafka::ChangeBrokerResponse> reply, AdminCalls* admin) {
  Change change;
  change.set_broker_id(request.broker_id);
  if (request.change >= Change::DRAIN && request.change <= Change::REMOVE) {
    change.set_change(static_cast<Change::Change>(request.change));
  }
  change.set_validate_only(request.validate_only);
  Forward(context, std::move(change), request.timeout_ms, std::move(reply), admin);
}

}  // namespace

void ServeUnregisterBroker(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, UnregisterBroker);
}

void ServeChangeBroker(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ChangeBroker);
}

}  // namespace quorate
