#include "raft/voter_probes.h"

#include <algorithm>

#include "base/event_loop.h"
#include "raft/node_probe.h"

namespace quorate {

void VoterProbes::MaybeProbe() {
  if (core_.leader_state() == nullptr) return probes_.clear();
  const MonoTime now = env_.loop->Now();
  for (const auto& voter : core_.voters().voters()) {
    const NodeId node = voter.first;
    Probe& probe = probes_[node];
    const Micros interval = probe.is_wanted || probe.failing_since ? kMinInterval : kIdleInterval;
    if (node == config_.node_id || probe.is_running) continue;
    if (probe.ended_at && now - *probe.ended_at < interval) continue;
    const Endpoint endpoint = addresses_.Of(node);
    if (endpoint.host.empty()) continue;
    probe.is_running = true;
    probe.is_wanted = false;
    ProbeNode(*env_.client, env_.loop, node, endpoint, config_.fetch_timeout,
              guard_.Wrap([this, node](const auto& reached) { HandleResult(node, reached); }));
  }
}

void VoterProbes::ProbeSoon() {
  for (auto& [node, probe] : probes_) probe.is_wanted = true;
}

void VoterProbes::HandleResult(NodeId voter, const absl::Status& reached) {
  const raft::LeaderState* const leader = core_.leader_state();
  if (leader == nullptr) return;
  const MonoTime now = env_.loop->Now();
  Probe& probe = probes_[voter];
  probe.is_running = false;
  probe.ended_at = now;
  if (reached.ok()) return probe.failing_since.reset();
  const auto is_fetching = [&](const raft::ReplicaProgress& one) {
    return one.key.node == voter && one.fetched && now - one.last_fetch < config_.fetch_timeout;
  };
  if (!probe.failing_since || std::ranges::none_of(leader->Replicas(), is_fetching))
    probe.failing_since = now;
}

std::optional<MonoTime> VoterProbes::FailingSince(NodeId voter) const {
  const auto probe = probes_.find(voter);
  return probe == probes_.end() ? std::nullopt : probe->second.failing_since;
}

}  // namespace quorate
