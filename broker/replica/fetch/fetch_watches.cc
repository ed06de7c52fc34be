#include "broker/replica/fetch/fetch_watches.h"

#include <algorithm>

#include "broker/replica/fetch/session_partitions.h"

namespace quorate {
namespace {

bool Lacks(Offset fetch_offset, Offset known, Offset high_watermark) {
  return known != kHighWatermarkUntold && std::min(high_watermark, fetch_offset) > known;
}

}  // namespace

bool LacksHighWatermark(const FetchPartition& fetch, Offset high_watermark) {
  return Lacks(fetch.fetch_offset, fetch.high_watermark, high_watermark);
}

void FetchWatches::AddSession(const std::shared_ptr<SessionPartitions>& session,
                              const TopicPartition& partition) {
  if (rests_.size() >= most_rests_) {
    absl::erase_if(rests_, [](const auto& rest) { return rest.second.session.expired(); });
    most_rests_ = 2 * rests_.size() + 2;
  }
  rests_[session->session_id()] = {session, partition};
}

void FetchWatches::StirSessions() {
  if (rests_.empty()) return;
  for (const auto& [id, rest] : rests_) {
    const std::shared_ptr<SessionPartitions> session = rest.session.lock();
    const FetchId waiter = session == nullptr ? FetchId::kNone : session->Stir(rest.partition);
    if (waiter != FetchId::kNone) wake_({waiter, kRestingEntry});
  }
  rests_.clear();
}

void FetchWatches::OnAppend() {
  StirSessions();
  for (const auto& [key, watch] : watches_) {
    if (watch.follower) wake_(key);
  }
}

void FetchWatches::OnHighWatermark(Offset high_watermark) {
  StirSessions();
  for (const auto& [key, watch] : watches_) {
    if (!watch.follower || Lacks(watch.fetch_offset, watch.known_high_watermark, high_watermark)) {
      wake_(key);
    }
  }
}

void FetchWatches::WakeAll() {
  StirSessions();
  for (const auto& [key, watch] : watches_) wake_(key);
}

}  // namespace quorate
