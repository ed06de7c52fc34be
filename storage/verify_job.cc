#include "storage/verify_job.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "storage/batch_reader.h"
#include "storage/log/log_state.h"
#include "storage/segment.h"

namespace quorate {
namespace {

// A job verifies at least and at most this many bytes, if the log has them.
constexpr int64_t kMinVerifiedBytes = 64 << 10;
constexpr int64_t kMaxVerifiedBytes = 16 << 20;
// Three reads are verified ahead of a steady reader, within these bounds.
constexpr int64_t kMinVerifiedAhead = 256 << 10;
constexpr int64_t kMaxVerifiedAhead = 4 << 20;
// Each is an open file.
constexpr size_t kMaxVerifiedSegments = 16;
// Small enough to stay in the processor's cache between the copy and the checksum.
constexpr size_t kVerifyChunk = 128 << 10;

}  // namespace

bool IsTrusted(const LogState& log, Offset offset, MonoTime now) {
  return !log.segments.empty() &&
         log.segments.Holding(offset)->second->trusted().RunAt(offset, now).has_value();
}

VerifyJob VerifyJob::For(const LogState& log, Offset from, int64_t max_bytes, MonoTime now) {
  QCHECK_GT(max_bytes, 0);
  VerifyJob job;
  if (from < log.bounds.start || from >= log.bounds.end) return job;
  // Work ahead of a slow reader would expire before it is used.
  const int64_t ahead = IsTrusted(log, from - 1, now)
                            ? std::clamp(3 * max_bytes, kMinVerifiedAhead, kMaxVerifiedAhead)
                            : 0;
  int64_t trusted = 0;  // bytes from `from` on
  int64_t left = 0;     // of the job
  for (auto it = log.segments.Holding(from); it != log.segments.end(); ++it) {
    const Segment& segment = *it->second;
    Offset next = std::max(from, segment.base());
    std::optional<BatchBoundary> start;
    if (next == segment.base()) start = BatchBoundary{0, next};
    if (job.empty()) {
      if (const std::optional<BatchRun> run = segment.trusted().RunAt(next, now)) {
        trusted += run->end.position - (start ? 0 : segment.BytesAround(next).begin);
        start = run->end;
        next = run->end.offset;
      }
      if (trusted >= max_bytes + ahead / 2) break;
      job.is_needed_ = trusted < max_bytes;
      left = std::clamp(max_bytes + ahead - trusted, kMinVerifiedBytes, kMaxVerifiedBytes);
    }
    if (start && start->position == segment.size()) continue;
    job.AddPart(log, segment, next, start, left);
    left -= segment.size() - job.parts_.back().start.position;
    if (left <= 0 || job.bad_ || job.parts_.size() == kMaxVerifiedSegments) break;
  }
  return job;
}

void VerifyJob::AddPart(const LogState& log, const Segment& segment, Offset from,
                        std::optional<BatchBoundary> start, int64_t bytes) {
  if (parts_.empty()) {
    origin_.log = log.identity;
    origin_.rewrites = log.bounds.truncations + log.swaps;
    gaps_to_ = log.marks.get().gaps_to;
    epochs_ = log.epochs;
  }
  Part& part = parts_.emplace_back();
  part.segment = segment.base();
  part.from = from;
  part.start = start.value_or(BatchBoundary{0, segment.base()});
  part.end = {segment.size(), segment.end()};
  part.bytes = bytes;
  if (const std::optional<IndexEntry> entry = start ? std::nullopt : segment.IndexedBefore(from)) {
    part.start.position = entry->position;
    part.indexed = entry->offset;
  }
  absl::StatusOr<std::shared_ptr<File>> file = segment.OpenFile();
  log.segments.KeepFewOpen(&segment);
  if (!file.ok()) return Fail(part, {0, segment.base()}, file.status());
  part.file = *std::move(file);
}

void VerifyJob::Fail(const Part& part, const BatchBoundary& at, absl::Status why) {
  QCHECK(!why.ok());
  bad_ = BadBatch{{part.segment, at.position, at.offset, origin_.log, origin_.rewrites},
                  part.intact ? std::max(part.intact->end.offset, part.from) : part.from,
                  std::move(why)};
}

bool VerifyJob::Walk(Part* part) {
  BatchReader reader(part->file, part->start.position, part->end.position, kVerifyChunk);
  reader.WatchReads();
  BatchBoundary next = part->start;
  // The index confirms the first batch, unless it was rebuilt from that batch's corrupt header.
  // The second batch settles that.
  int unconfirmed = part->indexed ? 2 : 0;
  // A corrupt batch before part->from is not sent. It matters only if the next one does not fit.
  std::optional<std::pair<BatchBoundary, absl::Status>> skipped;
  std::optional<BatchRun>& intact = part->intact;
  while (!intact || intact->end.position - intact->begin.position < part->bytes) {
    const absl::StatusOr<BatchReader::Found> found = reader.Next(/*whole=*/true);
    const bool is_batch = found.ok() && *found == BatchReader::Found::kBatch;
    const Offset base = is_batch ? reader.batch().base_offset() : kNoOffset;
    if (unconfirmed == 2) {
      if (!is_batch || base != *part->indexed - reader.batch().last_offset_delta()) return false;
      next.offset = base;
    }
    const bool follows = Follows(base, next.offset);
    if (unconfirmed > 0 && is_batch && !follows) return false;
    unconfirmed = std::max(unconfirmed - 1, 0);
    if (found.ok() && *found == BatchReader::Found::kEnd) break;
    // After a compaction gap, only the next batch shows whether an offset was too high.
    if (intact && (!is_batch || base >= next.offset)) intact->end = next;
    const absl::Status sound =
        found.ok() ? CheckNextBatch(*part->file, reader, *found, next.offset, gaps_to_, epochs_)
                   : found.status();
    const bool is_skipped = follows && reader.batch().last_offset_delta() >= 0 &&
                            reader.batch().next_offset() <= part->from;
    if (!sound.ok() && !is_skipped) {
      const bool blames_skipped = skipped && !follows;
      Fail(*part, blames_skipped ? skipped->first : next, blames_skipped ? skipped->second : sound);
      return true;
    }
    skipped = sound.ok() ? std::nullopt : std::optional(std::pair(next, sound));
    if (!intact && !is_skipped) intact = BatchRun{next, next};
    const bool has_gap = base > next.offset;
    next = {next.position + reader.batch().size_bytes(), reader.batch().next_offset()};
    if (intact && !has_gap) intact->end = next;
  }
  if (next.position < part->end.position) return true;
  if (intact && Follows(part->end.offset, next.offset)) {
    intact->end = part->end;
  } else if (skipped) {
    Fail(*part, skipped->first, skipped->second);
  } else {
    Fail(*part, next, CorruptionAt(*part->file, next.position, next.offset, "the segment ends"));
  }
  return true;
}

void VerifyJob::Run() {
  for (Part& part : parts_) {
    if (part.file == nullptr) break;
    if (!Walk(&part)) {
      part.start = {0, part.segment};
      part.indexed.reset();
      QCHECK(Walk(&part));
    }
    if (bad_ && bad_->place.segment == part.segment) break;
  }
  for (Part& part : parts_) part.file.reset();  // Closing a deleted file may take long.
}

std::optional<BadBatch> VerifyJob::Complete(const LogState& log, MonoTime now) const {
  if (origin_.log.lock() != log.identity || origin_.rewrites != log.bounds.truncations + log.swaps)
    return std::nullopt;
  for (const Part& part : parts_) {
    const Segment* const segment = log.segments.Find(part.segment);
    if (segment == nullptr || !part.intact) continue;
    QCHECK_LE(part.intact->end.position, segment->size());
    segment->trusted().Note(*part.intact, now);
  }
  return bad_ && log.segments.Find(bad_->place.segment) != nullptr ? bad_ : std::nullopt;
}

}  // namespace quorate
