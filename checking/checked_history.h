// checking/checked_history.h
//
// CheckedHistory: the checkers that need nothing but what clients saw, and the way from the clients
// to them. A simulated run (sim/cluster) and a workload against real brokers (chaos/workload)
// derive from it, and add what only they know.
//
// Thread-compatible: owned by whoever runs the clients.
#pragma once

#include <cstdint>
#include <string>

#include "checking/answers_checker.h"
#include "checking/committed_offset_checker.h"
#include "checking/consumer.h"
#include "checking/group_history.h"
#include "checking/history.h"
#include "checking/last_value_checker.h"
#include "checking/latest_offset_checker.h"
#include "checking/owner_checker.h"
#include "checking/producer_id_checker.h"
#include "checking/read_checker.h"
#include "checking/records_checker.h"
#include "checking/transaction_checker.h"
#include "checking/verdict.h"

namespace quorate::sim {

class CheckedHistory : public History, public GroupHistory {
 public:
  // Makes the answers that `client` waits for in vain, and its wrong answers, count.
  void Watch(SimClient& client);
  // The options of the consumer `reader` of a compacted topic, which is checked for last values.
  ConsumerOptions KeyReaderOptions(const std::string& reader);
  // The options of a consumer of what transactors commit. `last` is as in ConsumerOptions.
  ConsumerOptions CommittedReaderOptions(bool last);

  void OnRead(const std::string& reader, bool last, const PartitionName& partition, int64_t offset,
              const RecordName& record) override;
  void OnCommittedUpTo(const PartitionName& partition, int32_t epoch, int64_t offset) override {
    latest_offsets_.OnCommittedUpTo(partition, epoch, offset);
  }
  int64_t LatestFloor(const PartitionName& partition, int32_t epoch) const override {
    return latest_offsets_.Floor(partition, epoch);
  }
  void OnLatest(const PartitionName& partition, int32_t epoch, int64_t floor,
                int64_t offset) override {
    latest_offsets_.OnLatest(partition, epoch, floor, offset);
  }
  void OnProducerId(int64_t id) override { producer_ids_.OnProducerId(id); }

  void OnOwner(int32_t generation, const PartitionName& partition,
               const std::string& member) override {
    owners_.OnOwner(generation, partition, member);
  }
  void OnHolding(const std::string& member, const Holding& holding, MonoTime now) override {
    owners_.OnHolding(member, holding, now);
  }
  void OnCommitSent(const std::string& group, const PartitionName& partition,
                    int64_t offset) override {
    committed_offsets_.OnSent(group, partition, offset);
  }
  void OnCommitAcked(const std::string& group, const PartitionName& partition,
                     int64_t offset) override {
    committed_offsets_.OnAcked(group, partition, offset);
  }
  int64_t CommitFloor(const std::string& group, const PartitionName& partition) const override {
    return committed_offsets_.Floor(group, partition);
  }
  void OnCommittedRead(const std::string& group, const PartitionName& partition, int64_t floor,
                       int64_t offset) override {
    committed_offsets_.OnRead(group, partition, floor, offset);
  }

 protected:
  Verdict verdict_;
  RecordsChecker records_{verdict_};
  ReadChecker reads_{verdict_};
  LastValueChecker last_values_{verdict_};
  TransactionChecker transactions_{verdict_};
  AnswersChecker answers_{verdict_};

 private:
  LatestOffsetChecker latest_offsets_{verdict_};
  ProducerIdChecker producer_ids_{verdict_};
  OwnerChecker owners_{verdict_};
  CommittedOffsetChecker committed_offsets_{verdict_};
};

}  // namespace quorate::sim
