// Opening a log: what is there, what of it can be trusted, and what has to be rebuilt.
#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/compaction.h"
#include "storage/damage.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log.h"
#include "storage/log_files.h"
#include "storage/log_producers.h"
#include "storage/read_back.h"
#include "storage/recovery_point_file.h"
#include "storage/segment.h"
#include "storage/verify/log_verifier.h"

namespace quorate {
namespace {

constexpr const char* kCompanions[] = {".index", ".timeindex", ".txnindex"};

}  // namespace

struct Log::Scan {
  bool clean = false;
  Offset recovery_point{0};
  std::set<std::string> names;  // of all files
  std::optional<LogManifest> manifest;
  std::optional<Offset> marked_start;
  std::vector<Offset> bases;
  std::map<Offset, std::string> orphans;  // index files without their segment, by its base
  std::optional<TruncationMark> mark;
  bool from_start = false;  // all is read back
  // Segments from this base on are read back; kNoOffset: none.
  Offset from = kNoOffset;
  std::optional<ReadBack> read;  // how that went; nullopt: a clean log
};

absl::StatusOr<std::unique_ptr<Log>> Log::Open(FileSystem* file_system, std::string directory,
                                               const LogOpenOptions& options) {
  std::unique_ptr<Log> log(new Log(file_system, std::move(directory), options.config));
  Q_RETURN_IF_ERROR(log->Load(options));
  log->recovery_.end = log->bounds_.end;
  return log;
}

static absl::Status EndsEarly(const std::string& directory, Offset end, Offset flushed) {
  return DamageError(absl::StrFormat("%s: the log ends at offset %d, but was flushed up to %d",
                                     directory, end.value(), flushed.value()));
}

absl::Status Log::Load(const LogOpenOptions& options) {
  topic_id_ = options.topic_id;
  bounds_.start = options.log_start_offset;
  bounds_.end = options.log_start_offset;
  bounds_.flushed = bounds_.end;
  Scan scan;
  scan.clean = options.clean_shutdown;
  scan.recovery_point = options.clean_shutdown ? Offset(0) : options.recovery_point;
  scan.from_start = BUGGIFY("storage.recover_from_start", 0.3);
  if (!options.is_absent && file_system_->IsDirectory(directory_)) {
    Q_RETURN_IF_ERROR(ReadDirectory(&scan));
  }
  if (scan.mark.has_value()) {
    truncation_mark_ = scan.mark;
    const Offset start = scan.mark->start;
    if (start != kNoOffset && (scan.bases.empty() || scan.bases.front() < start)) {
      return FinishEmptying(&scan);
    }
    // The checkpointed start may be one of before; the marker or the first segment's name tells.
    if (start != kNoOffset) bounds_.start = scan.marked_start.value_or(scan.bases.front());
  }
  // A clean log is not read back, but an incomplete copy of it shows by its end.
  if (scan.clean && !scan.mark) scan.recovery_point = options.recovery_point;
  if (scan.clean && scan.manifest) {
    scan.recovery_point = std::max(scan.recovery_point, scan.manifest->end());
  }
  const Offset flushed = scan.recovery_point;
  if (scan.bases.empty()) {
    if (flushed > bounds_.end) {
      return absl::DataLossError(
          absl::StrFormat("%s: no segments, yet flushed up to %d", directory_, flushed.value()));
    }
    return absl::OkStatus();
  }
  Q_RETURN_IF_ERROR(LoadSegments(&scan));
  Q_RETURN_IF_ERROR(VerifySegments(&scan));
  Q_RETURN_IF_ERROR(RestoreMarks(scan));
  if (scan.clean) Q_RETURN_IF_ERROR(active().Activate(config_.index_interval_bytes));
  Q_RETURN_IF_ERROR(LoadEpochs(&scan));
  if (!scan.clean) Q_RETURN_IF_ERROR(ReadSegments(&scan));
  Q_RETURN_IF_ERROR(SettleLogStart(scan));
  Q_RETURN_IF_ERROR(CutAfterScan(scan));
  bounds_.end = active().end();
  if (scan.clean && flushed > bounds_.end) return EndsEarly(directory_, bounds_.end, flushed);
  if (scan.clean && scan.manifest && scan.manifest->end() != bounds_.end) {
    return DamageError(absl::StrFormat("%s: the log ends at offset %d, but was closed at %d",
                                       directory_, bounds_.end.value(),
                                       scan.manifest->end().value()));
  }
  // Epochs may begin at the end (a leader without records), not behind it.
  epochs_->TruncateFromEnd(bounds_.end + 1);
  epochs_->TruncateFromStart(bounds_.start);
  bounds_.flushed = scan.clean ? bounds_.end : Offset(0);
  times_.Load(file_system_, PathOf(kRecordTimesName));
  Q_RETURN_IF_ERROR(scan.clean ? LoadProducers(bounds_.end, Offset(INT64_MAX))
                               : LoadProducers(scan.from, scan.from));
  recovery_.segments = static_cast<int64_t>(segments_.size());
  Q_RETURN_IF_ERROR(RewriteDerivedFiles(scan));
  if (scan.clean) {
    flush_mark_.Close();
    RecoveryPointCheckpointed(bounds_.truncations);
    return absl::OkStatus();
  }
  Q_RETURN_IF_ERROR(FlushRecovered(scan));
  if (recovery_.bytes_cut > 0) {
    LOG(WARNING) << directory_ << ": " << recovery_.bytes_cut << " bytes cut off at offset "
                 << bounds_.end << ": " << recovery_.cut_reason;
  }
  return absl::OkStatus();
}

absl::Status Log::ReadDirectory(Scan* scan) {
  Q_RETURN_IF_ERROR(FinishSwap(file_system_, directory_));
  Q_RETURN_IF_ERROR(marks_.Load(/*durable=*/scan->clean));
  Q_RETURN_IF_ERROR(ListFiles(scan));
  // The checkpointed point may be one of before the truncation; the flush mark was lowered.
  if (scan->mark) scan->recovery_point = std::min(scan->recovery_point, scan->mark->end);
  Q_RETURN_IF_ERROR(ReadFlushMark(scan));
  if (verifier_ != nullptr) {
    if (scan->names.contains(kFlushMarkName)) Q_RETURN_IF_ERROR(flush_mark_.Open());
    Q_ASSIGN_OR_RETURN(scan->manifest, verifier_->Load(scan->names));
    scan->marked_start = verifier_->start().offset();
  }
  Q_RETURN_IF_ERROR(CheckNothingIsGone(*scan));
  if (config_.bugs.cut_flushed_damage) scan->recovery_point = Offset(0);  // scenario G1
  return CheckMetadata(scan);
}

// The process died in TruncateFullyAndStartAt, or the mark, which has no checksum, is corrupt.
absl::Status Log::FinishEmptying(Scan* scan) {
  const Offset start = scan->mark->start;
  const bool is_plausible = scan->mark->end == start && scan->recovery_point <= start;
  if (!is_plausible && !config_.bugs.trust_text_checkpoints) {
    return DamageError(PathOf(kTruncationMarkName) + " does not match the log");
  }
  Q_RETURN_IF_ERROR(LoadSegments(scan));
  return TruncateFullyAndStartAt(start);
}

// Reading back from a segment that differs from the manifest finds a gap, or rebuilds its indexes.
absl::Status Log::VerifySegments(Scan* scan) {
  if (verifier_ == nullptr) return absl::OkStatus();
  const Offset start = std::max(bounds_.start, scan->marked_start.value_or(Offset(0)));
  if (scan->marked_start.has_value() && scan->bases.front() > start) {
    return DamageError(absl::StrFormat("%s: the segments with offsets %d to %d are missing",
                                       directory_, start.value(), scan->bases.front().value() - 1));
  }
  Q_ASSIGN_OR_RETURN(const std::optional<Offset> differs,
                     verifier_->CompareSegments(scan->manifest, scan->names, segments_, start,
                                                scan->clean ? Offset(INT64_MAX) : scan->from));
  if (!differs.has_value()) return absl::OkStatus();
  LOG(WARNING) << PathOf(SegmentFileName(*differs, ".log"))
               << " or its transaction index differs from the manifest; recovering from there";
  verifier_->Invalidate();
  scan->clean = false;
  scan->from = *differs;
  return ReadFlushMark(scan);
}

// The marks are older than the manifest's if their file or its newer slot was lost.
absl::Status Log::RestoreMarks(const Scan& scan) {
  if (!scan.manifest.has_value()) return absl::OkStatus();
  const LogManifest& manifest = *scan.manifest;
  CompactionMarks marks = marks_.get();
  // Above its end, a log may have taken a lower value from a new leader.
  if (manifest.purged_to <= manifest.end() || marks.gaps_to < manifest.gaps_to) {
    marks.purged_to = std::max(marks.purged_to, manifest.purged_to);
  }
  marks.gaps_to = std::max(marks.gaps_to, manifest.gaps_to);
  return marks == marks_.get() ? absl::OkStatus() : SetMarks(std::move(marks));
}

// Nothing is synced here, because each of these files may as well be absent.
absl::Status Log::RewriteDerivedFiles(const Scan& scan) {
  if (verifier_ == nullptr) return absl::OkStatus();
  absl::Status written;
  const std::string text = epochs_->Serialize();
  if (file_system_->ReadFile(PathOf(kEpochCheckpointName)).value_or("") != text) {
    written = ReplaceUnsynced(file_system_, PathOf(kEpochCheckpointName), text);
  }
  if (!scan.manifest.has_value()) {
    IgnoreError(ReplaceUnsynced(file_system_, PathOf(kManifestName), IssueManifest()),
                "the next epoch or segment writes it");
  }
  const bool is_stored = !scan.manifest || scan.manifest->epochs.entries() == epochs_->entries();
  epochs_written_ = written.ok() && is_stored ? epochs_->version() : UINT64_MAX;
  return MoveStartMarker(bounds_.start);
}

// What was read back may have been in the page cache alone.
absl::Status Log::FlushRecovered(const Scan& scan) {
  directories_to_sync_.push_back(ParentOf(directory_));
  directories_to_sync_.push_back(directory_);
  // An equal checkpoint was synced before it got its name, and the flush syncs that name.
  if (verifier_ == nullptr &&
      file_system_->ReadFile(PathOf(kEpochCheckpointName)).value_or("") == epochs_->Serialize()) {
    epochs_written_ = epochs_->version();
  }
  // Made before the flush, which keeps its name.
  IgnoreError(flush_mark_.Open(), "the next flush tries again");
  if (const absl::Status flushed = Flush(); !flushed.ok()) {
    if (!failure_.ok()) return flushed;
    // The records are flushed; for what lies beside them there is no space. That is no reason not
    // to open: the owner's next flush writes it, until then no more is vouched for than before.
    bounds_.flushed = std::min(scan.recovery_point, bounds_.end);
  } else if (flush_mark_.is_open()) {
    // Else a start after a power cut that comes soon would take what was kept now for torn.
    IgnoreError(flush_mark_.Sync(), "an older mark is as safe");
  }
  flush_mark_.Close();  // until the log is written to
  return absl::OkStatus();
}

absl::Status Log::ListFiles(Scan* scan) {
  Q_ASSIGN_OR_RETURN(std::vector<std::string> names, file_system_->List(directory_));
  scan->names.insert(names.begin(), names.end());
  std::vector<std::string> leftovers;
  for (const std::string& name : names) {
    if (const auto base = ParseSegmentFileName(name, ".log")) scan->bases.push_back(*base);
    if (const auto offset = ParseSegmentFileName(name, ".snapshot")) snapshots_.insert(*offset);
    if (name == kAwayUntilName) {
      Q_ASSIGN_OR_RETURN(const std::string text, file_system_->ReadFile(PathOf(name), 64));
      int64_t offset = 0;
      if (absl::SimpleAtoi(text, &offset)) producers_->SetAwayUntil(Offset(offset));
    }
    if (verifier_ != nullptr && IsVerifierFile(name)) continue;
    if (name.ends_with(".tmp") || name.ends_with(".deleted") || name.ends_with(".cleaned")) {
      leftovers.push_back(name);
    }
  }
  std::sort(scan->bases.begin(), scan->bases.end());
  if (file_system_->Exists(PathOf(kTruncationMarkName))) {
    Q_ASSIGN_OR_RETURN(std::string text, file_system_->ReadFile(PathOf(kTruncationMarkName), 4096));
    scan->mark = ParseTruncationMark(text);
  }
  for (const std::string& name : names) {
    for (const char* suffix : kCompanions) {
      const auto base = ParseSegmentFileName(name, suffix);
      if (!base || std::binary_search(scan->bases.begin(), scan->bases.end(), *base)) continue;
      scan->orphans.emplace(*base, name);
    }
  }
  for (const std::string& name : leftovers) {
    IgnoreError(file_system_->Remove(PathOf(name)), "the next start tries again");
  }
  return absl::OkStatus();
}

// Segments go after their indexes, so an index alone tells of one that was lost; unless nothing of
// it was flushed, or all of it lies below the log's start, or it is of before the log was emptied:
// a flush under way then may still have written it.
absl::Status Log::CheckNothingIsGone(const Scan& scan) {
  const Offset emptied_below = scan.mark.value_or(TruncationMark()).start;
  for (const auto& [base, name] : scan.orphans) {
    if (base < emptied_below) continue;
    const auto next_segment = std::upper_bound(scan.bases.begin(), scan.bases.end(), base);
    const auto next_orphan = scan.orphans.upper_bound(base);
    Offset end(INT64_MAX);
    if (next_segment != scan.bases.end()) end = *next_segment;
    if (next_orphan != scan.orphans.end()) end = std::min(end, next_orphan->first);
    if (end > bounds_.start && (scan.clean || base < scan.recovery_point)) {
      return DamageError(absl::StrFormat("%s is missing, though %s is there",
                                         PathOf(SegmentFileName(base, ".log")), name));
    }
  }
  for (const auto& [base, name] : scan.orphans) RemoveIndexes(base);
  return absl::OkStatus();
}

void Log::RemoveIndexes(Offset base) {
  for (const char* suffix : kCompanions) {
    IgnoreError(file_system_->Remove(PathOf(SegmentFileName(base, suffix))), "may not be there");
  }
  directories_to_sync_.push_back(directory_);
}

absl::Status Log::ReadFlushMark(Scan* scan) {
  if (scan->clean) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const Offset flushed, flush_mark_.Read());
  scan->recovery_point = std::max(scan->recovery_point, flushed);
  return absl::OkStatus();
}

absl::Status Log::CheckMetadata(Scan* scan) {
  if (topic_id_.is_zero()) return absl::OkStatus();
  const std::string path = PathOf(kPartitionMetadataName);
  std::optional<Uuid> found;
  if (file_system_->Exists(path)) {
    Q_ASSIGN_OR_RETURN(std::string text, file_system_->ReadFile(path, 4096));
    found = ParsePartitionMetadata(text);
  }
  if (scan->manifest && !scan->manifest->topic_id.is_zero()) {
    const Uuid verified = scan->manifest->topic_id;
    if (verified == topic_id_ && found != topic_id_) {
      LOG(WARNING) << path << " is missing or corrupt; restored from the manifest";
      return WriteMetadata();
    }
    if (!found.has_value()) found = verified;
    if (found != verified) verifier_->Invalidate();  // An operator has given the log a new topic.
  }
  if (found.has_value()) {
    if (*found == topic_id_) {
      if (scan->clean) return absl::OkStatus();
      // Read, maybe, from a page cache that no flush had reached. A whole file is not replaced: on
      // a disk that lies the new one could be lost with the old. Load's flush keeps the name.
      const auto file = file_system_->Open(path, OpenMode::kWrite);
      metadata_pending_ = !file.ok() || !(*file)->Sync().ok();
      return absl::OkStatus();
    }
    return absl::FailedPreconditionError(absl::StrFormat(
        "%s: belongs to topic id %s, not %s", directory_, found->ToString(), topic_id_.ToString()));
  }
  if (!scan->clean && !scan->bases.empty() && scan->recovery_point > Offset(0)) {
    return absl::DataLossError(absl::StrFormat("%s: torn or missing", path));
  }
  // A torn one must not stay: the topic id has to be whole before records are behind it, or the
  // next crash of the process alone would cost them.
  const absl::Status removed = file_system_->Remove(path);
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  if (scan->bases.empty()) return absl::OkStatus();  // written with the first segment
  if (scan->clean) return WriteMetadata();
  // Durable from the first flush on: without it nothing here was ever flushed, and nothing tells
  // which topic it belongs to.
  for (Offset base : scan->bases) {
    RemoveIndexes(base);
    Q_RETURN_IF_ERROR(file_system_->Remove(PathOf(SegmentFileName(base, ".log"))));
  }
  LOG(WARNING) << directory_ << ": no topic id and nothing flushed: contents dropped";
  recovery_.cut_reason = "no topic id and nothing flushed";
  scan->bases.clear();
  snapshots_.clear();
  return file_system_->SyncDirectory(directory_);
}

absl::Status Log::LoadSegments(Scan* scan) {
  for (size_t i = 0; i < scan->bases.size(); ++i) {
    const Offset base = scan->bases[i];
    const Offset end = i + 1 < scan->bases.size() ? scan->bases[i + 1] : base;
    Q_ASSIGN_OR_RETURN(segments_[base], Segment::Load(file_system_, directory_, base, end));
    // Strictly below: a segment's index files are durable only once a flush went beyond its end.
    const bool flushed = base < scan->recovery_point && !scan->from_start;
    if (!scan->clean && (i == 0 || flushed)) scan->from = base;
  }
  return absl::OkStatus();
}

absl::Status Log::LoadEpochs(Scan* scan) {
  const Offset until = scan->clean ? Offset(INT64_MAX) : scan->from;
  const Offset first = segments_.begin()->first;
  const std::string path = PathOf(kEpochCheckpointName);
  absl::StatusOr<LeaderEpochCache> cache = LeaderEpochCache();
  if (scan->manifest.has_value()) {
    cache = scan->manifest->epochs;
  } else if (file_system_->Exists(path) && !BUGGIFY("storage.epochs_rebuild", 0.2)) {
    Q_ASSIGN_OR_RETURN(std::string text, file_system_->ReadFile(path));
    cache = LeaderEpochCache::Parse(text);
    if (!cache.ok()) {
      LOG(WARNING) << path << ": " << cache.status() << "; rebuilt from the batches";
      cache = LeaderEpochCache();
    }
  }
  // Epochs that begin where reading back begins are told by the batches alone: the file may still
  // hold one whose records were cut off, and a log must not claim an epoch it has no record of.
  cache->TruncateFromEnd(until);
  epochs_written_ = UINT64_MAX;
  if (until <= first) return absl::OkStatus();  // every batch is read back
  // The file may be newer than the log start's checkpoint, and not reach down to it.
  Offset begin = std::max({bounds_.start, first, scan->marked_start.value_or(first)});
  if (begin < marks_.get().gaps_to) {
    const auto batch = segments_.begin()->second->FindBatchAcross(0, 0);
    segments_.begin()->second->CloseIdle();
    if (batch.ok() && batch->has_value()) begin = std::max(begin, (*batch)->base_offset);
  }
  if (!cache->empty() && cache->entries().front().start_offset <= begin) {
    // With wrong epochs, a leader would make its followers truncate committed records.
    if (scan->manifest.has_value() ||
        !ContradictsEpochs(segments_, begin, scan->clean ? active().end() : until, *cache)) {
      *epochs_ = *std::move(cache);
      if (scan->clean) epochs_written_ = epochs_->version();
      return absl::OkStatus();
    }
    LOG(WARNING) << path << " does not match the log; rebuilt from the batches";
  }
  return FindEpochs(segments_, until, epochs_.get());
}

absl::Status Log::ReadSegments(Scan* scan) {
  ReadBack& read = scan->read.emplace(config_, segments_, marks_.get().gaps_to, epochs_.get());
  if (scan->manifest.has_value()) {
    read.ExpectEpochs([this, scan](Offset offset) {
      return verifier_->EpochFor(*scan->manifest, offset, scan->recovery_point);
    });
  }
  Q_RETURN_IF_ERROR(read.Run(scan->from));
  recovery_.segments_scanned = recovery_.indexes_rebuilt = read.segments_read();
  recovery_.bytes_scanned = read.bytes_read();
  return read.CheckReaches(scan->recovery_point);
}

absl::Status Log::CutAfterScan(const Scan& scan) {
  if (!scan.read.has_value() || !scan.read->bad().has_value()) return absl::OkStatus();
  const ReadBack::Bad& bad = *scan.read->bad();
  Segment& last = *bad.segment;
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, last.OpenFile());
  Q_ASSIGN_OR_RETURN(const bool are_zeros, AreZerosAhead(*file, bad.position, last.size()));
  if (!are_zeros || &last != &active()) {
    recovery_.cut_reason =
        absl::StrFormat("%s at byte %d: %s", last.PathOf(".log"), bad.position, bad.why);
    recovery_.bytes_cut += last.size() - bad.position;
  }
  for (auto it = segments_.upper_bound(last.base()); it != segments_.end(); ++it) {
    recovery_.bytes_cut += it->second->size();
  }
  // What lies behind goes first: should this be cut short, the next start finds the same bad batch.
  Q_RETURN_IF_ERROR(DropFrom(last.base() + 1));
  FAILPOINT("storage.in_recovery_cut");
  if (last.sealed()) Q_RETURN_IF_ERROR(last.Activate(config_.index_interval_bytes));
  if (bad.position < last.size()) {
    Q_RETURN_IF_ERROR(last.TruncateAt(bad.position, config_.index_interval_bytes,
                                      config_.bugs.leave_what_lies_behind));
  }
  return absl::OkStatus();
}

absl::Status Log::SettleLogStart(const Scan& scan) {
  const Offset end = scan.clean ? active().end() : scan.read->end();
  // Unlike the checkpoint, the marker can outlive unflushed records below it.
  const Offset lowest =
      std::max(segments_.begin()->first, std::min(scan.marked_start.value_or(Offset(0)), end));
  bounds_.start = std::max(bounds_.start, lowest);
  if (bounds_.start <= end) return absl::OkStatus();
  if (scan.mark.has_value()) {  // the checkpoint is older than the truncation
    bounds_.start = lowest;
    return absl::OkStatus();
  }
  return absl::DataLossError(absl::StrFormat("%s: the log ends at %d, below its start %d",
                                             directory_, end.value(), bounds_.start.value()));
}

absl::Status Log::LoadProducers(Offset newest, Offset rebuild_from) {
  const bool recovering = rebuild_from != Offset(INT64_MAX);
  Offset from = segments_.begin()->first;
  producers_->Clear(/*has_past=*/from > Offset(0));
  // Snapshots above `newest` stand for records that may be gone.
  while (!snapshots_.empty() && *snapshots_.rbegin() > newest) {
    Q_RETURN_IF_ERROR(
        file_system_->Remove(PathOf(SegmentFileName(*snapshots_.rbegin(), ".snapshot"))));
    snapshots_.erase(std::prev(snapshots_.end()));
    directories_to_sync_.push_back(directory_);
  }
  pending_snapshots_.erase(pending_snapshots_.upper_bound(newest), pending_snapshots_.end());
  for (Offset at = newest; at >= from; at = at - 1) {
    const auto pending = pending_snapshots_.upper_bound(at);
    const auto written = snapshots_.upper_bound(at);
    const Offset newest_pending =
        pending == pending_snapshots_.begin() ? kNoOffset : std::prev(pending)->first;
    const Offset newest_written = written == snapshots_.begin() ? kNoOffset : *std::prev(written);
    at = std::max(newest_pending, newest_written);
    if (at < from) break;
    if (recovering && !segments_.contains(at)) continue;
    absl::StatusOr<std::string> bytes =
        newest_pending == at ? pending_snapshots_.at(at)
                             : file_system_->ReadFile(PathOf(SegmentFileName(at, ".snapshot")));
    absl::StatusOr<ProducerStateTable> table =
        bytes.ok() ? ProducerStateTable::Parse(*bytes)
                   : absl::StatusOr<ProducerStateTable>(bytes.status());
    if (table.ok() && !BUGGIFY("storage.producers_rebuild", 0.2)) {
      producers_->Load(*std::move(table));
      from = at;
      break;
    }
    LOG(WARNING) << directory_ << ": producer snapshot at " << at << ": " << table.status();
  }
  Q_RETURN_IF_ERROR(ReplayProducers(from, rebuild_from));
  // An old snapshot may have some open that a compaction has taken the markers of.
  producers_->EndTransactionsBelow(config_.bugs.forget_open_transactions ? Offset(INT64_MAX)
                                                                         : marks_.get().purged_to);
  return absl::OkStatus();
}

absl::Status Log::ReplayProducers(Offset from, Offset rebuild_from) {
  auto it = segments_.upper_bound(from);
  if (it != segments_.begin()) --it;
  for (; it != segments_.end(); ++it) {
    Segment& segment = *it->second;
    if (segment.base() > from && segment.base() >= rebuild_from) {
      pending_snapshots_[segment.base()] = producers_->table().Serialize();
    }
    int64_t position = 0;
    if (from > segment.base()) {
      if (from >= segment.end()) continue;  // the snapshot was taken at its end
      Q_ASSIGN_OR_RETURN(const BatchFacts first, segment.BatchHolding(from, marks_.get().gaps_to));
      position = first.position;
    }
    Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment.OpenFile());
    BatchReader reader(file, position, segment.size(), kReadBackChunk);
    // A corrupt header could hide a transaction. What was read back is verified already.
    const bool verifies = verifier_ != nullptr && segment.base() < rebuild_from;
    while (true) {
      Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(/*whole=*/verifies));
      if (found == BatchReader::Found::kBad && !topic_id_.is_zero()) {
        // What follows cannot be found, and a producer that is forgotten may write twice.
        return NoBatch(*file, reader);
      }
      if (found != BatchReader::Found::kBatch) break;
      if (verifies && reader.batch().next_offset() > bounds_.start && !reader.batch().VerifyCrc()) {
        return DamageError(
            absl::StrFormat("%s: wrong CRC at byte %d", file->path(), reader.position()));
      }
      if (!reader.batch().has_producer_id()) continue;
      if (reader.batch().is_control()) Q_RETURN_IF_ERROR(reader.LoadWhole());
      const std::optional<DecidedTransaction> decided = producers_->Update(
          reader.batch(), reader.batch().base_offset(), reader.batch().max_timestamp(),
          /*from_compacted=*/marks_.get().gaps_to > Offset(0));
      if (decided.has_value()) {
        NoteDecided(*decided, segment.base() >= rebuild_from ? &segment : nullptr);
      }
    }
    segment.CloseIdle();
  }
  return absl::OkStatus();
}

}  // namespace quorate
