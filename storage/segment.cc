#include "storage/segment.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/error_reason.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"
#include "storage/transaction_index.h"

namespace quorate {
namespace {

// How far the first batch with a time is looked for.
constexpr int kFirstBatches = 64;
constexpr int64_t kSmallestReserve = 64 << 10;
// To cut a file waits for the disk. So a full segment keeps the rest of its reserved space, which
// is less than a batch, if it has so many times that size.
constexpr int64_t kSizePerWasted = 512;
constexpr int32_t kDefaultIndexInterval = 4096;

}  // namespace

BatchFacts BatchFacts::Of(const RecordBatchView& batch, int64_t position) {
  return {{position, batch.size_bytes(), batch.base_offset(), batch.last_offset()},
          batch.leader_epoch(),
          batch.record_count() == 0 ? kNoTimestamp : batch.max_timestamp()};
}

std::string Segment::PathOf(std::string_view suffix) const {
  return directory_ + "/" + SegmentFileName(base_, suffix) + tail_;
}

absl::StatusOr<std::unique_ptr<Segment>> Segment::Create(FileSystem* file_system,
                                                         const std::string& directory, Offset base,
                                                         std::string_view tail) {
  std::unique_ptr<Segment> segment(new Segment(file_system, directory, base, tail));
  Q_ASSIGN_OR_RETURN(segment->file_,
                     file_system->Open(segment->PathOf(".log"), OpenMode::kCreateFresh));
  // Empty until the segment is sealed; should the segment be lost, it tells of it.
  IgnoreError(file_system->Open(segment->PathOf(".index"), OpenMode::kCreateFresh).status(),
              "the log needs no index yet");
  segment->indexes_loaded_ = true;
  segment->aborted_.Clear();
  segment->dirty_ = true;
  return segment;
}

absl::StatusOr<std::unique_ptr<Segment>> Segment::Load(FileSystem* file_system,
                                                       const std::string& directory, Offset base,
                                                       Offset end) {
  std::unique_ptr<Segment> segment(new Segment(file_system, directory, base));
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment->OpenFile());
  Q_ASSIGN_OR_RETURN(segment->size_, file->Size());
  segment->reserved_end_ = segment->size_;
  segment->end_ = end;
  segment->sealed_ = true;
  segment->CloseIdle();
  return segment;
}

absl::StatusOr<std::shared_ptr<File>> Segment::OpenFile() const {
  if (file_ == nullptr) {
    Q_ASSIGN_OR_RETURN(file_, file_system_->Open(PathOf(".log"), OpenMode::kWrite));
  }
  return file_;
}

void Segment::CloseIdle() const {
  if (!sealed_ || dirty_ || index_pending_ || pinned_) return;
  file_.reset();
  learned_max_ = KnownMaxTimestamp();
  indexes_loaded_ = false;
  hidden_ = absl::OkStatus();
  index_.bytes().Reset();
  time_index_.bytes().Reset();
  notes_.known.Forget();
  aborted_.Unload();
}

absl::Status Segment::Pin() {
  Q_RETURN_IF_ERROR(OpenFile().status());
  Q_RETURN_IF_ERROR(EnsureIndexes());
  Q_RETURN_IF_ERROR(Aborted().status());
  pinned_ = true;
  return absl::OkStatus();
}

void Segment::TakePlace() {
  QCHECK(sealed_);
  tail_.clear();
  notes_.Forget();
  dirty_ = false;
  IndexWritten();
}

absl::Status Segment::Reserve(int64_t bytes, int64_t largest, int64_t most_end) {
  const int64_t needed = size_ + bytes;
  if (largest <= 0 || needed <= reserved_end_) return absl::OkStatus();
  const int64_t piece = std::min(std::max(kSmallestReserve, size_), largest);
  const int64_t wanted = std::max(needed, std::min(reserved_end_ + piece, most_end));
  absl::Status status = file_->Preallocate(reserved_end_, wanted - reserved_end_);
  int64_t reached = wanted;
  if (absl::IsResourceExhausted(status) && wanted > needed) {  // the last bytes of a disk count
    reached = needed;
    status = file_->Preallocate(reserved_end_, needed - reserved_end_);
  }
  // Other errors mean that this file system cannot reserve: the write itself will tell.
  if (absl::IsResourceExhausted(status)) return status;
  if (absl::IsDataLoss(status)) return status;
  reserved_end_ = reached;
  return absl::OkStatus();
}

absl::Status Segment::Write(std::span<const std::string_view> pieces, bool* broken) {
  QCHECK(!needs_rewrite());
  *broken = false;
  dirty_ = true;
  absl::Status status = file_->WriteAt(size_, pieces);
  // Without a descriptor nothing was tried.
  if (status.ok() || HasReason(status, ErrorReason::kNoFileDescriptors)) return status;
  // What was written of a batch must not come back behind a later, shorter one.
  const absl::Status cut = file_->Truncate(size_);
  reserved_end_ = size_;
  zeros_.OnCut();
  *broken = !cut.ok() || !absl::IsResourceExhausted(status);
  return status;
}

void Segment::Index(const BatchFacts& batch, int32_t index_interval_bytes) const {
  if (batch.max_timestamp > max_timestamp_.timestamp) {
    max_timestamp_ = {batch.max_timestamp, batch.last_offset};
  }
  if (bytes_since_index_ > index_interval_bytes) {
    index_.Append({batch.last_offset, static_cast<int32_t>(batch.position)});
    time_index_.MaybeAppend(max_timestamp_);
    bytes_since_index_ = 0;
  }
  bytes_since_index_ += batch.size;
}

void Segment::NoteAppended(const BatchFacts& batch, int32_t index_interval_bytes) {
  QCHECK(!sealed_);
  QCHECK_EQ(batch.position, size_);
  if (first_timestamp_ < 0) first_timestamp_ = batch.max_timestamp;
  Index(batch, index_interval_bytes);
  notes_.known.NoteWritten(batch);
  notes_.trusted.NoteWritten({size_, end_});
  size_ += batch.size;
  end_ = batch.last_offset + 1;
}

bool Segment::IndexFull(int32_t index_max_bytes, size_t more) const {
  // The time index has the larger entries, and one more when the segment is sealed.
  return (index_.count() + more) * OffsetIndex::kEntryBytes >
             static_cast<size_t>(index_max_bytes) ||
         (time_index_.count() + more + 1) * TimeIndex::kEntryBytes >
             static_cast<size_t>(index_max_bytes);
}

void Segment::Seal() {
  MarkSealed();
  TrimIfWasteful();
}

void Segment::MarkSealed() {
  QCHECK(!zeros_.MayFollow(size_));
  time_index_.MaybeAppend(max_timestamp_);
  sealed_ = true;
  index_pending_ = true;
}

void Segment::TrimIfWasteful() {
  if (reserved_end_ - size_ > size_ / kSizePerWasted)
    IgnoreError(Trim(), "reserved space is only wasted");
}

absl::Status Segment::Trim() {
  if (file_ != nullptr && reserved_end_ > size_) {
    Q_RETURN_IF_ERROR(file_->Truncate(size_));
    reserved_end_ = size_;
    dirty_ = true;
  }
  zeros_.OnCut();
  return absl::OkStatus();
}

absl::Status Segment::Activate(int32_t index_interval_bytes) {
  Q_RETURN_IF_ERROR(OpenFile().status());
  Q_RETURN_IF_ERROR(Aborted().status());
  Q_RETURN_IF_ERROR(EnsureIndexes());
  std::string index(index_.bytes().view());
  std::string time_index(time_index_.bytes().view());
  index_.bytes().Reset();
  time_index_.bytes().Reset();
  index_.bytes().memory() = std::move(index);
  time_index_.bytes().memory() = std::move(time_index);
  sealed_ = false;
  index_pending_ = false;
  learned_max_.reset();
  Q_RETURN_IF_ERROR(ScanTail(index_interval_bytes));
  first_timestamp_ = kNoTimestamp;
  // Those that compaction has emptied have none.
  BatchReader reader(file_, 0, size_, kLookupChunk);
  for (int i = 0; i < kFirstBatches && first_timestamp_ < 0; ++i) {
    Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(false));
    if (found == BatchReader::Found::kBad) return BadAt(reader.position(), reader.bad());
    if (found == BatchReader::Found::kEnd) break;
    first_timestamp_ = BatchFacts::Of(reader.batch(), 0).max_timestamp;
  }
  return absl::OkStatus();
}

absl::Status Segment::ScanTail(int32_t index_interval_bytes) {
  Q_ASSIGN_OR_RETURN(const bool fits, ScanBehindIndexes(index_interval_bytes));
  if (fits) return absl::OkStatus();
  index_.bytes().Reset();
  time_index_.bytes().Reset();
  return ScanBehindIndexes(index_interval_bytes).status();  // without entries nothing misfits
}

absl::StatusOr<bool> Segment::ScanBehindIndexes(int32_t index_interval_bytes) {
  max_timestamp_ = {kNoTimestamp, kNoOffset};
  if (time_index_.count() > 0) {
    max_timestamp_ = time_index_.At(time_index_.count() - 1);
    Q_ASSIGN_OR_RETURN(const std::optional<BatchFacts> batch, BatchOf(max_timestamp_));
    if (!batch.has_value()) return false;
  }
  max_timestamp_checked_ = true;
  int64_t start = 0;
  Offset indexed = kNoOffset;
  if (index_.count() > 0) {
    const IndexEntry last = index_.At(index_.count() - 1);
    start = last.position;
    indexed = last.offset;
  }
  bytes_since_index_ = 0;
  end_ = base_;
  BatchReader reader(file_, start, size_, kScanChunk);
  while (true) {
    Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(false));
    if (found == BatchReader::Found::kEnd) return true;
    if (found == BatchReader::Found::kBad) {
      if (indexed != kNoOffset && reader.position() == start) return false;
      return BadAt(reader.position(), reader.bad());
    }
    const BatchFacts facts = BatchFacts::Of(reader.batch(), reader.position());
    if (facts.base_offset < end_ || facts.last_offset < facts.base_offset ||
        facts.last_offset - base_ > INT32_MAX) {
      return BadAt(reader.position(), "offset does not fit");
    }
    if (facts.position == start && indexed != kNoOffset) {
      if (facts.last_offset != indexed) return false;
      bytes_since_index_ = facts.size;
      if (facts.max_timestamp > max_timestamp_.timestamp) return false;
    } else {
      Index(facts, index_interval_bytes);
    }
    end_ = facts.last_offset + 1;
  }
}

absl::Status Segment::TruncateAt(int64_t position, int32_t index_interval_bytes) {
  QCHECK_LE(position, size_);
  notes_.Forget();
  Q_RETURN_IF_ERROR(file_->Truncate(position));
  Q_RETURN_IF_ERROR(file_->Sync());
  Q_RETURN_IF_ERROR(DiscardTail(position, index_interval_bytes));
  if (rewrite_from_ == position) rewrite_from_ = INT64_MAX;
  return absl::OkStatus();
}

absl::Status Segment::DiscardTail(int64_t position, int32_t index_interval_bytes) {
  QCHECK(!sealed_);
  NoteUnflushed(position);
  size_ = position;
  reserved_end_ = position;
  zeros_.OnCut();
  index_.TruncateToPosition(position);
  // Time entries may lie behind the last indexed batch; what they stood for is scanned again.
  const Offset indexed_end = index_.count() == 0 ? base_ : index_.At(index_.count() - 1).offset + 1;
  time_index_.TruncateToOffset(indexed_end);
  if (position == 0) first_timestamp_ = kNoTimestamp;
  Q_RETURN_IF_ERROR(ScanTail(index_interval_bytes));
  aborted_.TruncateTo(end_);
  return absl::OkStatus();
}

absl::Status Segment::EnsureIndexes() const {
  if (indexes_loaded_) return absl::OkStatus();
  const auto map = [this](std::string_view suffix) -> std::shared_ptr<const FileMapping> {
    const std::string path = PathOf(suffix);
    if (!file_system_->Exists(path)) return nullptr;
    const absl::StatusOr<std::shared_ptr<File>> file = file_system_->Open(path, OpenMode::kRead);
    if (!file.ok()) return nullptr;
    absl::StatusOr<std::shared_ptr<const FileMapping>> mapping = (*file)->Map();
    return mapping.ok() ? *std::move(mapping) : nullptr;
  };
  std::shared_ptr<const FileMapping> index = map(".index");
  std::shared_ptr<const FileMapping> time_index = map(".timeindex");
  const bool current = sealed_ && index != nullptr && time_index != nullptr;
  if (current && !BUGGIFY("storage.index_rebuild", 0.1)) {
    index_.bytes().SetMapping(std::move(index));
    time_index_.bytes().SetMapping(std::move(time_index));
    // A non-empty segment has a time entry, put there when it was sealed.
    if (index_.LooksSane(size_) && time_index_.LooksSane(end_) &&
        (size_ == 0 || time_index_.count() > 0)) {
      max_timestamp_ = {kNoTimestamp, kNoOffset};
      if (time_index_.count() > 0) max_timestamp_ = time_index_.At(time_index_.count() - 1);
      max_timestamp_checked_ = time_index_.count() == 0;
      indexes_loaded_ = true;
      return absl::OkStatus();
    }
  }
  return RebuildIndexes();
}

absl::Status Segment::RebuildIndexes() const {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, OpenFile());
  indexes_loaded_ = false;  // until the scan has come to its end
  index_.bytes().Reset();
  time_index_.bytes().Reset();
  bytes_since_index_ = 0;
  max_timestamp_ = {kNoTimestamp, kNoOffset};
  max_timestamp_checked_ = true;
  hidden_ = absl::OkStatus();
  BatchReader reader(file, 0, size_, kScanChunk);
  while (true) {
    Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(false));
    if (found == BatchReader::Found::kBad) hidden_ = BadAt(reader.position(), reader.bad());
    if (found != BatchReader::Found::kBatch) break;  // lookups behind it report what is bad
    if (reader.batch().last_offset() - base_ > INT32_MAX || reader.batch().last_offset() < base_) {
      hidden_ = BadAt(reader.position(), "offset does not fit");
      break;
    }
    Index(BatchFacts::Of(reader.batch(), reader.position()), kDefaultIndexInterval);
  }
  if (sealed_) time_index_.MaybeAppend(max_timestamp_);
  indexes_loaded_ = true;
  return absl::OkStatus();
}

absl::Status Segment::BadAt(int64_t position, const std::string& why) const {
  return DamageError(absl::StrFormat("%s: no batch at byte %d: %s", PathOf(".log"), position, why));
}

absl::StatusOr<std::optional<BatchFacts>> Segment::BatchOf(const TimeIndexEntry& entry) const {
  if (entry.offset < base_) return std::nullopt;
  Q_ASSIGN_OR_RETURN(std::optional<BatchFacts> batch, FindBatch(entry.offset));
  const bool bears = batch.has_value() && batch->last_offset == entry.offset &&
                     batch->max_timestamp == entry.timestamp;
  if (bears || !batch.has_value()) return batch;
  // An index that is rebuilt from a corrupt timestamp would let retention delete too early.
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, OpenFile());
  BatchReader reader(file, batch->position, size_, kBatchHeaderBytes);
  Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/true));
  if (found == BatchReader::Found::kBatch && reader.batch().VerifyCrc()) return std::nullopt;
  return BadAt(batch->position, "wrong CRC");
}

absl::StatusOr<std::optional<BatchFacts>> Segment::FindIndexedBehind(int64_t position) const {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, OpenFile());
  Q_RETURN_IF_ERROR(EnsureIndexes());
  for (size_t i = index_.CountUpTo(position); i < index_.count(); ++i) {
    const IndexEntry entry = index_.At(i);
    BatchReader reader(file, entry.position, size_, kBatchHeaderBytes);
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(false));
    if (found != BatchReader::Found::kBatch || reader.batch().last_offset() != entry.offset)
      continue;
    return BatchFacts::Of(reader.batch(), entry.position);
  }
  return std::nullopt;
}

absl::Status Segment::ReindexMended() const {
  notes_.known.Forget();
  CloseIdle();  // reads them again when they are needed
  learned_max_.reset();
  return hidden_.ok() || !indexes_loaded_ ? absl::OkStatus() : RebuildIndexes();
}

absl::StatusOr<TimeIndexEntry> Segment::MaxTimestamp() const {
  Q_RETURN_IF_ERROR(EnsureIndexes());
  if (!max_timestamp_checked_) {
    Q_ASSIGN_OR_RETURN(const std::optional<BatchFacts> batch, BatchOf(max_timestamp_));
    // An index that was cut short fits its batches too.
    const std::optional<BatchFacts> last = FindBatch(end_ - 1).value_or(std::nullopt);
    if (!batch.has_value() || (last && last->max_timestamp > max_timestamp_.timestamp))
      Q_RETURN_IF_ERROR(RebuildIndexes());
    max_timestamp_checked_ = true;
  }
  Q_RETURN_IF_ERROR(hidden_);
  return max_timestamp_;
}

std::optional<WallMillis> Segment::KnownMaxTimestamp() const {
  if (indexes_loaded_ && max_timestamp_checked_ && hidden_.ok()) return max_timestamp_.timestamp;
  return learned_max_;
}

absl::StatusOr<WallMillis> Segment::NewestTime() const {
  if (const std::optional<WallMillis> known = KnownMaxTimestamp()) return *known;
  Q_ASSIGN_OR_RETURN(const TimeIndexEntry largest, MaxTimestamp());
  return largest.timestamp;
}

void Segment::LearnMaxTimestamp(const Segment& snapshot) const {
  QCHECK_EQ(snapshot.base_, base_);
  if (sealed_ && snapshot.size_ == size_) learned_max_ = snapshot.KnownMaxTimestamp();
}

std::unique_ptr<Segment> Segment::Snapshot() const {
  std::unique_ptr<Segment> copy(new Segment(file_system_, directory_, base_, tail_));
  copy->end_ = end_;
  copy->size_ = size_;
  copy->sealed_ = true;
  copy->file_ = file_;
  copy->learned_max_ = learned_max_;
  if (!indexes_loaded_) return copy;
  copy->pinned_ = true;  // the files may not have these indexes
  copy->indexes_loaded_ = true;
  copy->index_ = index_;
  copy->time_index_ = time_index_;
  copy->max_timestamp_ = max_timestamp_;
  copy->max_timestamp_checked_ = max_timestamp_checked_;
  copy->hidden_ = hidden_;
  return copy;
}

absl::StatusOr<std::span<const AbortedTransaction>> Segment::Aborted() const {
  if (aborted_.loaded() != nullptr) return *aborted_.loaded();
  return aborted_.Load(file_system_, PathOf(".txnindex"));
}

absl::Status Segment::BeginScan() {
  Q_RETURN_IF_ERROR(OpenFile().status());
  hidden_ = absl::OkStatus();
  sealed_ = false;
  dirty_ = true;
  learned_max_.reset();
  aborted_.Clear();
  index_.bytes().Reset();
  time_index_.bytes().Reset();
  bytes_since_index_ = 0;
  max_timestamp_ = {kNoTimestamp, kNoOffset};
  first_timestamp_ = kNoTimestamp;
  indexes_loaded_ = true;
  end_ = base_;
  return absl::OkStatus();
}

void Segment::NoteScanned(const BatchFacts& batch, int32_t index_interval_bytes) {
  if (first_timestamp_ < 0) first_timestamp_ = batch.max_timestamp;
  Index(batch, index_interval_bytes);
  end_ = batch.last_offset + 1;
}

std::vector<std::pair<std::string, std::string>> Segment::IndexFiles() const {
  std::vector<std::pair<std::string, std::string>> files;
  files.emplace_back(".index", std::string(index_.bytes().view()));
  files.emplace_back(".timeindex", std::string(time_index_.bytes().view()));
  const AbortedIndex::List* const aborted = aborted_.loaded();
  if (aborted != nullptr && (!aborted->empty() || file_system_->Exists(PathOf(".txnindex")))) {
    files.emplace_back(".txnindex", SerializeAborted(*aborted));
  }
  return files;
}

}  // namespace quorate
