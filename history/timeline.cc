#include "history/timeline.h"

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "base/status_macros.h"
#include "history/bookkeeping.h"
#include "history/record_focus.h"

namespace quorate {
namespace {

struct Match {
  LogIndex first;                 // of its batch
  std::vector<LogIndex> records;  // empty: all
  int64_t size = 0;               // how many those are
};

// True if the batch is one record that `query` hides. Such batches can be most of a log, and are
// found without a replay.
absl::StatusOr<bool> IsHiddenBatch(const MetadataBatchView& view, const TimelineQuery& query) {
  bool is_hidden = false;
  if (view.end() - view.first() > 1 || !query.wanted.type.empty()) return is_hidden;
  Q_RETURN_IF_ERROR(view.ForEachRecord([&](LogIndex, std::string_view record) {
    is_hidden = query.with_bookkeeping ? IsClockTick(record) : IsBookkeepingRecord(record);
    return absl::OkStatus();
  }));
  return is_hidden;
}

// The last `count` + 1 batches with wanted records.
absl::StatusOr<std::deque<Match>> FindMatches(MetadataPast* past, const TimelineQuery& query,
                                              size_t count) {
  const WantedRecords& wanted = query.wanted;
  RecordFilter filter(wanted);
  const LogIndex from = std::max(query.from, past->known_since().index);
  if (!wanted.all()) {
    Q_RETURN_IF_ERROR(past->RecordsBefore(
        from, [&filter] { filter.Reset(); },
        [&filter](std::string_view record) { filter.Learn(record); }));
  }
  std::deque<Match> matches;
  const auto note = [&](Match match) {
    matches.push_back(std::move(match));
    if (matches.size() > count + 1) matches.pop_front();
  };
  Q_RETURN_IF_ERROR(
      past->log().Read(from, [&](const MetadataBatchView& view) -> absl::StatusOr<bool> {
        if (query.before && view.end() > *query.before) return false;
        if (view.control()) return true;
        Q_ASSIGN_OR_RETURN(const bool is_hidden, IsHiddenBatch(view, query));
        if (is_hidden) return true;
        if (wanted.all()) {
          note({view.first(), {}, view.end() - view.first()});
          return true;
        }
        std::shared_ptr<const MetadataBatch> batch;
        if (filter.MayTake(view)) {
          Q_ASSIGN_OR_RETURN(batch, view.Decode());
        }
        std::vector<LogIndex> records;
        Q_RETURN_IF_ERROR(view.ForEachRecord([&](LogIndex index, std::string_view record) {
          if (batch == nullptr) {
            filter.Learn(record);
          } else if (filter.Takes(*batch, record)) {
            records.push_back(index);
          }
          return absl::OkStatus();
        }));
        const int64_t size = std::ssize(records);
        if (size > 0) note({view.first(), std::move(records), size});
        return true;
      }));
  return matches;
}

}  // namespace

absl::StatusOr<Timeline> LatestDecisions(MetadataPast* past, const TimelineQuery& query,
                                         size_t count, int64_t most_records) {
  Q_ASSIGN_OR_RETURN(std::deque<Match> matches, FindMatches(past, query, count));
  Timeline timeline;
  int64_t records = 0;
  for (const Match& match : matches) records += match.size;
  while (matches.size() > count || (matches.size() > 1 && records > most_records)) {
    records -= matches.front().size;
    matches.pop_front();
    timeline.more = true;
  }
  if (matches.empty()) return timeline;
  // Only what these speak of has to be followed through the log to tell what it was before.
  RecordFocus focus;
  std::map<LogIndex, PastDecision> found;
  const LogIndex last = matches.back().first;
  const LogIndex first = matches.front().first;
  Q_RETURN_IF_ERROR(
      past->log().Read(first, [&](const MetadataBatchView& view) -> absl::StatusOr<bool> {
        if (matches.empty() || view.first() > last) return false;
        if (view.first() != matches.front().first) return true;
        const Match match = std::move(matches.front());
        matches.pop_front();
        PastDecision& decision = found[match.first];
        Q_ASSIGN_OR_RETURN(decision.batch, view.Decode());
        const std::vector<LogIndex>& wanted_ones = match.records;
        Q_RETURN_IF_ERROR(view.ForEachRecord([&](LogIndex index, std::string_view record) {
          const bool is_one = wanted_ones.empty() ||
                              std::binary_search(wanted_ones.begin(), wanted_ones.end(), index);
          if (!is_one) return absl::OkStatus();
          decision.records.push_back(index);
          focus.Add(record);
          return absl::OkStatus();
        }));
        return true;
      }));
  if (found.empty()) return absl::AbortedError("a new leader has just replaced the end of the log");
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(first, std::move(focus)));
  const LogIndex end = found.rbegin()->second.batch->end();
  const auto take = [&found](const PastChange& change) {
    const auto decision = found.find(change.batch.first());
    if (decision != found.end()) {
      decision->second.changes = ChangesIn(change.before, change.after, change.delta, StatePath());
    }
    return absl::OkStatus();
  };
  Q_RETURN_IF_ERROR(walk.GoTo(end, take));
  for (auto& [index, decision] : found) timeline.decisions.push_back(std::move(decision));
  std::reverse(timeline.decisions.begin(), timeline.decisions.end());
  return timeline;
}

}  // namespace quorate
