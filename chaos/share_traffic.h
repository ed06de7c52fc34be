// chaos/share_traffic.h
//
// Which records a share consumer acquires and acknowledges (KIP-932).
//
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "chaos/evidence.h"
#include "chaos/message_parts.h"
#include "proto/kafka/header.h"
#include "storage/records/record_iterator.h"

namespace quorate::chaos {

// A ShareFetch or a ShareAcknowledge. Both can carry acknowledgements.
struct ShareTraffic {
  std::string group;
  // For each partition that the request names, the first and last offsets of the ranges that it
  // accepts or rejects. A record that is released or renewed is not finished, and is left out.
  std::map<PartitionKey, std::vector<std::pair<int64_t, int64_t>>> finished;
};

// Returns nullopt for any other request, a malformed one, and one without a group.
std::optional<ShareTraffic> ShareTrafficIn(const kafka::RequestHeader& header,
                                           const SharedBytes& body, const TopicNames& names);

// Calls `take` for each record that a ShareFetch response locks for the consumer; its batches may
// hold others too. `frame` begins with the header. Returns the partitions without an error.
std::vector<PartitionKey> ForEachAcquired(
    const SharedBytes& frame, int16_t version, const TopicNames& names,
    const std::function<void(const PartitionKey&, const Record&)>& take);

}  // namespace quorate::chaos
