// CallRegistry (31007) and OwnSchemas (31008): the schema registry on a Kafka listener, for
// Quorate's tools and for brokers that pass a request on to the leader of _schemas.
#include <string>
#include <utility>

#include "base/check.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "broker/schemas/schema_service.h"
#include "proto/kafka/messages/call_registry.h"
#include "proto/kafka/messages/own_schemas.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

void CallRegistry(const RequestContext& context, const kafka::CallRegistryRequest& request,
                  Reply<kafka::CallRegistryResponse> reply, SchemaService* schemas) {
  RegistryRequest call{request.method, request.target, std::string(request.body.view())};
  auto respond = [reply = std::move(reply)](absl::StatusOr<RegistryResponse> result) mutable {
    kafka::CallRegistryResponse response;
    response.error_code = kafka::Code(kafka::ErrorFor(result.status()));
    response.status = static_cast<int16_t>(result.ok() ? result->status : 0);
    response.body = SharedBytes::FromString(result.ok() ? std::move(result->body)
                                                        : std::string(result.status().message()));
    reply.Send(response);
  };
  if (context.internal()) {
    return schemas->CallAsLeader(
        std::move(call), {request.principal, request.host, request.client_id}, std::move(respond));
  }
  const bool is_node = context.connection->node != kNoNode;
  QCHECK(is_node || !context.principal().empty());
  schemas->Call(
      std::move(call),
      {is_node ? "" : context.principal(), context.connection->peer.host, context.client_id()},
      std::move(respond));
}

void OwnSchemas(const RequestContext& context, const kafka::OwnSchemasRequest& request,
                Reply<kafka::OwnSchemasResponse> reply, AdminCalls* admin,
                GroupCoordinator* groups) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  pb::ChangeSchemaRegistryRequest change;
  change.set_change(request.owns ? pb::ChangeSchemaRegistryRequest::CLAIM
                                 : pb::ChangeSchemaRegistryRequest::RELEASE);
  change.set_validate_only(request.validate_only);
  change.set_replication_factor(groups->options().topic_replication_factor);
  admin->Forward<pb::ChangeSchemaRegistryResponse>(
      context, "Controller.ChangeSchemaRegistry", std::move(change),
      AdminTimeout(request.timeout_ms),
      [reply = std::move(reply)](
          const absl::StatusOr<pb::ChangeSchemaRegistryResponse>& response) mutable {
        reply.Send(ResponseWith<kafka::OwnSchemasResponse>(response.status()));
      });
}

}  // namespace

// The leader of _schemas checks the ACLs, because only it knows the subjects of an ID.
void ServeCallRegistry(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kNone, parts, CallRegistry);
}

void ServeOwnSchemas(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, OwnSchemas);
}

}  // namespace quorate
