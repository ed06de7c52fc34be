// broker/replica/leader/leader_role.h
//
// LeaderRole does the work of a replica that is Leading. It tracks the followers, raises the high
// watermark, and completes the requests that wait for that.
//
//   followers' fetches, flushes, time --> LeaderState --> high watermark --> acknowledgements
//                                             '--> IsrProposals --> controller
//
// The data of one leader epoch is in replica::Leading. This class holds what outlasts an epoch:
// waiting requests stay if the same broker leads again, and a handover continues in any state.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/replica/leader/ack_waiters.h"
#include "broker/replica/leader/append_queue.h"
#include "broker/replica/leader/handover.h"
#include "broker/replica/leader/isr_proposals.h"
#include "broker/replica/leader/leader_state.h"
#include "broker/replica/leader/trim_waiters.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/partition/partition_env.h"
#include "broker/replica/replica_config.h"
#include "broker/replica/replica_requests.h"
#include "broker/replica/timer.h"

namespace quorate {

class LeaderRole final : private IsrProposals::Owner {
 public:
  class Owner {
   public:
    // The replica's high watermark, which exists in every role.
    virtual Offset high_watermark() const = 0;
    // Raises the high watermark to `high_watermark`. Afterwards the owner calls OnHighWatermark.
    virtual void SetHighWatermark(Offset high_watermark) = 0;
    // The response to an append that is rejected for `why`.
    virtual AppendOutcome Refusal(absl::Status why) const = 0;
    // No ISR change is on its way any more, so followers outside the ISR have to be heard again.
    virtual void OnProposalsEnded() {}
    // The response to `query` in the current state.
    virtual ListOffsetsOutcome OffsetFor(const ListOffsetsQuery& query) const = 0;

   protected:
    ~Owner() = default;
  };

  // All references outlive this object. `config` may change: then call OnIsrChanged.
  LeaderRole(PartitionEnv* env, const TopicPartition& partition, const LogHandle& handle,
             const ReplicaConfig& config, ReplicaState& current, Owner* owner);

  // --- The role ---

  // Prepares the leader epoch of `state`, and returns the state that the replica has to enter.
  // REQUIRES: an open log.
  [[nodiscard]] replica::Leading Begin(const PartitionState& state);
  // The image's newer state of the same leader epoch.
  void Update(const PartitionState& state);
  // Rejects all waiting requests with NOT_LEADER_OR_FOLLOWER. REQUIRES: no longer leads().
  void End();
  bool leads() const { return current_.Is<replica::Leading>(); }
  // Null unless leads().
  const LeaderState* state() const { return leads() ? &progress() : nullptr; }
  // True if enough replicas are in sync for acks=all. REQUIRES: leads().
  bool HasMinIsr() const;
  // Whether an ISR change is on its way, after which Owner::OnProposalsEnded or a new state comes.
  bool is_proposing() const { return isr_.is_busy(); }

  // --- The high watermark ---

  // Takes a follower's position from its fetch. REQUIRES: leads(), and the logs do not diverge.
  void OnFetch(const FetchSpec& spec, const FetchPartition& fetch);
  // As LeaderState::ForgetFetch. REQUIRES: leads().
  void ForgetFetch(NodeId replica) { progress().ForgetFetch(replica); }
  // The log has grown from `end`, and Acknowledge follows. REQUIRES: leads().
  void BeforeAppend(Offset end);
  // The log grew, and Acknowledge was called for each append.
  void AfterAppend();
  // Raises the high watermark as far as the replicas allow. Without effect unless leads().
  void AdvanceHighWatermark() override;
  // The in-sync replicas changed, or the topic's settings about them. Without effect unless
  // leads().
  void OnIsrChanged() override;

  // --- Waiting requests ---

  // `append` is in the log, and ends at `needed` (exclusive). It completes with `outcome` as its
  // acks ask: at once, after a flush, or when the in-sync replicas have the records. With acks=1,
  // a lapsed lease or a coming handover makes it wait for the replicas too.
  void Acknowledge(AppendQueue::Entry&& append, Offset needed, AppendOutcome&& outcome);
  // The same for a duplicate in an open transaction. It also waits for the lease, because a deposed
  // leader has not seen that transaction end, and the batch may belong to the next one.
  void AcknowledgeTransactionalRetry(AppendQueue::Entry&& append, Offset needed,
                                     AppendOutcome&& outcome);
  // True if records that were acknowledged without the other replicas are still above the high
  // watermark.
  bool end_is_ahead() const;
  // Completes a query for the end of the log once the high watermark has passed all records that
  // are acknowledged now, or after a short time. REQUIRES: end_is_ahead().
  void WaitForEnd(const ListOffsetsQuery& query, OffsetDone done);
  // The log start was raised to at least `start`; `done` runs once all in-sync replicas have raised
  // theirs, too.
  void WaitForTrim(Offset start, Micros patience, TrimDone done);
  // Completes waiting trims if the logs of the in-sync replicas start high enough.
  void CompleteTrims();
  // True if the other in-sync replicas have all acknowledged records, or if this replica does not
  // lead.
  bool OthersHoldAll() const;
  // In any role: whether records that were acknowledged alone are above the high watermark.
  bool has_unreplicated_records() const { return handover_.needed() > owner_->high_watermark(); }
  // Begins a Handover, in any role. `on_ready` is posted once the replica leads and OthersHoldAll.
  void BeginHandover(Task on_ready);
  // The leadership has moved, or stays.
  void EndHandover();

  // The replica's high watermark has moved, whatever its role.
  void OnHighWatermark();
  // The log was flushed.
  void OnFlushed();

 private:
  void OnProposalsEnded() override { owner_->OnProposalsEnded(); }
  // A waiting query for the end of the log.
  struct EndQuery {
    Offset needed;  // the high watermark for which it waits
    MonoTime deadline;
    ListOffsetsQuery query;
    OffsetDone done;
  };
  replica::Leading& role() const { return current_.As<replica::Leading>(); }
  LeaderState& progress() const { return role().progress; }
  Offset log_end() const override { return handle_.log()->end_offset(); }
  // Completes an append with acks=1, whose write has ended.
  void AcknowledgeAlone(Offset needed, MonoTime deadline, AppendOutcome outcome, AppendDone done);
  void AcknowledgeWithLease(Offset needed, MonoTime deadline, AppendOutcome outcome,
                            AppendDone done);
  // Completes the appends that AcknowledgeWithLease has held, once there is a lease and no
  // handover.
  void ReleaseHeldAcks();
  void MaybeFinishHandover();
  void AckCommitted();
  // Completes the queries whose wait is over, or `all`.
  void CompleteEndQueries(bool all);

  PartitionEnv* const env_;
  const TopicPartition partition_;
  const LogHandle& handle_;
  const ReplicaConfig& config_;
  Owner* const owner_;
  ReplicaState& current_;
  IsrProposals isr_;
  AckWaiters acks_;
  std::vector<EndQuery> end_queries_;
  Timer end_timer_;
  TrimWaiters trims_;
  bool awaits_backup_ = false;  // BackupBarriers::commits will advance the high watermark
  bool awaits_lease_ = false;
  Handover handover_;
  Timer handover_timer_;
  Guard guard_;
};

}  // namespace quorate
