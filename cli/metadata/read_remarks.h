// cli/metadata/read_remarks.h
//
// What a command says beside its answer about the log that it has read.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/shared/metadata_source.h"

namespace quorate {

// A line for each type of record in [from, to) that this version cannot apply. A snapshot counts if
// it ends within (from, to].
std::vector<std::string> UnknownRecordsIn(const MetadataSource& source, LogIndex from,
                                          std::optional<LogIndex> to);

// Adds those to CommandGaps, and notes on stderr: metadata transactions that were aborted or are
// still open, and an incomplete last batch. Returns the corruption that `past` met, or else
// `answer`.
absl::Status FinishReading(const MetadataSource& source, const MetadataPast& past,
                           const absl::Status& answer, LogIndex from = LogIndex(0),
                           std::optional<LogIndex> to = std::nullopt);

// Says once that Kafka's log does not name the authors of changes.
void NoteMissingAuthors(const MetadataSource& source);

}  // namespace quorate
