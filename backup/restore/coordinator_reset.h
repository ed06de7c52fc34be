// backup/restore/coordinator_reset.h
//
// CoordinatorReset reads a partition of an internal topic, and returns the records that end what
// the old cluster's clients had begun: open transactions are aborted, and groups lose their
// members.
//
// Pure, so every replica appends the same records.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/consumer_records.h"
#include "broker/group/group_records.h"
#include "broker/txn/transaction_record.h"
#include "storage/records/record_batch.h"

namespace quorate {

// Remembers only open transactions and groups. Records that it cannot decode are ignored.
class CoordinatorReset {
 public:
  // REQUIRES: HoldsCoordinatorState(topic).
  explicit CoordinatorReset(std::string_view topic)
      : has_transactions_(topic == kTransactionTopic) {}

  // ERRORS: as RecordIterator.
  absl::Status Add(const RecordBatchView& batch);
  std::vector<LogRecord> Records(WallMillis now) const;

 private:
  void AddTransaction(const LogRecord& record);
  void AddGroup(const LogRecord& record);

  const bool has_transactions_;
  std::map<std::string, Transaction> open_;
  std::map<std::string, GroupSnapshot> classic_groups_;  // that have members, without these
  std::map<std::string, ConsumerGroupSnapshot> consumer_groups_;
  // The keys of the members' records in share and streams groups.
  std::set<std::string, std::greater<>> managed_members_;
};

}  // namespace quorate
