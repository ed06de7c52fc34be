// chaos/verify/probed_transactions.h
//
// ProbedTransactions joins a transactional producer and the consumers of the audit to their ledger.
// The producer uses the first transaction protocol, which every broker has.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/probe_history.h"
#include "chaos/verify/transaction_ledger.h"
#include "checking/consumer.h"
#include "checking/gap_log.h"
#include "checking/transactor.h"

namespace quorate::verify {

// See the top of this file.
class ProbedTransactions final : private ProbeHistory, private sim::TransactionHistory {
 public:
  // `stalls` gets the times in which no transaction ends. The references outlive it.
  ProbedTransactions(ClusterWatcher& cluster, const std::vector<PartitionName>& partitions,
                     sim::GapLog& stalls);

  sim::SimTransactor& producer() { return producer_; }
  const TransactionLedger& ledger() const { return ledger_; }
  const ClientTrouble& trouble() const { return writes_.trouble(); }

  void BeginAudit();
  // An auditor that has passed the cut reads on, which does not count.
  int64_t audited() const { return audited_; }

 private:
  using Outcome = TransactionLedger::Outcome;

  void OnBegin(const sim::TransactionName&, size_t) override { ledger_.Begin(); }
  void OnCommitted(const sim::TransactionName&) override { ledger_.End(Outcome::kCommitted); }
  void OnAborted(const sim::TransactionName&) override { ledger_.End(Outcome::kAborted); }

  const std::vector<PartitionName> partitions_;
  TransactionLedger ledger_;
  sim::SimClient writes_;
  sim::SimClient audits_;
  sim::SimTransactor producer_;
  std::deque<sim::SimConsumer> auditors_;
  int64_t audited_ = 0;
};

}  // namespace quorate::verify
