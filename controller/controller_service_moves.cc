// The calls of ControllerService by which people move partitions, take brokers away, upgrade, and
// rescue.
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "controller/controller_calls.h"
#include "proto/quorate/rescue.pb.h"

namespace quorate {

void ControllerService::MovePartitions(std::unique_ptr<RpcCall> call) {
  using Response = pb::MovePartitionsResponse;
  pb::MovePartitionsRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  Response response;
  c_.moves_.Move(request, &changes, &response);
  const Cause cause = CauseOf(request.caller(), "AlterPartitionReassignments",
                              "moves were asked for, or cancelled: " + NamesOf(request.topics()));
  CommitAndReply(std::move(changes), cause, false, std::move(response), std::move(call));
}

void ControllerService::ListMoves(std::unique_ptr<RpcCall> call) {
  pb::ListMovesRequest request;
  if (!Admit<pb::ListMovesResponse>(&call, Guard::kClient, &request)) return;
  pb::ListMovesResponse response;
  response.set_log_index(c_.committed().index().value());
  FillHeader(absl::OkStatus(), response.mutable_header());
  call->Reply(response.SerializeAsString());
}

void ControllerService::ChangeBroker(std::unique_ptr<RpcCall> call) {
  using Request = pb::ChangeBrokerRequest;
  using Response = pb::ChangeBrokerResponse;
  Request request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  const absl::Status status = c_.moves_.ChangeBroker(request, c_.quorum_->Status(), &changes);
  if (!status.ok()) return Refuse<Response>(std::move(call), status);
  const char* const what = request.change() == Request::DRAIN     ? "is drained"
                           : request.change() == Request::UNDRAIN ? "takes replicas again"
                                                                  : "is removed";
  const Cause cause =
      CauseOf(request.caller(),
              request.change() == Request::UNREGISTER ? "UnregisterBroker" : "ChangeBroker",
              absl::StrFormat("asked for: broker %d %s", request.broker_id(), what));
  CommitAndReply(std::move(changes), cause, request.validate_only(), Response(), std::move(call));
}

void ControllerService::Upgrade(std::unique_ptr<RpcCall> call) {
  using Response = pb::UpgradeResponse;
  pb::UpgradeRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  const QuorumStatus quorum = c_.quorum_->Status();
  const absl::Status status =
      request.finish() ? UpgradeControl::Finish(quorum, &changes) : absl::OkStatus();
  if (!status.ok()) return Refuse<Response>(std::move(call), status);
  Response response;
  c_.upgrade_.Describe(changes.image(), quorum, c_.loop_->Now(), &response);
  const Cause cause = CauseOf(request.caller(), "Upgrade", "asked for: the upgrade is finished");
  CommitAndReply(std::move(changes), cause, request.validate_only() || !request.finish(),
                 std::move(response), std::move(call));
}

void ControllerService::UpdateFeatures(std::unique_ptr<RpcCall> call) {
  using Response = pb::UpdateFeaturesResponse;
  pb::UpdateFeaturesRequest request;
  if (!Admit<Response>(&call, Guard::kClient, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  const absl::Status status =
      UpgradeControl::UpdateFeatures(request, c_.quorum_->Status(), &changes);
  if (!status.ok()) return Refuse<Response>(std::move(call), status);
  const Cause cause = CauseOf(request.caller(), "UpdateFeatures", "asked for: other levels");
  CommitAndReply(std::move(changes), cause, request.validate_only(), Response(), std::move(call));
}

void ControllerService::TellLogs(std::unique_ptr<RpcCall> call) {
  pb::TellLogsRequest request;
  if (!Admit<pb::TellLogsResponse>(&call, Guard::kBroker, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  c_.rescue_.OnLogs(request, &changes);
  const Cause cause = CauseOf(request.caller(), "rescue",
                              "the metadata was rescued: the replica that is furthest leads");
  CommitAndReply(std::move(changes), cause, false, pb::TellLogsResponse(), std::move(call));
}

}  // namespace quorate
