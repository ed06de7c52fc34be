#include "cli/metadata/decision_printer.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "base/status_macros.h"
#include "cli/metadata/decision_text.h"
#include "cli/metadata/read_remarks.h"
#include "cli/terminal/output.h"
#include "cli/terminal/output_pager.h"
#include "cli/terminal/table.h"
#include "history/decision_log.h"

namespace quorate {
namespace {

// Each read scans the log, so the reads grow: the first screen comes soon, and a long log takes
// few scans. The limit on records bounds the memory.
constexpr int64_t kFirstReadRecords = 2000;
constexpr int64_t kMaxReadRecords = 128'000;
constexpr int64_t kLinesBeforeFollowing = 10;
// --follow notices if a new leader replaces records within this distance of the log's end.
constexpr int64_t kWatchedOffsets = 10'000;

DecisionQuery QueryOfRequest(const LogRequest& request, const RequestedOffsets& offsets) {
  return {.selection = {.wanted = request.wanted(),
                        .from = offsets.from,
                        .before = offsets.until,
                        .with_bookkeeping = request.all},
          .folds_runs = !request.all};
}

// Gives `take` the newest `count` lines (< 0: all), some at a time, until it returns false. Returns
// whether it got all the lines that the query selects.
absl::StatusOr<bool> ReadNewestLines(
    MetadataPast* past, const DecisionQuery& query, int64_t count,
    absl::FunctionRef<bool(const std::vector<DecisionLine>& lines)> take) {
  DecisionLog log(past, query);
  int64_t left = count < 0 ? INT64_MAX : count;
  for (int64_t records = kFirstReadRecords; left > 0 && log.has_older();
       records = std::min(4 * records, kMaxReadRecords)) {
    Q_ASSIGN_OR_RETURN(std::vector<DecisionLine> lines,
                       log.ReadOlder(static_cast<size_t>(records), records));
    left -= std::ssize(lines);
    if (left < 0) lines.erase(lines.end() + left, lines.end());
    if (!take(lines)) return false;
  }
  return left >= 0 && !log.has_older();
}

// ERRORS: as CheckFilterNames.
absl::Status CheckNamesInWholeLog(const LogRequest& request, MetadataPast* past) {
  if (!request.filtered()) return absl::OkStatus();
  RecordNames names;
  const auto learn = [&names](std::string_view record) { names.Learn(record); };
  const LogIndex oldest = past->known_since().index;
  Q_RETURN_IF_ERROR(past->RecordsBefore(
      oldest, [] {}, learn));
  Q_RETURN_IF_ERROR(
      past->log().Read(oldest, [&](const MetadataBatchView& batch) -> absl::StatusOr<bool> {
        if (batch.control()) return true;
        Q_RETURN_IF_ERROR(batch.ForEachRecord([&learn](LogIndex, std::string_view record) {
          learn(record);
          return absl::OkStatus();
        }));
        return true;
      }));
  return CheckFilterNames(request, names, past);
}

absl::Status PrintNewestFirst(const LogRequest& request, const RequestedOffsets& offsets,
                              MetadataPast* past) {
  OutputPager pager(request.pages());
  bool has_printed = false;
  const auto print = [&](const std::vector<DecisionLine>& lines) {
    const size_t width = TerminalWidth();
    for (const DecisionLine& line : lines) {
      if (!std::exchange(has_printed, true)) pager.PrintLine(DecisionHeading());
      pager.PrintLine(DecisionText(line, width));
    }
    return pager.Flush();
  };
  const absl::StatusOr<bool> is_complete =
      ReadNewestLines(past, QueryOfRequest(request, offsets), request.count, print);
  Q_RETURN_IF_ERROR(pager.Close());
  if (!is_complete.value_or(false)) return is_complete.status();
  if (offsets.from < past->known_since().index) SayOnStderr("note: " + past->KnownSinceText());
  if (has_printed) return absl::OkStatus();
  Q_RETURN_IF_ERROR(CheckNamesInWholeLog(request, past));
  SayOnStderr("note: no decision matches");
  return absl::OkStatus();
}

class DecisionFollower {
 public:
  DecisionFollower(const LogRequest& request, LogIndex from) : request_(request), from_(from) {}

  // Prints the last `count` (< 0: all) of the decisions that are new since the previous call.
  absl::Status PrintNew(MetadataPast* past, int64_t count) {
    Q_ASSIGN_OR_RETURN(const RequestedOffsets added, Advance(past));
    std::vector<DecisionLine> lines;
    const auto keep = [&lines](const std::vector<DecisionLine>& older) {
      lines.insert(lines.end(), older.begin(), older.end());
      return true;
    };
    Q_RETURN_IF_ERROR(ReadNewestLines(past, QueryOfRequest(request_, added), count, keep).status());
    for (auto line = lines.rbegin(); line != lines.rend(); ++line)
      PrintLine(DecisionText(*line, TerminalWidth()));
    return absl::OkStatus();
  }

 private:
  // Returns the offsets that were appended or replaced since the previous call.
  absl::StatusOr<RequestedOffsets> Advance(MetadataPast* past) {
    LogIndex first_new = end_;
    const LogIndex watched = terms_.empty() ? from_ : terms_.begin()->first;
    Q_RETURN_IF_ERROR(past->log().Read(watched, [&](const MetadataBatchView& batch) {
      const auto seen = terms_.find(batch.first());
      if (seen != terms_.end() && seen->second == batch.term()) return absl::StatusOr<bool>(true);
      if (seen != terms_.end()) {
        NoteReplacedRecords(batch.first());
        first_new = batch.first();
        terms_.erase(seen, terms_.end());
      }
      terms_[batch.first()] = batch.term();
      end_ = batch.end();
      while (batch.first() - terms_.begin()->first > kWatchedOffsets) terms_.erase(terms_.begin());
      return absl::StatusOr<bool>(true);
    }));
    return RequestedOffsets{std::max(from_, first_new), end_};
  }

  const LogRequest& request_;
  const LogIndex from_;
  LogIndex end_{0};                 // of the last batch that was seen
  std::map<LogIndex, Term> terms_;  // of the latest batches, by their first offset
};

absl::Status FollowDecisions(const LogRequest& request, const MetadataSource& source, LogIndex from,
                             MetadataPast* past) {
  const bool has_limit = request.count >= 0 || request.from > 0 || !request.since.empty();
  Q_ASSIGN_OR_RETURN(const auto tail, past->log().Tail());
  DecisionFollower follower(request, from);
  PrintLine(DecisionHeading());
  Q_RETURN_IF_ERROR(follower.PrintNew(past, has_limit ? request.count : kLinesBeforeFollowing));
  return FollowLog(request, source, tail, [&follower](MetadataPast* now) -> absl::StatusOr<bool> {
    Q_RETURN_IF_ERROR(follower.PrintNew(now, /*count=*/-1));
    return true;
  });
}

}  // namespace

absl::Status PrintDecisions(const LogRequest& request, const MetadataSource& source,
                            MetadataPast* past) {
  Q_ASSIGN_OR_RETURN(const RequestedOffsets offsets, FindRequestedOffsets(request, source, past));
  const absl::Status printed = request.follows()
                                   ? FollowDecisions(request, source, offsets.from, past)
                                   : PrintNewestFirst(request, offsets, past);
  return FinishReading(source, *past, printed, offsets.from, offsets.until);
}

}  // namespace quorate
