// controller/partition_lookup.h
//
// PartitionLookup finds the partitions that an event concerns without reading all of them, so that
// the cost depends on the size of the change. It has sets of partitions: those of a broker, those
// without a leader, those not led by their preferred replica, those with eligible leader
// replicas, and those that move.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <map>

#include "base/ids.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class PartitionLookup {
 public:
  using Set = TopicPartitionSet;

  // Partitions with `broker` among their replicas.
  const Set& PartitionsOf(NodeId broker) const;
  const Set& leaderless() const { return leaderless_; }
  // Partitions led by another replica than the first.
  const Set& not_preferred() const { return not_preferred_; }
  const Set& with_elr() const { return with_elr_; }  // or other candidates outside the ISR
  const Set& moving() const { return moving_; }
  // Number of replicas that are known to be in a log directory.
  int64_t ReplicasIn(const Uuid& directory) const;

  // Updates the sets from `before`, their present state, to `after`. `touched` has all changed
  // partitions, and possibly others.
  void Update(const MetadataImage& before, const MetadataImage& after,
              const TopicPartitionSet& touched);

 private:
  void Put(const TopicPartition& tp, const PartitionState& state);
  void Take(const TopicPartition& tp, const PartitionState& state);

  std::map<NodeId, Set> by_broker_;
  Set leaderless_;
  Set not_preferred_;
  Set with_elr_;
  Set moving_;
  std::map<Uuid, int64_t> by_directory_;
};

// All partitions that `delta` created, changed or deleted; `before` is the image it starts from.
TopicPartitionSet TouchedPartitions(const MetadataImage& before, const MetadataDelta& delta);

}  // namespace quorate
