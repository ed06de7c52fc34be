// history/timeline.h
//
// The latest decisions of the controllers, each with what it changed in words, who asked and why.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "base/ids.h"
#include "history/metadata_past.h"
#include "history/past_answers.h"
#include "history/record_filter.h"

namespace quorate {

struct Timeline {
  std::vector<PastDecision> decisions;  // newest first
  bool more = false;                    // there are older ones
};

// The last `count` decisions with wanted records, of those that lie before `before` whole; nullopt:
// of all. What the quorum notes for itself is left out. Fewer, but one at least, if they have more
// than `most_records`: each has to be replayed.
// BLOCKS: reads the log. ERRORS: as MetadataPast::From.
absl::StatusOr<Timeline> LatestDecisions(MetadataPast* past, const WantedRecords& wanted,
                                         std::optional<LogIndex> before, size_t count,
                                         int64_t most_records = INT64_MAX);

}  // namespace quorate
