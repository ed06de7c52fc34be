// metadata/owed_markers.h
//
// The markers of transactions that ended while a topic was deleted: entries of a flat kind
// (kinds.h), at most one for each partition and producer. An entry lasts until the leader of the
// restored partition has written its marker, or until the topic cannot come back.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/uuid.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

// The entry's name; empty if the record has no topic id.
std::string KeyOfMarker(const pb::OwedMarkerRecord& marker);

bool IsMarkerOwed(const MetadataImage& image, const TopicPartition& partition, ProducerId producer);

// The topics to which markers are owed. Costs O(log entries) for each of them.
std::vector<Uuid> TopicsWithOwedMarkers(const MetadataImage& image);
std::vector<pb::OwedMarkerRecord> MarkersOwedTo(const MetadataImage& image, const Uuid& topic);
size_t CountMarkersOwedTo(const MetadataImage& image, const Uuid& topic);

}  // namespace quorate
