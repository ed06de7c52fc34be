#include "broker/handlers/stuck_clients.h"

#include <algorithm>
#include <iterator>

namespace quorate {
namespace {

// Erases those entries of the connection for which `erases(partition, entry)` is true.
template <typename Entries, typename Predicate>
void EraseOfConnection(Entries& entries, uint64_t connection, Predicate erases) {
  // No topic has the zero id, so this key precedes all of the connection.
  auto it = entries.lower_bound({connection, TopicPartition{Uuid(), PartitionIndex(0)}});
  while (it != entries.end() && it->first.first == connection) {
    it = erases(it->first.second, it->second) ? entries.erase(it) : std::next(it);
  }
}

}  // namespace

bool HiddenLeaders::Contains(const TopicPartition& partition, const PartitionState& state) const {
  const auto is_replica = [&state](NodeId broker) {
    return std::ranges::count(state.replicas, broker) > 0;
  };
  return partitions.contains(partition) || std::ranges::any_of(dead_followers, is_replica);
}

void StuckClients::OnNotLeader(uint64_t connection, const TopicPartition& partition,
                               const MetadataImage& image, MonoTime now) {
  const PartitionState* const state = image.FindPartition(partition);
  if (state == nullptr) return;
  if (rejections_.size() >= kMaxEntries) rejections_.clear();
  Rejections& entry = rejections_[{connection, partition}];
  if (entry.epoch != state->leader_epoch) entry = {state->leader_epoch, now, now};
  entry.last = now;
}

void StuckClients::OnFetched(uint64_t connection, const TopicPartition& partition,
                             NodeId preferred_replica, const MetadataImage& image) {
  redirects_.erase({connection, partition});
  if (preferred_replica == kNoNode) return;
  const PartitionState* const state = image.FindPartition(partition);
  if (state == nullptr || state->leader == preferred_replica) return;
  if (redirects_.size() >= kMaxEntries) redirects_.clear();
  redirects_[{connection, partition}] = {preferred_replica, std::nullopt};
}

void StuckClients::OnClosed(uint64_t connection) {
  const auto all = [](const TopicPartition&, const auto&) { return true; };
  EraseOfConnection(rejections_, connection, all);
  EraseOfConnection(redirects_, connection, all);
}

HiddenLeaders StuckClients::Take(uint64_t connection, const MetadataImage& image, NodeId self,
                                 MonoTime now) {
  HiddenLeaders hidden;
  EraseOfConnection(
      rejections_, connection, [&](const TopicPartition& partition, const Rejections& entry) {
        const PartitionState* const state = image.FindPartition(partition);
        // A new leader frees the client, and one that is still opening its log is the right broker.
        if (state == nullptr || state->leader_epoch != entry.epoch || state->leader == self) {
          return true;
        }
        if (entry.last - entry.first < kStuckAfter) return false;
        hidden.partitions.insert(partition);
        return true;
      });
  EraseOfConnection(redirects_, connection, [&](const TopicPartition& partition, Redirect& entry) {
    const PartitionState* const state = image.FindPartition(partition);
    if (state == nullptr || state->leader != self) return true;
    const BrokerImage* const follower = image.FindBroker(entry.follower);
    if (follower != nullptr && !follower->fenced) {
      entry.fenced_since.reset();
      return false;
    }
    if (!entry.fenced_since.has_value()) entry.fenced_since = now;
    if (now - *entry.fenced_since < kStuckAfter) return false;
    hidden.partitions.insert(partition);
    hidden.dead_followers.insert(entry.follower);
    return true;
  });
  return hidden;
}

}  // namespace quorate
