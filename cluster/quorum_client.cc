#include "cluster/quorum_client.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "base/uuid.h"
#include "client/blocking/admin_client.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/raft.pb.h"
#include "proto/rpc/grpc_rpc.h"
#include "raft/raft_methods.h"

namespace quorate {
namespace {

// Takes one controller's response, and returns whether the others are still needed.
using TakeResponse = absl::FunctionRef<bool(const Endpoint&, const absl::StatusOr<std::string>&)>;

// Calls all `controllers` at once. `take` runs on the calling thread.
void CallControllers(const std::vector<Endpoint>& controllers, std::string_view method,
                     const std::string& request, int timeout_ms,
                     const RpcCertificates& certificates, TakeResponse take) {
  Mutex mu;
  std::deque<std::pair<Endpoint, absl::StatusOr<std::string>>> responses;
  PosixClock clock;
  LoopThread thread("quorum-client", &clock);
  thread.Start();
  const std::unique_ptr<RpcClient> rpc = NewGrpcRpcClient(certificates);
  for (const Endpoint& controller : controllers) {
    rpc->Call(controller, method, request, Millis(timeout_ms), thread.loop(),
              [&, controller](absl::StatusOr<std::string> response) {
                const MutexLock lock(&mu);
                responses.emplace_back(controller, std::move(response));
                mu.WakeAll();
              });
  }
  for (size_t i = 0; i < controllers.size(); ++i) {
    const MutexLock lock(&mu);
    while (responses.size() <= i) mu.Wait();
    if (!take(responses[i].first, responses[i].second)) break;
  }
  thread.StopAndJoin();
}

bool Leads(const QuorumView& view) { return view.leader_id == view.node_id; }

}  // namespace

absl::StatusOr<QuorumView> QueryQuorum(const std::vector<Endpoint>& controllers, int timeout_ms,
                                       const RpcCertificates& certificates) {
  std::optional<QuorumView> best;
  std::string problems;
  const auto take = [&](const Endpoint& from, const absl::StatusOr<std::string>& response) {
    pb::QuorumStatusResponse message;
    if (!response.ok() || !message.ParseFromString(*response)) {
      problems += absl::StrFormat(
          "%s%s: %s", problems.empty() ? "" : "; ", from.ToString(),
          response.ok() ? "a malformed response" : std::string(response.status().message()));
      return true;
    }
    QuorumView view = ViewOfStatus(message);
    view.answered_at = from;
    if (!best || Leads(view) || view.term > best->term) best = std::move(view);
    return !Leads(*best);
  };
  CallControllers(controllers, "Raft.Status", pb::QuorumStatusRequest().SerializeAsString(),
                  timeout_ms, certificates, take);
  if (!best) {
    return absl::UnavailableError(absl::StrFormat("no controller responded: %s", problems));
  }
  return *std::move(best);
}

std::vector<absl::StatusOr<std::string>> QueryEachController(
    const std::vector<Endpoint>& controllers, int timeout_ms, const RpcCertificates& certificates) {
  std::vector<absl::StatusOr<std::string>> responses(controllers.size());
  CallControllers(controllers, kStatusMethod, "", timeout_ms, certificates,
                  [&](const Endpoint& from, const absl::StatusOr<std::string>& response) {
                    for (size_t i = 0; i < controllers.size(); ++i) {
                      if (controllers[i] == from) responses[i] = response;
                    }
                    return true;
                  });
  return responses;
}

QuorumView FollowToLeader(const QuorumView& view, int timeout_ms,
                          const RpcCertificates& certificates) {
  if (Leads(view) || view.leader_id < 0) return view;
  pb::NodeAddress leader;
  CallControllers({view.answered_at}, kFindLeaderMethod, "", timeout_ms, certificates,
                  [&leader](const Endpoint&, const absl::StatusOr<std::string>& response) {
                    if (!response.ok() || !leader.ParseFromString(*response)) leader.Clear();
                    return false;
                  });
  if (leader.host().empty()) return view;
  const auto of_leader = QueryQuorum({{leader.host(), leader.port()}}, timeout_ms, certificates);
  return of_leader.ok() && Leads(*of_leader) && of_leader->cluster_id == view.cluster_id
             ? *of_leader
             : view;
}

absl::StatusOr<QuorumView> QueryLeader(const std::vector<Endpoint>& controllers, int timeout_ms,
                                       const RpcCertificates& certificates) {
  Q_ASSIGN_OR_RETURN(const QuorumView any, QueryQuorum(controllers, timeout_ms, certificates));
  QuorumView view = FollowToLeader(any, timeout_ms, certificates);
  if (!Leads(view)) return absl::UnavailableError("no controller is active");
  return view;
}

ControllerDisks QueryControllerDisks(const std::vector<Endpoint>& controllers, int timeout_ms,
                                     const RpcCertificates& certificates) {
  ControllerDisks disks;
  CallControllers(controllers, "Controller.DescribeDisk", "", timeout_ms, certificates,
                  [&disks](const Endpoint&, const absl::StatusOr<std::string>& response) {
                    pb::DescribeDiskResponse disk;
                    if (response.ok() && disk.ParseFromString(*response))
                      AddControllerDisk(disk, &disks);
                    return true;
                  });
  return disks;
}

absl::StatusOr<QuorumView> QueryQuorumOfBroker(const ClusterAccess& access, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(access, timeout_ms));
  return DescribeQuorum(*client);
}

absl::Status ChangeVoters(const std::vector<Endpoint>& controllers, const VoterChange& change,
                          int timeout_ms, const RpcCertificates& certificates) {
  Q_ASSIGN_OR_RETURN(const QuorumView view, QueryQuorum(controllers, timeout_ms, certificates));
  if (view.leader_id < 0) {
    return absl::UnavailableError(
        absl::StrFormat("node %d (%s) knows no leader: a change of voters needs a majority of them",
                        view.node_id, view.role));
  }
  pb::ChangeVotersRequest request;
  request.set_cluster_id(view.cluster_id);
  ToProto(change, &request);
  // Who does not lead knows where the leader is, and passes the change on to it.
  request.set_passed_on(Leads(view));
  absl::Status status;
  CallControllers({view.answered_at}, "Raft.ChangeVoters", request.SerializeAsString(), timeout_ms,
                  certificates,
                  [&status](const Endpoint&, const absl::StatusOr<std::string>& response) {
                    status = response.status();
                    return false;
                  });
  return status;
}

absl::Status ChangeVotersByBroker(const ClusterAccess& access, const VoterChange& change,
                                  int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(access, timeout_ms));
  return ChangeVoters(*client, change);
}

std::vector<PolledController> PollDirectly(const std::vector<Endpoint>& controllers, int timeout_ms,
                                           const RpcCertificates& certificates) {
  std::vector<PolledController> polled;
  for (auto& status : QueryEachController(controllers, timeout_ms, certificates))
    polled.push_back(PolledFromStatus(controllers[polled.size()].ToString(), std::move(status)));
  return polled;
}

absl::StatusOr<RestartCheck> TakeRestartTurn(const std::vector<Endpoint>& controllers, NodeId node,
                                             int timeout_ms, const RpcCertificates& certificates) {
  Q_ASSIGN_OR_RETURN(const QuorumView view, QueryLeader(controllers, timeout_ms, certificates));
  absl::StatusOr<RestartCheck> waits = absl::UnavailableError("no controller is active");
  pb::TakeTurnRequest request;
  request.mutable_caller()->set_broker_id(kNoNode.value());
  request.set_node_id(node.value());
  CallControllers(
      {view.answered_at}, "Controller.TakeTurn", request.SerializeAsString(), timeout_ms,
      certificates, [&waits](const Endpoint&, const absl::StatusOr<std::string>& bytes) {
        pb::TakeTurnResponse response;
        if (!bytes.ok()) waits = bytes.status();
        if (bytes.ok() && response.ParseFromString(*bytes) && response.header().error() == 0)
          waits = RestartCheck{.waits_for = response.waits_for(),
                               .costs = {response.outages().begin(), response.outages().end()}};
        return false;
      });
  return waits;
}

}  // namespace quorate
