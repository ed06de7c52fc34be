#include "storage/log/log_scrubber.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/damage.h"

namespace quorate {
namespace {

// Files that one job has open.
constexpr size_t kMostParts = 32;

// The file of a segment; one that was closed stays so.
absl::StatusOr<std::shared_ptr<File>> FileOf(const Segment& segment) {
  const bool was_open = segment.idle_open();
  absl::StatusOr<std::shared_ptr<File>> file = segment.OpenFile();
  if (!was_open) segment.CloseIdle();
  return file;
}

// Where a segment ends, in its file and in the log.
struct SegmentEnd {
  int64_t size = 0;
  Offset next;
};

// A batch with first offset `next` begins at `position` of the segment, or the segment ends there
// as it should.
absl::StatusOr<bool> GoesOnAt(const SegmentEnd& end, const File& file, int64_t position,
                              Offset next) {
  if (position == end.size) return next == end.next;
  std::array<char, kBatchHeaderBytes> bytes;
  Q_ASSIGN_OR_RETURN(const size_t got, file.ReadAt(position, bytes.data(), bytes.size()));
  const auto header = RecordBatchView::ParseHeader({bytes.data(), got});
  return header.ok() && header->base_offset() == next &&
         header->size_bytes() <= end.size - position;
}

// Writes as many of `batches` at `place` as reach the next intact batch. BLOCKS.
absl::Status Overwrite(File& file, const SegmentEnd& segment, const LeaderEpochCache& epochs,
                       const ScrubPlace& place, std::string_view batches) {
  Offset next = place.next;
  size_t length = 0;
  while (length + kBatchHeaderBytes <= batches.size()) {
    const auto batch = RecordBatchView::Parse(batches.substr(length));
    if (!batch.ok()) break;  // a part of one
    Q_RETURN_IF_ERROR(CheckStoredBatch(*batch, next, epochs.EpochAt(next)));
    length += static_cast<size_t>(batch->size_bytes());
    next = batch->next_offset();
    const int64_t end = place.position + static_cast<int64_t>(length);
    if (end > segment.size) break;
    const absl::StatusOr<bool> fits = GoesOnAt(segment, file, end, next);
    if (!fits.ok() || !*fits) continue;  // the next one is damaged as well
    const std::string_view piece = batches.substr(0, length);
    FAILPOINT("storage.before_mend");
    return file.WriteAt(place.position, std::span(&piece, 1));
  }
  return absl::FailedPreconditionError(
      absl::StrFormat("%s: %d bytes offered do not fill the corrupt place at offset %d",
                      ParentOf(file.path()), batches.size(), place.next.value()));
}

// Whether `stored` is `batch` with some corruption: it has the same CRC, or the same bytes under
// it.
bool IsCorruptCopy(std::string_view stored, const RecordBatchView& batch) {
  const std::string_view bytes = batch.bytes();
  return stored.size() == bytes.size() && stored != bytes &&
         (stored.substr(kBatchCrcCoversFrom) == bytes.substr(kBatchCrcCoversFrom) ||
          stored.substr(0, kBatchCrcCoversFrom) == bytes.substr(0, kBatchCrcCoversFrom));
}

// As Overwrite, in a compacted part. Another replica may have kept other records there, so only a
// batch that is provably the same one replaces the corrupt batch. BLOCKS.
absl::Status OverwriteCompacted(File& file, const SegmentEnd& segment,
                                const LeaderEpochCache& epochs, const ScrubPlace& place,
                                std::string_view batches) {
  std::string stored(std::min(batches.size(), static_cast<size_t>(segment.size - place.position)),
                     '\0');
  Q_ASSIGN_OR_RETURN(const size_t got, file.ReadAt(place.position, stored.data(), stored.size()));
  stored.resize(got);
  for (auto batch = RecordBatchView::Parse(batches); batch.ok();
       batch = RecordBatchView::Parse(batches)) {
    const std::string_view piece = batch->bytes();
    const Offset base = batch->base_offset();
    batches.remove_prefix(piece.size());
    if (base < place.next ||
        !IsCorruptCopy(std::string_view(stored).substr(0, piece.size()), *batch))
      continue;
    Q_RETURN_IF_ERROR(CheckStoredBatch(*batch, base, epochs.EpochAt(base)));
    return file.WriteAt(place.position, std::span(&piece, 1));
  }
  return absl::FailedPreconditionError(
      absl::StrFormat("%s: compacted at offset %d, and the other replica has other batches",
                      ParentOf(file.path()), place.next.value()));
}

}  // namespace

bool LogScrubber::Holds(const LogState& log, const ScrubPlace& place) {
  return place.log.lock() == log.identity && place.rewrites == log.bounds.truncations + log.swaps &&
         log.segments.all().contains(place.segment);
}

absl::StatusOr<std::optional<ScrubJob>> LogScrubber::Prepare(const LogState& log,
                                                             const ScrubPlace& from, Offset upper,
                                                             int64_t bytes) {
  ScrubJob job;
  job.upper_ = upper;
  job.place_ = from;
  auto it = log.segments.all().lower_bound(from.segment);
  const bool held = Holds(log, from);
  if (held && from.position >= it->second->size()) ++it;
  if (it == log.segments.end()) return std::nullopt;
  if (!held || it->first != from.segment) {
    job.place_ = {it->first, 0, it->first, log.identity, log.bounds.truncations + log.swaps};
    if (it->first < log.bounds.start) {  // nobody needs, or has, what lies before
      const bool was_open = it->second->idle_open();
      const auto first = it->second->BatchHolding(log.bounds.start, log.marks.get().gaps_to);
      if (first.ok()) {
        job.place_.position = first->position;
        job.place_.next = first->base_offset;
      }
      if (!was_open) it->second->CloseIdle();
    }
  }
  if (job.place_.next >= job.upper_) return std::nullopt;
  job.bytes_ = bytes;
  int64_t found = -job.place_.position;
  for (; it != log.segments.end() && it->first < job.upper_; ++it) {
    if (found >= bytes || job.parts_.size() == kMostParts) break;
    absl::StatusOr<std::shared_ptr<File>> file = FileOf(*it->second);
    if (absl::IsResourceExhausted(file.status())) return file.status();
    if (!file.ok()) {
      if (job.parts_.empty()) job.unreadable_ = absl::DataLossError(file.status().message());
      break;
    }
    job.parts_.push_back({it->first, *std::move(file), it->second->size()});
    found += it->second->size();
  }
  job.gaps_to_ = log.marks.get().gaps_to;
  job.epochs_ = log.epochs;
  return job;
}

ScrubPlace LogScrubber::Behind(const LogState& log, const ScrubPlace& place) {
  ScrubPlace behind;
  behind.segment = place.segment + 1;
  if (!Holds(log, place)) return behind;
  const auto next = log.segments.all().at(place.segment)->FindIndexedBehind(place.position);
  if (!next.ok() || !next->has_value()) return behind;
  return {place.segment, (*next)->position, (*next)->base_offset, log.identity,
          log.bounds.truncations + log.swaps};
}

DiskWork<absl::StatusOr<std::shared_ptr<File>>> LogScrubber::Mend(LogState& log, ScrubPlace place,
                                                                  std::string batches) {
  Q_CO_RETURN_IF_ERROR(log.Usable());
  if (!Holds(log, place))
    co_return absl::AbortedError(log.directory + ": the log was cut meanwhile");
  const auto overwrite = place.next < log.marks.get().gaps_to ? OverwriteCompacted : Overwrite;
  Segment& segment = *log.segments.Find(place.segment);
  const absl::StatusOr<std::shared_ptr<File>> file = FileOf(segment);
  Q_CO_RETURN_IF_ERROR(file.status());
  const auto behind = log.segments.all().upper_bound(segment.base());
  const SegmentEnd end{segment.size(),
                       behind == log.segments.end() ? log.bounds.end : behind->first};
  const LeaderEpochCache epochs = log.epochs;
  Q_CO_RETURN_IF_ERROR(
      co_await OnDisk([&] { return overwrite(**file, end, epochs, place, batches); }));
  QCHECK(Holds(log, place));
  const bool flushes = !segment.sealed() || segment.dirty();
  if (flushes) segment.set_dirty(true);
  Q_CO_RETURN_IF_ERROR(segment.ReindexMended());
  if (flushes) co_return std::shared_ptr<File>();
  co_return file;
}

}  // namespace quorate
