#include "admin/quorum.h"

#include "admin/nodes.h"
#include "proto/kafka/messages/add_raft_voter.h"
#include "proto/kafka/messages/describe_quorum.h"
#include "proto/kafka/messages/remove_raft_voter.h"

namespace quorate {
namespace {

QuorumView ToView(const kafka::DescribeQuorumResponse::PartitionData& quorum) {
  using Replica = kafka::DescribeQuorumResponse::ReplicaState;
  QuorumView view;
  view.node_id = quorum.leader_id;
  view.role = "leader";
  view.term = quorum.leader_epoch;
  view.leader_id = quorum.leader_id;
  view.commit_index = quorum.high_watermark;
  int64_t now = -1;  // on the leader's clock
  for (const Replica& replica : quorum.current_voters) {
    if (replica.replica_id != quorum.leader_id) continue;
    view.log_end = replica.log_end_offset;
    now = replica.last_caught_up_timestamp;
  }
  const auto age = [now](int64_t then) { return now < 0 || then < 0 ? -1 : now - then; };
  for (const auto* replicas : {&quorum.current_voters, &quorum.observers}) {
    for (const Replica& replica : *replicas) {
      QuorumReplicaView& out = view.replicas.emplace_back();
      out.node_id = replica.replica_id;
      out.directory_id =
          replica.replica_directory_id.is_zero() ? "-" : replica.replica_directory_id.ToString();
      out.voter = replicas == &quorum.current_voters;
      out.log_end = replica.log_end_offset;
      out.lag = view.log_end - std::max<int64_t>(replica.log_end_offset, 0);
      out.last_fetch_age_ms = age(replica.last_fetch_timestamp);
      out.last_caught_up_age_ms = age(replica.last_caught_up_timestamp);
    }
  }
  return view;
}

}  // namespace

absl::StatusOr<kafka::DescribeQuorumResponse> RequestQuorum(BrokerChannel& client, int timeout_ms) {
  kafka::DescribeQuorumRequest request;
  request.topics.push_back({"__cluster_metadata", {{0}}});
  Q_ASSIGN_OR_RETURN(auto quorum, client.Call(request, timeout_ms));
  Q_RETURN_IF_ERROR(CheckAnswer(quorum));
  return quorum;
}

bool FollowsNow(const QuorumView& view, const QuorumReplicaView& replica) {
  return replica.node_id == view.leader_id ||
         (replica.last_fetch_age_ms >= 0 && replica.last_fetch_age_ms < kVoterSilentMs);
}

absl::StatusOr<QuorumView> DescribeQuorum(BrokerChannel& broker) {
  Q_ASSIGN_OR_RETURN(auto quorum, RequestQuorum(broker, broker.timeout_ms()));
  if (quorum.topics.size() != 1 || quorum.topics[0].partitions.size() != 1) {
    return absl::InvalidArgumentError("the broker's response does not describe the quorum");
  }
  const auto& partition = quorum.topics[0].partitions[0];
  Q_RETURN_IF_ERROR(CheckAnswer(partition));
  QuorumView view = ToView(partition);
  Q_ASSIGN_OR_RETURN(auto cluster, DescribeCluster(broker));
  view.cluster_id = cluster.cluster_id;
  for (const auto& node : quorum.nodes) {
    for (QuorumReplicaView& replica : view.replicas) {
      if (!replica.voter || replica.node_id != node.node_id || node.listeners.empty()) continue;
      const auto& listener = node.listeners.front();
      replica.address = Endpoint{listener.host, listener.port}.ToString();
    }
  }
  return view;
}

absl::Status CheckControllerActive(BrokerChannel& client, int timeout_ms) {
  return RequestQuorum(client, timeout_ms).status();
}

absl::Status ChangeVoters(BrokerChannel& client, const VoterChange& change) {
  if (change.kind == VoterChange::Kind::kAdd) {
    kafka::AddRaftVoterRequest request;
    request.cluster_id.reset();
    request.voter_id = change.voter.node.value();
    request.voter_directory_id = change.voter.directory;
    auto& listener = request.listeners.emplace_back();
    listener.name = "CONTROLLER";
    listener.host = change.endpoint.host;
    listener.port = static_cast<uint16_t>(change.endpoint.port);
    return client.Send(request).status();
  }
  if (change.kind == VoterChange::Kind::kRemove) {
    kafka::RemoveRaftVoterRequest request;
    request.cluster_id.reset();
    request.voter_id = change.voter.node.value();
    request.voter_directory_id = change.voter.directory;
    return client.Send(request).status();
  }
  return absl::InvalidArgumentError("a broker only forwards requests to add or remove voters");
}

QuorumView ViewOfStatus(const pb::QuorumStatusResponse& response) {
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
    out.unreachable_ms = replica.unreachable_ms();
  }
  view.forked_nodes.insert(response.forked_nodes().begin(), response.forked_nodes().end());
  view.voter_count = static_cast<size_t>(std::max(response.voter_count(), 0));
  view.rejected_nodes.insert(response.rejected_nodes().begin(), response.rejected_nodes().end());
  return view;
}

PolledController PolledFromStatus(std::string address, absl::StatusOr<std::string> status) {
  if (!status.ok()) return {std::move(address), status.status()};
  pb::QuorumStatusResponse response;
  if (!response.ParseFromString(*status))
    return {std::move(address), absl::DataLossError("its status cannot be decoded")};
  return {std::move(address), ViewOfStatus(response), *std::move(status)};
}

absl::StatusOr<std::vector<PolledController>> PollControllers(BrokerChannel& broker) {
  pb::NodeQuestion question;
  question.mutable_poll_controllers();
  Q_ASSIGN_OR_RETURN(const pb::NodeAnswer answer, AskNode(broker, question));
  std::vector<PolledController> controllers;
  for (const auto& one : answer.controller_poll().controllers()) {
    absl::StatusOr<std::string> status = one.status();
    if (status->empty()) status = absl::UnavailableError(one.error());
    controllers.push_back(PolledFromStatus(one.address(), std::move(status)));
  }
  return controllers;
}

}  // namespace quorate
