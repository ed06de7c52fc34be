#include "diagnosis/quorum_findings.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "diagnosis/health_findings.h"

namespace quorate {
namespace {

// The node runs, with another disk than the one that votes.
bool HasNewDisk(const QuorumView& view, int32_t node) {
  return std::any_of(view.replicas.begin(), view.replicas.end(), [&](const auto& replica) {
    return replica.node_id == node && !replica.voter && FollowsNow(view, replica);
  });
}

WhyFinding SilentVoterFinding(const QuorumView& view, const QuorumReplicaView& voter) {
  if (HasNewDisk(view, voter.node_id))
    return {Problem::kControllerDiskReplaced, {.brokers = {voter.node_id}}};
  WhyFinding finding(Problem::kControllerSilent, {.brokers = {voter.node_id}},
                     {{"address", voter.address}});
  if (voter.last_fetch_age_ms < 0) {
    finding.because = Because::kNeverHeard;
  } else {
    finding.evidence["silent_ms"] = voter.last_fetch_age_ms;
  }
  return finding;
}

}  // namespace

void AddSilentVoters(const QuorumView& view, WhyFindings* findings) {
  for (const QuorumReplicaView& voter : view.replicas) {
    if (!voter.voter || FollowsNow(view, voter)) continue;
    const auto down =
        std::find_if(findings->begin(), findings->end(),
                     [&](const WhyFinding& finding) { return IsOutageOf(finding, voter.node_id); });
    if (down == findings->end()) {
      findings->push_back(SilentVoterFinding(view, voter));
    } else {
      down->evidence["is_voter"] = true;
    }
  }
}

void AddForkedNodes(const std::set<NodeId>& forked, WhyFindings* findings) {
  if (forked.empty()) return;
  WhyFinding fork(Problem::kMetadataForked);
  for (const NodeId node : forked) {
    fork.scope.brokers.insert(node.value());
    std::erase_if(*findings,
                  [node](const WhyFinding& one) { return IsOutageOf(one, node.value()); });
  }
  findings->insert(findings->begin(), std::move(fork));
}

std::optional<WhyFinding> VotersNotConfigured(const std::vector<QuorumView>& views, size_t voters) {
  std::set<int32_t> nodes;
  for (const QuorumView& view : views) {
    if (view.role != "observer" || view.dynamic_voters != false || view.log_end == 0)
      return std::nullopt;
    nodes.insert(view.node_id);
  }
  // One with a new disk observes too, until the others admit it.
  if (2 * nodes.size() <= voters) return std::nullopt;
  return WhyFinding(Problem::kVotersNotConfigured, {.brokers = nodes});
}

std::optional<WhyFinding> AllControllersEmpty(const std::vector<QuorumView>& views, size_t voters) {
  std::set<int32_t> nodes;
  for (const QuorumView& view : views) {
    if (view.role == "observer" && view.log_end == 0) nodes.insert(view.node_id);
  }
  if (nodes.empty() || nodes.size() < voters) return std::nullopt;
  return WhyFinding(Problem::kControllersEmpty, {.brokers = nodes});
}

WhyFindings RejectedNodes(const std::vector<PolledController>& polled) {
  std::set<int32_t> nodes;
  for (const PolledController& one : polled) {
    if (one.view.ok() && one.view->leader_id == one.view->node_id)
      nodes.insert(one.view->rejected_nodes.begin(), one.view->rejected_nodes.end());
  }
  if (nodes.empty()) return {};
  return {WhyFinding(Problem::kNodesRejected, {.brokers = nodes})};
}

WhyFindings UnreachableVoters(const std::vector<PolledController>& polled) {
  WhyFindings findings;
  for (const PolledController& one : polled) {
    if (!one.view.ok() || one.view->leader_id != one.view->node_id) continue;
    for (const QuorumReplicaView& voter : one.view->replicas) {
      if (voter.unreachable_ms < kVoterSilentMs || !FollowsNow(*one.view, voter)) continue;
      findings.push_back(
          {Problem::kVoterUnreachable, {.brokers = {voter.node_id}}, {{"address", voter.address}}});
    }
    break;  // It may have several addresses.
  }
  return findings;
}

std::optional<WhyFinding> ControllersWithoutVotes(const std::vector<QuorumView>& views,
                                                  size_t voters) {
  std::set<int32_t> nodes;
  size_t count = 0;
  for (const QuorumView& view : views) {
    if (view.log_end != 0 && (view.role != "observer" || view.dynamic_voters != false)) continue;
    nodes.insert(view.node_id);
    ++count;
  }
  // In a new cluster, all logs are empty.
  if (count == 0 || count == views.size()) return std::nullopt;
  return WhyFinding(
      2 * count < voters ? Problem::kControllersCannotVote : Problem::kMajorityCannotVote,
      {.brokers = nodes});
}

}  // namespace quorate
