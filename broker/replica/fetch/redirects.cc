#include "broker/replica/fetch/redirects.h"

#include <algorithm>

#include "base/check.h"

namespace quorate {
namespace {

constexpr int kMaxReturns = 2;
// Clients ask the leader again every five minutes, which on an idle partition is no failure.
constexpr Micros kEarlyReturn = std::chrono::minutes(1);
constexpr Micros kSweepInterval = std::chrono::minutes(1);

}  // namespace

bool Redirects::Allow(uint64_t connection, const FetchPartition& fetch, Offset high_watermark,
                      MonoTime now) {
  if (now >= next_sweep_) {
    std::erase_if(entries_, [now](const auto& one) {
      return now - std::max(one.second.sent_at, one.second.kept_until) > kMaxIdle;
    });
    next_sweep_ = now + kSweepInterval;
  }
  if (entries_.size() >= kMaxEntries) entries_.clear();
  Entry& entry = entries_[{connection, fetch.partition}];
  if (now < entry.kept_until) return false;
  if (entry.offset == fetch.fetch_offset &&
      (fetch.fetch_offset < high_watermark || now - entry.sent_at < kEarlyReturn)) {
    ++entry.returns;
  } else if (entry.offset != kNoOffset) {
    entry = Entry();
  }
  QCHECK_LE(entry.returns, kMaxReturns);
  if (entry.returns == kMaxReturns) {
    const Micros hold = std::clamp(2 * entry.hold, kMinHold, kMaxHold);
    entry = Entry();
    entry.hold = hold;
    entry.kept_until = now + hold;
    return false;
  }
  entry.offset = fetch.fetch_offset;
  entry.sent_at = now;
  return true;
}

void RedirectToLeader(const FetchSpec& spec, const FetchPartition& fetch, LeaderHint leader,
                      FetchPartitionResult* result) {
  QCHECK(!result->status.ok());
  if (!spec.may_use_follower || spec.locality == Locality::kUnknown || leader.leader == kNoNode)
    return;
  result->preferred_replica = leader.leader;
  if (fetch.current_leader_epoch == leader.epoch) result->status = absl::OkStatus();
}

}  // namespace quorate
