#include "storage/scrub.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/file_pages.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"

namespace quorate {
namespace {

constexpr int64_t kReadAhead = 256 << 10;

}  // namespace

absl::Status CorruptionAt(const File& file, int64_t position, Offset next, std::string_view why) {
  return DamageError(absl::StrFormat("%s: damaged at byte %d, where offset %d is next: %s",
                                     file.path(), position, next.value(), why));
}

absl::Status CheckNextBatch(const File& file, const BatchReader& reader, BatchReader::Found found,
                            Offset next, Offset gaps_to, const LeaderEpochCache& epochs) {
  if (found != BatchReader::Found::kBatch)
    return CorruptionAt(file, reader.position(), next, reader.bad());
  const RecordBatchView& batch = reader.batch();
  if (batch.base_offset() > next && batch.base_offset() <= gaps_to) next = batch.base_offset();
  std::optional<LeaderEpoch> epoch = epochs.EpochAt(next);
  // The epochs begin at the log start offset, which may be inside this batch.
  if (!epoch) epoch = epochs.EpochAt(next + batch.last_offset_delta());
  const absl::Status sound = CheckStoredBatch(batch, next, epoch);
  if (sound.ok()) return sound;
  return CorruptionAt(file, reader.position(), next, std::string(sound.message()));
}

absl::Status ScrubJob::Read(const Part& part, int64_t stop) {
  size_t read_ahead = static_cast<size_t>(std::min(bytes_, kReadAhead));
  BatchReader reader(part.file, place_.position, part.end, read_ahead);
  while (place_.position < stop && place_.next < upper_) {
    reader.WatchReads();
    const absl::StatusOr<BatchReader::Found> found = reader.Next(/*whole=*/true);
    if (!found.ok()) {
      if (std::exchange(read_ahead, 0) == 0) return found.status();
      // A batch behind this one may be to blame.
      reader = BatchReader(part.file, place_.position, part.end, read_ahead);
      continue;
    }
    if (*found == BatchReader::Found::kEnd) break;
    Q_RETURN_IF_ERROR(CheckNextBatch(*part.file, reader, *found, place_.next, gaps_to_, epochs_));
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

}  // namespace quorate
