// chaos/workload/client_judge.h
//
// ClientJudge: all checkers that can judge a cluster by what its clients saw, and nothing else.
//
// Thread-compatible: owned by the clients' loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/clock.h"
#include "chaos/workload/failure_gaps.h"
#include "checking/checked_history.h"

namespace quorate::sim {

class ClientJudge final : public CheckedHistory {
 public:
  // `compacted` is the topic whose records replace each other. `clock` outlives this.
  // `exact_watermarks`: no answer has records above the high watermark that it tells. Apache Kafka
  // tells the one that it had before it read them.
  ClientJudge(const Clock& clock, std::string compacted, bool exact_watermarks)
      : clock_(clock), compacted_(std::move(compacted)), exact_watermarks_(exact_watermarks) {
    gaps.Begin(clock.Now(), kLeastGap);
  }

  Verdict& verdict() { return verdict_; }
  const Verdict& verdict() const { return verdict_; }
  RecordsChecker& records() { return records_; }
  ReadChecker& reads() { return reads_; }
  LastValueChecker& last_values() { return last_values_; }
  TransactionChecker& transactions() { return transactions_; }
  AnswersChecker& answers() { return answers_; }
  GapLog gaps;  // of the topic that is not compacted

  // A group member is expired by force between these two calls, so a membership that was confirmed
  // before the second one may end without a timeout.
  void BeginExpiry();
  void EndExpiry() { expired_until_ = clock_.Now(); }

  void OnHolding(const std::string& member, const Holding& holding, MonoTime now) override;
  void OnSend(const PartitionName& partition, const RecordName& record) override;
  void OnAck(const PartitionName& partition, const RecordName& record, int64_t offset) override;
  void OnOutrage(const std::string& checker, const std::string& text,
                 const Subject& subject) override {
    if (checker == "high-watermark" && !exact_watermarks_) return;
    verdict_.Add(checker, text, subject);
  }
  // Nobody outside knows who leads at this moment, so a leader may always be a deposed one. What it
  // should have known shows at the end: a record is gone, or never acknowledged.
  bool Leads(const PartitionName&, int32_t) const override { return false; }

 private:
  const Clock& clock_;
  const std::string compacted_;
  const bool exact_watermarks_;
  std::set<std::string> members_;
  std::map<PartitionName, int64_t> unacknowledged_;  // records
  std::optional<MonoTime> expired_until_;
};

}  // namespace quorate::sim
