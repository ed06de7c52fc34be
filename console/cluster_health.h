// console/cluster_health.h
//
// ClusterHealth counts partitions by what is wrong with them (metadata/partition_health.h). It
// follows the metadata, so that a count costs nothing and a change what it changes.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "base/clock.h"
#include "base/ids.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"
#include "metadata/partition_health.h"

namespace quorate {

class ClusterHealth {
 public:
  struct Counts {
    int64_t partitions = 0;
    int64_t offline = 0;
    int64_t under_min_isr = 0;
    int64_t at_min_isr = 0;
    int64_t under_replicated = 0;
    int64_t moving = 0;
    bool operator==(const Counts&) const = default;
  };
  struct Trouble {
    PartitionHealth health;
    MonoTime since;  // when this node heard that something is wrong with it
  };

  // `static_broker`: see MinInsyncReplicas.
  ClusterHealth(NodeId self, ConfigMap static_broker)
      : self_(self), static_broker_(std::move(static_broker)) {}

  // `delta` says what changed since the image of the last call; at first it has all of `image`.
  void Follow(ImagePtr image, const MetadataDelta& delta, MonoTime now);

  NodeId self() const { return self_; }
  // The newest one, never null.
  const ImagePtr& image() const { return image_; }
  const Counts& all() const { return all_; }
  const Counts& led_here() const { return led_here_; }
  int64_t replicas_here() const { return replicas_here_; }
  // By which this node came to lead although records may be lost.
  int64_t unclean_elections() const { return unclean_elections_; }
  // Those that are not ok().
  const std::map<TopicPartition, Trouble>& troubled() const { return troubled_; }
  // REQUIRES: the topic is in image().
  int32_t min_insync_replicas(const Uuid& topic) const { return min_isr_.at(topic); }

 private:
  // Takes a partition into the counts (`sign` 1), or out of them (-1).
  void Count(const PartitionState& partition, int32_t min_isr, int sign);
  void Judge(const TopicPartition& id, const PartitionState& partition, MonoTime now);
  void ForgetTopic(const Uuid& id);
  void FollowSettings(const MetadataImage& next, const MetadataDelta& delta, MonoTime now);
  void FollowSettingsOf(const MetadataImage& next, const Uuid& topic, MonoTime now);

  const NodeId self_;
  const ConfigMap static_broker_;
  ImagePtr image_ = std::make_shared<const MetadataImage>();
  std::map<Uuid, int32_t> min_isr_;  // by which the topic's partitions are counted
  int32_t smallest_min_isr_ = 0;     // of the brokers' own settings
  Counts all_;
  Counts led_here_;
  int64_t replicas_here_ = 0;
  int64_t unclean_elections_ = 0;
  std::map<TopicPartition, Trouble> troubled_;
};

}  // namespace quorate
