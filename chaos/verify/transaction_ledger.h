// chaos/verify/transaction_ledger.h
//
// TransactionLedger checks the transactions 0, 1, 2 and so on, each of which writes one record to
// each of the same partitions. Its audit is a read_committed pass, with a cut as in RecordLedger.
//
// Pure. It needs one byte for each transaction, and one more for each of its records.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "chaos/verify/observation.h"

namespace quorate::verify {

// See the top of this file.
class TransactionLedger {
 public:
  // What the producer knows of a transaction.
  enum class Outcome : uint8_t { kUnknown, kCommitted, kAborted };

  explicit TransactionLedger(const std::vector<PartitionName>& partitions);

  // Returns the new transaction's number.
  int64_t Begin();
  // Ends the latest one.
  void End(Outcome outcome);
  int64_t begun() const { return std::ssize(outcomes_); }
  int64_t committed() const { return committed_; }

  // `lane` is an index into the constructor's partitions. `has_deleted`: its log start offset has
  // advanced, so only the transactions from the first one found are judged.
  void BeginAudit(size_t lane, int64_t cut, bool has_deleted);
  void OnAudited(size_t lane, int64_t number);
  bool is_audited() const;

  void Judge(Violations* violations) const;

 private:
  // The audit of one partition.
  struct Lane {
    PartitionName partition;
    std::vector<uint8_t> visible = {};  // how often, for each transaction below the cut
    int64_t first = 0;                  // that is judged; -1: the first one found
    int64_t highest = -1;
  };

  // What is wrong with the transaction; empty if nothing is. Sets `where` to a partition.
  std::string FaultOf(size_t number, PartitionName* where) const;

  std::vector<Outcome> outcomes_;
  std::vector<Lane> lanes_;
  int64_t committed_ = 0;
};

}  // namespace quorate::verify
