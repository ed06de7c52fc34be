// metadata/diverged_brokers.h
//
// Brokers that missed an unclean election during an upgrade. They have to start with a version that
// quarantines records (kQuarantineLevel).
//
// Pure.
#pragma once

#include <map>
#include <string>

#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

// For each of them one such partition, as "orders/3"; it may be of a deleted topic. Empty once the
// upgrade is finished.
std::map<NodeId, std::string> DivergedBrokers(const MetadataImage& image);

}  // namespace quorate
