// cli/records/skipped_records.h
//
// librdkafka silently applies auto.offset.reset to an offset that a partition no longer has. These
// functions name such start offsets in the command's gaps. They BLOCK.
#pragma once

#include "cli/records/consume_options.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// For a consumer that was assigned `partitions` at offset `start`.
void ReportDeletedStart(Consumer& consumer, const ConsumeOptions& options,
                        const std::vector<std::pair<std::string, int32_t>>& partitions,
                        int64_t start);

// For the committed offsets of options.group in `topics`. REQUIRES: the consumer has joined the
// group, and has stored no position since.
void ReportInvalidCommits(const ConsumeOptions& options, const ClientProperties& properties,
                          const std::vector<std::string>& topics);

}  // namespace quorate
