// raft/core/lineage.h
//
// Lineage distinguishes two histories of one metadata log. Raft assumes that a term and an index
// identify a record. A voter whose disk was reverted breaks that assumption, because it can elect a
// second leader in a term. Each term therefore has a stamp, which is derived from its first batch.
//
//   one history   [ term 1, stamp a )[ term 2, stamp b ...
//   another       [ term 1, stamp a )[ term 2, stamp c ...
//
// A process leads a term only once, so records with equal terms, stamps and indexes are equal.
//
// Pure. Invariant: terms and first indexes are strictly increasing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/ids.h"

namespace quorate::raft {

// The records before `end`. `term` and `stamp` are those of the last one; stamp 0 is unknown.
struct LogPrefix {
  Term term;
  LogIndex end;
  uint64_t stamp = 0;
};

// Keeps every term that had a leader, because a node can return after any number of elections.
class Lineage {
 public:
  struct Origin {
    Term term;
    LogIndex first;      // of the term's first known record
    uint64_t stamp = 0;  // 0: unknown
    bool operator==(const Origin&) const = default;
  };

  // True if `origin` has a later term and index than all others.
  bool CanAppend(const Origin& origin) const;
  // REQUIRES: CanAppend(origin).
  void Append(const Origin& origin);

  // The last `count` terms that begin before `end`.
  Lineage Before(LogIndex end, size_t count = PTRDIFF_MAX) const;

  // 0 if it is unknown.
  uint64_t StampOf(Term term) const;
  // True if `stamp` and this lineage's stamp of `term` are both known, and differ.
  bool Contradicts(Term term, uint64_t stamp) const;
  // True if the log with this lineage, which ends at `log_end`, certainly does not begin with
  // `prefix`. False for a prefix from before the first known term, as from before a rescue.
  bool Lacks(const LogPrefix& prefix, LogIndex log_end) const;

  const std::vector<Origin>& origins() const { return origins_; }
  bool operator==(const Lineage&) const = default;

 private:
  std::vector<Origin> origins_;
};

}  // namespace quorate::raft
