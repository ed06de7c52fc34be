// controller/log_comparison.h
//
// Chooses the leader of a partition from what its replicas report about their logs: after a crash,
// in an unclean election, and when the metadata knows no candidate. README.md has the safety
// argument.
//
// Pure. Source: KIP-966, unclean recovery; Raft dissertation, 3.6.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

// A log that is open, and does not change because its partition has no leader.
struct LogSummary {
  LeaderEpoch last_epoch = kNoLeaderEpoch;  // of its last record
  Offset end{0};
  Offset high_watermark{0};  // may lag
  // The first offsets of its newest leader epochs, ascending.
  std::vector<std::pair<LeaderEpoch, Offset>> epochs = {};
  bool flushes = false;             // its durability level is flush-before-ack
  bool has_unflushed_tail = false;  // although it flushes: it has lacked space since its start
};

// What the controller knows about one replica while the partition has no leader.
struct ReplicaReport {
  enum class State {
    kDown,     // its broker is not active
    kFaulty,   // its broker is active, but the log or its directory is absent or unreadable
    kPending,  // it has not reported yet
    kClosed,   // it cannot open its log for now, for example on a full disk
    kOpen,
  };
  NodeId broker = kNoNode;
  State state = State::kDown;
  const LogSummary* log = nullptr;  // set for kOpen only
};

// The basis decides whether followers discard or quarantine what they truncate.
struct LeaderChoice {
  enum class Basis {
    kProven,    // the leader has every committed record
    kUnproven,  // no other replica is worth waiting for, but a faulty disk may have had more
    kUnclean,   // an operator accepts the loss of records
  };
  NodeId leader = kNoNode;
  Basis basis = Basis::kUnclean;
  bool operator==(const LeaderChoice&) const = default;
};

// Returns nothing if the partition has to wait. Among equal logs, the first replica leads that no
// reassignment is adding.
// REQUIRES: `state` has no leader, and `reports` has one entry for each replica, in their order.
std::optional<LeaderChoice> ChooseLeader(const PartitionState& state,
                                         std::span<const ReplicaReport> reports,
                                         bool allows_unclean);

}  // namespace quorate
