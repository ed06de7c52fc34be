#include "metadata/cluster_time.h"

#include <optional>
#include <utility>
#include <vector>

#include "metadata/kinds.h"

namespace quorate {

ClusterEra ClusterEraOf(const MetadataImage& image) {
  const std::optional<pb::MetadataRecord> record =
      FindEntry(image, pb::MetadataRecord::kClusterTime, kClusterTimeKey);
  if (!record) return {};
  const pb::ClusterTimeRecord& in = record->cluster_time();
  std::vector<TimeJump> jumps;
  for (const auto& jump : in.jumps()) jumps.push_back({jump.before_ms(), jump.after_ms()});
  return {in.era(), in.time_ms(), TimeJumps(std::move(jumps))};
}

bool IsTimeStopped(const MetadataImage& image) {
  const auto record = FindEntry(image, pb::MetadataRecord::kClusterTime, kClusterTimeKey);
  return record && record->cluster_time().is_stopped();
}

pb::MetadataRecord RecordOf(const ClusterEra& era) {
  pb::MetadataRecord record;
  pb::ClusterTimeRecord& out = *record.mutable_cluster_time();
  out.set_time_ms(era.time);
  out.set_era(era.number);
  for (const TimeJump& jump : era.jumps.list()) {
    auto* const to = out.add_jumps();
    to->set_before_ms(jump.before);
    to->set_after_ms(jump.after);
  }
  return record;
}

void ClusterTimeFollower::OnImage(const ImagePtr& image,
                                  const std::shared_ptr<const MetadataDelta>& delta) {
  if (delta->TouchesKind(pb::MetadataRecord::kClusterTime)) clock_.Follow(ClusterEraOf(*image));
}

}  // namespace quorate
