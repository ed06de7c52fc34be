#include "controller/controller_service.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "controller/access_control.h"
#include "controller/controller_calls.h"
#include "controller/directory_choice.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/raft.pb.h"
#include "raft/raft_status.h"

namespace quorate {
namespace {

using kafka::KafkaError;

}  // namespace

const std::map<std::string, ControllerService::Method>& ControllerService::Methods() {
  static const auto* methods = new std::map<std::string, Method>{
      {"Controller.RegisterBroker", &ControllerService::RegisterBroker},
      {"Controller.Session", &ControllerService::Session},
      {"Controller.Heartbeat", &ControllerService::Heartbeat},
      {"Controller.AlterPartition", &ControllerService::AlterPartition},
      {"Controller.AllocateProducerIds", &ControllerService::AllocateProducerIds},
      {"Controller.CreateTopics", &ControllerService::CreateTopics},
      {"Controller.DeleteTopics", &ControllerService::DeleteTopics},
      {"Controller.RestoreTopics", &ControllerService::RestoreTopics},
      {"Controller.OweMarkers", &ControllerService::OweMarkers},
      {"Controller.SettleMarkers", &ControllerService::SettleMarkers},
      {"Controller.CreatePartitions", &ControllerService::CreatePartitions},
      {"Controller.ElectLeaders", &ControllerService::ElectLeaders},
      {"Controller.MovePartitions", &ControllerService::MovePartitions},
      {"Controller.ListMoves", &ControllerService::ListMoves},
      {"Controller.ChangeBroker", &ControllerService::ChangeBroker},
      {"Controller.Upgrade", &ControllerService::Upgrade},
      {"Controller.UpdateFeatures", &ControllerService::UpdateFeatures},
      {"Controller.TellLogs", &ControllerService::TellLogs},
      {"Controller.AlterConfigs", &ControllerService::AlterConfigs},
      {"Controller.ReplaceConfigs", &ControllerService::ReplaceConfigs},
      {"Controller.AlterUsers", &ControllerService::AlterUsers},
      {"Controller.AlterAcls", &ControllerService::AlterAcls},
      {"Controller.DescribeQuorum", &ControllerService::DescribeQuorum},
      {"Controller.ChangeVoters", &ControllerService::ChangeVoters}};
  return *methods;
}

namespace {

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

}  // namespace

void ControllerService::FillHeader(const absl::Status& status, pb::ControllerHeader* header) const {
  const QuorumLeader leader = c_.quorum_->leader();
  header->set_leader_id(leader.leader.value());
  header->set_term(leader.term.value());
  if (status.ok()) return;
  header->set_error(kafka::Code(kafka::ErrorFor(status)));
  header->set_error_message(std::string(status.message()));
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

void ControllerService::RegisterBroker(std::unique_ptr<RpcCall> call) {
  using Response = pb::RegisterBrokerResponse;
  pb::RegisterBrokerRequest request;
  if (!Admit<Response>(&call, Guard::kNone, &request)) return;
  const NodeId id(request.caller().broker_id());
  const BrokerImage* old = c_.speculative().FindBroker(id);
  const bool alive = old != nullptr && c_.leases_.IsAlive(id, old->epoch);
  ChangeSet changes = c_.writes_.Begin();
  const auto epoch = c_.cluster_.Register(request, alive, &changes);
  if (!epoch.ok()) return Refuse<Response>(std::move(call), epoch.status());
  c_.leases_.Touch(id, *epoch);
  Response response;
  response.set_broker_epoch(epoch->value());
  const Cause cause =
      CauseOf(request.caller(), "RegisterBroker", absl::StrFormat("broker %d started", id.value()));
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::Session(std::unique_ptr<RpcCall> call) {
  pb::SessionRequest request;
  if (!Admit<pb::SessionResponse>(&call, Guard::kBroker, &request)) return;
  c_.leases_.OpenSession(NodeId(request.caller().broker_id()),
                         BrokerEpoch(request.caller().broker_epoch()), std::move(call));
}

std::string ControllerService::FollowHeartbeat(const pb::HeartbeatRequest& request,
                                               ChangeSet* changes) {
  const NodeId id(request.caller().broker_id());
  const BrokerImage broker = *c_.speculative().FindBroker(id);
  const bool knows_itself = request.applied_index() > request.caller().broker_epoch();
  std::string reason;
  if (!request.failed_directories().empty()) {
    std::vector<Uuid> failed;
    for (const auto& directory : request.failed_directories()) {
      if (directory.id().size() == 16) failed.push_back(Uuid::FromBytes(directory.id()));
    }
    c_.cluster_.FailDirectories(id, failed, changes);
    // All else with the next heartbeat: this one has its own cause.
    if (!changes->empty()) {
      return absl::StrFormat("a log directory of broker %d failed: %s", id.value(),
                             request.failed_directories().rbegin()->why().substr(0, 500));
    }
  }
  // First: once it serves, a copy of an earlier state has to be known for one.
  if (request.noted()) {
    c_.cluster_.NoteDirectories(id, changes);
    reason = absl::StrFormat("broker %d marked its disks", id.value());
  }
  if (request.want_fence() && !broker.fenced) {
    c_.cluster_.Fence(id, changes);
    reason = absl::StrFormat("broker %d asked to be fenced", id.value());
  } else if (request.want_shutdown()) {
    c_.cluster_.BeginShutdown(id, changes);
    reason = absl::StrFormat("broker %d is about to stop", id.value());
  } else if (broker.fenced && !request.want_fence() && !broker.in_controlled_shutdown &&
             knows_itself) {
    c_.cluster_.Unfence(id, changes);
    reason = absl::StrFormat("broker %d has caught up", id.value());
  } else if (request.needs_space()) {
    DeletedTopicsControl::MakeSpace(id, changes);
    reason = absl::StrFormat("broker %d needs the space of deleted topics", id.value());
  } else if (const int32_t level = request.needed_metadata_level(); level > 0) {
    // As long as some node cannot, nothing is written, and the broker asks again.
    c_.upgrade_.MaybeRaise(level, c_.quorum_->Status(), c_.loop_->Now(), changes);
    reason = absl::StrFormat("broker %d waits for metadata level %d", id.value(), level);
  }
  if (changes->empty() && request.has_disks()) return NoteDisks(id, request.disks(), changes);
  return reason;
}

void ControllerService::Heartbeat(std::unique_ptr<RpcCall> call) {
  using Response = pb::HeartbeatResponse;
  pb::HeartbeatRequest request;
  if (!Admit<Response>(&call, Guard::kBroker, &request)) return;
  const NodeId id(request.caller().broker_id());
  const BrokerEpoch epoch(request.caller().broker_epoch());
  c_.leases_.Touch(id, epoch);
  c_.time_.Hear(id, request);
  c_.KeepTime();
  ChangeSet changes = c_.writes_.Begin();
  const std::string reason = FollowHeartbeat(request, &changes);
  const auto fill = [clock = c_.clock_, own_clock = c_.config_.bugs.leave_clocks_alone,
                     machine = request.machine_time_ms()](const MetadataImage& image, NodeId id,
                                                          BrokerEpoch epoch, int64_t applied,
                                                          Response* response) {
    const BrokerImage* now = image.FindBroker(id);
    const bool current = now != nullptr && now->epoch == epoch;
    response->set_is_caught_up(applied > epoch.value());
    response->set_is_fenced(!current || now->fenced);
    // What was moved off it is committed when its flag is.
    response->set_should_shutdown(current && now->in_controlled_shutdown);
    if (const std::optional<ClusterClock::Reading> time = clock->Read()) {
      response->mutable_cluster_time()->set_era(time->era);
      response->mutable_cluster_time()->set_time_ms(own_clock ? machine : time->time);
    }
  };
  if (changes.empty()) {
    Response response;
    fill(c_.committed(), id, epoch, request.applied_index(), &response);
    FillHeader(absl::OkStatus(), response.mutable_header());
    call->Reply(response.SerializeAsString());
    return;
  }
  c_.writes_.Commit(std::move(changes), CauseOf(request.caller(), "Heartbeat", reason),
                    [controller = &c_, fill, id, epoch, applied = request.applied_index(),
                     call = std::move(call)](absl::StatusOr<LogIndex> result) mutable {
                      ControllerService service(controller);
                      if (!result.ok()) {
                        service.Refuse<Response>(std::move(call), result.status());
                        return;
                      }
                      Response response;
                      fill(controller->committed(), id, epoch, applied, &response);
                      service.FillHeader(absl::OkStatus(), response.mutable_header());
                      call->Reply(response.SerializeAsString());
                    });
}

bool ControllerService::IsNewProposal(const pb::CallerHeader& caller, int64_t sequence) {
  if (sequence == 0) return true;
  QuorumController::LastProposal& last = c_.last_proposals_[NodeId(caller.broker_id())];
  const BrokerEpoch epoch(caller.broker_epoch());
  if (last.epoch == epoch && sequence <= last.sequence) return false;
  last = {epoch, sequence};
  return true;
}

void ControllerService::AlterPartition(std::unique_ptr<RpcCall> call) {
  using Response = pb::AlterPartitionResponse;
  pb::AlterPartitionRequest request;
  if (!Admit<Response>(&call, Guard::kBroker, &request)) return;
  if (!IsNewProposal(request.caller(), request.sequence())) {
    return Refuse<Response>(std::move(call),
                            KafkaStatus(KafkaError::kRequestTimedOut,
                                        "a copy of an AlterPartition that was answered before"));
  }
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.replication_.AlterPartitions(request, &changes, &response);
  const auto count = [&](auto is) {
    return static_cast<int>(
        std::count_if(request.partitions().begin(), request.partitions().end(), is));
  };
  const int damaged = count([](const auto& partition) { return partition.damaged(); });
  const int full = count([](const auto& partition) { return partition.disk_full(); });
  std::string reason =
      absl::StrFormat("leader %d changed the in-sync replicas of %s", request.caller().broker_id(),
                      Counted(request.partitions_size() - damaged - full, "partition"));
  if (damaged > 0) {
    reason = absl::StrFormat("broker %d gave up its place in %s: its logs are damaged",
                             request.caller().broker_id(), Counted(damaged, "partition"));
  }
  if (full > 0) {
    reason = absl::StrFormat("broker %d gave up its place in %s: its disk is full",
                             request.caller().broker_id(), Counted(full, "partition"));
  }
  const Cause cause = CauseOf(request.caller(), "AlterPartition", reason);
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::AllocateProducerIds(std::unique_ptr<RpcCall> call) {
  using Response = pb::AllocateProducerIdsResponse;
  pb::AllocateProducerIdsRequest request;
  if (!Admit<Response>(&call, Guard::kBroker, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  const int32_t count =
      BUGGIFY("controller.producer_id_block_1", 0.9) ? 1 : c_.config_.producer_id_block;
  response.set_first(c_.cluster_.AllocateProducerIds(request.caller(), count, &changes).value());
  response.set_count(count);
  const Cause cause =
      CauseOf(request.caller(), "AllocateProducerIds",
              absl::StrFormat("broker %d needs producer ids", request.caller().broker_id()));
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::CreateTopics(std::unique_ptr<RpcCall> call) {
  using Response = pb::CreateTopicsResponse;
  pb::CreateTopicsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.topics_.Create(request, &changes, &response);
  const Cause cause = CauseOf(
      request.caller(), "CreateTopics",
      (request.automatic() ? "created on first use: " : "asked for: ") + NamesOf(request.topics()));
  CommitAndReply(std::move(changes), cause, request.validate_only(), std::move(response),
                 std::move(call));
}

void ControllerService::DeleteTopics(std::unique_ptr<RpcCall> call) {
  using Response = pb::DeleteTopicsResponse;
  pb::DeleteTopicsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.topics_.Delete(request, &changes, &response);
  const Cause cause =
      CauseOf(request.caller(), "DeleteTopics", "asked for: " + NamesOf(response.topics()));
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::RestoreTopics(std::unique_ptr<RpcCall> call) {
  using Response = pb::RestoreTopicsResponse;
  pb::RestoreTopicsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.deleted_topics_.Restore(request, &changes, &response);
  const Cause cause =
      CauseOf(request.caller(), "RestoreTopics", "asked for: " + NamesOf(response.topics()));
  CommitAndReply(std::move(changes), cause, request.validate_only(), std::move(response),
                 std::move(call));
}

void ControllerService::CreatePartitions(std::unique_ptr<RpcCall> call) {
  using Response = pb::CreatePartitionsResponse;
  pb::CreatePartitionsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.topics_.AddPartitions(request, &changes, &response);
  const Cause cause =
      CauseOf(request.caller(), "CreatePartitions", "asked for: " + NamesOf(request.topics()));
  CommitAndReply(std::move(changes), cause, request.validate_only(), std::move(response),
                 std::move(call));
}

void ControllerService::ElectLeaders(std::unique_ptr<RpcCall> call) {
  using Response = pb::ElectLeadersResponse;
  pb::ElectLeadersRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.replication_.ElectAsAsked(request, &changes, &response);
  const Cause cause = CauseOf(
      request.caller(), "ElectLeaders",
      absl::StrFormat("asked for %s: %s",
                      request.unclean() ? "any leader, records may be lost" : "preferred leaders",
                      request.all() ? "all partitions" : NamesOf(request.topics())));
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::AlterConfigs(std::unique_ptr<RpcCall> call) {
  ChangeConfigs(ConfigControl::Naming::kChanges, "IncrementalAlterConfigs", std::move(call));
}

void ControllerService::ReplaceConfigs(std::unique_ptr<RpcCall> call) {
  ChangeConfigs(ConfigControl::Naming::kAll, "AlterConfigs", std::move(call));
}

void ControllerService::ChangeConfigs(ConfigControl::Naming naming, std::string_view api,
                                      std::unique_ptr<RpcCall> call) {
  using Response = pb::AlterConfigsResponse;
  pb::AlterConfigsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.configs_.Alter(request, naming, &changes, &response);
  const Cause cause =
      CauseOf(request.caller(), std::string(api), "asked for: " + NamesOf(request.resources()));
  CommitAndReply(std::move(changes), cause, request.validate_only(), std::move(response),
                 std::move(call));
}

void ControllerService::AlterUsers(std::unique_ptr<RpcCall> call) {
  using Response = pb::AlterUsersResponse;
  pb::AlterUsersRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  const absl::Status status =
      AccessControl::AlterUsers(request, c_.quorum_->Status(), &changes, &response);
  if (!status.ok()) return Refuse<Response>(std::move(call), status);
  std::string users;
  for (const auto& credential : request.credentials()) {
    users += (users.empty() ? "" : ", ") + credential.user();
  }
  const Cause cause = CauseOf(request.caller(), "AlterUserScramCredentials", "asked for: " + users);
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::AlterAcls(std::unique_ptr<RpcCall> call) {
  using Response = pb::AlterAclsResponse;
  pb::AlterAclsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  const absl::Status status =
      AccessControl::AlterAcls(request, c_.quorum_->Status(), &changes, &response);
  if (!status.ok()) return Refuse<Response>(std::move(call), status);
  const bool adds = request.added_size() > 0;
  const Cause cause = CauseOf(request.caller(), adds ? "CreateAcls" : "DeleteAcls",
                              adds ? "rights were given" : "rights were taken away");
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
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
  FillHeader(absl::OkStatus(), response.mutable_header());
  response.mutable_status()->set_cluster_id(c_.config_.cluster_id);
  ToProto(status, response.mutable_status());
  response.set_wall_time_ms(c_.clock_->WallNow());
  call->Reply(response.SerializeAsString());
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
        Response response;
        service.FillHeader(absl::OkStatus(), response.mutable_header());
        (*shared)->Reply(response.SerializeAsString());
      }));
}

}  // namespace quorate
