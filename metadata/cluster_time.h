// metadata/cluster_time.h
//
// The cluster's time in the metadata log: one entry of a flat kind (kinds.h).
//
// Pure.
#pragma once

#include <string_view>

#include "base/cluster_clock.h"
#include "metadata/image_loader.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

inline constexpr std::string_view kClusterTimeKey = "cluster";

// The first era, without a time, if the log has no such entry.
ClusterEra ClusterEraOf(const MetadataImage& image);
// True from a restore until the first controller has continued the time.
bool IsTimeStopped(const MetadataImage& image);
pb::MetadataRecord RecordOf(const ClusterEra& era);

// Makes a node's clock follow the metadata log.
class ClusterTimeFollower final : public ImagePublisher {
 public:
  // `clock` outlives this.
  explicit ClusterTimeFollower(ClusterClock* clock) : clock_(*clock) {}
  void OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) override;

 private:
  ClusterClock& clock_;
};

}  // namespace quorate
