#include "broker/replica/follower/follower_progress.h"

#include <utility>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {

void FollowerProgress::Begin(NodeId leader) {
  const NodeId before = std::exchange(followed_, leader);
  if (MUTANT("skip-check-of-same-leader")) compares_epochs_ = before != leader;
}

std::optional<FetchPartition> FollowerProgress::NextFetch(const replica::Following& role,
                                                          Offset high_watermark) const {
  if (role.leader == kNoNode) return std::nullopt;
  QCHECK(handle_.log() != nullptr);
  const Log& log = *handle_.log();
  FetchPartition fetch;
  fetch.partition = partition_;
  fetch.current_leader_epoch = role.leader_epoch;
  fetch.fetch_offset = log.end_offset();
  fetch.last_fetched_epoch = log.latest_epoch().value_or(kNoLeaderEpoch);
  if (!compares_epochs_) fetch.last_fetched_epoch = kNoLeaderEpoch;
  if (shortage_.lasts()) {
    if (!is_poll_due_ || shortage_.is_leaving()) return std::nullopt;
    if (compared_epoch_ == role.leader_epoch) {
      MakePoll(&fetch);
    } else if (handle_.lacks_space()) {
      return std::nullopt;
    }
    if (fetch.fetch_offset < log.log_start_offset()) return std::nullopt;
  }
  if (handle_.held_end() < fetch.fetch_offset) fetch.durable_offset = handle_.held_end();
  fetch.log_start_offset = log.log_start_offset();
  fetch.high_watermark = high_watermark;
  fetch.wants_producers = !role.has_adopted_producers && log.producers().table().has_unknown_past();
  return fetch;
}

void FollowerProgress::MakePoll(FetchPartition* fetch) const {
  QCHECK(shortage_.lasts());
  fetch->fetch_offset = handle_.held_end();
  if (!shortage_.in_isr()) fetch->fetch_offset = fetch->fetch_offset - 1;
  fetch->last_fetched_epoch =
      handle_.log()->EpochAt(fetch->fetch_offset - 1).value_or(kNoLeaderEpoch);
}

void FollowerProgress::OnCompared(LeaderEpoch epoch, bool has_records) {
  compared_epoch_ = epoch;
  is_refused_ = false;
  if (MUTANT("forget-epoch-after-empty-answer")) compares_epochs_ = has_records;
}

bool FollowerProgress::HasBegunSincePurges(LeaderEpoch epoch, Offset compacted_to,
                                           Offset purged_to) {
  if (handle_.log()->empty()) {
    copied_epoch_ = epoch;
    copied_after_ = compacted_to;
  }
  return copied_epoch_ == epoch && purged_to <= copied_after_;
}

}  // namespace quorate
