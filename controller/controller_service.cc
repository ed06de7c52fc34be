#include "controller/controller_service.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "controller/directory_choice.h"
#include "controller/forwarded_access.h"
#include "controller/handover/requested_handovers.h"
#include "controller/report_error.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/raft.pb.h"
#include "raft/raft_status.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr Micros kLongestHeartbeatWait = Millis(500);

KafkaError VoterErrorFor(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kNotFound:
      return KafkaError::kVoterNotFound;
    case absl::StatusCode::kAlreadyExists:
      return KafkaError::kDuplicateVoter;
    case absl::StatusCode::kFailedPrecondition:
      return KafkaError::kUnsupportedVersion;  // of the feature kraft.version
    case absl::StatusCode::kInvalidArgument:
      return KafkaError::kInvalidRequest;
    default:
      return KafkaError::kRequestTimedOut;
  }
}

template <typename Response>
void SetLogIndex(Response* response, LogIndex index) {
  if constexpr (requires { response->set_log_index(0); }) response->set_log_index(index.value());
}

// Scenarios B6 and F4.
template <typename Response>
bool AnswersTooEarly() {
  return (MUTANT("answer-isr-before-commit") &&
          std::is_same_v<Response, pb::AlterPartitionResponse>) ||
         (MUTANT("answer-producer-ids-before-commit") &&
          std::is_same_v<Response, pb::AllocateProducerIdsResponse>);
}

}  // namespace

template <typename Response>
void ControllerService::Reply(RpcCall& call, Response response) const {
  FillHeader(absl::OkStatus(), response.mutable_header());
  call.Reply(response.SerializeAsString());
}

template <typename Response>
void ControllerService::Refuse(std::unique_ptr<RpcCall> call, const absl::Status& status) {
  Response response;
  FillHeader(status, response.mutable_header());
  call->Reply(response.SerializeAsString());
}

template <typename Response, typename Request>
bool ControllerService::Admit(std::unique_ptr<RpcCall>* call, Guard guard, Request* request) {
  const std::string_view bytes = (*call)->request();
  if (!request->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    (*call)->Fail(absl::InvalidArgumentError("the request does not parse"));
    return false;
  }
  // Who has proven to be a node speaks for this node, or for a tool.
  const NodeId claimed(request->caller().broker_id());
  const NodeId proven = (*call)->peer();
  if (proven != kNoNode && claimed != kNoNode && claimed != proven) {
    (*call)->Fail(absl::PermissionDeniedError(
        absl::StrFormat("node %d speaks for node %d", proven.value(), claimed.value())));
    return false;
  }
  absl::Status status;
  if (!c_.active() || BUGGIFY("controller.refuse_as_inactive", 0.005)) {
    status = kafka::KafkaStatus(
        kafka::KafkaError::kNotController,
        absl::StrFormat("controller %d is not active", c_.config_.node_id.value()));
  } else if (guard == Guard::kBroker) {
    status = c_.cluster_.EpochGuard(c_.speculative(), request->caller());
  } else if (guard == Guard::kClient &&
             (c_.writes_.waiting() + c_.handovers_.waiting() >= c_.config_.max_waiting ||
              BUGGIFY("controller.refuse_as_full", 0.1))) {
    status =
        kafka::KafkaStatus(kafka::KafkaError::kRequestTimedOut,
                           absl::StrFormat("%d operations wait for the metadata quorum already",
                                           c_.writes_.waiting()));
  } else if (guard == Guard::kClient) {
    status = c_.cluster_.ClientGuard(c_.speculative(), request->caller());
  }
  if (status.ok() && guard != Guard::kBroker) {
    const ForwardedAccess access(c_.config_, c_.speculative(), request->caller());
    if (access.applies()) status = access.Check(*request);
  }
  if (status.ok()) return true;
  Refuse<Response>(std::move(*call), status);
  return false;
}

template <typename Response>
void ControllerService::CommitAndReply(ChangeSet changes, const Cause& cause, bool validate_only,
                                       std::unique_ptr<Response> response,
                                       std::unique_ptr<RpcCall> call) {
  if (validate_only) return Reply(*call, std::move(*response));
  if (AnswersTooEarly<Response>()) {
    SetLogIndex(response.get(), c_.quorum_->log_end_index());
    Reply(*call, std::move(*response));
    c_.writes_.Commit(std::move(changes), cause, [](absl::StatusOr<LogIndex>) {});
    return;
  }
  c_.writes_.Commit(std::move(changes), cause,
                    [controller = &c_, response = std::move(response),
                     call = std::move(call)](absl::StatusOr<LogIndex> result) mutable {
                      ControllerService service(controller);
                      if (!result.ok()) {
                        return service.Refuse<Response>(std::move(call), result.status());
                      }
                      FAILPOINT("controller.before_reply");
                      SetLogIndex(response.get(), *result);
                      service.Reply(*call, std::move(*response));
                    });
}

template <typename Request, typename Response>
void ControllerService::Perform(Guard guard, Operation<Request, Response> operation,
                                std::unique_ptr<RpcCall> call) {
  Request request;
  if (!Admit<Response>(&call, guard, &request)) return;
  const auto again = [&]() -> Task {
    return [controller = &c_, guard, operation, call = std::move(call)]() mutable {
      ControllerService(controller).Perform(guard, operation, std::move(call));
    };
  };
  if (c_.writes_.is_busy()) return c_.writes_.WhenFree(again());
  if constexpr (requires {
                  RequestedHandovers(request, c_.speculative(), c_.partition_lookup());
                }) {
    auto partitions = RequestedHandovers(request, c_.speculative(), c_.partition_lookup());
    if (!c_.RequestHandovers(partitions))
      return c_.handovers_.Await(std::move(partitions), again());
  }
  ChangeSet changes = c_.writes_.Begin();
  auto response = std::make_unique<Response>();
  const Outcome purpose = (this->*operation)(request, &changes, response.get());
  if (!purpose.ok()) return Refuse<Response>(std::move(call), purpose.status());
  const Cause cause = CauseOf(request.caller(), purpose->trigger, purpose->reason);
  CommitAndReply(std::move(changes), cause, purpose->validate_only, std::move(response),
                 std::move(call));
}

template <typename Request, typename Response>
ControllerService::Method ControllerService::MethodFor(Guard guard,
                                                       Operation<Request, Response> operation) {
  return [guard, operation](ControllerService& service, std::unique_ptr<RpcCall> call) {
    service.Perform(guard, operation, std::move(call));
  };
}

const std::map<std::string, ControllerService::Method>& ControllerService::Methods() {
  static const auto* methods = new std::map<std::string, Method>{
      {"Controller.RegisterBroker", MethodFor(Guard::kNone, &ControllerService::RegisterBroker)},
      {"Controller.Session", &ControllerService::Session},
      {"Controller.Heartbeat", &ControllerService::Heartbeat},
      {"Controller.RenewLease", &ControllerService::RenewLease},
      {"Controller.AlterPartition", MethodFor(Guard::kBroker, &ControllerService::AlterPartition)},
      {"Controller.AllocateProducerIds",
       MethodFor(Guard::kBroker, &ControllerService::AllocateProducerIds)},
      {"Controller.CreateTopics", MethodFor(Guard::kClient, &ControllerService::CreateTopics)},
      {"Controller.DeleteTopics", MethodFor(Guard::kClient, &ControllerService::DeleteTopics)},
      {"Controller.RestoreTopics", MethodFor(Guard::kClient, &ControllerService::RestoreTopics)},
      {"Controller.OweMarkers", MethodFor(Guard::kBroker, &ControllerService::OweMarkers)},
      {"Controller.SettleMarkers", MethodFor(Guard::kBroker, &ControllerService::SettleMarkers)},
      {"Controller.CreatePartitions",
       MethodFor(Guard::kClient, &ControllerService::CreatePartitions)},
      {"Controller.ElectLeaders", MethodFor(Guard::kClient, &ControllerService::ElectLeaders)},
      {"Controller.MovePartitions", MethodFor(Guard::kClient, &ControllerService::MovePartitions)},
      {"Controller.ListMoves", &ControllerService::ListMoves},
      {"Controller.ChangeBroker", MethodFor(Guard::kClient, &ControllerService::ChangeBroker)},
      {"Controller.Upgrade", MethodFor(Guard::kClient, &ControllerService::Upgrade)},
      {"Controller.TakeTurn", MethodFor(Guard::kNone, &ControllerService::TakeTurn)},
      {"Controller.UpdateFeatures", MethodFor(Guard::kClient, &ControllerService::UpdateFeatures)},
      {"Controller.TellLogs", MethodFor(Guard::kBroker, &ControllerService::TellLogs)},
      {"Controller.AlterConfigs", MethodFor(Guard::kClient, &ControllerService::AlterConfigs)},
      {"Controller.ReplaceConfigs", MethodFor(Guard::kClient, &ControllerService::ReplaceConfigs)},
      {"Controller.AlterUsers", MethodFor(Guard::kClient, &ControllerService::AlterUsers)},
      {"Controller.AlterAcls", MethodFor(Guard::kClient, &ControllerService::AlterAcls)},
      {"Controller.AlterQuotas", MethodFor(Guard::kClient, &ControllerService::AlterQuotas)},
      {"Controller.AlterToken", MethodFor(Guard::kClient, &ControllerService::AlterToken)},
      {"Controller.ChangeSchemaRegistry",
       MethodFor(Guard::kClient, &ControllerService::ChangeSchemaRegistry)},
      {"Controller.DescribeQuorum", &ControllerService::DescribeQuorum},
      {"Controller.ChangeVoters", &ControllerService::ChangeVoters}};
  return *methods;
}

void ControllerService::FillHeader(const absl::Status& status, pb::ControllerHeader* header) const {
  const QuorumLeader leader = c_.quorum_->leader();
  header->set_leader_id(leader.leader.value());
  header->set_term(leader.term.value());
  ReportError(status, header);
}

std::string ControllerService::SessionAnswer(int error, const std::string& message) const {
  pb::SessionResponse response;
  FillHeader(absl::OkStatus(), response.mutable_header());
  response.mutable_header()->set_error(error);
  response.mutable_header()->set_error_message(message);
  return response.SerializeAsString();
}

Cause ControllerService::CauseOf(const pb::CallerHeader& caller, const std::string& trigger,
                                 const std::string& reason) const {
  Cause cause;
  cause.trigger = trigger;
  cause.principal = !caller.principal().empty() ? caller.principal()
                    : caller.broker_id() >= 0   ? absl::StrFormat("broker:%d", caller.broker_id())
                                                : std::string("tool");
  cause.broker = NodeId(caller.broker_id());
  cause.client_id = caller.client_id();
  cause.request_id = caller.request_id();
  cause.client_host = caller.client_host();
  cause.reason = reason;
  return cause;
}

void ControllerService::Session(std::unique_ptr<RpcCall> call) {
  pb::SessionRequest request;
  if (!Admit<pb::SessionResponse>(&call, Guard::kBroker, &request)) return;
  c_.leases_.OpenSession(NodeId(request.caller().broker_id()),
                         BrokerEpoch(request.caller().broker_epoch()), std::move(call));
}

struct ControllerService::OpenHeartbeat {
  pb::HeartbeatRequest request;
  std::unique_ptr<RpcCall> call;  // null once it is answered
};

void ControllerService::Heartbeat(std::unique_ptr<RpcCall> call) {
  auto open = std::make_shared<OpenHeartbeat>();
  const pb::HeartbeatRequest& request = open->request;
  if (!Admit<pb::HeartbeatResponse>(&call, Guard::kBroker, &open->request)) return;
  open->call = std::move(call);
  const NodeId id(request.caller().broker_id());
  c_.OnBrokerReport(id, BrokerEpoch(request.caller().broker_epoch()), request.stall());
  c_.reports_.NoteRoundTrip(id, Micros(request.round_trip_us()));
  c_.handovers_.OnHeartbeat(id, request);
  c_.time_.Hear(id, request);
  c_.KeepTime();
  c_.MaybeExpireTokens();
  if (!c_.writes_.is_busy()) return ActOnHeartbeat(open);
  AnswerBeforeCommit(open);
  c_.writes_.WhenFree([controller = &c_, open, id] {
    const pb::CallerHeader& caller = open->request.caller();
    // A broker that was lost meanwhile must not be unfenced by its last heartbeat.
    if (controller->active() &&
        controller->cluster_.EpochGuard(controller->speculative(), caller).ok() &&
        controller->leases_.IsAlive(id, BrokerEpoch(caller.broker_epoch()))) {
      ControllerService(controller).ActOnHeartbeat(open);
    }
  });
}

void ControllerService::ActOnHeartbeat(const std::shared_ptr<OpenHeartbeat>& open) {
  const pb::HeartbeatRequest& request = open->request;
  ChangeSet changes = c_.writes_.Begin();
  const std::string reason = FollowHeartbeat(request, &changes);
  if (changes.empty()) return AnswerBeforeCommit(open);
  // The broker's next heartbeat waits for this response, so a slow commit must not hold it up.
  c_.loop_->RunAfter(std::min<Micros>(c_.config_.lease / 6, kLongestHeartbeatWait),
                     c_.guard_.Wrap([controller = &c_, open] {
                       ControllerService(controller).AnswerBeforeCommit(open);
                     }));
  c_.writes_.Commit(std::move(changes), CauseOf(request.caller(), "Heartbeat", reason),
                    [controller = &c_, open](const absl::StatusOr<LogIndex>& result) {
                      ControllerService(controller).AnswerHeartbeat(*open, result.status(), true);
                    });
}

void ControllerService::AnswerBeforeCommit(const std::shared_ptr<OpenHeartbeat>& open) {
  if (open->call == nullptr) return;
  if (!open->request.confirm_lease()) return AnswerHeartbeat(*open, absl::OkStatus(), true);
  // This controller may have been paused together with the broker, and replaced since.
  c_.quorum_->ConfirmLeadership(
      c_.guard_.Wrap([controller = &c_, open](const absl::Status& confirmed) {
        const absl::Status status =
            controller->active()
                ? absl::OkStatus()
                : kafka::KafkaStatus(KafkaError::kNotController, "this controller has resigned");
        ControllerService(controller).AnswerHeartbeat(*open, status, confirmed.ok());
      }));
}

void ControllerService::AnswerHeartbeat(OpenHeartbeat& open, const absl::Status& status,
                                        bool grants_lease) {
  std::unique_ptr<RpcCall> call = std::move(open.call);
  if (call == nullptr) return;
  if (!status.ok()) return Refuse<pb::HeartbeatResponse>(std::move(call), status);
  pb::HeartbeatResponse response = ResponseTo(open.request);
  if (!grants_lease) response.set_lease_ms(-1);
  Reply(*call, std::move(response));
}

void ControllerService::RenewLease(std::unique_ptr<RpcCall> call) {
  pb::RenewLeaseRequest request;
  if (!Admit<pb::RenewLeaseResponse>(&call, Guard::kBroker, &request)) return;
  c_.OnBrokerReport(NodeId(request.caller().broker_id()),
                    BrokerEpoch(request.caller().broker_epoch()), request.stall());
  Reply(*call, pb::RenewLeaseResponse());
}

void ControllerService::ListMoves(std::unique_ptr<RpcCall> call) {
  pb::ListMovesRequest request;
  if (!Admit<pb::ListMovesResponse>(&call, Guard::kClient, &request)) return;
  pb::ListMovesResponse response;
  response.set_log_index(c_.committed().index().value());
  Reply(*call, std::move(response));
}

void ControllerService::DescribeQuorum(std::unique_ptr<RpcCall> call) {
  using Response = pb::DescribeQuorumResponse;
  pb::DescribeQuorumRequest request;
  if (!Admit<Response>(&call, Guard::kNone, &request)) return;
  // A leader that was replaced while it stood still must not describe the past (scenario C17).
  auto shared = std::make_shared<std::unique_ptr<RpcCall>>(std::move(call));
  c_.quorum_->ConfirmLeadership(
      c_.guard_.Wrap([controller = &c_, shared](const absl::Status& confirmed) {
        ControllerService(controller).DescribeQuorumNow(confirmed, std::move(*shared));
      }));
}

void ControllerService::DescribeQuorumNow(const absl::Status& confirmed,
                                          std::unique_ptr<RpcCall> call) {
  using Response = pb::DescribeQuorumResponse;
  const QuorumStatus status = c_.quorum_->Status();
  if (!confirmed.ok() || status.leader != c_.config_.node_id) {
    // The quorum has resigned already; this controller is about to hear of it.
    Refuse<Response>(std::move(call), kafka::KafkaStatus(KafkaError::kNotController,
                                                         "this controller has just resigned"));
    return;
  }
  Response response;
  response.mutable_status()->set_cluster_id(c_.config_.cluster_id);
  ToProto(status, response.mutable_status());
  response.set_wall_time_ms(c_.clock_->WallNow());
  c_.reports_.AddTo(&response);
  for (const QuorumReplicaStatus& replica : status.replicas) {
    const std::string obstacle =
        c_.turns_.ObstacleFor(replica.node, {}, c_.committed(), status, c_.loop_->Now());
    if (obstacle.empty()) continue;
    Response::RestartWait& wait = *response.add_restart_waits();
    wait.set_node_id(replica.node.value());
    wait.set_waits_for(obstacle);
  }
  Reply(*call, std::move(response));
}

void ControllerService::ChangeVoters(std::unique_ptr<RpcCall> call) {
  using Response = pb::AdminChangeVotersResponse;
  pb::AdminChangeVotersRequest request;
  if (!Admit<Response>(&call, Guard::kNone, &request)) return;
  const std::string& cluster = request.change().cluster_id();
  if (!cluster.empty() && cluster != c_.config_.cluster_id) {
    return Refuse<Response>(
        std::move(call), kafka::KafkaStatus(KafkaError::kInconsistentClusterId,
                                            "the request is for cluster " + cluster + ", this is " +
                                                c_.config_.cluster_id));
  }
  absl::StatusOr<VoterChange> change = FromProto(request.change());
  if (!change.ok()) return Refuse<Response>(std::move(call), change.status());
  change->passed_on = true;  // what this controller cannot do the caller asks of the next one
  auto shared = std::make_shared<std::unique_ptr<RpcCall>>(std::move(call));
  c_.quorum_->ChangeVoters(
      *std::move(change), c_.guard_.Wrap([controller = &c_, shared](const absl::Status& status) {
        ControllerService service(controller);
        if (!status.ok()) {
          return service.Refuse<Response>(
              std::move(*shared),
              kafka::KafkaStatus(VoterErrorFor(status), std::string(status.message())));
        }
        service.Reply(**shared, Response());
      }));
}

}  // namespace quorate
