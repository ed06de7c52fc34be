#include "diagnosis/quorum_findings.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"

namespace quorate {
namespace {

// The node runs, with another disk than the one that votes.
bool HasNewDisk(const QuorumView& view, int32_t node) {
  return std::any_of(view.replicas.begin(), view.replicas.end(), [&](const auto& replica) {
    return replica.node_id == node && !replica.voter && FollowsNow(view, replica);
  });
}

WhyFinding SilentVoterFinding(const QuorumView& view, const QuorumReplicaView& voter) {
  WhyFinding finding;
  finding.weight = WhyFinding::Weight::kNext;
  if (HasNewDisk(view, voter.node_id)) {
    finding.kind = "controller-disk-replaced";
    finding.what = absl::StrFormat(
        "controller %d does not vote: it has a new disk, and the lost one is still among the "
        "voters",
        voter.node_id);
    finding.next = Suggestion("quorum remove-voter --id {n}", voter.node_id)
                       .text("then add-voter, as described in controllers.md");
    return finding;
  }
  finding.kind = "controller-down";
  finding.what = absl::StrFormat("controller %d%s is silent", voter.node_id,
                                 voter.address.empty() ? "" : " (" + voter.address + ")");
  if (voter.last_fetch_age_ms >= 0) {
    finding.because =
        absl::StrFormat("it was last heard from %s ago", SpanText(voter.last_fetch_age_ms));
  }
  finding.next = "start it again; its log says why it ended; if it was decommissioned: " +
                 Suggestion("quorum remove-voter --id {n}", voter.node_id).text();
  return finding;
}

}  // namespace

void AddSilentVoters(const QuorumView& view, WhyFindings* findings) {
  for (const QuorumReplicaView& voter : view.replicas) {
    if (!voter.voter || FollowsNow(view, voter)) continue;
    const auto down =
        std::find_if(findings->begin(), findings->end(),
                     [&](const WhyFinding& finding) { return finding.down_node == voter.node_id; });
    if (down == findings->end()) {
      findings->push_back(SilentVoterFinding(view, voter));
    } else {
      down->what += ", and it is a controller that votes";
    }
  }
}

}  // namespace quorate
