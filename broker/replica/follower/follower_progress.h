// broker/replica/follower/follower_progress.h
//
// FollowerProgress knows how a replica's log compares with the leader's, and derives the next fetch
// from that. These are facts about the log, so they outlast the state Following: a follower that
// has moved to another disk within one leader epoch need not compare its log again.
//
// Thread-compatible: owned by a FollowerRole.
#pragma once

#include <optional>
#include <utility>

#include "base/ids.h"
#include "broker/replica/maintenance/space_shortage.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

class FollowerProgress {
 public:
  // All arguments outlive this object.
  FollowerProgress(const TopicPartition& partition, const LogHandle& handle,
                   const SpaceShortage& shortage)
      : partition_(partition), handle_(handle), shortage_(shortage) {}

  // The replica follows `leader` from now on; it may have followed the same one before.
  void Begin(NodeId leader);

  // The next fetch of `role`; nullopt: no fetch is allowed now.
  // REQUIRES: an open log.
  std::optional<FetchPartition> NextFetch(const replica::Following& role,
                                          Offset high_watermark) const;

  // The leader of `epoch` has all records of this log: its response, with records or without, did
  // not say that the logs diverge.
  void OnCompared(LeaderEpoch epoch, bool has_records);

  // The leader has responded with an error. Returns false if its last response was one too.
  bool OnRefused() { return !std::exchange(is_refused_, true); }
  // Whether the last response of the leader of `epoch` left this log with all that is committed.
  bool IsCurrent(LeaderEpoch epoch) const {
    return compared_epoch_ == epoch && is_caught_up_ && !is_refused_;
  }

  // Whether the log had all that is committed when the leader last responded.
  void SetCaughtUp(bool is_caught_up) { is_caught_up_ = is_caught_up; }
  bool is_caught_up() const { return is_caught_up_; }

  // While the log cannot grow, the replica only polls the leader's log start offset, to learn which
  // records it may delete. AllowPoll permits one more poll, and EndPoll notes the response.
  void AllowPoll() { is_poll_due_ = true; }
  void EndPoll() { is_poll_due_ = false; }

  // The leader of `epoch` has compacted its log up to `compacted_to`, and removed tombstones
  // up to `purged_to`. True if these tombstones ended only records that were removed before this
  // log began as a copy of that leader: then this log has none of those records. The decision uses
  // neither clocks nor settings, as the leader's may have been different.
  bool HasBegunSincePurges(LeaderEpoch epoch, Offset compacted_to, Offset purged_to);

 private:
  // Changes `fetch` so that it returns no records to append, but only the leader's log start:
  // records that the leader has deleted can be deleted here, too. If this replica is not in sync,
  // the fetch asks for a record that it already has, so that the leader does not treat it as caught
  // up. REQUIRES: the logs were compared in this epoch, as such a fetch does not show whether this
  // log has records that the leader lacks.
  void MakePoll(FetchPartition* fetch) const;

  const TopicPartition partition_;
  const LogHandle& handle_;
  const SpaceShortage& shortage_;
  LeaderEpoch compared_epoch_ = kNoLeaderEpoch;  // its leader has all records of this log
  bool is_poll_due_ = false;
  bool is_caught_up_ = false;
  bool is_refused_ = false;
  // Since when, and from the leader of which epoch, this log has been a copy from its start on.
  LeaderEpoch copied_epoch_ = kNoLeaderEpoch;
  Offset copied_after_{0};  // `compacted_to` when the log was empty, in copied_epoch_
  // Only for the mutants skip-check-of-same-leader and forget-epoch-after-empty-answer.
  NodeId followed_ = kNoNode;  // of this role or the one before
  bool compares_epochs_ = true;
};

}  // namespace quorate
