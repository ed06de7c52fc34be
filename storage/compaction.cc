#include "storage/compaction.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/checkpoint_text.h"
#include "storage/damage.h"
#include "storage/log_files.h"
#include "storage/records/compression.h"

namespace quorate {
namespace {

constexpr char kOutputTail[] = ".cleaned";
constexpr char kRetiredTail[] = ".deleted";
constexpr size_t kReadBytes = 1 << 20;
constexpr size_t kWriteBytes = 1 << 20;
// What one batch may expand to. A larger one stays as it is.
constexpr size_t kBatchBytes = 256 << 20;
// A swap opens all that it replaces.
constexpr size_t kMostSegments = 32;

// The batches last: as long as they have their old name, or none, there is something left to do.
constexpr const char* kSuffixes[] = {".txnindex", ".timeindex", ".index", ".log"};

// As ForEachRecord. Not OK: `records`, or one of them, cannot be read by anybody.
template <typename Take>
absl::Status TakeEach(absl::StatusOr<RecordIterator>* records, Take take) {
  return records->ok() ? ForEachRecord(**records, take) : records->status();
}

absl::Status WriteSynced(FileSystem* file_system, const std::string& path, std::string_view bytes) {
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file,
                     file_system->Open(path, OpenMode::kCreateFresh));
  if (!bytes.empty()) Q_RETURN_IF_ERROR(file->WriteAt(0, std::span(&bytes, 1)));
  return file->Sync();
}

}  // namespace

CompactionJob::CompactionJob(CompactionPlan plan, const KeyTableOptions& keys)
    : plan_(std::move(plan)), keys_(keys) {
  QCHECK(!plan_.segments.empty());
  end_ = plan_.segments.back().end;
  while (plan_.segments[source_].end <= plan_.clean_to) {
    ++source_;
    QCHECK_LT(source_, plan_.segments.size());
  }
  for (const AbortedTransaction& transaction : plan_.aborted) {
    aborted_[transaction.producer_id].push_back(transaction);
  }
}

CompactionJob::~CompactionJob() { RemoveOutput(); }

void CompactionJob::RemoveOutput() {
  if (output_ == nullptr) return;
  // Its directory may have another log by now, with a job of its own.
  for (const char* suffix : kSuffixes) {
    if (plan_.log.expired()) break;
    IgnoreError(plan_.file_system->Remove(output_->PathOf(suffix)), "the next start tries again");
  }
  output_.reset();
}

absl::StatusOr<CompactionJob::Outcome> CompactionJob::Run(int64_t bytes) {
  if (plan_.log.expired()) return absl::AbortedError(plan_.directory + ": the log is gone");
  int64_t budget = std::max<int64_t>(bytes, 1);
  if (!keys_known_) {
    Q_ASSIGN_OR_RETURN(keys_known_, ReadKeys(&budget));
    if (!keys_known_) return Outcome::kMore;
    source_ = 0;
    reader_.reset();
  }
  while (true) {
    if (output_ == nullptr) {
      const bool all =
          group_end_ == plan_.segments.size() || plan_.segments[group_end_].base >= end_;
      if (all) return Outcome::kDone;
      BeginGroup();
      Q_ASSIGN_OR_RETURN(output_, Segment::Create(plan_.file_system, plan_.directory,
                                                  group_.front().base, kOutputTail));
    }
    Q_ASSIGN_OR_RETURN(const bool through, Rewrite(&budget));
    if (!through) return Outcome::kMore;
    Q_ASSIGN_OR_RETURN(const bool rewritten, FinishGroup());
    if (rewritten) return Outcome::kRewritten;
    if (budget <= 0) return Outcome::kMore;
  }
}

// --- Reading ---

absl::StatusOr<const RecordBatchView*> CompactionJob::NextBatch(size_t stop) {
  while (source_ < stop) {
    const SegmentExtent& segment = plan_.segments[source_];
    if (!reader_.has_value()) {
      path_ = plan_.directory + "/" + SegmentFileName(segment.base, ".log");
      Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file,
                         plan_.file_system->Open(path_, OpenMode::kRead));
      reader_.emplace(std::move(file), 0, segment.size, kReadBytes);
      next_ = segment.base;
    }
    Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader_->Next(/*whole=*/true));
    if (found == BatchReader::Found::kBad) {
      return DamageError(absl::StrFormat("%s: no batch at byte %d: %s", path_, reader_->position(),
                                         reader_->bad()));
    }
    if (found == BatchReader::Found::kBatch) {
      Q_RETURN_IF_ERROR(Check(reader_->batch()));
      next_ = reader_->batch().next_offset();
      return &reader_->batch();
    }
    if (next_ != segment.end) {
      return DamageError(absl::StrFormat("%s: ends at offset %d instead of %d", path_,
                                         next_.value(), segment.end.value()));
    }
    reader_.reset();
    ++source_;
  }
  return nullptr;
}

// Whatever is damaged would be given a new checksum.
absl::Status CompactionJob::Check(const RecordBatchView& batch) {
  const Offset base = batch.base_offset();
  const Offset expected = base > next_ && base <= plan_.gaps_to ? base : next_;
  const absl::Status sound = CheckStoredBatch(batch, expected, plan_.epochs.EpochAt(expected));
  if (sound.ok()) return sound;
  return DamageError(absl::StrFormat("%s: corrupt at byte %d: %s", path_, reader_->position(),
                                     std::string(sound.message())));
}

bool CompactionJob::IsAborted(const RecordBatchView& batch) const {
  if (!batch.is_transactional()) return false;
  const auto producer = aborted_.find(batch.producer_id());
  if (producer == aborted_.end()) return false;
  const Offset base = batch.base_offset();
  const auto it = std::lower_bound(
      producer->second.begin(), producer->second.end(), base,
      [](const AbortedTransaction& t, Offset offset) { return t.last_offset < offset; });
  return it != producer->second.end() && it->first_offset <= base;
}

absl::StatusOr<bool> CompactionJob::ReadKeys(int64_t* budget) {
  while (*budget > 0) {
    Q_ASSIGN_OR_RETURN(const RecordBatchView* const batch, NextBatch(plan_.segments.size()));
    if (batch == nullptr) return true;
    *budget -= batch->size_bytes();
    if (batch->next_offset() <= plan_.clean_to) continue;
    const bool first = keys_.size() == 0;
    Q_ASSIGN_OR_RETURN(const bool taken, TakeKeys(*batch));
    if (taken) continue;
    if (first) {
      return absl::ResourceExhaustedError(absl::StrFormat(
          "%s: the batch at offset %d has more keys than log.cleaner.dedupe.buffer.size has room "
          "for",
          path_, batch->base_offset().value()));
    }
    end_ = batch->base_offset();
    return true;
  }
  return false;
}

absl::StatusOr<bool> CompactionJob::TakeKeys(const RecordBatchView& batch) {
  if (batch.is_control()) {
    last_markers_[batch.producer_id().value()] = batch.base_offset();
    return true;
  }
  if (IsAborted(batch)) return true;
  absl::StatusOr<RecordIterator> records = RecordIterator::Open(batch, kBatchBytes);
  std::vector<std::pair<std::string_view, Offset>> keys;
  const absl::Status read = TakeEach(&records, [&keys](const Record& record) {
    if (record.key.has_value()) keys.emplace_back(*record.key, record.offset);
  });
  if (!read.ok()) {  // what nobody can read replaces nothing
    readable_ = false;
    return true;
  }
  for (const auto& [key, offset] : keys) {
    // Those that went in are replaced by what stays behind end().
    if (!keys_.Put(key, offset)) return false;
  }
  return true;
}

// --- Writing ---

void CompactionJob::BeginGroup() {
  group_begin_ = group_end_;
  group_.clear();
  int64_t bytes = 0;
  const auto fits = [&](const SegmentExtent& next) {
    return next.base < end_ && group_.size() < kMostSegments &&
           bytes + next.size <= plan_.segment_bytes && next.end - group_.front().base <= INT32_MAX;
  };
  do {
    group_.push_back(plan_.segments[group_end_++]);
    bytes += group_.back().size;
  } while (group_end_ < plan_.segments.size() && fits(plan_.segments[group_end_]));
  changed_ = group_.size() > 1;
}

absl::StatusOr<bool> CompactionJob::Rewrite(int64_t* budget) {
  while (*budget > 0) {
    Q_ASSIGN_OR_RETURN(const RecordBatchView* const batch, NextBatch(group_end_));
    if (batch == nullptr) return true;
    *budget -= batch->size_bytes();
    Q_RETURN_IF_ERROR(TakeBatch(*batch));
  }
  return false;
}

absl::Status CompactionJob::TakeBatch(const RecordBatchView& batch) {
  const bool begins_epoch = std::exchange(epoch_, batch.leader_epoch()) != batch.leader_epoch();
  tally_.bytes_read += batch.size_bytes();
  tally_.records_read += batch.record_count();
  if (batch.base_offset() >= end_) return Write(batch.bytes(), {});
  if (batch.is_control()) {
    return KeepsMarker(batch) ? Write(batch.bytes(), {}) : TakeEmptied(batch, begins_epoch);
  }
  return IsAborted(batch) ? TakeEmptied(batch, begins_epoch) : TakeFiltered(batch, begins_epoch);
}

bool CompactionJob::KeepsMarker(const RecordBatchView& batch) {
  if (batch.base_offset() >= plan_.purgeable_to) return true;
  const int64_t producer = batch.producer_id().value();
  if (plan_.producers.contains(producer)) {
    // The last one says which epochs of the producer, and of its coordinator, are over.
    const auto last = last_markers_.find(producer);
    if (last == last_markers_.end() || last->second == batch.base_offset()) return true;
  }
  purged_to_ = std::max(purged_to_, batch.next_offset());
  return false;
}

bool CompactionJob::KeepsRecord(const Record& record) {
  if (!record.key.has_value()) {
    ++tally_.without_key;
    return false;
  }
  if (keys_.LatestOf(*record.key) > record.offset) return false;
  if (record.value.has_value() || record.offset >= plan_.purgeable_to) return true;
  purged_to_ = std::max(purged_to_, record.offset + 1);
  return false;
}

absl::Status CompactionJob::TakeEmptied(const RecordBatchView& batch, bool begins_epoch) {
  std::string header(batch.bytes().substr(0, kBatchHeaderBytes));
  const bool retriable =
      std::binary_search(plan_.retriable.begin(), plan_.retriable.end(), batch.last_offset());
  if (retriable) {
    StampCompacted(header.data(), 0, batch.max_timestamp());
  } else {
    StampEmptied(header.data());
  }
  StampPayload(header.data(), {}, CompressionCodec::kNone);
  changed_ = changed_ || header != batch.bytes();
  if (retriable || begins_epoch) return Write(header, {});
  changed_ = changed_ || !dropped_.empty();
  dropped_ = std::move(header);
  return absl::OkStatus();
}

absl::Status CompactionJob::TakeFiltered(const RecordBatchView& batch, bool begins_epoch) {
  absl::StatusOr<RecordIterator> records = RecordIterator::Open(batch, kBatchBytes);
  std::string kept;
  int32_t count = 0;
  WallMillis newest = kNoTimestamp;
  const absl::Status read = TakeEach(&records, [&](const Record& record) {
    if (!KeepsRecord(record)) return;
    kept += records->encoded();
    ++count;
    newest = std::max(newest, record.timestamp);
  });
  if (!read.ok()) {  // no reader can use it either; it stays as it is
    readable_ = false;
    count = batch.record_count();
    newest = batch.max_timestamp();
  }
  if (count == 0) return TakeEmptied(batch, begins_epoch);
  const bool all = count == batch.record_count();
  if (all && !batch.is_transactional() && newest == batch.max_timestamp()) {
    return Write(batch.bytes(), {});
  }
  changed_ = true;
  if (!all && batch.codec() != CompressionCodec::kNone) kept = Compress(batch.codec(), kept);
  const std::string_view payload = all ? batch.payload() : std::string_view(kept);
  std::string header(batch.bytes().substr(0, kBatchHeaderBytes));
  StampCompacted(header.data(), count, newest);
  StampPayload(header.data(), payload, batch.codec());
  return Write(header, payload);
}

absl::Status CompactionJob::Write(std::string_view header, std::string_view payload) {
  if (!dropped_.empty()) {
    changed_ = true;
    dropped_.clear();
  }
  Q_ASSIGN_OR_RETURN(const RecordBatchView batch, RecordBatchView::ParseHeader(header));
  const int64_t position = output_->size() + static_cast<int64_t>(buffer_.size());
  if (position + batch.size_bytes() > INT32_MAX) {
    return absl::ResourceExhaustedError(
        absl::StrFormat("%s: too large for one file", output_->PathOf(".log")));
  }
  facts_.push_back(BatchFacts::Of(batch, position));
  buffer_ += header;
  buffer_ += payload;
  tally_.records_written += batch.record_count();
  return buffer_.size() < kWriteBytes ? absl::OkStatus() : WriteOut();
}

absl::Status CompactionJob::WriteOut() {
  if (buffer_.empty()) return absl::OkStatus();
  const std::string_view piece = buffer_;
  bool broken = false;
  FAILPOINT("storage.compaction_write");
  Q_RETURN_IF_ERROR(output_->Write(std::span(&piece, 1), &broken));
  for (const BatchFacts& facts : facts_) output_->NoteAppended(facts, plan_.index_interval_bytes);
  facts_.clear();
  buffer_.clear();
  return absl::OkStatus();
}

absl::StatusOr<bool> CompactionJob::FinishGroup() {
  if (!dropped_.empty()) {  // where the segment ends is told by its last batch
    const bool changed = changed_;
    Q_RETURN_IF_ERROR(Write(std::exchange(dropped_, {}), {}));
    changed_ = changed;
  }
  Q_RETURN_IF_ERROR(WriteOut());
  tally_.bytes_written += output_->size();
  if (!changed_) {
    RemoveOutput();
    return false;
  }
  for (const AbortedTransaction& transaction : plan_.aborted) {
    const Offset marker = transaction.last_offset;
    if (marker >= std::max(end_, group_.front().base) && marker < group_.back().end) {
      output_->NoteAborted(transaction);
    }
  }
  output_->Seal();
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, output_->OpenFile());
  Q_RETURN_IF_ERROR(file->Sync());
  // An old file of aborted transactions is replaced, if by an empty one.
  const std::string aborted = SegmentFileName(group_.front().base, ".txnindex");
  if (plan_.file_system->Exists(plan_.directory + "/" + aborted)) {
    Q_RETURN_IF_ERROR(WriteSynced(plan_.file_system, output_->PathOf(".txnindex"), {}));
  }
  for (const auto& [suffix, bytes] : output_->IndexFiles()) {
    Q_RETURN_IF_ERROR(WriteSynced(plan_.file_system, output_->PathOf(suffix), bytes));
  }
  return true;
}

// --- Swapping ---

namespace {

constexpr char kSwapNoteName[] = "compaction-swap";

std::string SwapNoteText(const std::vector<Offset>& bases) {
  std::string text = absl::StrFormat("0\n%d\n", bases.size());
  for (const Offset base : bases) absl::StrAppendFormat(&text, "%d\n", base.value());
  return text;
}

absl::Status Retire(FileSystem* file_system, const std::string& path) {
  if (!file_system->Exists(path)) return absl::OkStatus();
  return file_system->Rename(path, path + kRetiredTail);
}

// Whatever part of it was done before. The new segment is there under its first name, or has its
// place already.
absl::Status Swap(FileSystem* file_system, const std::string& directory,
                  const std::vector<Offset>& bases) {
  const auto path = [&directory](Offset base, const char* suffix) {
    return directory + "/" + SegmentFileName(base, suffix);
  };
  for (size_t i = bases.size() - 1; i > 0; --i) {
    for (const char* suffix : kSuffixes) {
      Q_RETURN_IF_ERROR(Retire(file_system, path(bases[i], suffix)));
    }
    Q_RETURN_IF_ERROR(Retire(file_system, path(bases[i], ".snapshot")));
  }
  FAILPOINT("storage.in_swap");
  for (const char* suffix : kSuffixes) {
    const std::string to = path(bases.front(), suffix);
    if (!file_system->Exists(to + kOutputTail)) continue;
    Q_RETURN_IF_ERROR(Retire(file_system, to));
    Q_RETURN_IF_ERROR(file_system->Rename(to + kOutputTail, to));
  }
  return file_system->SyncDirectory(directory);
}

absl::Status RemoveSwapNote(FileSystem* file_system, const std::string& directory) {
  const absl::Status removed = file_system->Remove(directory + "/" + kSwapNoteName);
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  return file_system->SyncDirectory(directory);
}

}  // namespace

absl::Status SwapJob::Run() {
  if (!begun_) {
    Q_RETURN_IF_ERROR(marks_->Sync());
    const std::string output =
        directory_ + "/" + SegmentFileName(bases_.front(), ".log") + kOutputTail;
    if (!file_system_->Exists(output)) return absl::AbortedError(output + ": it is gone");
    FAILPOINT("storage.before_swap");
    begun_ = MUTANT("swap-without-note");
  }
  if (!begun_) {
    Q_RETURN_IF_ERROR(file_system_->WriteFileAtomically(directory_ + "/" + kSwapNoteName,
                                                        SwapNoteText(bases_), &begun_));
  }
  Q_RETURN_IF_ERROR(Swap(file_system_, directory_, bases_));
  FAILPOINT("storage.after_swap");
  return RemoveSwapNote(file_system_, directory_);
}

absl::Status FinishSwap(FileSystem* file_system, const std::string& directory) {
  const std::string path = directory + "/" + kSwapNoteName;
  if (!file_system->Exists(path)) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const std::string text, file_system->ReadFile(path, 4096));
  std::vector<Offset> bases;
  if (const auto lines = CheckpointLines(text); lines.ok()) {
    for (std::string_view line : *lines) {
      int64_t base = -1;
      if (!TakeLastNumber(&line, &base) || !line.empty() || base < 0) break;
      bases.push_back(Offset(base));
    }
    if (bases.size() != lines->size()) bases.clear();
  }
  if (bases.empty()) return DamageError(path + ": malformed");
  Q_RETURN_IF_ERROR(Swap(file_system, directory, bases));
  return RemoveSwapNote(file_system, directory);
}

}  // namespace quorate
