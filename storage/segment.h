// storage/segment.h
//
// Segment is one file of batches of a log, with its indexes. The last segment of a log is the
// active one, which grows; the others are sealed: their file and indexes are opened when needed.
//
// Thread-compatible: owned by its Log. Format: storage/FORMAT.md#segments.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/aborted_index.h"
#include "storage/known_batches.h"
#include "storage/log_types.h"
#include "storage/records/record_batch.h"
#include "storage/segment_names.h"
#include "storage/sparse_index.h"
#include "storage/tail_buffer.h"
#include "storage/trusted_batches.h"
#include "storage/warm_bytes.h"
#include "storage/zeros_ahead.h"

namespace quorate {

// A lookup reads so many bytes at a time.
inline constexpr int64_t kLookupChunk = 8 << 10;

// Facts from a batch's header, and the place of the batch.
struct BatchFacts : BatchExtent {
  LeaderEpoch epoch;
  WallMillis max_timestamp = kNoTimestamp;

  // A batch that compaction has emptied has no time, as it has no records to find.
  static BatchFacts Of(const RecordBatchView& batch, int64_t position);
};

// The files beside a segment's batches.
inline constexpr const char* kIndexSuffixes[] = {".index", ".timeindex", ".txnindex"};

class Segment {
 public:
  // A new, empty, active segment; removes the content of an existing file with that name. `tail`: a
  // suffix of its files' names, while the segment is not part of the log yet.
  static absl::StatusOr<std::unique_ptr<Segment>> Create(FileSystem* file_system,
                                                         const std::string& directory, Offset base,
                                                         std::string_view tail = {});
  // An existing segment, which is treated as sealed and as ending before `end`. Reads only its
  // size.
  static absl::StatusOr<std::unique_ptr<Segment>> Load(FileSystem* file_system,
                                                       const std::string& directory, Offset base,
                                                       Offset end);

  Offset base() const { return base_; }
  // One past the last record; base() if empty.
  Offset end() const { return end_; }
  int64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  bool sealed() const { return sealed_; }
  // Max timestamp of the first batch that has one; kNoTimestamp if none has, or it is not known.
  WallMillis first_timestamp() const { return first_timestamp_; }

  // The file, opened if need be.
  absl::StatusOr<std::shared_ptr<File>> OpenFile() const;
  // Closes the file and the mappings of a sealed segment that does not wait for a flush.
  void CloseIdle() const;
  bool idle_open() const {
    return sealed_ && !dirty_ && !index_pending_ && !pinned_ && file_ != nullptr;
  }
  // Opens every file that lookups may need and keeps it open, because the files are about to be
  // renamed.
  absl::Status Pin();
  void Unpin() {
    pinned_ = false;
    CloseIdle();
  }
  // The files of this segment, which was written separately from its log, now have their final
  // names.
  // REQUIRES: sealed and synced.
  void TakePlace();

  // --- Active segment ---

  // Reserves disk space up to size() + bytes, in pieces of at most `largest`, which end at
  // `most_end` at the latest. ERRORS: kResourceExhausted if there is none.
  absl::Status Reserve(int64_t bytes, int64_t largest, int64_t most_end);
  // Writes at size(). On an error the file is cut back to size(); *broken says if even that failed.
  absl::Status Write(std::span<const std::string_view> pieces, bool* broken);
  // Whether `bytes` at size() need no further Reserve.
  bool HasReserved(int64_t bytes) const { return size_ + bytes <= reserved_end_; }
  // In place of Write: leaves `batches` to `tail`.
  void Defer(TailBuffer& tail, SharedBytes batches) {
    dirty_ = true;
    tail.Add(&file_, size_, std::move(batches));
  }
  // Bytes that are in the file, and not only in the log's tail.
  int64_t written_size() const { return file_ ? std::min(size_, file_->written_end()) : size_; }
  // The zeros that Write is to put behind `bytes` of batches; only into reserved space.
  std::string_view ZerosBehind(int64_t bytes, const ZerosAhead::Rule& rule) {
    return zeros_.Behind(size_, size_ + bytes, reserved_end_, rule);
  }
  // Lets the file end with its last batch.
  absl::Status CutZeros() { return zeros_.MayFollow(size_) ? Trim() : absl::OkStatus(); }
  // Adds to the indexes a batch that Write has written at size().
  void NoteAppended(const BatchFacts& batch, int32_t index_interval_bytes);
  bool IndexFull(int32_t index_max_bytes, size_t more) const;
  void NoteAborted(const AbortedTransaction& transaction) { aborted_.Add(transaction); }
  // No append follows. Frees the reserved space, unless it is little. REQUIRES: no zeros follow the
  // batches.
  void Seal();
  // The two parts of Seal: the one that BLOCKS, and the one that readers see.
  void TrimIfWasteful();
  void MarkSealed();
  // Makes a sealed segment active again. BLOCKS: opens, reads the indexes or rebuilds them.
  absl::Status Activate(int32_t index_interval_bytes);
  // Cuts the file at `position`, where a batch begins, and syncs it. REQUIRES: active. BLOCKS.
  absl::Status TruncateAt(int64_t position, int32_t index_interval_bytes);
  // The same for a recovery, without needing space: the file is cut when it is rewritten.
  absl::Status DiscardTail(int64_t position, int32_t index_interval_bytes);
  // Frees the space that is reserved after the data.
  absl::Status Trim();

  // --- Lookups; sealed segments get their indexes mapped, or rebuilt when those do not fit ---

  // The batch that has `offset`, or the next one, if that batch was compacted away. REQUIRES:
  // `offset` in [base(), end()). `gaps_to`: offsets below it may be missing, except the last one of
  // the segment.
  // ERRORS: kDataLoss (no batch where one should be, with file and position; or no batch has
  // `offset`), or as File::ReadAt.
  absl::StatusOr<BatchFacts> BatchHolding(Offset offset, Offset gaps_to) const;
  // The first batch, at or after `start`, that ends after byte `limit` of the file; nullopt if
  // there is none. REQUIRES: a batch begins at `start`.
  absl::StatusOr<std::optional<BatchFacts>> FindBatchAcross(int64_t start, int64_t limit) const;
  // As the two above, for readers: batches that are known (known_batches.h) are not read.
  absl::StatusOr<BatchExtent> ExtentHolding(Offset offset, Offset gaps_to) const;
  absl::StatusOr<std::optional<BatchExtent>> ExtentAcross(int64_t start, int64_t limit) const;
  // Bytes of the file that have the batch with `offset`, and all that is read to find it. Reads no
  // batch. Empty if the index cannot tell.
  ByteRange BytesAround(Offset offset) const;
  WarmBytes& warm() const { return notes_.warm; }
  TrustedBatches& trusted() const { return notes_.trusted; }
  // The last index entry of a batch that ends below `offset`, unchecked. Reads no batch.
  std::optional<IndexEntry> IndexedBefore(Offset offset) const;
  // A batch after byte `position` that is found by the index, without reading the batches before
  // it; nullopt if there is none.
  absl::StatusOr<std::optional<BatchFacts>> FindIndexedBehind(int64_t position) const;
  // Position from which to scan for the first batch with max timestamp >= `timestamp`.
  absl::StatusOr<int64_t> ScanStartForTimestamp(WallMillis timestamp) const;
  // Largest timestamp and last offset of the first batch that has it; {-1, -1} if none.
  // ERRORS: kDataLoss also if damage hides a part of the batches.
  absl::StatusOr<TimeIndexEntry> MaxTimestamp() const;
  // The largest timestamp, if no file has to be read for it.
  std::optional<WallMillis> KnownMaxTimestamp() const;
  // The same in any case. ERRORS: as MaxTimestamp.
  absl::StatusOr<WallMillis> NewestTime() const;
  // `snapshot` of this segment may have found it.
  void LearnMaxTimestamp(const Segment& snapshot) const;
  // A sealed copy with the present batches, for lookups on another thread.
  std::unique_ptr<Segment> Snapshot() const;
  // In the order of their markers. Valid until the segment changes or is closed.
  absl::StatusOr<std::span<const AbortedTransaction>> Aborted() const;
  // Whether Aborted has to read a file.
  bool HasAbortedOnDisk() const { return aborted_.is_on_disk(); }
  // The CRC-32C of the transaction index. REQUIRES: the segment was written or scanned by this
  // process, or ExpectAbortedCrc was called.
  uint32_t AbortedCrc() const { return aborted_.Crc(); }
  // From now on Aborted reports a file with another checksum as corrupt.
  void ExpectAbortedCrc(uint32_t crc) { aborted_.ExpectCrc(crc); }

  // Damaged batches were replaced: rebuilds the indexes from them.
  absl::Status ReindexMended() const;

  // --- Recovery ---

  // Opens the file and forgets indexes and aborted transactions; NoteScanned builds them anew. The
  // segment is then active and waits for a flush.
  absl::Status BeginScan();
  // Adds to the indexes a batch that recovery found.
  void NoteScanned(const BatchFacts& batch, int32_t index_interval_bytes);
  // Recovery continues at `next`, behind corrupt batches. The next batch gets an index entry,
  // because no lookup can reach it from an earlier one.
  void NoteSkipped(Offset next) {
    end_ = next;
    bytes_since_index_ = int64_t{INT32_MAX} + 1;
  }

  // The batches from `position` on may be in the page cache alone (rewrite.h).
  void NoteUnflushed(int64_t position) { rewrite_from_ = std::min(rewrite_from_, position); }
  bool needs_rewrite() const { return rewrite_from_ <= size_; }
  int64_t rewrite_from() const { return rewrite_from_; }
  // They were written again and synced through `file`.
  void OnRewritten(std::shared_ptr<File> file) {
    file_ = std::move(file);
    rewrite_from_ = INT64_MAX;
    dirty_ = false;
  }

  // --- Flush ---

  // The file has unsynced bytes.
  bool dirty() const { return dirty_; }
  void set_dirty(bool dirty) { dirty_ = dirty; }
  // The segment is sealed, and its index files are not written yet.
  bool index_pending() const { return index_pending_; }
  void set_index_pending(bool pending) { index_pending_ = pending; }
  // The index files to write: suffix and content.
  std::vector<std::pair<std::string, std::string>> IndexFiles() const;
  // The index files are on disk: drops the copies in memory.
  void IndexWritten() {
    index_pending_ = false;
    CloseIdle();
  }

  std::string PathOf(std::string_view suffix) const;

 private:
  // What recent appends and reads have found out about the file, which spares readers the work.
  struct ReaderNotes {
    // Other batches may take these places.
    void Forget() {
      known.Forget();
      trusted.Forget();
    }

    KnownBatches known;
    WarmBytes warm = {};
    TrustedBatches trusted = {};
  };

  Segment(FileSystem* file_system, const std::string& directory, Offset base,
          std::string_view tail = {})
      : file_system_(file_system),
        directory_(directory),
        tail_(tail),
        base_(base),
        end_(base),
        index_(base),
        time_index_(base) {}

  // The first batch with last offset >= `offset`; nullopt if there is none. If the index is
  // damaged, it may be a later batch. ERRORS: kDataLoss (no batch where one should be), or as
  // File::ReadAt.
  absl::StatusOr<std::optional<BatchFacts>> FindBatch(Offset offset) const;
  // The batch at the entry's offset; nullopt if there is none with its timestamp. This is the only
  // check of a time index for damage.
  absl::StatusOr<std::optional<BatchFacts>> BatchOf(const TimeIndexEntry& entry) const;
  absl::Status EnsureIndexes() const;
  absl::Status RebuildIndexes() const;
  // Scans the batches from the last index entry to size(). If the indexes do not fit the file,
  // drops them and scans the whole file.
  absl::Status ScanTail(int32_t index_interval_bytes);
  // The first part of ScanTail; false if the indexes do not fit the file.
  absl::StatusOr<bool> ScanBehindIndexes(int32_t index_interval_bytes);
  void Index(const BatchFacts& batch, int32_t index_interval_bytes) const;
  absl::Status BadAt(int64_t position, const std::string& why) const;

  FileSystem* const file_system_;
  const std::string directory_;
  std::string tail_;  // of the files' names; empty once they are part of a log
  const Offset base_;
  Offset end_;
  int64_t size_ = 0;
  int64_t reserved_end_ = 0;          // disk space is reserved up to here
  int64_t rewrite_from_ = INT64_MAX;  // see NoteUnflushed
  ZerosAhead zeros_;
  bool sealed_ = false;
  bool dirty_ = false;
  bool index_pending_ = false;
  bool pinned_ = false;
  WallMillis first_timestamp_ = kNoTimestamp;

  // What lookups on a sealed segment load lazily.
  mutable std::shared_ptr<File> file_;
  mutable bool indexes_loaded_ = false;
  mutable OffsetIndex index_;
  mutable TimeIndex time_index_;
  mutable ReaderNotes notes_{KnownBatches(base_)};
  mutable int64_t bytes_since_index_ = 0;
  mutable TimeIndexEntry max_timestamp_{kNoTimestamp, kNoOffset};
  mutable bool max_timestamp_checked_ = true;      // false: comes from a file, which may be damaged
  mutable std::optional<WallMillis> learned_max_;  // outlasts the indexes of a sealed segment
  mutable absl::Status hidden_;                    // the error at which the indexes end
  mutable AbortedIndex aborted_;
};

}  // namespace quorate
