#include "cli/quorum/voter_preview.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "node/config/server_config.h"

namespace quorate {
namespace {

std::string IdsOf(const std::vector<NodeId>& nodes) {
  return absl::StrJoin(nodes, ", ", absl::StreamFormatter());
}

const QuorumReplicaView* FindQuorumReplica(const QuorumView& view, NodeId node) {
  const auto found = std::ranges::find_if(
      view.replicas, [&](const auto& replica) { return NodeId(replica.node_id) == node; });
  return found == view.replicas.end() ? nullptr : &*found;
}

raft::VoterSet VotersIn(const QuorumView& view) {
  std::map<NodeId, raft::Voter> voters;
  for (const QuorumReplicaView& replica : view.replicas) {
    if (!replica.voter) continue;
    voters[NodeId(replica.node_id)] = {Uuid::Parse(replica.directory_id).value_or(Uuid()),
                                       ParseEndpoint(replica.address).value_or(Endpoint())};
  }
  return raft::VoterSet(std::move(voters));
}

void AddRisksOfNewVoter(const QuorumView& view, NodeId node, std::vector<std::string>* risks) {
  const QuorumReplicaView* const replica = FindQuorumReplica(view, node);
  if (replica == nullptr || !FollowsNow(view, *replica)) {
    risks->push_back(absl::StrFormat(
        "node %d does not follow the metadata log now: it cannot be added until it does",
        node.value()));
  } else if (replica->last_caught_up_age_ms < 0 ||
             replica->last_caught_up_age_ms >= kVoterSilentMs) {
    risks->push_back(
        absl::StrFormat("node %d is %d records behind: it cannot be added until it has caught up",
                        node.value(), replica->lag));
  }
}

void AddRisksOfVoters(const QuorumView& view, const VoterPreview& preview,
                      std::vector<std::string>* risks) {
  std::vector<NodeId> down;
  for (const NodeId node : preview.voters) {
    const QuorumReplicaView* const replica = FindQuorumReplica(view, node);
    if (replica == nullptr || !FollowsNow(view, *replica)) down.push_back(node);
  }
  const size_t up = preview.voters.size() - down.size();
  const std::string without =
      down.empty() ? "" : absl::StrFormat(", as node %s is down", IdsOf(down));
  if (up < preview.majority) {
    risks->push_back("the cluster would stall" + without);
  } else if (up == preview.majority) {
    risks->push_back("the next controller that fails stops the cluster" + without);
  }
  if (preview.voters.size() % 2 == 0) {
    risks->push_back(absl::StrFormat("%d voters survive no more failures than %d",
                                     preview.voters.size(), preview.voters.size() - 1));
  }
}

}  // namespace

absl::StatusOr<VoterPreview> PreviewOf(const QuorumView& view, const VoterChange& change) {
  const raft::VoterSet voters = VotersIn(view);
  if (voters.empty() || view.leader_id < 0) {
    return absl::UnavailableError("no controller is active: the voters cannot be changed now");
  }
  raft::VoterSet next = voters;
  if (change.kind == VoterChange::Kind::kUpgrade) {
    if (view.dynamic_voters == true) {
      return absl::AlreadyExistsError("the voters can be changed already (kraft.version 1)");
    }
  } else if (view.dynamic_voters == false) {
    return absl::FailedPreconditionError(
        "the voters are those of controller.quorum.voters: run `quorate quorum upgrade -c "
        "server.properties` first");
  } else {
    Q_ASSIGN_OR_RETURN(next, VotersAfter(voters, change));
  }
  if (next.empty()) return absl::InvalidArgumentError("the last voter cannot be removed");
  VoterPreview preview = {next.nodes(), next.majority(), {}};
  if (change.kind == VoterChange::Kind::kAdd) {
    AddRisksOfNewVoter(view, change.voter.node, &preview.risks);
  }
  if (change.kind == VoterChange::Kind::kRemove && change.voter.node == NodeId(view.leader_id)) {
    preview.risks.push_back("it is the active controller: another one takes over first");
  }
  AddRisksOfVoters(view, preview, &preview.risks);
  if (!view.dynamic_voters && change.kind != VoterChange::Kind::kUpgrade) {
    preview.risks.push_back(
        "voters of controller.quorum.voters cannot be changed before `quorate quorum upgrade -c "
        "server.properties`; the "
        "controllers themselves (-c) can tell whether they are");
  }
  return preview;
}

std::string ToString(const VoterPreview& preview) {
  if (preview.voters.size() == 1) {
    return absl::StrFormat("Node %s alone would vote", IdsOf(preview.voters));
  }
  return absl::StrFormat("Nodes %s would vote; %d of them have to be up", IdsOf(preview.voters),
                         preview.majority);
}

}  // namespace quorate
