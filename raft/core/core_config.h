// raft/core/core_config.h
//
// The configuration of a RaftCore: which node it is, who votes, how long it waits; and the state
// that it finds on disk when it starts.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "raft/core/bug_switches.h"
#include "raft/core/messages.h"
#include "raft/core/term_starts.h"
#include "raft/core/voter_history.h"
#include "raft/core/voter_set.h"

namespace quorate::raft {

struct CoreConfig {
  ReplicaKey self;
  // The voters of the configuration, which count if neither log nor snapshot names any. A node that
  // does not vote is an observer.
  VoterSet voters;
  // True for an observer that may become a voter (a controller): it acknowledges only durable
  // records, and votes when it is asked by its directory id. Members of `voters` always do so.
  bool electable = false;
  // Besides the voters, the nodes that an observer may ask for the leader: ids that stand for
  // addresses, each below kNoNode.
  std::vector<NodeId> bootstrap;
  // How recently an observer has to have fetched, and how many records it may lack, to be added.
  Micros add_voter_silence = Millis(1000);
  int64_t add_voter_lag = 1000;

  // How long an election may take before it is tried again; drawn from [1, 2) times this.
  Micros election_timeout = Millis(300);
  // If a leader has not answered for this long, its follower treats it as hung.
  Micros fetch_timeout = Millis(1000);
  // A leader that a majority has not fetched from for this long resigns.
  Micros check_quorum_timeout = Millis(1000);
  // How long a leader may hold an answer back when there is nothing new. < fetch_timeout.
  Micros fetch_wait = Millis(500);
  // A broken link to the leader starts a pre-vote after a delay drawn from [min, max]; twice as
  // long at each repetition, up to election_timeout. The first pre-vote of a process waits as long.
  Micros unreachable_delay_min = Millis(10);
  Micros unreachable_delay_max = Millis(50);
  // Records, or bytes of a snapshot, asked for by one fetch. > 0.
  int32_t fetch_bytes = 1 << 20;
  int32_t metadata_level = 0;  // which records this node can follow
  // The committed end of the log that the other disks of this node have noted, with the term of the
  // record before it. If this node's log was lost and has less, the node votes for no candidate
  // that has less either.
  TermEnd seen;

  BugSwitches bugs;
};

// The state on the disk.
struct InitialState {
  HardState hard_state;
  // A log that does not start at 0 starts at or below the end of `snapshot`, and term_starts knows
  // the term of the record before it (TermStarts::StartAt).
  LogIndex log_start;
  LogIndex log_end;
  TermStarts term_starts;
  // The voters in the log and the snapshot. nullopt: neither names any, so CoreConfig::voters
  // count.
  std::optional<VoterHistory> voters;
  // The newest valid snapshot; all its records are committed. log_start <= end <= log_end.
  SnapshotId snapshot;
  // In [log_start, log_end]; a Flushed event raises it. nullopt: the whole log is durable.
  std::optional<LogIndex> durable_end = std::nullopt;
};

}  // namespace quorate::raft
