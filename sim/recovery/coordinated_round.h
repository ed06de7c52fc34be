// sim/recovery/coordinated_round.h
//
// CoordinatedRound: the transactional producers and the consumer group that work during one
// disaster, with their checkers. Each round has its own topic, transactional IDs and groups, so a
// recovery that rightly loses some of their state excuses no other round.
//
// | The recovery                        | Checked                                                |
// |-------------------------------------|--------------------------------------------------------|
// | had the most complete logs          | atomicity and committed offsets; after later disasters |
// |                                     | too, the same records and transactional offsets        |
// | lacked one (an unclean election)    | committed records are in a log or quarantined          |
//
// In both cases the clients must commit again. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checking/committed_offset_checker.h"
#include "checking/consumer.h"
#include "checking/group_member.h"
#include "checking/transaction_checker.h"
#include "checking/transactor.h"
#include "sim/recovery/recovery_cluster.h"
#include "sim/recovery/share_and_streams_round.h"
#include "sim/recovery/stored_records.h"

namespace quorate::sim {

// Lives as long as `cluster` runs.
class CoordinatedRound final : private TransactionHistory, private GroupHistory {
 public:
  // Starts the clients, and waits until each has committed. REQUIRES: the cluster is healthy.
  CoordinatedRound(RecoveryCluster& cluster, size_t number);

  // A recovery begins that has `partition` only below `end`, although another disk has more.
  // `aborts` are those of all disks.
  void OnIncomplete(const PartitionName& partition, Offset end, const LastAborts& aborts);
  // All disks go back to a backup from this round. Kills the clients, as the manual requires.
  void OnRestore();
  // The first call ends the round, and later ones repeat its reads. REQUIRES: all nodes run.
  void Check();

 private:
  // What read_committed consumers get.
  struct Outcome {
    std::map<std::pair<PartitionName, int64_t>, TransactionName> records;  // by offset
    std::map<int32_t, int64_t> group_offsets;                              // by transactor
    bool operator==(const Outcome&) const = default;
    std::string ToString() const;
  };

  // TransactionHistory
  void OnBegin(const TransactionName& name, size_t partitions) override;
  void OnCommitted(const TransactionName& name) override;
  void OnAborted(const TransactionName& name) override { transactions_.OnAborted(name); }
  // GroupHistory. The other profiles check ownership.
  void OnOwner(int32_t, const PartitionName&, const std::string&) override {}
  void OnHolding(const std::string&, const Holding&, MonoTime) override {}
  void OnCommitSent(const std::string& group, const PartitionName& name, int64_t offset) override {
    offsets_.OnSent(group, name, offset);
  }
  void OnCommitAcked(const std::string& group, const PartitionName& name, int64_t offset) override {
    offsets_.OnAcked(group, name, offset);
  }
  int64_t CommitFloor(const std::string& group, const PartitionName& name) const override {
    return offsets_.Floor(group, name);
  }
  void OnCommittedRead(const std::string& group, const PartitionName& name, int64_t floor,
                       int64_t offset) override;

  void AwaitCommits();
  void StopClients();
  void CheckCommittedAreStored();
  // Fills `read_`.
  void ReadOutcome();

  RecoveryCluster& cluster_;
  const TopicPlan topic_;
  TransactionChecker transactions_{cluster_.verdict()};
  CommittedOffsetChecker offsets_{cluster_.verdict()};
  std::vector<std::unique_ptr<SimTransactor>> transactors_;
  std::vector<std::unique_ptr<SimGroupMember>> members_;
  std::vector<std::unique_ptr<SimConsumer>> readers_;
  std::unique_ptr<ShareAndStreamsRound> share_and_streams_;  // may be null
  std::vector<TransactionName> committed_;
  std::optional<std::map<PartitionName, Offset>> ends_;  // of all logs, once the round has ended
  Outcome read_;
  // A coordinator that has lost state can assign a producer epoch again, and a partition then takes
  // new batches for retries (docs/limits.md). These transactions began after such a loss.
  std::set<TransactionName> may_be_deduplicated_;
  bool may_reuse_epochs_ = false;
  bool may_lack_transactions_ = false;
  bool may_lack_offsets_ = false;
  bool was_restored_ = false;
};

}  // namespace quorate::sim
