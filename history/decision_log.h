// history/decision_log.h
//
// DecisionLog reads the metadata log as `git log` reads commits: newest first, with one line for
// each decision. `quorate metadata log` and the console's Log tab both show these lines.
//
//   DecisionLog log(past, {.selection = {.wanted = {.topic = "orders"}}});
//   while (log.has_older()) Show(*log.ReadOlder(100, 2000));
//
// A decision is one batch. Bookkeeping (bookkeeping.h) has no line. Two kinds of runs share one:
// consecutive routine ISR changes, and the batches in which the cluster changes partitions for one
// cause, such as the return of each leadership to a broker that has restarted.
//
// Thread-compatible; ReadOlder BLOCKS.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/ids.h"
#include "history/change_phrase.h"
#include "history/metadata_past.h"
#include "history/partition_tally.h"
#include "history/timeline.h"
#include "metadata/cause.h"

namespace quorate {

struct DecisionQuery {
  TimelineQuery selection = {};
  bool folds_runs = true;
};

// If it stands for several decisions, its offset and time are those of the newest.
struct DecisionLine {
  LogIndex offset{0};  // of the first selected record
  LogIndex begin{0};   // The batches are [begin, end).
  LogIndex end{0};
  WallMillis time = 0;
  int64_t decisions = 1;
  Cause cause;
  std::vector<ChangePhrase> what;  // never empty
  std::string why;                 // empty if the log does not say
};

class DecisionLog {
 public:
  // `past` outlives this.
  DecisionLog(MetadataPast* past, DecisionQuery query) : past_(past), query_(std::move(query)) {}

  // Reads the next decisions, within the limits of LatestDecisions, and returns their lines. Each
  // call scans the log once. It holds back a run that older decisions may continue, so the
  // result can be empty although has_older() is true.
  // REQUIRES: has_older(). ERRORS: as LatestDecisions.
  absl::StatusOr<std::vector<DecisionLine>> ReadOlder(size_t max_decisions, int64_t max_records);

  // Appends the line that ReadOlder has held back, if any. Call it to stop before the oldest one.
  void FinishRun(std::vector<DecisionLine>* lines);

  bool has_older() const { return has_older_; }
  // All selected decisions from this offset on have been read. REQUIRES: ReadOlder has succeeded,
  // and has_older().
  LogIndex read_from() const { return *query_.selection.before; }

 private:
  // The decisions that were read last, and that an older one may join.
  struct Run {
    DecisionLine line;
    bool is_routine_isr = false;
    WallMillis oldest_time = 0;
    PartitionTally tally = {};
  };

  void Add(PastDecision decision, std::vector<DecisionLine>* lines);
  bool ContinuesRun(const DecisionLine& older, bool is_routine_isr) const;

  MetadataPast* const past_;
  DecisionQuery query_;  // `selection.before` moves back with each read
  bool has_older_ = true;
  std::optional<Run> run_;
};

}  // namespace quorate
