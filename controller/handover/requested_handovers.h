// controller/handover/requested_handovers.h
//
// The partitions that an operator's request takes from a live leader at once. The request waits for
// their handovers (handovers.h), because its response reports the result.
//
// Pure.
#pragma once

#include <vector>

#include "base/ids.h"
#include "controller/partition_lookup.h"
#include "metadata/metadata_image.h"

namespace quorate {

namespace pb {
class ChangeBrokerRequest;
class ElectLeadersRequest;
class MovePartitionsRequest;
}  // namespace pb

// ENSURES: each partition exists, and has a leader.
std::vector<TopicPartition> RequestedHandovers(const pb::ElectLeadersRequest& request,
                                               const MetadataImage& image,
                                               const PartitionLookup& lookup);
std::vector<TopicPartition> RequestedHandovers(const pb::MovePartitionsRequest& request,
                                               const MetadataImage& image,
                                               const PartitionLookup& lookup);
std::vector<TopicPartition> RequestedHandovers(const pb::ChangeBrokerRequest& request,
                                               const MetadataImage& image,
                                               const PartitionLookup& lookup);

}  // namespace quorate
