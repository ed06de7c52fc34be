// metadata/config/topic_defaults.h
//
// The topic defaults of the brokers as metadata records, so that they can move to another cluster.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "metadata/metadata_image.h"

namespace quorate {

// A serialised cluster-wide ConfigRecord for each default that the brokers take from their own
// dynamic configs or from `file`, a server.properties. Where brokers differ, the longest retention
// counts, and for other keys the value without their dynamic configs.
std::vector<std::string> TopicDefaultRecords(const MetadataImage& image, const ConfigMap& file);

}  // namespace quorate
