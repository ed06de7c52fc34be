#include "storage/time_lookup.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/records/record_frames.h"
#include "storage/scrub.h"

namespace quorate {
namespace {

// What a lookup by time may decompress of one batch.
constexpr int64_t kLookupBytes = 256 << 20;

}  // namespace

TimeLookup::TimeLookup(const LogState& log, std::optional<WallMillis> timestamp, Offset upper)
    : timestamp_(timestamp),
      start_(log.bounds.start),
      end_(std::min(upper, log.bounds.end)),
      gaps_to_(log.marks.get().gaps_to),
      late_(log.times.late()),
      log_(log.identity),
      rewrites_(log.bounds.truncations + log.swaps) {
  for (const auto& [base, segment] : log.segments) {
    if (segment->empty() || segment->end() <= start_) continue;
    const std::optional<WallMillis> newest = segment->KnownMaxTimestamp();
    const bool is_older = timestamp && newest && *newest < *timestamp && late_.stretches().empty();
    if (!is_older) segments_.Add(segment->Snapshot());
  }
}

absl::StatusOr<std::optional<TimestampedOffset>> TimeLookup::Run() const {
  if (empty()) return std::nullopt;
  return timestamp_ ? OffsetForTimestamp(*timestamp_, end_) : MaxTimestamp();
}

bool TimeLookup::Complete(const LogState& log) const {
  if (log_.lock() != log.identity || rewrites_ != log.bounds.truncations + log.swaps) return false;
  for (const auto& [base, snapshot] : segments_) {
    if (const Segment* const segment = log.segments.Find(base))
      segment->LearnMaxTimestamp(*snapshot);
  }
  return log.bounds.start == start_;
}

absl::StatusOr<std::optional<TimestampedOffset>> TimeLookup::FirstSince(const Segment& segment,
                                                                        int64_t position,
                                                                        WallMillis timestamp,
                                                                        Offset upper,
                                                                        bool by_header) const {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment.OpenFile());
  BatchReader reader(file, position, segment.size(), kScanChunk);
  while (true) {
    Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(/*whole=*/true));
    if (found == BatchReader::Found::kEnd) return std::nullopt;
    if (found == BatchReader::Found::kBad) {
      return absl::DataLossError(absl::StrFormat("%s: no batch at byte %d: %s", file->path(),
                                                 reader.position(), reader.bad()));
    }
    const RecordBatchView& batch = reader.batch();
    if (batch.base_offset() >= upper) return std::nullopt;
    if (batch.last_offset() < start_) continue;
    // A corrupt timestamp would hide the batch.
    if (!batch.VerifyCrc()) {
      suspect_ = std::max(batch.base_offset(), start_);
      return CorruptionAt(*file, reader.position(), batch.base_offset(), "wrong CRC");
    }
    if (by_header && batch.max_timestamp() < timestamp) continue;
    const bool stamped = batch.timestamp_type() == TimestampType::kLogAppendTime;
    RecordFrames records(batch, kLookupBytes);
    while (records.Next()) {
      const Offset offset = batch.base_offset() + records.offset_delta();
      const WallMillis time = stamped ? batch.max_timestamp() : records.timestamp();
      if (offset >= upper) return std::nullopt;
      if (time >= timestamp && offset >= start_) {
        return TimestampedOffset{offset, time, batch.leader_epoch()};
      }
    }
    // Of a batch that nobody can read its readers hear enough.
    if (absl::IsResourceExhausted(records.status())) return records.status();
  }
}

absl::StatusOr<std::optional<TimestampedOffset>> TimeLookup::OffsetForTimestamp(
    WallMillis timestamp, Offset upper) const {
  upper = std::min(upper, end_);
  std::optional<TimestampedOffset> first;
  for (const auto& [base, segment] : segments_) {
    if (segment->empty() || segment->end() <= start_) continue;
    if (base >= upper) break;
    Q_ASSIGN_OR_RETURN(const WallMillis largest, segment->NewestTime());
    segments_.KeepFewOpen(segment.get());
    if (largest < timestamp) continue;
    Q_ASSIGN_OR_RETURN(const int64_t start, segment->ScanStartForTimestamp(timestamp));
    Q_ASSIGN_OR_RETURN(first, FirstSince(*segment, start, timestamp, upper, /*by_header=*/true));
    if (first.has_value()) break;
  }
  if (first.has_value()) upper = first->offset;
  // Old batches that are newer than their headers say may come before.
  for (const LateStretch& stretch : late_.stretches()) {
    if (stretch.begin >= upper) break;
    if (stretch.newest < timestamp) continue;
    const Offset begin = std::max(stretch.begin, start_);
    const auto segment = std::prev(segments_.all().upper_bound(begin));
    Q_ASSIGN_OR_RETURN(const BatchFacts batch, segment->second->BatchHolding(begin, gaps_to_));
    segments_.KeepFewOpen(segment->second.get());
    Q_ASSIGN_OR_RETURN(const std::optional<TimestampedOffset> late,
                       FirstSince(*segment->second, batch.position, timestamp,
                                  std::min(upper, stretch.end), /*by_header=*/false));
    if (late.has_value()) return late;
  }
  return first;
}

absl::StatusOr<std::optional<TimestampedOffset>> TimeLookup::MaxTimestamp() const {
  WallMillis largest = late_.NewestIn(Offset(0), end_);
  for (const auto& [base, segment] : segments_) {
    if (segment->empty() || segment->end() <= start_) continue;
    Q_ASSIGN_OR_RETURN(const WallMillis newest, segment->NewestTime());
    segments_.KeepFewOpen(segment.get());
    largest = std::max(largest, newest);
  }
  if (largest < 0) return std::nullopt;
  return OffsetForTimestamp(largest, end_);
}

}  // namespace quorate
