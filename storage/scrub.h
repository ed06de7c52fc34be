// storage/scrub.h
//
// A scrub reads a log back from its disk, a piece at a time and as closely as a recovery does, so
// that damage is found before somebody needs the records. Damaged batches are replaced by the same
// batches of another replica.
//
//   Log::PrepareScrub (loop) -> ScrubJob::Run (BlockingPool) -> on from ScrubJob::place()
//                                       | kDataLoss
//                                       +-> Log::Mend (loop) -> flush
//
// ScrubPlace is a value; ScrubJob is owned by one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/batch_reader.h"
#include "storage/leader_epoch_cache.h"
#include "storage/records/record_batch.h"

namespace quorate {

// The place of a batch in the files of a log, valid as long as Log::Holds returns true. The default
// is the start of any log.
struct ScrubPlace {
  Offset segment{0};     // base offset of the segment
  int64_t position = 0;  // in its file, bytes
  Offset next{0};        // the batch's first offset
  // The log of this place, and how often that log had been cut or compacted.
  std::weak_ptr<const char> log;
  uint64_t rewrites = 0;
};

// A DamageError that names the file, the byte and the offset.
absl::Status CorruptionAt(const File& file, int64_t position, Offset next, std::string_view why);

// Checks what `reader` has just found in `file`, where offset `next` belongs. Offsets below
// `gaps_to` may be missing. REQUIRES: `found` is a whole batch, or kBad. ERRORS: CorruptionAt.
absl::Status CheckNextBatch(const File& file, const BatchReader& reader, BatchReader::Found found,
                            Offset next, Offset gaps_to, const LeaderEpochCache& epochs);

// A piece of a log to read back: a part of a segment, or several small segments. A value that is
// independent of the log, and may outlive it.
class ScrubJob {
 public:
  // Reads the piece past the page cache.
  // BLOCKS: reads from the disk.
  // ERRORS: kDataLoss: the batch at place() is wrong or cannot be read. Else as File::ReadAt. The
  // result counts only if Log::Holds(place()) is still true.
  absl::Status Run();

  // The place to continue; after an error, the place of the damaged batch.
  const ScrubPlace& place() const { return place_; }
  // Bytes that were read without finding damage.
  int64_t bytes_read() const { return bytes_read_; }

 private:
  friend class LogScrubber;
  struct Part {
    Offset segment;
    std::shared_ptr<const File> file;
    int64_t end = 0;  // of the file's batches
  };

  // From place_ on, until `stop`.
  absl::Status Read(const Part& part, int64_t stop);

  std::vector<Part> parts_;  // place_ is in the first one
  ScrubPlace place_;
  int64_t bytes_ = 0;        // to be read, about
  Offset upper_{0};          // batches that begin here or above are not looked at
  Offset gaps_to_{0};        // offsets below may be missing
  absl::Status unreadable_;  // the first part cannot be opened
  LeaderEpochCache epochs_;
  int64_t bytes_read_ = 0;
};

}  // namespace quorate
