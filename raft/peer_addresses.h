// raft/peer_addresses.h
//
// PeerAddresses knows the addresses of the other members of the metadata quorum: from the
// configuration, from the voter set, and from the messages of leaders.
//
// Thread-compatible: owned by the Raft loop.
#pragma once

#include <map>

#include "base/ids.h"
#include "base/network.h"
#include "raft/core/raft_core.h"
#include "raft/raft_config.h"

namespace quorate {

class PeerAddresses {
 public:
  // Both arguments outlive this object.
  PeerAddresses(const RaftConfig& config, const raft::RaftCore& core)
      : config_(config), core_(core) {}

  // The address of a node, including this one, or of the id that stands for a bootstrap server
  // (CoreConfigOf). An empty host if it is not known.
  Endpoint Of(NodeId node) const;

  // The address of `leader` in `term` is `endpoint`, according to the leader itself or to one of
  // its followers. Node ids below 0 and endpoints without a host are ignored.
  void Learn(NodeId leader, Term term, const Endpoint& endpoint);

  // A leader has not found this node at its configured address. From now on, its address is the
  // one in the voter set, which may still work.
  void DistrustOwnAddress() { distrusts_own_address_ = true; }

  // The known addresses of the voters and the leader.
  std::map<NodeId, Endpoint> OfQuorum() const;

 private:
  struct Learned {
    Endpoint endpoint;
    Term term;  // in which it led
  };
  const RaftConfig& config_;
  const raft::RaftCore& core_;
  std::map<NodeId, Learned> learned_;  // of recent leaders
  bool distrusts_own_address_ = false;
};

}  // namespace quorate
