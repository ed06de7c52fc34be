// chaos/verify/probe.h
//
// Probe is the workload of `quorate chaos verify`: records, offset commits and transactions at a
// low rate. It injects nothing, and has no thread or time of its own:
//
//   Start --> until Pending is empty --> Begin --> (the maintenance) --> BeginAudit -->
//   until Pending is empty --> Finish
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/outage_watcher.h"
#include "chaos/verify/probed_group.h"
#include "chaos/verify/probed_partition.h"
#include "chaos/verify/probed_transactions.h"

namespace quorate::verify {

// What a Probe works with. The partitions exist.
struct ProbeOptions {
  std::string name;  // unique; its groups and its transactional ID begin with it
  std::vector<Endpoint> bootstrap;
  std::vector<PartitionName> partitions;              // of one topic; not empty
  std::vector<PartitionName> transaction_partitions;  // the same; they may be among the others
  int16_t acks = -1;
  int64_t rate = 50;                             // records a second for each partition
  std::optional<Micros> max_gap = std::nullopt;  // Gaps are measured down to this length.
  std::vector<std::string> excluded = {};        // patterns of topics that may have outages
  bool is_kafka = false;
};

// See the top of this file.
class Probe {
 public:
  // What it is still waiting for.
  struct Pending {
    std::string text;          // empty: nothing
    bool is_refused = false;   // Waiting does not help.
    bool is_optional = false;  // Only parts are left that Begin would skip.
  };

  // `loop` and `network` outlive it.
  Probe(EventLoop& loop, Network& network, ProbeOptions options);

  void Start();
  Pending PendingStart() const;
  // Skips the parts that have not started, and begins to record.
  void Begin();

  Figures figures() const;
  const sim::GapLog& gaps() const { return gaps_; }
  const ClusterWatcher& cluster() const { return cluster_; }
  const std::vector<std::string>& not_checked() const { return not_checked_; }
  // The brokers that are away, or have not rejoined their ISRs.
  std::set<int32_t> NotBack() const;
  // The groups that it may have created.
  std::vector<std::string> Groups() const;

  void BeginAudit();
  Pending PendingAudit();
  // Rises while the audit makes progress.
  int64_t audit_progress() const;
  Observation Finish();

 private:
  // The same as PendingAudit, but without a look at the metadata.
  Pending PendingReads();
  std::optional<TopicDeletions::Deletion> DeletionOf(const std::vector<PartitionName>& topic) const;
  bool AreRecordsAudited() const;
  // Also the offsets of the groups, which the deletion of a topic deletes with it.
  void JudgeRecords(Observation* observation) const;

  const ProbeOptions options_;
  EventLoop& loop_;
  ClusterWatcher cluster_;
  OutageWatcher outages_;
  sim::GapLog gaps_;
  sim::GapLog commit_stalls_;
  sim::GapLog transaction_stalls_;
  std::deque<ProbedPartition> partitions_;
  std::deque<ProbedGroup> groups_;
  ProbedTransactions transactions_;
  bool has_transactions_ = false;
  bool has_commits_ = false;
  std::optional<MonoTime> audit_began_;
  std::optional<MonoTime> read_back_at_;
  std::vector<std::string> not_checked_;
};

}  // namespace quorate::verify
