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

// Selects the decisions that have wanted records and lie in [from, before).
struct TimelineQuery {
  WantedRecords wanted = {};
  LogIndex from{0};                     // A batch that holds it is selected.
  std::optional<LogIndex> before = {};  // A batch that holds it is not. nullopt: the log's end.
  bool with_bookkeeping = false;        // Clock ticks need their type in `wanted` all the same.

  // A query for a type of record gets all records of that type.
  bool hides_bookkeeping() const { return !with_bookkeeping && wanted.type.empty(); }
};

// The last `count` selected decisions. Control records are left out, and so are the batches that
// are hidden bookkeeping by the type of their one record. Returns fewer, but one at least, if they
// have more than `most_records`: each has to be replayed.
// BLOCKS: reads the log. ERRORS: kAborted if the log is truncated meanwhile; as MetadataPast::From.
absl::StatusOr<Timeline> LatestDecisions(MetadataPast* past, const TimelineQuery& query,
                                         size_t count, int64_t most_records = INT64_MAX);

}  // namespace quorate
