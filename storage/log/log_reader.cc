#include "storage/log/log_reader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/damage.h"

namespace quorate {

absl::StatusOr<std::string> LogReadResult::ToBytes() const {
  std::string bytes(static_cast<size_t>(this->bytes), '\0');
  size_t at = 0;
  for (const FileSlice& slice : slices) {
    Q_ASSIGN_OR_RETURN(size_t got,
                       slice.file->ReadAt(slice.offset, bytes.data() + at, slice.length));
    if (got < slice.length) {
      return absl::UnavailableError(
          absl::StrFormat("%s: truncated while it was read", slice.file->path()));
    }
    at += got;
  }
  return bytes;
}

absl::StatusOr<bool> LogReader::ReadSegment(const Segment& segment, Offset from, Offset upper,
                                            int64_t max_bytes, bool at_least_one,
                                            LogReadResult* result) const {
  std::optional<BatchRun> readable = BatchRun{{0, segment.base()}, {segment.size(), segment.end()}};
  if (trusted_at_) readable = segment.trusted().RunAt(std::max(from, segment.base()), *trusted_at_);
  if (!readable) return false;
  Q_ASSIGN_OR_RETURN(const BatchExtent first,
                     segment.ExtentHolding(from, log_.marks.get().gaps_to));
  // The search may have passed corrupt headers before the trusted batches.
  if (first.position < readable->begin.position) {
    return DamageError(absl::StrFormat("%s: the batch at byte %d claims to have offset %d",
                                       segment.PathOf(".log"), first.position, from.value()));
  }
  int64_t end = readable->end.position;
  Offset next = readable->end.offset;
  if (upper < next) {
    Q_ASSIGN_OR_RETURN(const BatchExtent bound,
                       segment.ExtentHolding(upper, log_.marks.get().gaps_to));
    end = bound.position;
    next = std::min(bound.base_offset, upper);
  }
  const bool whole_segment = end == segment.size();
  if (first.position >= end) return false;
  const int64_t limit = first.position + std::max<int64_t>(max_bytes, 0);
  bool cut = false;
  if (end > limit) {
    Q_ASSIGN_OR_RETURN(const std::optional<BatchExtent> across,
                       segment.ExtentAcross(first.position, limit));
    if (across.has_value() && across->position == first.position) {
      if (!at_least_one || result->bytes > 0) return false;
      end = first.position + first.size;
      next = first.last_offset + 1;
    } else if (across.has_value()) {
      end = across->position;
      next = across->base_offset;
    }
    cut = true;
  }
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment.OpenFile());
  const auto length = static_cast<size_t>(end - first.position);
  if (result->slices.empty()) result->first_offset = first.base_offset;
  result->slices.push_back({std::move(file), first.position, length});
  result->bytes += static_cast<int64_t>(length);
  result->next_offset = next;
  return !cut && whole_segment;
}

absl::StatusOr<LogReadResult> LogReader::Read(Offset from, Offset upper, int64_t max_bytes,
                                              bool at_least_one) const {
  if (from < log_.bounds.start || from > log_.bounds.end) {
    return absl::OutOfRangeError(absl::StrFormat("%s: offset %d outside [%d, %d]", log_.directory,
                                                 from.value(), log_.bounds.start.value(),
                                                 log_.bounds.end.value()));
  }
  if (BUGGIFY("storage.read_one_byte", 0.02)) max_bytes = std::min<int64_t>(max_bytes, 1);
  LogReadResult result;
  result.first_offset = from;
  result.next_offset = from;
  upper = std::min(upper, log_.bounds.end);
  if (from >= upper || log_.segments.empty()) return result;
  auto it = log_.segments.Holding(from);
  bool more = true;
  for (; more && it != log_.segments.end() && it->first < upper; ++it) {
    if (result.bytes >= max_bytes && result.bytes > 0) break;
    Q_ASSIGN_OR_RETURN(more, ReadSegment(*it->second, result.next_offset, upper,
                                         max_bytes - result.bytes, at_least_one, &result));
    log_.segments.KeepFewOpen(it->second.get());
  }
  return result;
}

absl::StatusOr<std::vector<AbortedTransaction>> LogReader::AbortedTransactions(Offset from,
                                                                               Offset upper) const {
  std::vector<AbortedTransaction> found;
  if (log_.segments.empty()) return found;
  auto it = log_.segments.Holding(from);
  for (; it != log_.segments.end(); ++it) {
    Q_ASSIGN_OR_RETURN(const std::span<const AbortedTransaction> aborted, it->second->Aborted());
    const auto first =
        std::ranges::lower_bound(aborted, from, {}, &AbortedTransaction::last_offset);
    for (const AbortedTransaction& transaction : std::span(first, aborted.end())) {
      if (transaction.first_offset < upper) found.push_back(transaction);
      // All that began below it were decided by then; later entries begin at or above `upper`.
      if (transaction.last_stable_offset >= upper) return found;
    }
  }
  return found;
}

}  // namespace quorate
