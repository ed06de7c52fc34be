#include "raft/peer_addresses.h"

namespace quorate {

Endpoint PeerAddresses::Of(NodeId node) const {
  if (node == config_.node_id && !config_.endpoint.host.empty() && !distrusts_own_address_)
    return config_.endpoint;
  if (node < kNoNode) {
    const auto position = static_cast<size_t>(kNoNode.value() - node.value() - 1);
    return position < config_.bootstrap_servers.size() ? config_.bootstrap_servers[position]
                                                       : Endpoint{};
  }
  const raft::Voter* voter = core_.voters().Find(node);
  const auto configured = config_.voters.find(node);
  if (!core_.voter_history().dynamic() && configured != config_.voters.end()) {
    return configured->second.endpoint;
  }
  // What a leader says of itself is newer than what the voter set says of it.
  const auto learned = learned_.find(node);
  if (learned != learned_.end() && (voter == nullptr || learned->second.term >= core_.term())) {
    return learned->second.endpoint;
  }
  if (voter != nullptr && !voter->endpoint.host.empty()) return voter->endpoint;
  return configured != config_.voters.end() ? configured->second.endpoint : Endpoint{};
}

void PeerAddresses::Learn(NodeId leader, Term term, const Endpoint& endpoint) {
  if (leader < NodeId(0) || leader == config_.node_id || endpoint.host.empty()) return;
  std::erase_if(learned_, [this](const auto& entry) { return entry.second.term < core_.term(); });
  learned_[leader] = {endpoint, term};
}

std::map<NodeId, Endpoint> PeerAddresses::OfQuorum() const {
  std::map<NodeId, Endpoint> endpoints;
  for (NodeId node : core_.voters().nodes()) {
    const Endpoint endpoint = Of(node);
    if (!endpoint.host.empty()) endpoints[node] = endpoint;
  }
  const NodeId leader = core_.leader();
  if (leader >= NodeId(0)) {
    if (const Endpoint endpoint = Of(leader); !endpoint.host.empty()) endpoints[leader] = endpoint;
  }
  return endpoints;
}

}  // namespace quorate
