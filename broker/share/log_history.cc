#include "broker/share/log_history.h"

#include <algorithm>

#include "base/check.h"

namespace quorate {

LogHistory HistoryOf(LeaderEpoch current, SpanLookup log) {
  LogHistory history = {{current}};
  while (history.size() < kMaxHistorySpans && history.back().epoch > LeaderEpoch(0)) {
    const EpochSpan before = log(LeaderEpoch(history.back().epoch.value() - 1));
    QCHECK_LT(before.epoch, history.back().epoch);
    // All epochs below the log start offset end there.
    if (before.end >= history.back().end) break;
    history.push_back(before);
  }
  return history;
}

int64_t CommonEnd(const LogHistory& history, SpanLookup log) {
  QCHECK(!history.empty());
  int64_t end = INT64_MAX;
  for (const EpochSpan& span : history) {
    const EpochSpan own = log(span.epoch);
    end = std::min({end, span.end, own.end});
    if (own.epoch == span.epoch) break;
  }
  return end;
}

}  // namespace quorate
