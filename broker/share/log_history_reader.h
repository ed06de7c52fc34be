// broker/share/log_history_reader.h
//
// Asks a partition's leader for the history of its log (log_history.h). A reset stores it with the
// new start offset, because no leader may read that state before the next unclean election.
//
// Thread-compatible: used on the data loop.
#pragma once

#include <optional>

#include "absl/functional/any_invocable.h"
#include "broker/share/log_history.h"
#include "metadata/metadata_image.h"

namespace quorate {

class BrokerLinks;

// nullopt: the leader did not respond, or is in another epoch.
using LogHistoryDone = absl::AnyInvocable<void(std::optional<LogHistory>)>;

// `links` must carry no calls that wait for this one. REQUIRES: the partition has a leader.
void ReadLogHistory(BrokerLinks* links, NodeId self, const TopicImage& topic,
                    PartitionIndex partition, LogHistoryDone done);

}  // namespace quorate
