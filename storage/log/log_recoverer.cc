#include "storage/log/log_recoverer.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/compaction.h"
#include "storage/damage.h"
#include "storage/log/flush_planner.h"
#include "storage/log/log_truncator.h"
#include "storage/log/producer_loader.h"

namespace quorate {
namespace {

absl::Status EndsEarly(const std::string& directory, Offset end, Offset flushed) {
  return DamageError(absl::StrFormat("%s: the log ends at offset %d, but was flushed up to %d",
                                     directory, end.value(), flushed.value()));
}

}  // namespace

absl::StatusOr<LogRecovery> LogRecoverer::Recover(LogState& log, const LogOpenOptions& options) {
  QCHECK(log.segments.empty());
  LogRecoverer recoverer(log);
  Q_RETURN_IF_ERROR(recoverer.Load(options));
  QCHECK_LE(log.bounds.start, log.bounds.end);
  QCHECK_LE(log.bounds.flushed, log.bounds.end);
  recoverer.result_.end = log.bounds.end;
  return std::move(recoverer.result_);
}

absl::Status LogRecoverer::Load(const LogOpenOptions& options) {
  log_.topic_id = options.topic_id;
  log_.bounds.start = options.log_start_offset;
  log_.bounds.end = options.log_start_offset;
  log_.bounds.flushed = log_.bounds.end;
  clean_ = options.clean_shutdown;
  skips_corrupt_ = options.is_only_replica;
  recovery_point_ = options.clean_shutdown ? Offset(0) : options.recovery_point;
  from_start_ = BUGGIFY("storage.recover_from_start", 0.3);
  if (!options.is_absent && log_.file_system->IsDirectory(log_.directory)) {
    Q_RETURN_IF_ERROR(ReadDirectory(options));
  }
  if (mark_.has_value()) {
    log_.truncation_mark = mark_;
    const Offset start = mark_->start;
    if (start != kNoOffset && (bases_.empty() || bases_.front() < start)) {
      return FinishEmptying();
    }
    // The checkpointed start may be one of before; the marker or the first segment's name tells.
    if (start != kNoOffset) log_.bounds.start = marked_start_.value_or(bases_.front());
  }
  // A clean log is not read back, but an incomplete copy of it shows by its end.
  if (clean_ && !mark_) recovery_point_ = options.recovery_point;
  if (clean_ && manifest_) {
    recovery_point_ = std::max(recovery_point_, manifest_->end());
  }
  const Offset flushed = recovery_point_;
  if (bases_.empty()) {
    if (flushed > log_.bounds.end) {
      return absl::DataLossError(absl::StrFormat("%s: no segments, yet flushed up to %d",
                                                 log_.directory, flushed.value()));
    }
    return absl::OkStatus();
  }
  Q_RETURN_IF_ERROR(LoadSegments());
  Q_RETURN_IF_ERROR(VerifySegments(options.expects_manifest));
  Q_RETURN_IF_ERROR(RestoreMarks());
  if (clean_) Q_RETURN_IF_ERROR(ActivateLastSegment());
  Q_RETURN_IF_ERROR(LoadEpochs());
  if (!clean_) Q_RETURN_IF_ERROR(ReadSegments());
  Q_RETURN_IF_ERROR(SettleLogStart());
  Q_RETURN_IF_ERROR(CutAfterScan());
  log_.bounds.end = log_.segments.active().end();
  if (clean_ && flushed > log_.bounds.end)
    return EndsEarly(log_.directory, log_.bounds.end, flushed);
  if (clean_ && manifest_ && manifest_->end() != log_.bounds.end) {
    return DamageError(absl::StrFormat("%s: the log ends at offset %d, but was closed at %d",
                                       log_.directory, log_.bounds.end.value(),
                                       manifest_->end().value()));
  }
  // Epochs may begin at the end (a leader without records), not behind it.
  log_.epochs.TruncateFromEnd(log_.bounds.end + 1);
  log_.epochs.TruncateFromStart(log_.bounds.start);
  log_.bounds.flushed = clean_ ? log_.bounds.end : Offset(0);
  log_.times.Load(log_.file_system, log_.PathOf(kRecordTimesName));
  Q_RETURN_IF_ERROR(clean_ ? LoadProducers(log_, log_.bounds.end, Offset(INT64_MAX))
                           : LoadProducers(log_, from_, from_, result_.corrupt));
  // Later starts and appends need an active segment that can be read from end to end.
  if (!result_.corrupt.empty() && result_.corrupt.back().segment == log_.segments.active().base())
    Q_RETURN_IF_ERROR(log_.RollActive().Now());
  result_.segments = static_cast<int64_t>(log_.segments.all().size());
  Q_RETURN_IF_ERROR(RewriteDerivedFiles());
  if (clean_) {
    log_.flush_mark.Close();
    IgnoreError(LogTruncator::ForgetMark(log_, log_.bounds.truncations).Now(), "it does no harm");
    return absl::OkStatus();
  }
  Q_RETURN_IF_ERROR(FlushRecovered());
  if (result_.bytes_cut > 0) {
    LOG(WARNING) << log_.directory << ": " << result_.bytes_cut << " bytes cut off at offset "
                 << log_.bounds.end << ": " << result_.cut_reason;
  }
  return absl::OkStatus();
}

absl::Status LogRecoverer::ReadDirectory(const LogOpenOptions& options) {
  Q_RETURN_IF_ERROR(FinishSwap(log_.file_system, log_.directory));
  Q_RETURN_IF_ERROR(log_.marks.Load(/*durable=*/clean_));
  Q_RETURN_IF_ERROR(ListFiles());
  // The checkpointed point may be one of before the truncation; the flush mark was lowered.
  if (mark_) recovery_point_ = std::min(recovery_point_, mark_->end);
  Q_RETURN_IF_ERROR(ReadFlushMark());
  if (log_.verifier != nullptr) {
    if (names_.contains(kFlushMarkName)) Q_RETURN_IF_ERROR(log_.flush_mark.Open());
    Q_ASSIGN_OR_RETURN(manifest_, log_.verifier->Load(names_, !options.expects_manifest));
    marked_start_ = log_.verifier->start().offset();
  }
  // The marker may be missing, or be from a later copy of this log.
  if (options.start_proof == StartProof::kExact && log_.verifier != nullptr && !mark_)
    marked_start_ = log_.bounds.start;
  if (options.start_proof == StartProof::kNone && marked_start_ &&
      *marked_start_ < log_.bounds.start)
    log_.bounds.start = log_.bounds.end = log_.bounds.flushed = *marked_start_;
  Q_RETURN_IF_ERROR(CheckNothingIsGone());
  if (MUTANT("cut-flushed-damage")) recovery_point_ = Offset(0);  // scenario G1
  return CheckMetadata();
}

// The process died in TruncateFullyAndStartAt, or the mark, which has no checksum, is corrupt.
absl::Status LogRecoverer::FinishEmptying() {
  const Offset start = mark_->start;
  const bool is_plausible = mark_->end == start && recovery_point_ <= start;
  if (!is_plausible && !MUTANT("trust-text-checkpoints")) {
    return DamageError(log_.PathOf(kTruncationMarkName) + " does not match the log");
  }
  Q_RETURN_IF_ERROR(LoadSegments());
  return LogTruncator::Empty(log_, start).Now();
}

// Reading back from a segment that differs from the manifest finds a gap, or rebuilds its indexes.
absl::Status LogRecoverer::VerifySegments(bool expects_manifest) {
  if (log_.verifier == nullptr) return absl::OkStatus();
  // The marker has its first segment's name at first, so they are easily deleted together.
  std::optional<Offset> stated = marked_start_;
  if (!stated && manifest_ && !manifest_->segments.empty())
    stated = manifest_->segments.begin()->first;
  // Emptying a log removes the manifest.
  const bool lost_manifest = expects_manifest && !manifest_ && !mark_;
  // So does retention on a full disk, together with the epoch checkpoint (LogVerifier::Drop).
  if (!stated && lost_manifest && names_.contains(kEpochCheckpointName)) stated = log_.bounds.start;
  const Offset start = std::max(log_.bounds.start, stated.value_or(Offset(0)));
  if (stated.has_value() && bases_.front() > start) {
    return DamageError(absl::StrFormat("%s: the segments with offsets %d to %d are missing",
                                       log_.directory, start.value(), bases_.front().value() - 1));
  }
  Q_ASSIGN_OR_RETURN(std::optional<Offset> differs,
                     log_.verifier->CompareSegments(manifest_, names_, log_.segments.all(), start,
                                                    clean_ ? Offset(INT64_MAX) : from_));
  if (lost_manifest) differs = bases_.front();  // Nothing vouches for the transaction indexes.
  if (!differs.has_value()) return absl::OkStatus();
  LOG(WARNING) << log_.PathOf(SegmentFileName(*differs, ".log"))
               << " or its transaction index is not as the manifest says; recovering from there";
  log_.verifier->Invalidate();
  clean_ = false;
  from_ = *differs;
  return ReadFlushMark();
}

// The marks are older than the manifest's if their file or its newer slot was lost.
absl::Status LogRecoverer::RestoreMarks() {
  if (!manifest_.has_value()) return absl::OkStatus();
  const LogManifest& manifest = *manifest_;
  CompactionMarks marks = log_.marks.get();
  // Above its end, a log may have taken a lower value from a new leader.
  if (manifest.purged_to <= manifest.end() || marks.gaps_to < manifest.gaps_to) {
    marks.purged_to = std::max(marks.purged_to, manifest.purged_to);
  }
  marks.gaps_to = std::max(marks.gaps_to, manifest.gaps_to);
  return marks == log_.marks.get() ? absl::OkStatus() : log_.SetMarks(std::move(marks)).Now();
}

// Nothing is synced here, because each of these files may as well be absent.
absl::Status LogRecoverer::RewriteDerivedFiles() {
  if (log_.verifier == nullptr) return absl::OkStatus();
  Q_RETURN_IF_ERROR(log_.MoveStartMarker(log_.bounds.start));
  log_.epochs_written = UINT64_MAX;
  if (!log_.verifier->start().offset().has_value()) return absl::OkStatus();  // The disk is full.
  absl::Status written;
  const std::string text = log_.epochs.Serialize();
  if (log_.file_system->ReadFile(log_.PathOf(kEpochCheckpointName)).value_or("") != text) {
    written = ReplaceUnsynced(log_.file_system, log_.PathOf(kEpochCheckpointName), text);
  }
  if (!manifest_.has_value()) {
    IgnoreError(ReplaceUnsynced(log_.file_system, log_.PathOf(kManifestName), log_.IssueManifest()),
                "the next epoch or segment writes it");
  }
  const bool is_stored = !manifest_ || manifest_->epochs.entries() == log_.epochs.entries();
  if (written.ok() && is_stored) log_.epochs_written = log_.epochs.version();
  return absl::OkStatus();
}

// What was read back may have been in the page cache alone.
absl::Status LogRecoverer::FlushRecovered() {
  log_.needs_rewrite = true;
  if (log_.marks.needs_flush()) Q_RETURN_IF_ERROR(log_.WriteMarks(log_.marks.get()));
  log_.directories_to_sync.push_back(ParentOf(log_.directory));
  log_.directories_to_sync.push_back(log_.directory);
  // An equal checkpoint was synced before it got its name, and the flush syncs that name.
  if (log_.verifier == nullptr &&
      log_.file_system->ReadFile(log_.PathOf(kEpochCheckpointName)).value_or("") ==
          log_.epochs.Serialize()) {
    log_.epochs_written = log_.epochs.version();
  }
  // Made before the flush, which keeps its name.
  IgnoreError(log_.flush_mark.Open(), "the next flush tries again");
  if (const absl::Status flushed = FlushPlanner::Flush(log_); !flushed.ok()) {
    Q_RETURN_IF_ERROR(log_.Usable());
    // A lack of space is no reason not to open: retention may free some. The owner's next flush
    // tries again, and until then no more is vouched for than before.
    log_.bounds.flushed = std::min(recovery_point_, log_.bounds.end);
  } else if (log_.flush_mark.is_open()) {
    // Else a start after a power cut that comes soon would take what was kept now for torn.
    IgnoreError(log_.flush_mark.Sync(), "an older mark is as safe");
  }
  log_.flush_mark.Close();  // until the log is written to
  return absl::OkStatus();
}

absl::Status LogRecoverer::ListFiles() {
  Q_ASSIGN_OR_RETURN(std::vector<std::string> names, log_.file_system->List(log_.directory));
  names_.insert(names.begin(), names.end());
  result_.was_repaired = names_.contains(kRepairedMarkName);
  std::vector<std::string> leftovers;
  for (const std::string& name : names) {
    if (const auto base = ParseSegmentFileName(name, ".log")) bases_.push_back(*base);
    if (const auto offset = ParseSegmentFileName(name, ".snapshot"))
      log_.snapshots.written.insert(*offset);
    if (name == kAwayUntilName) {
      Q_ASSIGN_OR_RETURN(const std::string text, log_.file_system->ReadFile(log_.PathOf(name), 64));
      int64_t offset = 0;
      if (absl::SimpleAtoi(text, &offset)) log_.producers.SetAwayUntil(Offset(offset));
    }
    if (log_.verifier != nullptr && IsVerifierFile(name)) continue;
    if (name.ends_with(".tmp") || name.ends_with(".deleted") || name.ends_with(".cleaned")) {
      leftovers.push_back(name);
    }
  }
  std::sort(bases_.begin(), bases_.end());
  if (log_.file_system->Exists(log_.PathOf(kTruncationMarkName))) {
    Q_ASSIGN_OR_RETURN(std::string text,
                       log_.file_system->ReadFile(log_.PathOf(kTruncationMarkName), 4096));
    mark_ = ParseTruncationMark(text);
  }
  for (const std::string& name : names) {
    for (const char* suffix : kIndexSuffixes) {
      const auto base = ParseSegmentFileName(name, suffix);
      if (!base || std::binary_search(bases_.begin(), bases_.end(), *base)) continue;
      orphans_.emplace(*base, name);
    }
  }
  for (const std::string& name : leftovers) {
    IgnoreError(log_.file_system->Remove(log_.PathOf(name)), "the next start tries again");
  }
  return absl::OkStatus();
}

// Segments go after their indexes, so an index alone tells of one that was lost; unless nothing of
// it was flushed, or all of it lies below the log's start, or it is of before the log was emptied:
// a flush under way then may still have written it.
absl::Status LogRecoverer::CheckNothingIsGone() {
  const Offset emptied_below = mark_.value_or(TruncationMark()).start;
  for (const auto& [base, name] : orphans_) {
    if (base < emptied_below) continue;
    const auto next_segment = std::upper_bound(bases_.begin(), bases_.end(), base);
    const auto next_orphan = orphans_.upper_bound(base);
    Offset end(INT64_MAX);
    if (next_segment != bases_.end()) end = *next_segment;
    if (next_orphan != orphans_.end()) end = std::min(end, next_orphan->first);
    if (end > log_.bounds.start && (clean_ || base < recovery_point_)) {
      return DamageError(absl::StrFormat("%s is missing, though %s is there",
                                         log_.PathOf(SegmentFileName(base, ".log")), name));
    }
  }
  for (const auto& [base, name] : orphans_) log_.RemoveIndexes(base);
  return absl::OkStatus();
}

absl::Status LogRecoverer::ReadFlushMark() {
  if (clean_) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const Offset flushed, log_.flush_mark.Read());
  recovery_point_ = std::max(recovery_point_, flushed);
  return absl::OkStatus();
}

absl::Status LogRecoverer::CheckMetadata() {
  if (log_.topic_id.is_zero()) return absl::OkStatus();
  const std::string path = log_.PathOf(kPartitionMetadataName);
  std::optional<Uuid> found;
  if (log_.file_system->Exists(path)) {
    Q_ASSIGN_OR_RETURN(std::string text, log_.file_system->ReadFile(path, 4096));
    found = ParsePartitionMetadata(text);
  }
  if (manifest_ && !manifest_->topic_id.is_zero()) {
    const Uuid verified = manifest_->topic_id;
    if (verified == log_.topic_id && found != log_.topic_id) {
      LOG(WARNING) << path << " is missing or corrupt; restored from the manifest";
      return log_.WriteMetadata();
    }
    if (!found.has_value()) found = verified;
    if (found != verified)
      log_.verifier->Invalidate();  // An operator has given the log a new topic.
  }
  if (found.has_value()) {
    if (*found == log_.topic_id) {
      if (clean_) return absl::OkStatus();
      // Before the first flush, it may be in the page cache alone. A whole file is not replaced: on
      // a disk that lies the new one could be lost with the old. Load's flush keeps the name.
      const std::string text = PartitionMetadataText(log_.topic_id);
      const auto file = log_.file_system->Open(path, OpenMode::kWrite);
      absl::Status stored = file.status();
      if (stored.ok() && log_.flush_mark.Read().value_or(Offset(0)) == Offset(0))
        stored = (*file)->WriteAt(0, std::array{std::string_view(text)});
      log_.metadata_pending = !stored.ok() || !(*file)->Sync().ok();
      return absl::OkStatus();
    }
    return absl::FailedPreconditionError(absl::StrFormat("%s: belongs to topic id %s, not %s",
                                                         log_.directory, found->ToString(),
                                                         log_.topic_id.ToString()));
  }
  if (!clean_ && !bases_.empty() && recovery_point_ > Offset(0)) {
    return absl::DataLossError(absl::StrFormat("%s: torn or missing", path));
  }
  // A torn one must not stay: the topic id has to be whole before records are behind it, or the
  // next crash of the process alone would cost them.
  const absl::Status removed = log_.file_system->Remove(path);
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  if (bases_.empty()) return absl::OkStatus();  // written with the first segment
  if (clean_) return log_.WriteMetadata();
  // Durable from the first flush on: without it nothing here was ever flushed, and nothing tells
  // which topic it belongs to.
  for (Offset base : bases_) {
    log_.RemoveIndexes(base);
    Q_RETURN_IF_ERROR(log_.file_system->Remove(log_.PathOf(SegmentFileName(base, ".log"))));
  }
  LOG(WARNING) << log_.directory << ": no topic id and nothing flushed: contents dropped";
  result_.cut_reason = "no topic id and nothing flushed";
  bases_.clear();
  log_.snapshots.written.clear();
  return log_.file_system->SyncDirectory(log_.directory);
}

absl::Status LogRecoverer::LoadSegments() {
  for (size_t i = 0; i < bases_.size(); ++i) {
    const Offset base = bases_[i];
    const Offset end = i + 1 < bases_.size() ? bases_[i + 1] : base;
    Q_ASSIGN_OR_RETURN(std::unique_ptr<Segment> segment,
                       Segment::Load(log_.file_system, log_.directory, base, end));
    log_.segments.Add(std::move(segment));
    // Strictly below: a segment's index files are durable only once a flush went beyond its end.
    const bool flushed = base < recovery_point_ && !from_start_;
    if (!clean_ && (i == 0 || flushed)) from_ = base;
  }
  return absl::OkStatus();
}

absl::Status LogRecoverer::ActivateLastSegment() {
  Segment& last = log_.segments.active();
  absl::Status status = last.Activate(log_.config.index_interval_bytes);
  const bool is_corrupt =
      IsDamage(status) || (status.ok() && manifest_ && manifest_->end() != last.end());
  if (!is_corrupt || !skips_corrupt_) return status;
  clean_ = false;
  from_ = last.base();
  return ReadFlushMark();
}

absl::Status LogRecoverer::LoadEpochs() {
  const Offset until = clean_ ? Offset(INT64_MAX) : from_;
  const Offset first = log_.segments.begin()->first;
  const std::string path = log_.PathOf(kEpochCheckpointName);
  absl::StatusOr<LeaderEpochCache> cache = LeaderEpochCache();
  if (manifest_.has_value()) {
    cache = manifest_->epochs;
  } else if (log_.file_system->Exists(path) && !BUGGIFY("storage.epochs_rebuild", 0.2)) {
    Q_ASSIGN_OR_RETURN(std::string text, log_.file_system->ReadFile(path));
    cache = LeaderEpochCache::Parse(text);
    if (!cache.ok()) {
      LOG(WARNING) << path << ": " << cache.status() << "; rebuilt from the batches";
      cache = LeaderEpochCache();
    }
  }
  // Epochs that begin where reading back begins are told by the batches alone: the file may still
  // hold one whose records were cut off, and a log must not claim an epoch it has no record of.
  cache->TruncateFromEnd(until);
  log_.epochs_written = UINT64_MAX;
  if (until <= first) return absl::OkStatus();  // every batch is read back
  // The file may be newer than the log start's checkpoint, and not reach down to it.
  Offset begin = std::max({log_.bounds.start, first, marked_start_.value_or(first)});
  if (begin < log_.marks.get().gaps_to) {
    const auto batch = log_.segments.begin()->second->FindBatchAcross(0, 0);
    log_.segments.begin()->second->CloseIdle();
    if (batch.ok() && batch->has_value()) begin = std::max(begin, (*batch)->base_offset);
  }
  if (!cache->empty() && cache->entries().front().start_offset <= begin) {
    // With wrong epochs, a leader would make its followers truncate committed records.
    if (manifest_.has_value() ||
        !ContradictsEpochs(log_.segments.all(), begin,
                           clean_ ? log_.segments.active().end() : until, *cache)) {
      log_.epochs = *std::move(cache);
      if (clean_) log_.epochs_written = log_.epochs.version();
      return absl::OkStatus();
    }
    LOG(WARNING) << path << " does not match the log; rebuilt from the batches";
  }
  return FindEpochs(log_.segments.all(), until, &log_.epochs);
}

absl::Status LogRecoverer::ReadSegments() {
  ReadBack& read =
      read_.emplace(log_.config, log_.segments.all(), log_.marks.get().gaps_to, &log_.epochs);
  if (manifest_.has_value()) {
    read.ExpectEpochs([this](Offset offset) {
      return log_.verifier->EpochFor(*manifest_, offset, recovery_point_);
    });
  }
  if (skips_corrupt_) read.SkipCorrupt(&result_.corrupt);
  Q_RETURN_IF_ERROR(read.Run(from_, recovery_point_));
  result_.segments_scanned = result_.indexes_rebuilt = read.segments_read();
  result_.bytes_scanned = read.bytes_read();
  return read.CheckReachesFlushed();
}

absl::Status LogRecoverer::CutAfterScan() {
  if (!read_.has_value() || !read_->bad().has_value()) return absl::OkStatus();
  const ReadBack::Bad& bad = *read_->bad();
  Segment& last = *bad.segment;
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, last.OpenFile());
  Q_ASSIGN_OR_RETURN(const bool are_zeros, AreZerosAhead(*file, bad.position, last.size()));
  if (!are_zeros || &last != &log_.segments.active()) {
    result_.cut_reason =
        absl::StrFormat("%s at byte %d: %s", last.PathOf(".log"), bad.position, bad.why);
    result_.bytes_cut += last.size() - bad.position;
  }
  for (auto it = log_.segments.all().upper_bound(last.base()); it != log_.segments.end(); ++it) {
    result_.bytes_cut += it->second->size();
  }
  // What lies behind goes first: should this be cut short, the next start finds the same bad batch.
  Q_RETURN_IF_ERROR(LogTruncator::DropFrom(log_, last.base() + 1).Now());
  FAILPOINT("storage.in_recovery_cut");
  if (last.sealed()) Q_RETURN_IF_ERROR(last.Activate(log_.config.index_interval_bytes));
  if (bad.position == last.size()) return absl::OkStatus();
  return last.DiscardTail(bad.position, log_.config.index_interval_bytes);
}

absl::Status LogRecoverer::SettleLogStart() {
  const Offset end = clean_ ? log_.segments.active().end() : read_->end();
  // Unlike the checkpoint, the marker can outlive unflushed records below it.
  const Offset lowest =
      std::max(log_.segments.begin()->first, std::min(marked_start_.value_or(Offset(0)), end));
  log_.bounds.start = std::max(log_.bounds.start, lowest);
  if (log_.bounds.start <= end) return absl::OkStatus();
  if (mark_.has_value()) {  // the checkpoint is older than the truncation
    log_.bounds.start = lowest;
    return absl::OkStatus();
  }
  return absl::DataLossError(absl::StrFormat("%s: the log ends at %d, below its start %d",
                                             log_.directory, end.value(),
                                             log_.bounds.start.value()));
}

}  // namespace quorate
