// chaos/verify/transaction_writer.h
//
// TransactionWriter runs one transaction after the other, and aborts every fourth:
//
//   InitProducerId --> AddPartitionsToTxn --> Produce to each partition --> EndTxn
//
// It uses the first transaction protocol, which every broker has. There, a request that arrives
// late can take effect in the next transaction (KIP-890). After any request without a response it
// therefore gets a new epoch first, so that a broken transaction is the cluster's fault.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "chaos/verify/coordinated_client.h"
#include "chaos/verify/transaction_ledger.h"

namespace quorate::verify {

// See the top of this file.
class TransactionWriter final : public CoordinatedClient {
 public:
  // The references outlive it.
  TransactionWriter(const ProbeGround& ground, ClusterWatcher& cluster, std::string id,
                    const std::vector<PartitionName>& partitions, TransactionLedger& ledger);

  void Start() { RequestEpoch(); }
  // It stops after the current transaction, so that none stays open.
  void Finish() { is_finishing_ = true; }

 private:
  // A partition that it writes to.
  struct Lane {
    PartitionName partition;
    ProbeLink link;
    int32_t sequence = 0;
  };

  void RequestEpoch();
  void Begin();
  void AddPartitions();
  void Write(size_t lane);
  void End();
  // Takes `then` after a success, and `again` after a retriable error. Any other error gives the
  // transaction up with `outcome`.
  void Continue(kafka::KafkaError error, const Step& then, const Step& again,
                TransactionLedger::Outcome outcome);

  TransactionLedger& ledger_;
  std::deque<Lane> lanes_;
  int64_t producer_id_ = -1;
  int16_t producer_epoch_ = -1;
  int64_t unanswered_before_epoch_ = 0;
  int64_t number_ = -1;  // of the current transaction
  bool is_finishing_ = false;
};

}  // namespace quorate::verify
