#include "console/sync_probe.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "metadata/partition_health.h"

namespace quorate {

SyncProbe::Verdict SyncProbe::Judge(const std::vector<ReplicaReading>& replicas, MonoTime now) {
  const MetadataImage& image = *cluster_.image();
  std::set<TopicPartition> own;
  std::set<NodeId> lagging;
  bool has_spare = true;  // each partition in `own` stays writable if another broker stops
  for (const auto& [id, trouble] : cluster_.troubled()) {
    const PartitionState& state = *image.FindPartition(id);
    if (state.leader == kNoNode) continue;
    for (const NodeId node : Without(state.Original(), state.isr)) {
      const BrokerImage* const broker = image.FindBroker(node);
      if (broker == nullptr || !broker->HasDirectoryOf(state)) continue;
      lagging.insert(node);
      if (node != cluster_.self()) continue;
      own.insert(id);
      const int32_t needed = MinInsyncReplicas(image, image.FindTopic(id.topic_id)->name, {});
      has_spare = has_spare && std::ssize(state.isr) > std::max(needed, 1);
    }
  }
  if (own.empty()) {
    lag_.reset();
    return {true, "all replicas that can be in sync are"};
  }
  if (!lag_) lag_ = {now, now + kMeasureInterval};
  if (!replicas.empty()) {
    int64_t position = std::ssize(own);
    for (const ReplicaReading& one : replicas) {
      if (own.contains(one.id)) position += one.bytes + one.high_watermark.value();
    }
    lag_ = {position == lag_->position ? lag_->advanced_at : now, now + kMeasureInterval, position};
  }
  const TopicPartition& first = *own.begin();
  const std::string reason =
      absl::StrFormat("%s out of sync, such as %s/%d", Counted(std::ssize(own), "replica"),
                      image.FindTopic(first.topic_id)->name, first.partition.value());
  if (has_spare && now - lag_->advanced_at >= kPatience)
    return {true, reason + ", and none advances"};
  const bool is_last_resort = std::ranges::all_of(image.brokers(), [&](const auto& one) {
    return !one.second.IsActive() || (lagging.contains(one.first) && one.first >= cluster_.self());
  });
  return {is_last_resort, reason + (is_last_resort ? ", as on every broker" : "")};
}

}  // namespace quorate
