// broker/handlers/records/fetch_rights.h
//
// Which partitions a fetch may read. A fetch session names only what changed, and rights change
// too: so all partitions that a fetch reads are judged, and those of a fetch that waited are judged
// once more before their records leave.
//
//   partitions to read --TakeForbidden--> ReplicaApi::Fetch --HideForbidden--> answer
//
// Pure, but that `access` remembers that it was asked.
#pragma once

#include <vector>

#include "broker/auth/authorizer.h"
#include "broker/replica/replica_requests.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Takes those out of `partitions` that may not be read. Returns what is answered for them: errors.
std::vector<FetchPartitionResult> TakeForbidden(const MetadataImage& image, Access& access,
                                                std::vector<FetchPartition>* partitions);

// Puts errors in place of what may not be read any more.
void HideForbidden(const MetadataImage& image, Access& access,
                   std::vector<FetchPartitionResult>* results);

}  // namespace quorate
