// checking/transaction_checker.h
//
// TransactionChecker: a transaction is there as a whole or not at all (KIP-98). What a client was
// told is committed, all of it is read, each record once; what was aborted nobody reads who reads
// committed records only; of what nobody was told about, it is all or nothing. The offset that came
// with a transaction counts exactly if its records do.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "checking/transaction_history.h"
#include "checking/verdict.h"

namespace quorate::sim {

class TransactionChecker final : public TransactionHistory {
 public:
  explicit TransactionChecker(Verdict& verdict) : verdict_(verdict) {}

  void OnBegin(const TransactionName& name, size_t partitions) override {
    known_[name].size = partitions;
  }
  void OnCommitted(const TransactionName& name) override { known_[name].committed = true; }
  void OnAborted(const TransactionName& name) override;
  // A reader of committed records got its record of `partition` at `offset`; `last` is the final
  // read of a run, from the start.
  void OnRead(const TransactionName& name, const PartitionName& partition, int64_t offset,
              bool last);
  // `number` is the newest offset that the client's transactions committed for their group; -1:
  // none.
  void OnGroupOffset(int32_t client, int64_t number);
  // After the final read.
  void Finish() const;
  uint64_t committed() const;

 private:
  struct Known {
    size_t size = 0;
    bool committed = false;
    bool aborted = false;
    std::map<PartitionName, int64_t> read;  // by the final reader
    // By any reader, before it was known how it ends.
    std::optional<std::pair<PartitionName, int64_t>> early;
  };
  Verdict& verdict_;
  std::map<TransactionName, Known> known_;
};

}  // namespace quorate::sim
