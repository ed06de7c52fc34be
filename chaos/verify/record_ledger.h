// chaos/verify/record_ledger.h
//
// RecordLedger checks one partition, to which one producer writes the records 0, 1, 2 and so on.
// While the test runs, it notes where records were acknowledged and read. The audit then reads the
// partition from its start, while the producer goes on:
//
//   acknowledged  0 1 2 3 4 5 6 | 7 8          | is the cut: the records before it are judged
//   audited       0 1 2     5 6   7            3 and 4 are lost
//
// A record counts as lost only if the audit has found a later one. A high watermark that lags
// after an election, or a deposed leader, therefore cannot cause a false accusation.
//
// Pure. Its memory grows with the interruptions, and not with the records.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "chaos/verify/number_set.h"
#include "chaos/verify/observation.h"

namespace quorate::verify {

// See the top of this file.
class RecordLedger {
 public:
  explicit RecordLedger(PartitionName partition) : partition_(std::move(partition)) {}

  // `offset` is that of the first record, or -1 if the broker did not say.
  // REQUIRES: the numbers are higher than those of earlier calls.
  void OnAcknowledged(NumberSet::Range numbers, int64_t offset);
  // The producer has given these up. They may be missing, or arrive after later ones.
  void OnAbandoned(NumberSet::Range numbers) { abandoned_.Add(numbers); }
  // A consumer got this record, so it was committed even if no acknowledgement arrived.
  void OnRead(int64_t number, int64_t offset);
  int64_t last_read() const { return read_.empty() ? -1 : read_.back().end - 1; }

  // Begins the audit of the records below `cut`, or begins it again.
  void BeginAudit(int64_t cut, int64_t log_start_offset);
  void OnAudited(int64_t number, int64_t offset);
  bool is_audited() const { return audit_.has_value() && audit_->highest >= audit_->cut; }

  // Adds what the audit has found so far. Returns how many records it could not check, because
  // they were below the log start offset.
  int64_t Judge(Violations* violations) const;
  // For tests: how many ranges it holds.
  size_t footprint() const;

 private:
  // The records [first, end) are at consecutive offsets from `offset`, which may be -1.
  struct Run {
    int64_t first = 0;
    int64_t end = 0;
    int64_t offset = -1;

    int64_t OffsetOf(int64_t number) const { return offset < 0 ? -1 : offset + number - first; }
  };
  // The state of one pass over the partition.
  struct Audit {
    int64_t cut = 0;
    int64_t log_start_offset = 0;
    int64_t highest = -1;  // of the numbers found
    NumberSet found = {};
    std::vector<Run> duplicated = {};
    std::vector<Run> reordered = {};
  };

  static void Append(const Run& run, std::vector<Run>* runs);
  void Report(Violation::Kind kind, const Run& run, const std::string& what,
              Violations* violations) const;

  const PartitionName partition_;
  std::vector<Run> acknowledged_;
  std::vector<Run> read_;
  NumberSet abandoned_;
  std::optional<Audit> audit_;
};

}  // namespace quorate::verify
