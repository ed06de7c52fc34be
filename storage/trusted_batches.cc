#include "storage/trusted_batches.h"

#include <ranges>
#include <utility>

#include "base/check.h"

namespace quorate {

void TrustedBatches::Note(const BatchRun& run, MonoTime now) {
  QCHECK_LE(run.begin.position, run.end.position);
  if (run.begin.position == run.end.position) return;
  for (Entry& entry : std::views::reverse(entries_)) {
    if (entry.until + kMergeWindow <= now + kTrust) break;
    if (entry.run.end.position != run.begin.position) continue;
    entry.run.end = run.end;  // It keeps its earlier expiry.
    return;
  }
  std::erase_if(entries_, [now](const Entry& entry) { return entry.until <= now; });
  if (entries_.size() == kMaxEntries) entries_.erase(entries_.begin());
  entries_.push_back({run, now + kTrust});
}

std::optional<BatchRun> TrustedBatches::RunAt(Offset offset, MonoTime now) const {
  std::optional<BatchRun> found;
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (const Entry& entry : entries_) {
      if (offset >= entry.run.end.offset || offset < entry.run.begin.offset || entry.until <= now)
        continue;
      found = BatchRun{found ? found->begin : entry.run.begin, entry.run.end};
      offset = entry.run.end.offset;
      has_grown = true;
    }
  }
  return found;
}

bool TrustedBatches::DateWritten(const BatchBoundary& end, MonoTime now) {
  const std::optional<BatchBoundary> begin = std::exchange(undated_, std::nullopt);
  if (begin) Note({*begin, end}, now);
  return begin.value_or(end).position == 0;
}

}  // namespace quorate
