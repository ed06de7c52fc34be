// controller/controller_service.h
//
// ControllerService turns the "Controller.*" calls into operations of a QuorumController: parse,
// guard, compute records, commit, answer. It has no state of its own: each call gets a new one.
//
// Runs on the Raft loop.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/rpc.h"
#include "controller/quorum_controller.h"
#include "metadata/cause.h"

namespace quorate {

namespace pb {
class CallerHeader;
class ControllerHeader;
class HeartbeatRequest;
}  // namespace pb

class ControllerService {
 public:
  explicit ControllerService(QuorumController* controller) : c_(*controller) {}

  // Answers one call. A request that does not parse fails the call with kInvalidArgument; every
  // other outcome is an answer with a header.
  using Method = void (ControllerService::*)(std::unique_ptr<RpcCall>);
  // All methods by name: "Controller.Heartbeat".
  static const std::map<std::string, Method>& Methods();

  std::string SessionAnswer(int error, const std::string& message) const;

 private:
  void RegisterBroker(std::unique_ptr<RpcCall> call);
  void Session(std::unique_ptr<RpcCall> call);
  void Heartbeat(std::unique_ptr<RpcCall> call);
  // Adds the changes that follow from a registered broker's heartbeat; returns the reason, for the
  // metadata log.
  std::string FollowHeartbeat(const pb::HeartbeatRequest& request, ChangeSet* changes);
  void AlterPartition(std::unique_ptr<RpcCall> call);
  void AllocateProducerIds(std::unique_ptr<RpcCall> call);
  void CreateTopics(std::unique_ptr<RpcCall> call);
  void DeleteTopics(std::unique_ptr<RpcCall> call);
  void RestoreTopics(std::unique_ptr<RpcCall> call);
  void OweMarkers(std::unique_ptr<RpcCall> call);
  void SettleMarkers(std::unique_ptr<RpcCall> call);
  void CreatePartitions(std::unique_ptr<RpcCall> call);
  void ElectLeaders(std::unique_ptr<RpcCall> call);
  void MovePartitions(std::unique_ptr<RpcCall> call);
  void ListMoves(std::unique_ptr<RpcCall> call);
  void ChangeBroker(std::unique_ptr<RpcCall> call);
  void Upgrade(std::unique_ptr<RpcCall> call);
  void UpdateFeatures(std::unique_ptr<RpcCall> call);
  void TellLogs(std::unique_ptr<RpcCall> call);
  void AlterConfigs(std::unique_ptr<RpcCall> call);
  void ReplaceConfigs(std::unique_ptr<RpcCall> call);
  void ChangeConfigs(ConfigControl::Naming naming, std::string_view api,
                     std::unique_ptr<RpcCall> call);
  void AlterUsers(std::unique_ptr<RpcCall> call);
  void AlterAcls(std::unique_ptr<RpcCall> call);
  void DescribeQuorum(std::unique_ptr<RpcCall> call);
  // `confirmed`: OK if this controller was the leader at the time of the request.
  void DescribeQuorumNow(const absl::Status& confirmed, std::unique_ptr<RpcCall> call);
  void ChangeVoters(std::unique_ptr<RpcCall> call);

  // Parses the request and checks that this controller is active and, with `guard`, the caller's
  // epoch; false if a check failed, and the call was answered with the error.
  enum class Guard { kBroker, kClient, kNone };
  template <typename Response, typename Request>
  bool Admit(std::unique_ptr<RpcCall>* call, Guard guard, Request* request);
  template <typename Response>
  void Refuse(std::unique_ptr<RpcCall> call, const absl::Status& status);
  // Proposes `changes`, or drops them if `validate_only`; then answers with `response`, whose
  // log_index is filled if it has one.
  template <typename Response>
  void CommitAndReply(ChangeSet changes, const Cause& cause, bool validate_only, Response response,
                      std::unique_ptr<RpcCall> call);

  // True if this AlterPartition is newer than all earlier ones of its broker process; it then
  // counts as the newest.
  bool IsNewProposal(const pb::CallerHeader& caller, int64_t sequence);
  void FillHeader(const absl::Status& status, pb::ControllerHeader* header) const;
  Cause CauseOf(const pb::CallerHeader& caller, const std::string& trigger,
                const std::string& reason) const;

  QuorumController& c_;
};

}  // namespace quorate
