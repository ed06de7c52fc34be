// Scrubbing and mending (scrub.h).
#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/file_pages.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"
#include "storage/log.h"
#include "storage/scrub.h"
#include "storage/segment.h"

namespace quorate {
namespace {

constexpr int64_t kReadAhead = 256 << 10;
// Files that one job has open.
constexpr size_t kMostParts = 32;

// The file of a segment; one that was closed stays so.
absl::StatusOr<std::shared_ptr<File>> FileOf(const Segment& segment) {
  const bool was_open = segment.idle_open();
  absl::StatusOr<std::shared_ptr<File>> file = segment.OpenFile();
  if (!was_open) segment.CloseIdle();
  return file;
}

}  // namespace

bool Log::Holds(const ScrubPlace& place) const {
  return place.log.lock() == identity_ && place.rewrites == bounds_.truncations + swaps_ &&
         segments_.contains(place.segment);
}

absl::StatusOr<std::optional<ScrubJob>> Log::PrepareScrub(const ScrubPlace& from, Offset upper,
                                                          int64_t bytes) const {
  ScrubJob job;
  job.upper_ = std::min(upper, bounds_.flushed);
  job.place_ = from;
  auto it = segments_.lower_bound(from.segment);
  const bool held = Holds(from);
  if (held && from.position >= it->second->size()) ++it;
  if (it == segments_.end()) return std::nullopt;
  if (!held || it->first != from.segment) {
    job.place_ = {it->first, 0, it->first, identity_, bounds_.truncations + swaps_};
    if (it->first < bounds_.start) {  // nobody needs, or has, what lies before
      const bool was_open = it->second->idle_open();
      const auto first = it->second->BatchHolding(bounds_.start, marks_.get().gaps_to);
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
  for (; it != segments_.end() && it->first < job.upper_; ++it) {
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
  job.gaps_to_ = marks_.get().gaps_to;
  job.epochs_ = *epochs_;
  return job;
}

absl::Status ScrubJob::Read(const Part& part, int64_t stop) {
  size_t read_ahead = static_cast<size_t>(std::min(bytes_, kReadAhead));
  BatchReader reader(part.file, place_.position, part.end, read_ahead);
  while (place_.position < stop && place_.next < upper_) {
    const absl::StatusOr<BatchReader::Found> found = reader.Next(/*whole=*/true);
    if (!found.ok()) {
      if (std::exchange(read_ahead, 0) == 0) return found.status();
      // A batch behind this one may be to blame.
      reader = BatchReader(part.file, place_.position, part.end, read_ahead);
      continue;
    }
    if (*found == BatchReader::Found::kEnd) break;
    absl::Status sound = absl::DataLossError(reader.bad());
    if (*found == BatchReader::Found::kBatch) {
      const Offset base = reader.batch().base_offset();
      if (base > place_.next && base <= gaps_to_) place_.next = base;
      sound = CheckStoredBatch(reader.batch(), place_.next, epochs_.EpochAt(place_.next));
    }
    if (!sound.ok()) {
      return DamageError(absl::StrFormat("%s: damaged at byte %d, where offset %d is next: %s",
                                         part.file->path(), place_.position, place_.next.value(),
                                         std::string(sound.message())));
    }
    place_.position += reader.batch().size_bytes();
    place_.next = reader.batch().next_offset();
    bytes_read_ += reader.batch().size_bytes();
  }
  return absl::OkStatus();
}

absl::Status ScrubJob::Run() {
  Q_RETURN_IF_ERROR(unreadable_);
  for (const Part& part : parts_) {
    if (part.segment != place_.segment) {
      place_ = {part.segment, 0, part.segment, place_.log, place_.rewrites};
    }
    const int64_t begin = place_.position;
    const int64_t stop = std::min(begin + bytes_ - bytes_read_, part.end);
    part.file->pages().Drop(begin, stop - begin);
    Q_RETURN_IF_ERROR(Read(part, stop));
    // What nobody else reads need not stay in memory.
    part.file->pages().Drop(begin, place_.position - begin);
  }
  return absl::OkStatus();
}

// A batch with first offset `next` begins at `position` of the segment, or the segment ends there
// as it should.
absl::StatusOr<bool> Log::GoesOnAt(const Segment& segment, const File& file, int64_t position,
                                   Offset next) const {
  if (position == segment.size()) {
    const auto behind = segments_.upper_bound(segment.base());
    return next == (behind == segments_.end() ? bounds_.end : behind->first);
  }
  std::array<char, kBatchHeaderBytes> bytes;
  Q_ASSIGN_OR_RETURN(const size_t got, file.ReadAt(position, bytes.data(), bytes.size()));
  const auto header = RecordBatchView::ParseHeader({bytes.data(), got});
  return header.ok() && header->base_offset() == next &&
         header->size_bytes() <= segment.size() - position;
}

ScrubPlace Log::Behind(const ScrubPlace& place) const {
  ScrubPlace behind;
  behind.segment = place.segment + 1;
  if (!Holds(place)) return behind;
  const auto next = segments_.at(place.segment)->FindIndexedBehind(place.position);
  if (!next.ok() || !next->has_value()) return behind;
  return {place.segment, (*next)->position, (*next)->base_offset, identity_,
          bounds_.truncations + swaps_};
}

absl::StatusOr<std::shared_ptr<File>> Log::Mend(const ScrubPlace& place, std::string_view batches) {
  Q_RETURN_IF_ERROR(Usable());
  if (!Holds(place)) return absl::AbortedError(directory_ + ": the log was cut meanwhile");
  if (place.next < marks_.get().gaps_to) {
    return absl::FailedPreconditionError(
        absl::StrFormat("%s: compacted at offset %d: other replicas hold other batches", directory_,
                        place.next.value()));
  }
  Segment& segment = *segments_.at(place.segment);
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, FileOf(segment));
  Offset next = place.next;
  size_t length = 0;
  while (length + kBatchHeaderBytes <= batches.size()) {
    const auto batch = RecordBatchView::Parse(batches.substr(length));
    if (!batch.ok()) break;  // a part of one
    Q_RETURN_IF_ERROR(CheckStoredBatch(*batch, next, epochs_->EpochAt(next)));
    length += static_cast<size_t>(batch->size_bytes());
    next = batch->next_offset();
    const int64_t end = place.position + static_cast<int64_t>(length);
    if (end > segment.size()) break;
    const absl::StatusOr<bool> fits = GoesOnAt(segment, *file, end, next);
    if (!fits.ok() || !*fits) continue;  // the next one is damaged as well
    const std::string_view piece = batches.substr(0, length);
    FAILPOINT("storage.before_mend");
    Q_RETURN_IF_ERROR(file->WriteAt(place.position, std::span(&piece, 1)));
    const bool flushes = !segment.sealed() || segment.dirty();
    if (flushes) segment.set_dirty(true);
    Q_RETURN_IF_ERROR(segment.ReindexMended());
    return flushes ? nullptr : std::move(file);
  }
  return absl::FailedPreconditionError(
      absl::StrFormat("%s: %d bytes offered do not fill the corrupt place at offset %d", directory_,
                      batches.size(), place.next.value()));
}

}  // namespace quorate
