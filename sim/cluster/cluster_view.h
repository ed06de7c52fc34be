// sim/cluster/cluster_view.h
//
// ClusterView answers questions about all nodes of a run at one moment: is every replica in sync,
// who leads, what is missing until the cluster is well.
//
// Reads only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "checking/group_history.h"
#include "checking/record_name.h"
#include "metadata/metadata_image.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

// The id of a partition in `image`. The topic's id is zero, which names no topic, if `image` is
// null or lacks the topic.
TopicPartition IdIn(const MetadataImage* image, const PartitionName& name);

class ClusterView {
 public:
  ClusterView(const std::vector<std::unique_ptr<SimNode>>& nodes,
              const std::vector<PartitionName>& partitions)
      : nodes_(nodes), partitions_(partitions) {}

  // Those that are watched.
  const std::vector<PartitionName>& partitions() const { return partitions_; }
  // Of all nodes that are up; nullptr if none is.
  ImagePtr NewestImage() const;
  // nullptr if there is no such node.
  SimNode* NodeOf(NodeId id) const;
  // Every node is up, known as this very process and active, and every ISR is full.
  bool AllInSync() const;
  // The leader of a random partition; nullptr if it has none.
  SimNode* LeaderOfSome(Random& random) const;
  // Whether `broker` coordinates `group`, by its own state and by the newest image.
  CoordinatorTenure TenureOf(const std::string& group, NodeId broker) const;
  // The partition of __consumer_offsets that has `group`; nullopt while that topic is unknown.
  std::optional<PartitionName> OffsetsPartitionOf(const std::string& group) const;
  // Leaders, full ISRs, no moves, all nodes at the same state, all replicas at their leader's end.
  // Says what is missing, or "" if it is well.
  std::string WhatIsMissing() const;

 private:
  std::string MissingOf(const PartitionName& name, const TopicPartition& tp,
                        const PartitionState& state) const;

  const std::vector<std::unique_ptr<SimNode>>& nodes_;
  const std::vector<PartitionName>& partitions_;
};

}  // namespace quorate::sim
