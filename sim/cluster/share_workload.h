// sim/cluster/share_workload.h
//
// ShareWorkload is one share group of a run: its consumers, and their comparison with the leaders'
// logs. Only records that these logs still have must be finished, which exempts deleted topics and
// records that a recovery has lost.
//
// Thread-compatible: owned by the simulation.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/clients/share_consumer.h"
#include "sim/cluster/cluster_view.h"
#include "sim/cluster/scenario.h"

namespace quorate::sim {

// The references that the constructor takes outlive it.
class ShareWorkload {
 public:
  ShareWorkload(const std::string& group, std::vector<TopicPlan> topics, const Scenario& scenario,
                const ClusterView& view, History& history, Verdict& verdict);

  // Starts a consumer on `client`. Call it on that client's loop.
  void Start(SimClient& client);
  // Empty if every committed record is finished. Also reports delivered records that were aborted.
  // It reads the logs at most twice a second, and otherwise repeats its last result.
  std::string WhatIsMissing(MonoTime now);
  // A recovery has lost the outcome of transactions, so a committed record may end up aborted.
  void OnTransactionsLost() { may_abort_committed_ = true; }
  // A recovery has lost the records of `partition` from `end` on.
  void OnRecordsLost(const PartitionName& partition, int64_t end);
  // Those records included an abort marker of `producer_id`.
  void OnAbortLost(const PartitionName& partition, int64_t producer_id, int64_t end) {
    lost_aborts_.push_back({partition, producer_id, end});
  }
  // A recovery has lost the end of this partition of the state topic.
  void OnStateLost(PartitionIndex partition, MonoTime now);
  ShareGroupContext& context() { return context_; }

 private:
  struct LostAbort {
    PartitionName partition;
    int64_t producer_id = 0;
    int64_t end = 0;  // of the log that remained
  };

  LeaderTenure TenureOf(int32_t broker, const ConsumedPartition& partition) const;
  bool IsConfigured() const;
  // True if a recovery cut the log between `record` and `marker`, and lost an abort marker of their
  // producer. An abort is final for the group.
  bool HasLostAbort(const ConsumedRecord& record, const RecordBatchView& marker) const;
  std::string CheckLogs();
  // The records among `batches` that the group must finish.
  std::vector<ConsumedRecord> RecordsToFinish(const ConsumedPartition& partition, bool is_compacted,
                                              const std::string& batches);

  const std::vector<TopicPlan> topics_;
  const int nodes_;
  const ClusterView& view_;
  ShareGroupContext context_;
  std::vector<std::unique_ptr<ShareConsumer>> consumers_;
  bool may_abort_committed_ = false;
  std::vector<LostAbort> lost_aborts_;
  MonoTime next_check_;
  std::string missing_;  // at the last check
};

}  // namespace quorate::sim
