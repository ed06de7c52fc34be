// chaos/workload/workload.h
//
// Workload: the clients of the simulator as one program: idempotent producers, consumers, members
// of groups, transactions, a compacted topic, now and then a storm of admin requests; and the
// judgement of what they saw. It has no thread and no time of its own: whoever drives the loop goes
// through its phases, in their order, whether or not one came true.
//
// Thread-compatible: owned by the loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/network.h"
#include "chaos/workload/client_judge.h"
#include "chaos/workload/failure_gaps.h"
#include "chaos/workload/live_clients.h"
#include "chaos/workload/phase.h"
#include "checking/admin_storm.h"
#include "checking/topic_maker.h"
#include "checking/verdict.h"

namespace quorate::sim {

class GroupsPart;
class KeysPart;
class RecordsPart;
class TransactionsPart;

inline constexpr int32_t kRecordPartitions = 6;

// What a workload uses, for those who aim failures at it, and who clean up after it.
struct WorkloadNames {
  explicit WorkloadNames(const std::string& name);

  std::string records;           // topics
  std::string accounts;          // ... of the transactions
  std::string keys;              // ... that is compacted
  std::string storm;             // the beginning of the names of those that come and go
  std::string group;             // with several members
  std::string transactional_id;  // of two clients at once
};

struct WorkloadOutcome {
  std::vector<Violation> violations;  // the first few ...
  size_t violation_count = 0;         // ... of so many
  uint64_t written = 0;               // records that were acknowledged
  uint64_t read = 0;                  // by all consumers together
  uint64_t commits = 0;               // of groups' offsets, by partition
  uint64_t transactions = 0;          // committed
  std::vector<FailureGaps> gaps;
  std::vector<PartitionGap> single_gaps;
};

class Workload {
 public:
  // `loop` and `network` outlive it.
  Workload(EventLoop& loop, Network& network, const WorkloadOptions& options);
  ~Workload();

  // All work, and every partition has been written to.
  std::vector<Phase> Opening();
  // Nothing is broken any more: ends the clients, reads everything back, and judges.
  std::vector<Phase> Closing();
  // How long to wait for `phase`: not long once something was found, as more may never come true.
  Micros PatienceFor(const Phase& phase) const;
  // What `phase` is for did not come true in time.
  void OnBroken(const Phase& phase, const std::string& missing);

  // Somebody breaks something now: the gaps that follow are put down to it.
  void OnFailure(const std::string& kind);
  // As in ClientJudge.
  void BeginExpiry() { judge_.BeginExpiry(); }
  void EndExpiry() { judge_.EndExpiry(); }
  // Topics are made, grown, changed and deleted for so long.
  void Storm(Micros time);

  WorkloadOutcome Outcome() const;

 private:
  EventLoop& loop_;
  const WorkloadOptions options_;
  const WorkloadNames names_;
  ClientJudge judge_;
  LiveClients clients_;
  std::unique_ptr<TopicMaker> topic_maker_;
  std::unique_ptr<AdminStorm> storm_;
  std::unique_ptr<RecordsPart> records_;
  std::unique_ptr<GroupsPart> groups_;
  std::unique_ptr<TransactionsPart> transactions_;
  std::unique_ptr<KeysPart> keys_;
  MonoTime calm_since_;
  FailureTimes failures_;
};

}  // namespace quorate::sim
