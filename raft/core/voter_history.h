// raft/core/voter_history.h
//
// VoterHistory knows the voter set at each index, for one replica of the metadata log. It begins
// with a base, which comes from the snapshot at the log's start, from the formatting or from the
// configuration; then each voters record has a new set. A set counts as soon as its record is
// appended, committed or not, and no longer counts when the record is truncated away (scenario
// D12).
//
//   base set | [ ... voters {1,2,3} ... voters {1,2,3,4} ... end)   latest() = {1,2,3,4}
//
// Thread-compatible: owned by a RaftCore (or by who builds it from a log).
// Invariant: indexes are strictly increasing.
// Source: KIP-853; dissertation, 4.1.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "raft/core/voter_set.h"

namespace quorate::raft {

class VoterHistory {
 public:
  VoterHistory() = default;
  // `dynamic`: the base was decided by the quorum (a snapshot's header) or at formatting, so it may
  // be changed; if false, it comes from the configuration, and is the same on all nodes.
  explicit VoterHistory(VoterSet base, bool dynamic = false)
      : configured_(base), base_(std::move(base)), base_is_dynamic_(dynamic) {}
  // Begins with the `voters` of a snapshot's header.
  static VoterHistory FromSnapshot(const VoterSet& voters, const VoterSet& configured);

  // The record at `index` has the set `voters`. A static set supplies only disks, because the
  // configuration decides the members. REQUIRES: index beyond every earlier record.
  void Append(LogIndex index, VoterSet voters);

  // The log now ends at `end`: the sets that began there or later are forgotten.
  void TruncateTo(LogIndex end);

  // The log now starts at `start`: the records before it are forgotten, and the set of the last one
  // becomes the base.
  void TruncateFront(LogIndex start);

  // The set in force now: that of the last record, or the base.
  const VoterSet& latest() const { return records_.empty() ? base_ : records_.back().voters; }
  // The set in force in a log that ends at `end`, exclusive.
  const VoterSet& At(LogIndex end) const;
  // The same for the header of a snapshot that ends at `end`: null while the voters are still those
  // of the configuration, and not bound.
  std::shared_ptr<const VoterSet> ForSnapshot(LogIndex end) const;
  // The index of the last voters record; nullopt if the log has none.
  std::optional<LogIndex> latest_index() const;

  // The members of the base and of all records, in ascending order.
  std::vector<NodeId> AllVoters() const;

  // True if the voters may be changed (as kraft.version 1 of Kafka).
  bool dynamic() const { return records_.empty() ? base_is_dynamic_ : !latest().is_static(); }
  const VoterSet& base() const { return base_; }

  struct Record {
    LogIndex index;
    VoterSet voters;
  };
  // The voters records of the log, in order.
  const std::vector<Record>& records() const { return records_; }

 private:
  VoterSet configured_;  // the members of static sets
  VoterSet base_;
  bool base_is_dynamic_ = false;
  std::vector<Record> records_;
};

}  // namespace quorate::raft
