// UnregisterController (94, KIP-1312). Controllers have no registrations besides the voter set, so
// the request only checks the id.
#include "proto/kafka/messages/unregister_controller.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr Micros kUnregisterControllerTimeout = std::chrono::seconds(10);  // as DescribeQuorum

absl::Status CheckUnregistration(int32_t id, const pb::QuorumStatusResponse& quorum) {
  if (id == quorum.leader_id()) {
    return kafka::KafkaStatus(
        kafka::KafkaError::kInvalidRequest,
        absl::StrFormat("controller %d is the active controller, and cannot be unregistered", id));
  }
  if (std::ranges::count(quorum.known_voters(), id) > 0) return absl::OkStatus();
  return kafka::KafkaStatus(kafka::KafkaError::kControllerIdNotRegistered,
                            absl::StrFormat("no controller has the id %d", id));
}

void UnregisterController(const RequestContext& context,
                          const kafka::UnregisterControllerRequest& request,
                          Reply<kafka::UnregisterControllerResponse> reply, AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  admin->Forward<pb::DescribeQuorumResponse>(
      context, "Controller.DescribeQuorum", pb::DescribeQuorumRequest(),
      kUnregisterControllerTimeout,
      [id = request.controller_id,
       reply = std::move(reply)](const absl::StatusOr<pb::DescribeQuorumResponse>& quorum) mutable {
        absl::Status status = quorum.status();
        if (status.ok() && quorum->status().known_voters().empty()) {
          status = kafka::KafkaStatus(
              kafka::KafkaError::kUnsupportedVersion,
              "the active controller runs an older version: upgrade every node first");
        }
        if (status.ok()) status = CheckUnregistration(id, quorum->status());
        reply.Send(ResponseWith<kafka::UnregisterControllerResponse>(status));
      });
}

}  // namespace

void ServeUnregisterController(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, UnregisterController);
}

}  // namespace quorate
