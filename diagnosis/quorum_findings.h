// diagnosis/quorum_findings.h
//
// What is wrong with the controllers while one of them is still active.
//
// Pure.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "admin/quorum.h"
#include "diagnosis/findings.h"

namespace quorate {

// Voters that do not follow the metadata log now, as `view`, the active controller's, has it. One
// whose broker is named down in `findings` already is named there, too.
void AddSilentVoters(const QuorumView& view, WhyFindings* findings);

// Adds a finding for the nodes that a fork of the metadata has stopped. It replaces the findings
// that advise starting them again.
void AddForkedNodes(const std::set<NodeId>& forked, WhyFindings* findings);

// While no controller is active: a finding if some of the controllers with these own `views` have
// lost their metadata, and so cannot vote. `voters` is the size of the quorum.
std::optional<WhyFinding> ControllersWithoutVotes(const std::vector<QuorumView>& views,
                                                  size_t voters);

// If all `voters` controllers respond, and each is an observer with an empty log.
std::optional<WhyFinding> AllControllersEmpty(const std::vector<QuorumView>& views, size_t voters);

// For the nodes whose requests the active one of these controllers rejects.
WhyFindings RejectedNodes(const std::vector<PolledController>& polled);
// For the voters that it cannot reach, although they fetch from it.
WhyFindings UnreachableVoters(const std::vector<PolledController>& polled);

// If most controllers of a static quorum have their logs, and yet all that respond only observe.
std::optional<WhyFinding> VotersNotConfigured(const std::vector<QuorumView>& views, size_t voters);

}  // namespace quorate
