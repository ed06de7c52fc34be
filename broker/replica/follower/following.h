// broker/replica/follower/following.h
//
// Following knows how a replica's log compares with the leader's: which leader it copies, whether
// the two logs were compared, and what to fetch next.
//
//   NextFetch --> the leader's answer --> OnCompared --> records are appended
//                                    '--> the logs diverge: the replica is cut, and asks again
//
// Two facts survive the times in which the replica itself leads: the last leader that it followed,
// and since when its log has been a copy from the start on.
//
// Thread-compatible: owned by a Partition, whether it follows or not.
#pragma once

#include <optional>
#include <utility>

#include "base/ids.h"
#include "broker/replica/maintenance/space_shortage.h"
#include "broker/replica/partition/log_seat.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

class Following {
 public:
  // All arguments outlive this object.
  Following(const TopicPartition& partition, const LogSeat& seat, const SpaceShortage& shortage)
      : partition_(partition), seat_(seat), shortage_(shortage) {}

  // The replica follows `leader` from now on; it may have followed the same one before.
  void Begin(NodeId leader);

  // The next fetch from the leader of `epoch`; nullopt: no fetch is allowed now.
  // REQUIRES: an open log.
  std::optional<FetchPartition> NextFetch(LeaderEpoch epoch, Offset high_watermark) const;

  // The leader of `epoch` has all records of this log: its answer, with records or without, did not
  // say that the logs diverge.
  void OnCompared(LeaderEpoch epoch, bool has_records);

  // The leader has sent the producers that its log no longer shows.
  void OnProducersAdopted() { has_adopted_producers_ = true; }

  // The leader has responded with an error. Returns false if its last response was one too.
  bool OnRefused() { return !std::exchange(is_refused_, true); }
  // Whether the last response of the leader of `epoch` left this log with all that is committed.
  bool IsCurrent(LeaderEpoch epoch) const {
    return compared_epoch_ == epoch && is_level_ && !is_refused_;
  }

  // Whether the log had all that is committed when the leader last answered.
  void SetLevel(bool is_level) { is_level_ = is_level; }
  bool is_level() const { return is_level_; }

  // While the log cannot grow, the replica asks the leader from time to time which records may be
  // deleted. AllowLook: it may ask once more. EndLook: the leader has answered.
  void AllowLook() { look_due_ = true; }
  void EndLook() { look_due_ = false; }

  // The leader of `epoch` has compacted its log up to `compacted_to`, and removed deletion markers
  // up to `purged_to`. True if these markers ended only records that were removed before this log
  // began as a copy of that leader: then this log has none of those records. The decision uses
  // neither clocks nor settings, as the leader's may have been different (scenario I6).
  bool HasBegunSincePurges(LeaderEpoch epoch, Offset compacted_to, Offset purged_to);

 private:
  // Changes `fetch` so that it returns no records to append, but only the leader's log start:
  // records that the leader has deleted can be deleted here, too. If this replica is not in sync,
  // the fetch asks for a record that it already has, so that the leader does not treat it as caught
  // up. REQUIRES: the logs were compared in this epoch, as such a fetch does not show whether this
  // log has records that the leader lacks.
  void LookFromAfar(FetchPartition* fetch) const;

  const TopicPartition partition_;
  const LogSeat& seat_;
  const SpaceShortage& shortage_;
  LeaderEpoch compared_epoch_ = kNoLeaderEpoch;  // its leader has all records of this log
  bool look_due_ = false;
  bool is_level_ = false;
  bool is_refused_ = false;
  bool has_adopted_producers_ = false;  // in this role
  // Since when, and from the leader of which epoch, this log has been a copy from its start on.
  LeaderEpoch copied_epoch_ = kNoLeaderEpoch;
  Offset copied_after_{0};  // `compacted_to` when the log was empty, in copied_epoch_
  // Only for the mutants skip-check-of-same-leader and forget-epoch-after-empty-answer.
  NodeId followed_ = kNoNode;  // of this role or the one before
  bool compares_epochs_ = true;
};

}  // namespace quorate
