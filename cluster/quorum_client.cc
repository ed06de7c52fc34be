#include "cluster/quorum_client.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "base/uuid.h"
#include "client/blocking/admin_client.h"
#include "proto/quorate/raft.pb.h"
#include "proto/rpc/grpc_rpc.h"

namespace quorate {
namespace {

// The answers of all controllers, gathered by a loop thread and awaited by the caller.
struct Answers {
  Mutex mu;
  size_t outstanding ABSL_GUARDED_BY(mu) = 0;
  std::vector<QuorumView> views ABSL_GUARDED_BY(mu);
  std::string problems ABSL_GUARDED_BY(mu);
};

QuorumView ToView(const pb::QuorumStatusResponse& response) {
  QuorumView view;
  view.cluster_id = response.cluster_id();
  view.node_id = response.node_id();
  view.role = response.role();
  view.term = response.term();
  view.leader_id = response.leader_id();
  view.commit_index = response.commit_index();
  view.log_start = response.log_start_index();
  view.log_end = response.log_end_index();
  view.dynamic_voters = response.dynamic_voters();
  for (const pb::QuorumReplica& replica : response.replicas()) {
    QuorumReplicaView& out = view.replicas.emplace_back();
    out.node_id = replica.node_id();
    out.directory_id = replica.directory_id().size() == 16
                           ? Uuid::FromBytes(replica.directory_id()).ToString()
                           : "-";
    out.voter = replica.voter();
    if (!replica.address().host().empty()) {
      out.address = Endpoint{replica.address().host(), replica.address().port()}.ToString();
    }
    out.log_end = replica.log_end_index();
    out.lag = replica.lag();
    out.last_fetch_age_ms = replica.last_fetch_age_ms();
    out.last_caught_up_age_ms = replica.last_caught_up_age_ms();
  }
  return view;
}

void OnAnswer(Answers& answers, const Endpoint& from, absl::StatusOr<std::string> response) {
  pb::QuorumStatusResponse message;
  const MutexLock lock(&answers.mu);
  --answers.outstanding;
  if (response.ok() && message.ParseFromString(*response)) {
    answers.views.push_back(ToView(message));
    answers.views.back().answered_at = from;
  } else {
    answers.problems += absl::StrFormat(
        "%s%s: %s", answers.problems.empty() ? "" : "; ", from.ToString(),
        response.ok() ? "a malformed response" : std::string(response.status().message()));
  }
  answers.mu.WakeAll();
}

bool Leads(const QuorumView& view) { return view.leader_id == view.node_id; }

}  // namespace

absl::StatusOr<QuorumView> QueryQuorum(const std::vector<Endpoint>& controllers, int timeout_ms) {
  const auto answers = std::make_shared<Answers>();
  {
    const MutexLock lock(&answers->mu);
    answers->outstanding = controllers.size();
  }
  PosixClock clock;
  LoopThread thread("quorum-client", &clock);
  thread.Start();
  std::unique_ptr<RpcClient> rpc = NewGrpcRpcClient();
  for (const Endpoint& controller : controllers) {
    rpc->Call(controller, "Raft.Status", pb::QuorumStatusRequest().SerializeAsString(),
              Millis(timeout_ms), thread.loop(),
              [answers, controller](absl::StatusOr<std::string> response) {
                OnAnswer(*answers, controller, std::move(response));
              });
  }
  std::optional<QuorumView> best;
  std::string problems;
  {
    const MutexLock lock(&answers->mu);
    while (answers->outstanding > 0 && std::ranges::none_of(answers->views, Leads)) {
      answers->mu.Wait();
    }
    for (const QuorumView& view : answers->views) {
      const bool better =
          !best || std::pair(Leads(view), view.term) > std::pair(Leads(*best), best->term);
      if (better) best = view;
    }
    problems = answers->problems;
  }
  thread.StopAndJoin();
  rpc.reset();
  if (!best) {
    return absl::UnavailableError(absl::StrFormat("no controller responded: %s", problems));
  }
  return *std::move(best);
}

absl::StatusOr<QuorumView> QueryQuorumOfBroker(const ClusterAccess& access, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(access, timeout_ms));
  return DescribeQuorum(*client);
}

absl::Status ChangeVoters(const std::vector<Endpoint>& controllers, const VoterChange& change,
                          int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const QuorumView view, QueryQuorum(controllers, timeout_ms));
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
  struct Outcome {
    Mutex mu;
    std::optional<absl::Status> status ABSL_GUARDED_BY(mu);
  };
  const auto outcome = std::make_shared<Outcome>();
  PosixClock clock;
  LoopThread thread("quorum-client", &clock);
  thread.Start();
  std::unique_ptr<RpcClient> rpc = NewGrpcRpcClient();
  rpc->Call(view.answered_at, "Raft.ChangeVoters", request.SerializeAsString(), Millis(timeout_ms),
            thread.loop(), [outcome](const absl::StatusOr<std::string>& response) {
              const MutexLock lock(&outcome->mu);
              outcome->status = response.status();
              outcome->mu.WakeAll();
            });
  absl::Status status;
  {
    const MutexLock lock(&outcome->mu);
    while (!outcome->status.has_value()) outcome->mu.Wait();
    status = *outcome->status;
  }
  thread.StopAndJoin();
  rpc.reset();
  return status;
}

absl::Status ChangeVotersByBroker(const ClusterAccess& access, const VoterChange& change,
                                  int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(access, timeout_ms));
  return ChangeVoters(*client, change);
}

}  // namespace quorate
