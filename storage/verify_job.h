// storage/verify_job.h
//
// VerifyJob checks the batches that a reader is about to get: their CRCs, lengths, offsets and
// leader epochs. A broker sends only what Log::ReadTrusted returns.
//
//   VerifyJob::For (loop) -> Run (BlockingPool) -> Complete (loop) -> Log::ReadTrusted
//
// No CRC covers a batch's offset, so the job starts where an offset is certain: at the end of a
// trusted run, at the start of a segment, or at an indexed batch before the first one that is read.
//
// A value for the BlockingPool; may outlive the log. It changes no file.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/leader_epoch_cache.h"
#include "storage/scrub.h"
#include "storage/sparse_index.h"
#include "storage/trusted_batches.h"

namespace quorate {

class Segment;
struct LogState;

// Whether the batch of `offset` was validated lately.
bool IsTrusted(const LogState& log, Offset offset, MonoTime now);

// A batch that failed its verification, or could not be read.
struct BadBatch {
  ScrubPlace place;
  Offset blocks{0};  // a verification that starts at this offset makes no progress
  absl::Status why;
};

// The verification of the next few megabytes of one reader.
class VerifyJob {
 public:
  // What a read of `max_bytes` from `from` on needs. For a reader that has just read the records
  // before `from`, it also covers the next few reads. REQUIRES: max_bytes > 0.
  static VerifyJob For(const LogState& log, Offset from, int64_t max_bytes, MonoTime now);

  bool empty() const { return parts_.empty(); }
  // The first offset that is not trusted yet. REQUIRES: not empty.
  Offset first_offset() const { return parts_.front().from; }
  // The offsets [begin, end) of the segments that it reads. REQUIRES: not empty.
  std::pair<Offset, Offset> span() const {
    return {parts_.front().segment, parts_.back().end.offset};
  }
  // False: the read finds all that it asks for, and the job is for later reads.
  bool is_needed() const { return is_needed_; }

  // Stops at the first bad batch. Call it once. BLOCKS: up to seconds.
  void Run();
  // Makes the log trust what was intact, and returns the bad batch, if there was one. Nothing
  // counts if the log was truncated or compacted meanwhile.
  std::optional<BadBatch> Complete(const LogState& log, MonoTime now) const;

 private:
  // The work in one segment.
  struct Part {
    Offset segment{0};
    Offset from{0};       // the first offset to verify
    BatchBoundary start;  // where the walk begins, at or before the batch of `from`
    // Set: the batch at `start` ends with this offset according to the index, and start.offset is
    // not known.
    std::optional<Offset> indexed;
    BatchBoundary end;  // of the segment
    int64_t bytes = 0;  // to verify, unless a batch crosses that limit
    std::shared_ptr<const File> file;
    std::optional<BatchRun> intact;
  };

  // `start`: the end of a trusted run at `from`, if there is one.
  void AddPart(const LogState& log, const Segment& segment, Offset from,
               std::optional<BatchBoundary> start, int64_t bytes);
  // Returns false if the index and the batches disagree, so that neither is certain.
  bool Walk(Part* part);
  // Whether a batch at `base` may come where offset `next` is expected.
  bool Follows(Offset base, Offset next) const {
    return base == next || (base > next && base <= gaps_to_);
  }
  void Fail(const Part& part, const BatchBoundary& at, absl::Status why);

  std::vector<Part> parts_;  // in the order of their segments
  bool is_needed_ = false;
  ScrubPlace origin_;  // only its log and rewrites
  Offset gaps_to_{0};
  LeaderEpochCache epochs_;
  std::optional<BadBatch> bad_;
};

}  // namespace quorate
