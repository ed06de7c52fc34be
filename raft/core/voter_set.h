// raft/core/voter_set.h
//
// VoterSet has the voters and their addresses, and computes majorities.
//
// A voter is (node id, directory id): a node that lost its disk comes back with another directory
// id, and is no longer the same voter (scenario D11). A voter of controller.quorum.voters has a
// zero directory id, which stands for "any", until it is bound to a disk (voter_binding.h).
//
// Pure. Source: KIP-853.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/uuid.h"
#include "raft/core/messages.h"

namespace quorate::raft {

// The directory id of a static voter between two disks: no disk votes for it. Kafka reserves the
// id.
inline constexpr Uuid kVacantDirectory({0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});
// Smaller static quorums are not bound: each of their majorities includes the intact voters.
inline constexpr size_t kMinBoundVoters = 3;

struct Voter {
  Uuid directory;
  Endpoint endpoint;  // of its controller listener; empty host: unknown
  bool operator==(const Voter&) const = default;
};

class VoterSet {
 public:
  // Keys of removed voters that a set remembers, at most.
  static constexpr size_t kMaxRemoved = 64;

  VoterSet() = default;
  explicit VoterSet(std::map<NodeId, Voter> voters, std::vector<ReplicaKey> removed = {})
      : voters_(std::move(voters)), removed_(std::move(removed)) {}
  // Without endpoints.
  explicit VoterSet(const std::map<NodeId, Uuid>& directories);

  bool ContainsNode(NodeId node) const { return voters_.contains(node); }
  // True if `key` is a voter: its node is in the set and its directory id is the stated one.
  bool Contains(const ReplicaKey& key) const;
  // Null if `node` does not vote.
  const Voter* Find(NodeId node) const;

  bool empty() const { return voters_.empty(); }
  size_t size() const { return voters_.size(); }
  // The smallest number of voters that is more than half.
  size_t majority() const { return voters_.size() / 2 + 1; }
  // In rising order.
  std::vector<NodeId> nodes() const;
  const std::map<NodeId, Voter>& voters() const { return voters_; }

  // Voters that an operator removed, and that were not added again, oldest first: they do not join
  // again by themselves (scenario D5).
  const std::vector<ReplicaKey>& removed() const { return removed_; }
  bool WasRemoved(const ReplicaKey& key) const;

  // This set plus `key`, which no longer counts as removed; if `key` votes already, only its
  // endpoint is replaced.
  VoterSet With(const ReplicaKey& key, const Endpoint& endpoint) const;
  // This set without `node`, which is remembered as removed. REQUIRES: ContainsNode(node).
  VoterSet Without(NodeId node) const;

  // True if this set only binds the voters of the configuration to disks (kraft.version 0).
  bool is_static() const { return is_static_; }
  VoterSet AsStatic() const;
  // These voters as a static set, each with the disk that `bindings` has for it, if any.
  VoterSet BoundBy(const VoterSet& bindings) const;

  // How many voters are in this set or in `other`, but not in both. A voter with a zero directory
  // id equals any voter of the same node, and a vacant one does not count.
  size_t DistanceTo(const VoterSet& other) const;

  // "1/<directory>@host:port, ..."; for people.
  std::string ToString() const;
  bool operator==(const VoterSet&) const = default;

 private:
  std::map<NodeId, Voter> voters_;
  std::vector<ReplicaKey> removed_;
  bool is_static_ = false;
};

// The largest value that more than half of `values` reach. REQUIRES: values not empty.
template <typename T>
T ReachedByMajority(std::vector<T> values) {
  QCHECK(!values.empty());
  const size_t position = values.size() / 2;  // in falling order: position + 1 voters reach it
  std::nth_element(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(position),
                   values.end(), std::greater<T>());
  return values[position];
}

}  // namespace quorate::raft
