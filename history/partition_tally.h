// history/partition_tally.h
//
// PartitionTally folds the changes of many partitions into one phrase:
//
//   elected 18 leaders, shrank 56 ISRs in orders and __consumer_offsets
//
// Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "history/change_phrase.h"
#include "history/state_parts.h"

namespace quorate {

// True if `change` is to a partition that existed before and still does.
bool IsPartitionUpdate(const PartChange& change);

class PartitionTally {
 public:
  // REQUIRES: IsPartitionUpdate(change).
  void Add(const PartChange& change);

  bool empty() const { return topics_.empty(); }
  // REQUIRES: !empty().
  ChangePhrase Phrase() const;

 private:
  // Each counts the changes that had this effect. One change can have several.
  struct Counts {
    int64_t offline = 0;
    int64_t elected = 0;
    int64_t shrunk = 0;
    int64_t expanded = 0;
    int64_t reassignments_started = 0;
    int64_t reassignments_ended = 0;
    int64_t other_disk = 0;
    int64_t other = 0;  // had none of the effects above
    bool operator==(const Counts&) const = default;
  };

  Counts counts_;
  // The flag is true for a name that begins with "_", so that users' topics come first.
  std::set<std::pair<bool, std::string>> topics_;
};

}  // namespace quorate
