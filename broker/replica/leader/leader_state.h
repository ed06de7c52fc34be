// broker/replica/leader/leader_state.h
//
// LeaderState is what the leader of one partition knows about its replicas in one leader epoch: the
// log end of each, the ISR, and the proposed change of the ISR. It computes the high watermark and
// the next proposal.
//
//   maximal ISR = committed ISR + replicas that a pending proposal adds
//
// A proposal stays pending until its outcome is certain: committed, refused, or replaced by a newer
// partition epoch. Until then the high watermark waits both for the replicas that it adds and for
// those that it removes (scenario B8).
//
// Pure. Source: KIP-497, KIP-841, KIP-903, KIP-966; Kafka cluster/Partition.scala.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/clock.h"
#include "base/ids.h"
#include "broker/replica/leader/inherited_tail.h"
#include "broker/replica/leader/isr_updater.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The state of a broker in the metadata image.
struct BrokerView {
  BrokerEpoch epoch = kNoBrokerEpoch;  // of its registration; kNoBrokerEpoch = unknown broker
  bool active = false;                 // may join an ISR
  bool fenced = true;
  // Its log directories that have failed; valid until the next image. Null: none.
  const std::vector<Uuid>* failed_directories = nullptr;
  const std::vector<Uuid>* stalled_directories = nullptr;  // likewise; may include other brokers'
};
using BrokerLookup = absl::FunctionRef<BrokerView(NodeId)>;

// What a follower's fetch did.
enum class FetchVerdict {
  kAccepted,
  kNotAReplica,       // the broker has no replica of the partition
  kStaleBrokerEpoch,  // the fetch is from an older process of the broker
};

// What to do after an AlterPartition's outcome.
enum class ProposalFate {
  kCommitted,  // the ISR changed
  kRefused,    // nothing is pending any more; propose again later, if still needed
  kUnknown,    // still pending: send pending() again after a pause
};

class LeaderState {
 public:
  // `epoch_start`: log end at the election. All members of the ISR in `state` count as caught up at
  // `now`.
  LeaderState(NodeId self, const TopicPartition& partition, const PartitionState& state,
              Offset epoch_start, Offset high_watermark, Micros lag_max, MonoTime now,
              InheritedTail tail = {});

  // The image's state of the same leader epoch. Ignored if its partition epoch is not newer than
  // the committed one, except for the replicas. A newer one ends the pending proposal.
  void Update(const PartitionState& state, MonoTime now);

  // A follower has received all records below `fetch_offset`, and holds those below `held_end`.
  // `leader_end`: this leader's log end now.
  FetchVerdict RecordFetch(NodeId replica, BrokerEpoch epoch, Offset fetch_offset, Offset held_end,
                           Offset leader_end, MonoTime now, BrokerLookup brokers);

  // The follower is told to discard its log, so its last fetch no longer counts.
  // REQUIRES: it is not in the maximal ISR.
  void ForgetFetch(NodeId replica);

  // The log is about to grow from `end`: replicas that have all records below `end` were in sync
  // until now.
  void OnAppend(Offset end, MonoTime now);

  // Raises the high watermark as far as the replicas allow; true if it moved. `own_end`: this
  // broker's end by the durability level (flushed end at flush-before-ack, else log end);
  // `leader_end`: log end.
  bool AdvanceHighWatermark(Offset own_end, Offset leader_end, int32_t min_isr, MonoTime now,
                            BrokerLookup brokers);

  // Returns the change of the ISR that is due, unless one is pending; it is pending from then on.
  std::optional<IsrProposal> MaybePropose(Offset leader_end, MonoTime now, BrokerLookup brokers);

  // Applies the outcome of pending(). REQUIRES: has_pending() unless the outcome is stale.
  ProposalFate OnOutcome(const IsrProposal& proposal, const IsrOutcome& outcome, MonoTime now);

  // True if the whole maximal ISR has the records below `end`.
  bool IsReplicated(Offset end) const;
  // From now on only replicas with the records below `end` join the ISR.
  void RequireForJoining(Offset end) { join_from_ = end; }
  // Followers without the records below `end` count as lagging, if one in the ISR has them.
  void ExpireFollowersBelow(Offset end);

  // When the first lagging replica will have lagged for too long: a member of the ISR (this may be
  // in the past), or another one for which the high watermark still waits; nullopt if there is
  // none.
  std::optional<MonoTime> NextLagCheck(Offset leader_end, MonoTime now) const;

  // min.insync.replicas counts at most as many replicas as there are, without those that are
  // coming.
  int64_t NeededIsr(int32_t min_isr) const {
    return std::min<int64_t>(min_isr, static_cast<int64_t>(replication_factor_));
  }
  // True if there are enough in-sync replicas for acks=all.
  bool HasMinIsr(int32_t min_isr) const {
    return static_cast<int64_t>(isr_.size()) >= NeededIsr(min_isr);
  }

  Offset high_watermark() const { return high_watermark_; }
  Offset epoch_start() const { return epoch_start_; }
  LeaderEpoch leader_epoch() const { return leader_epoch_; }
  PartitionEpoch partition_epoch() const { return partition_epoch_; }
  const std::vector<NodeId>& isr() const { return isr_; }
  // Log end of a replica on another broker; nullopt if it is not a replica. kNoOffset: no fetch in
  // this epoch yet.
  std::optional<Offset> ReplicaEnd(NodeId replica) const;
  bool InIsr(NodeId broker) const;
  bool InMaximalIsr(NodeId broker) const;
  // True if the high watermark does not wait for this replica, which has yet to catch up.
  bool IsBehind(NodeId replica, Offset leader_end, MonoTime now) const;
  const std::optional<IsrProposal>& pending() const { return pending_; }
  bool leader_recovering() const { return leader_recovering_; }
  // True if the high watermark waits for a proposal that reports skipped epochs.
  bool has_epochs_to_report() const { return tail_.epochs_to_report() > 0; }

 private:
  // The records below `end` include all that the leader had at `time`.
  struct Received {
    Offset end;
    MonoTime time;
  };
  // A remote replica.
  struct Replica {
    void ForgetFetches() {
      end = leader_end_then = kNoOffset;
      flushing.reset();
    }

    NodeId id = kNoNode;
    Uuid directory;                      // of its log; zero: not known
    BrokerEpoch epoch = kNoBrokerEpoch;  // of its last fetch
    Offset end = kNoOffset;              // has all records below; kNoOffset: no fetch yet
    MonoTime caught_up;                  // last time it had all records of the leader; zero: never
    MonoTime last_fetch;
    Offset leader_end_then = kNoOffset;  // the leader's log end at its last fetch
    std::optional<Received> flushing;    // becomes `caught_up` once it holds these records
  };

  Replica* Find(NodeId id);
  const Replica* Find(NodeId id) const;
  bool IsCaughtUp(const Replica& replica, Offset leader_end, MonoTime now) const;
  bool MayJoin(const Replica& replica, BrokerLookup brokers) const;
  void SetReplicas(const PartitionState& state, MonoTime now);

  const NodeId self_;
  const TopicPartition partition_;
  const LeaderEpoch leader_epoch_;
  const Offset epoch_start_;
  const Micros lag_max_;
  const size_t replication_factor_;  // another one begins a leader epoch
  Offset high_watermark_;
  Offset join_from_{0};
  PartitionEpoch partition_epoch_;
  bool leader_recovering_;
  bool is_isr_unconfirmed_;  // nothing commits until the controller has accepted a proposal
  InheritedTail tail_;
  std::vector<NodeId> isr_;  // committed
  std::vector<Replica> replicas_;
  std::optional<IsrProposal> pending_;
};

}  // namespace quorate
