// AddRaftVoter (80), RemoveRaftVoter (81): changes of the metadata quorum's voters, carried out by
// its leader. UpdateRaftVoter (82) is a matter between controllers, which have their own protocol.
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/control/broker_config.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/add_raft_voter.h"
#include "proto/kafka/messages/remove_raft_voter.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::AddRaftVoterRequest;
using kafka::AddRaftVoterResponse;
using kafka::KafkaError;
using kafka::KafkaStatus;
using kafka::RemoveRaftVoterRequest;
using kafka::RemoveRaftVoterResponse;

// RemoveRaftVoter names no timeout: as DescribeQuorum.
constexpr int32_t kTimeoutMs = 10000;

void FillVoter(int32_t id, const Uuid& directory, pb::ChangeVotersRequest* out) {
  out->mutable_voter()->set_node_id(id);
  if (!directory.is_zero()) out->mutable_voter()->set_directory_id(directory.ToBytes());
}

template <typename Response>
void ForwardChange(const BrokerConfig* config, AdminCalls* admin, const RequestContext& context,
                   const std::optional<std::string>& cluster_id, int32_t timeout_ms,
                   pb::ChangeVotersRequest change, Reply<Response> reply) {
  if (cluster_id && *cluster_id != config->cluster_id) {
    return reply.Refuse(KafkaStatus(KafkaError::kInconsistentClusterId,
                                    absl::StrFormat("the request is for cluster %s, this is %s",
                                                    *cluster_id, config->cluster_id)));
  }
  pb::AdminChangeVotersRequest request;
  *request.mutable_change() = std::move(change);
  admin->Forward<pb::AdminChangeVotersResponse>(
      context, "Controller.ChangeVoters", std::move(request), AdminTimeout(timeout_ms),
      [reply =
           std::move(reply)](const absl::StatusOr<pb::AdminChangeVotersResponse>& answer) mutable {
        reply.Send(ResponseWith<Response>(answer.status()));
      });
}

// The listener that controllers are reached at; the only one if there is one.
const AddRaftVoterRequest::Listener* ControllerListener(const BrokerConfig* config,
                                                        const AddRaftVoterRequest& request) {
  for (const auto& listener : request.listeners) {
    if (listener.name == config->controller_listener_name) return &listener;
  }
  return request.listeners.size() == 1 ? &request.listeners.front() : nullptr;
}

void AddRaftVoter(const RequestContext& context, const AddRaftVoterRequest& request,
                  Reply<AddRaftVoterResponse> reply, const BrokerConfig* config,
                  AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  const auto* listener = ControllerListener(config, request);
  if (listener == nullptr) {
    return reply.Refuse(KafkaStatus(KafkaError::kInvalidRequest,
                                    absl::StrFormat("none of the voter's listeners is named %s",
                                                    config->controller_listener_name)));
  }
  pb::ChangeVotersRequest change;
  change.set_kind(pb::ChangeVotersRequest::ADD);
  FillVoter(request.voter_id, request.voter_directory_id, &change);
  change.mutable_address()->set_host(listener->host);
  change.mutable_address()->set_port(listener->port);
  ForwardChange(config, admin, context, request.cluster_id, request.timeout_ms, std::move(change),
                std::move(reply));
}

void RemoveRaftVoter(const RequestContext& context, const RemoveRaftVoterRequest& request,
                     Reply<RemoveRaftVoterResponse> reply, const BrokerConfig* config,
                     AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  pb::ChangeVotersRequest change;
  change.set_kind(pb::ChangeVotersRequest::REMOVE);
  FillVoter(request.voter_id, request.voter_directory_id, &change);
  ForwardChange(config, admin, context, request.cluster_id, kTimeoutMs, std::move(change),
                std::move(reply));
}

}  // namespace

void ServeAddRaftVoter(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AddRaftVoter);
}

void ServeRemoveRaftVoter(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, RemoveRaftVoter);
}

}  // namespace quorate
