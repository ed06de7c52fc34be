// sim/checkers/quarantine_checker.h
//
// QuarantineChecker: every acknowledged record is readable, unless a recovery had to do without it;
// then it is in quarantine, unless every disk that held it was destroyed.
//
// Thread-compatible.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "checking/record_name.h"
#include "checking/verdict.h"

namespace quorate::sim {

// A record, wherever it is stored.
using RecordId = std::pair<PartitionName, RecordName>;
using RecordSet = std::set<RecordId>;

// Follows each acknowledged record from readable to quarantined or destroyed.
class QuarantineChecker {
 public:
  explicit QuarantineChecker(Verdict& verdict) : verdict_(verdict) {}

  void OnAck(const RecordId& record) { must_be_readable_[record] = true; }
  // A recovery begins that has only the records `available` to work with.
  void OnRecovery(const RecordSet& available);
  // The records on all disks just before and after some were overwritten.
  void OnDisksDestroyed(const RecordSet& before, const RecordSet& after);
  // The cluster is healthy. What is readable now has to stay so.
  void Check(const RecordSet& readable, const RecordSet& quarantined);

  // Records that were in quarantine only, at the last check.
  size_t quarantined() const { return quarantined_; }

 private:
  Verdict& verdict_;
  std::map<RecordId, bool> must_be_readable_;
  size_t quarantined_ = 0;
};

}  // namespace quorate::sim
