#include "storage/log.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/cord.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log_files.h"
#include "storage/log_producers.h"
#include "storage/recovery_point_file.h"
#include "storage/segment.h"
#include "storage/verify/log_verifier.h"

namespace quorate {
namespace {

// Marks a flush error that may go away: the data is synced, only the small files are missing.
constexpr char kRetriablePayload[] = "quorate/flush-retriable";

bool ProducerSnapshotIsEmpty(std::string_view bytes) {
  return bytes == ProducerStateTable().Serialize();
}

}  // namespace

Log::Log(FileSystem* file_system, std::string directory, const LogConfig& config)
    : file_system_(file_system),
      directory_(std::move(directory)),
      config_(config),
      epochs_(std::make_unique<LeaderEpochCache>()),
      producers_(std::make_unique<LogProducers>(bounds_, config_)),
      flush_mark_(file_system, PathOf(kFlushMarkName), config.flush_mark),
      marks_(file_system, PathOf(kCompactionMarksName)) {
  if (config.flush_mark && !config.bugs.trust_text_checkpoints) {
    verifier_ = std::make_unique<LogVerifier>(file_system, &directory_, &flush_mark_);
  }
}

Log::~Log() = default;

int64_t Log::size_bytes() const {
  int64_t total = 0;
  for (const auto& [base, segment] : segments_) total += segment->size();
  return total;
}

std::map<Offset, int64_t> Log::SegmentSizes() const {
  std::map<Offset, int64_t> sizes;
  for (const auto& [base, segment] : segments_) sizes.emplace(base, segment->size());
  return sizes;
}

size_t Log::segment_count() const { return segments_.size(); }

Offset Log::SegmentBehind(Offset offset) const {
  const auto next = segments_.upper_bound(offset);
  return next == segments_.end() ? bounds_.end : next->first;
}

void Log::UpdateConfig(const LogConfig& config) {
  QCHECK_GT(config.segment_bytes, 0);
  QCHECK_LE(config.segment_bytes, INT32_MAX);
  config_ = config;
}

absl::Status Log::Usable() const {
  if (failure_.ok()) return failure_;
  return absl::UnavailableError(
      absl::StrFormat("%s failed: %s", directory_, std::string(failure_.message())));
}

absl::Status Log::Fail(const absl::Status& why) {
  if (failure_.ok()) {
    LOG(ERROR) << directory_ << ": log failed permanently: " << why;
    failure_ = why;
  }
  return Usable();
}

absl::Status Log::FailIfDenied(const absl::Status& status) {
  // A disk that denies a write with an I/O error is no better than a read-only one.
  return absl::IsPermissionDenied(status) || absl::IsDataLoss(status) ? Fail(status) : status;
}

// --- Segments ---

absl::Status Log::AddSegment(Offset base) {
  Q_ASSIGN_OR_RETURN(std::unique_ptr<Segment> segment,
                     Segment::Create(file_system_, directory_, base));
  segments_[base] = std::move(segment);
  directories_to_sync_.push_back(directory_);
  return absl::OkStatus();
}

absl::Status Log::WriteMetadata() {
  // At once, so that it outlives the process; the first flush makes it durable.
  metadata_pending_ = true;
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file,
                     file_system_->Open(PathOf(kPartitionMetadataName), OpenMode::kCreateFresh));
  const std::string text = PartitionMetadataText(topic_id_);
  const std::string_view piece = text;
  return file->WriteAt(0, {&piece, 1});
}

std::string Log::IssueManifest() {
  LogManifest manifest;
  manifest.topic_id = topic_id_;
  manifest.note_sequence = verifier_->note().sequence();
  manifest.gaps_to = marks_.get().gaps_to;
  manifest.purged_to = marks_.get().purged_to;
  for (const auto& [base, segment] : segments_) {
    manifest.segments[base] = {segment->end(), segment->size(), segment->AbortedCrc()};
  }
  manifest.epochs = *epochs_;
  return verifier_->Issue(manifest);
}

absl::Status Log::MoveStartMarker(Offset start) {
  if (verifier_ == nullptr || verifier_->start().offset() == start) return absl::OkStatus();
  // A marker that is lost before it has ever moved is merely absent.
  const bool needs_sync = verifier_->start().offset().has_value();
  if (needs_sync && std::ranges::count(directories_to_sync_, directory_) == 0) {
    directories_to_sync_.push_back(directory_);
  }
  return verifier_->start().MoveTo(start);
}

absl::Status Log::EnsureActive() {
  if (!segments_.empty()) return absl::OkStatus();
  if (!file_system_->IsDirectory(directory_)) {
    Q_RETURN_IF_ERROR(file_system_->CreateDirectories(directory_));
    directories_to_sync_.push_back(ParentOf(directory_));
  }
  if (!topic_id_.is_zero() && !file_system_->Exists(PathOf(kPartitionMetadataName))) {
    Q_RETURN_IF_ERROR(WriteMetadata());
  }
  // Now, so that the sync that keeps the segment's name keeps its name too.
  IgnoreError(flush_mark_.Open(), "the next flush tries again");
  times_.Clear();  // nothing is there whose header could be wrong
  if (marks_.needs_flush()) Q_RETURN_IF_ERROR(WriteMarks(marks_.get()));
  if (verifier_ != nullptr) {
    Q_RETURN_IF_ERROR(MoveStartMarker(bounds_.start));
    IgnoreError(ReplaceUnsynced(file_system_, PathOf(kManifestName), IssueManifest()),
                "the first flush writes it");
    verifier_->Invalidate();
  }
  return AddSegment(bounds_.end);
}

absl::Status Log::CutZeros() {
  const absl::Status status = active().CutZeros();
  return status.ok() || absl::IsResourceExhausted(status) ? status : Fail(status);
}

absl::Status Log::RollActive() {
  const Offset base = bounds_.end;
  // First what can fail: the old segment stays active then.
  Q_RETURN_IF_ERROR(CutZeros());
  Q_ASSIGN_OR_RETURN(std::unique_ptr<Segment> fresh,
                     Segment::Create(file_system_, directory_, base));
  FAILPOINT("storage.in_roll");
  active().Seal();
  segments_[base] = std::move(fresh);
  directories_to_sync_.push_back(directory_);
  pending_snapshots_[base] = producers_->table().Serialize();
  return absl::OkStatus();
}

absl::Status Log::Roll(WallMillis now) {
  static_cast<void>(now);
  Q_RETURN_IF_ERROR(Usable());
  if (segments_.empty() || active().empty()) return absl::OkStatus();
  return RollActive();
}

// --- Epochs, producers, transactions ---

std::optional<LeaderEpoch> Log::latest_epoch() const { return epochs_->latest_epoch(); }

void Log::AssignEpoch(LeaderEpoch epoch) { epochs_->Assign(epoch, bounds_.end); }

void Log::MisassignEpoch(LeaderEpoch epoch, Offset start) { epochs_->Assign(epoch, start); }

absl::StatusOr<EpochEndOffset> Log::EndOffsetFor(LeaderEpoch epoch) const {
  return epochs_->EndOffsetFor(epoch, bounds_.end);
}

std::optional<LeaderEpoch> Log::EpochAt(Offset offset) const {
  if (offset < bounds_.start || offset >= bounds_.end) return std::nullopt;
  return epochs_->EpochAt(offset);
}

void Log::NoteDecided(const DecidedTransaction& decided, Segment* segment) {
  producers_->NoteDecided(decided);
  if (!decided.aborted || segment == nullptr || config_.bugs.forget_aborted) return;
  if (config_.bugs.lose_aborted_at_roll && decided.first_offset < segment->base()) return;
  segment->NoteAborted(
      {decided.producer_id, decided.first_offset, decided.last_offset, decided.last_stable_offset});
}

// --- Retention ---

absl::StatusOr<bool> Log::IncrementLogStartOffset(Offset offset) {
  Q_RETURN_IF_ERROR(Usable());
  if (offset <= bounds_.start) return false;
  if (offset > bounds_.end) {
    return absl::OutOfRangeError(absl::StrFormat("%s: log start %d above log end %d", directory_,
                                                 offset.value(), bounds_.end.value()));
  }
  bounds_.start = offset;
  epochs_->TruncateFromStart(offset);
  IgnoreError(MoveStartMarker(offset), "it is moved before a segment is deleted");
  return true;
}

absl::StatusOr<Log::Removal> Log::MayDelete(const Segment& segment, Offset end,
                                            const RetentionPolicy& policy, int64_t total,
                                            const AgeNow& now) const {
  if (end <= bounds_.start) return Removal::kBelowStart;
  if (end > policy.bound) return Removal::kNone;
  if (policy.retention_bytes >= 0 && total - segment.size() >= policy.retention_bytes)
    return Removal::kTooMuch;
  if (policy.retention_ms < 0) return Removal::kNone;
  if (!times_.AreChecked(segment.base(), end)) return Removal::kNone;
  absl::StatusOr<TimeIndexEntry> latest = segment.MaxTimestamp();
  KeepFewOpen(&segment);
  if (IsDamage(latest.status())) {
    // It goes with the next one: what damage hides is hardly younger.
    const auto next = segments_.upper_bound(segment.base());
    if (next == segments_.end()) return Removal::kNone;
    latest = next->second->MaxTimestamp();
    if (IsDamage(latest.status())) return Removal::kNone;
  }
  Q_ASSIGN_OR_RETURN(const TimeIndexEntry largest, std::move(latest));
  WallMillis newest = std::max(largest.timestamp, times_.late().NewestIn(segment.base(), end));
  if (newest < 0) {  // its records have no times
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, segment.OpenFile());
    newest = file->ModifiedAt().value_or(now.now());
    KeepFewOpen(&segment);
  }
  if (newest > now.now()) {
    if (policy.has_future_times) return Removal::kNone;
    // The time went back since, and what was written last is younger than its time.
    const absl::StatusOr<BatchFacts> last = segment.BatchHolding(end - 1, marks_.get().gaps_to);
    KeepFewOpen(&segment);
    if (!last.ok()) return Removal::kNone;
    const WallMillis written = last->max_timestamp;
    if (written >= 0 && now.For(written) - written <= policy.retention_ms) return Removal::kNone;
  }
  return now.For(newest) - newest > policy.retention_ms ? Removal::kTooOld : Removal::kNone;
}

absl::Status Log::RenameDeleted(const std::string& path, std::vector<std::string>* removed) {
  if (!file_system_->Exists(path)) return absl::OkStatus();
  Q_RETURN_IF_ERROR(file_system_->Rename(path, path + ".deleted"));
  removed->push_back(path + ".deleted");
  return absl::OkStatus();
}

absl::Status Log::TakeOut(std::map<Offset, std::unique_ptr<Segment>>::iterator segment,
                          std::vector<std::string>* removed) {
  // The indexes before the batches: without them they tell of a loss (Log::CheckNothingIsGone).
  for (const char* suffix : {".txnindex", ".timeindex", ".index", ".log", ".snapshot"}) {
    Q_RETURN_IF_ERROR(RenameDeleted(segment->second->PathOf(suffix), removed));
  }
  snapshots_.erase(segment->first);
  pending_snapshots_.erase(segment->first);
  std::erase(open_sealed_, segment->second.get());
  segments_.erase(segment);
  directories_to_sync_.push_back(directory_);
  return absl::OkStatus();
}

absl::StatusOr<RemovalJob> Log::DeleteOldSegments(const RetentionPolicy& policy,
                                                  const AgeNow& now) {
  Q_RETURN_IF_ERROR(Usable());
  std::vector<std::string> removed;
  DeletedRecords deleted;
  int64_t total = size_bytes();
  while (!segments_.empty()) {
    const auto first = segments_.begin();
    Segment& segment = *first->second;
    const auto next = std::next(first);
    const bool is_active = next == segments_.end();
    if (is_active && segment.empty()) break;
    const Offset end = is_active ? bounds_.end : next->first;
    Q_ASSIGN_OR_RETURN(const Removal why, MayDelete(segment, end, policy, total, now));
    const auto has = [base = segment.base()](const std::vector<Offset>& bases) {
      return std::find(bases.begin(), bases.end(), base) != bases.end();
    };
    if (why == Removal::kNone || has(indexed_now_) || has(swapped_now_)) break;
    if (is_active && config_.bugs.reuse_offsets_of_emptied_log) {
      bounds_.end = segment.base();  // scenario A23
      Q_RETURN_IF_ERROR(TruncateFullyAndStartAt(bounds_.end));
      break;
    }
    if (is_active) Q_RETURN_IF_ERROR(RollActive());
    // What the segment says of producers lives on in the next one's snapshot, once that is written.
    const auto snapshot = pending_snapshots_.find(end);
    if (snapshot != pending_snapshots_.end() && !ProducerSnapshotIsEmpty(snapshot->second)) break;
    total -= segment.size();
    const Offset segment_base = segment.base();
    Q_RETURN_IF_ERROR(MoveStartMarker(std::max(end, bounds_.start)));
    Q_RETURN_IF_ERROR(TakeOut(segments_.begin(), &removed));
    if (end <= bounds_.start) continue;
    (why == Removal::kTooOld ? deleted.too_old : deleted.too_much) +=
        end - std::max(segment_base, bounds_.start);
    Q_RETURN_IF_ERROR(IncrementLogStartOffset(end).status());
  }
  times_.Keep();
  RemovalJob job(file_system_, directory_, std::move(removed));
  job.deleted = deleted;
  return job;
}

absl::Status RemovalJob::Run() const {
  if (!paths_.empty()) FAILPOINT("storage.before_remove");
  for (const std::string& path : paths_) {
    const absl::Status status = file_system_->Remove(path);
    if (!status.ok() && !absl::IsNotFound(status)) return status;
  }
  return paths_.empty() ? absl::OkStatus() : file_system_->SyncDirectory(directory_);
}

// --- Durability ---

bool Log::needs_flush() const {
  // A first record may have found no space after its directory was made: what was to lie beside it
  // waits for the next one.
  if (segments_.empty()) return false;
  if (bounds_.flushed < bounds_.end || !directories_to_sync_.empty() || metadata_pending_ ||
      !pending_snapshots_.empty() || times_.needs_flush() || compaction_to_flush() ||
      epochs_->version() != epochs_written_ ||
      (verifier_ != nullptr && verifier_->IsOutdated(marks_.get()))) {
    return true;
  }
  for (auto it = segments_.rbegin(); it != segments_.rend(); ++it) {
    if (it->second->dirty() || it->second->index_pending()) return true;
    if (it->second->end() <= bounds_.flushed && it->second->sealed()) break;
  }
  return false;
}

void Log::AddEpochsAndManifest(FlushJob* job) {
  const bool has_new_epochs = epochs_->version() != epochs_written_;
  if (has_new_epochs) {
    FlushJob::Contents text{PathOf(kEpochCheckpointName), epochs_->Serialize()};
    if (verifier_ == nullptr) return job->contents_.push_back(std::move(text));
    job->export_ = std::move(text);  // The manifest is synced in its place.
    // Otherwise the first batch of a new epoch would outdate the manifest again.
    if (flush_mark_.is_open()) {
      IgnoreError(verifier_->note().Write(*epochs_), "the next append writes it");
    }
  }
  if (verifier_ == nullptr) return;
  if (has_new_epochs || !job->sealed_.empty() || verifier_->IsOutdated(marks_.get())) {
    job->contents_.push_back({PathOf(kManifestName), IssueManifest()});
  }
}

FlushJob Log::PrepareFlush() {
  FlushJob job;
  job.file_system_ = file_system_;
  job.target_ = bounds_.end;
  job.truncations_ = bounds_.truncations;
  job.epoch_version_ = epochs_->version();
  job.refused_ = Usable();
  job.retry_failed_sync_ = config_.bugs.retry_failed_sync;
  if (segments_.empty() || !job.refused_.ok()) return job;
  auto it = segments_.end();
  while (it != segments_.begin()) {
    const Segment& segment = *std::prev(it)->second;
    if (segment.sealed() && !segment.dirty() && !segment.index_pending()) break;
    --it;
  }
  for (; it != segments_.end(); ++it) {
    Segment& segment = *it->second;
    if (segment.dirty()) {
      const absl::StatusOr<std::shared_ptr<File>> file = segment.OpenFile();
      QCHECK(file.ok());  // it is open: dirty files are never closed
      job.files_.push_back(*file);
      segment.set_dirty(false);
    }
    if (segment.index_pending()) {
      for (auto& [suffix, bytes] : segment.IndexFiles()) {
        job.contents_.push_back({segment.PathOf(suffix), std::move(bytes)});
      }
      job.sealed_.push_back(it->first);
    }
  }
  if (compaction_to_flush()) job.files_.push_back(marks_.file());
  job.marks_version_ = marks_.version();
  AddEpochsAndManifest(&job);
  job.times_version_ = times_.version().number;
  job.times_checked_ = times_.version().checked;
  if (times_.needs_flush()) {
    job.contents_.push_back({PathOf(kRecordTimesName), times_.Serialize()});
  }
  for (const auto& [offset, bytes] : pending_snapshots_) {
    job.contents_.push_back({PathOf(SegmentFileName(offset, ".snapshot")), bytes});
    job.snapshots_.push_back(offset);
  }
  if (metadata_pending_) {
    job.contents_.push_back({PathOf(kPartitionMetadataName), PartitionMetadataText(topic_id_)});
    job.metadata_ = true;
  }
  job.directories_ = std::move(directories_to_sync_);
  directories_to_sync_.clear();
  indexed_now_ = job.sealed_;
  return job;
}

// The records are on disk; for what lies beside them there was no space, or no file descriptor.
static absl::Status Retriable(absl::Status status) {
  if (absl::IsResourceExhausted(status)) status.SetPayload(kRetriablePayload, absl::Cord("1"));
  return status;
}

// As FileSystem::WriteFileAtomically, but the caller syncs the directory.
static absl::Status ReplaceSynced(FileSystem* files, const std::string& path,
                                  std::string_view bytes) {
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file,
                     files->Open(path + ".tmp", OpenMode::kCreateFresh));
  Q_RETURN_IF_ERROR(file->WriteAt(0, {&bytes, 1}));
  const absl::Status synced = file->Sync();
  if (synced.GetPayload(kNoSpacePayload).has_value()) {
    return absl::ResourceExhaustedError(synced.message());
  }
  Q_RETURN_IF_ERROR(synced);
  return files->Rename(path + ".tmp", path);
}

absl::Status FlushJob::Run() const {
  Q_RETURN_IF_ERROR(refused_);
  FAILPOINT("storage.before_flush");
  for (const std::shared_ptr<File>& file : files_) {
    absl::Status synced = file->Sync();
    if (!synced.ok() && retry_failed_sync_) synced = file->Sync();  // scenario H1
    if (!synced.ok()) return synced;
  }
  FAILPOINT("storage.after_fsync");
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (i > 0 && directories_[i] == directories_[i - 1]) continue;
    Q_RETURN_IF_ERROR(Retriable(file_system_->SyncDirectory(directories_[i])));
  }
  if (export_.has_value()) {
    Q_RETURN_IF_ERROR(Retriable(ReplaceUnsynced(file_system_, export_->path, export_->bytes)));
  }
  for (const Contents& contents : contents_) {
    // They share a directory, which the last one syncs.
    Q_RETURN_IF_ERROR(
        Retriable(&contents == &contents_.back()
                      ? file_system_->WriteFileAtomically(contents.path, contents.bytes)
                      : ReplaceSynced(file_system_, contents.path, contents.bytes)));
  }
  return absl::OkStatus();
}

void Log::CompleteFlush(const FlushJob& job, const absl::Status& status) {
  indexed_now_.clear();
  for (Offset base : job.sealed_) {
    if (!segments_.contains(base)) RemoveIndexes(base);  // cut off meanwhile
  }
  if (!status.ok()) {
    if (status.GetPayload(kRetriablePayload).has_value()) {
      LOG_EVERY_T(WARNING, 10) << directory_ << ": flush to be repeated: " << status;
      directories_to_sync_.insert(directories_to_sync_.end(), job.directories_.begin(),
                                  job.directories_.end());
      directories_to_sync_.push_back(directory_);  // A file may have been renamed.
      if (verifier_ != nullptr) verifier_->Invalidate();
      return;
    }
    IgnoreError(Fail(status), "kept in failure_");
    return;
  }
  if (job.metadata_) metadata_pending_ = false;
  if (!job.empty()) marks_.OnFlushed(job.marks_version_);
  if (job.truncations_ != bounds_.truncations) {
    // The log was cut while the job ran: what it wrote beside the data may describe records that
    // are gone. Snapshots are removed; the rest is written again.
    epochs_written_ = UINT64_MAX;
    times_.ForgetWritten();
    for (Offset offset : job.snapshots_) {
      if (pending_snapshots_.contains(offset)) continue;
      IgnoreError(file_system_->Remove(PathOf(SegmentFileName(offset, ".snapshot"))),
                  "recovery takes snapshots only at bases of segments it trusts");
      directories_to_sync_.push_back(directory_);
    }
    return;
  }
  if (!job.empty()) epochs_written_ = job.epoch_version_;
  times_.OnFlushed({job.times_version_, job.times_checked_});
  for (Offset base : job.sealed_) {
    const auto it = segments_.find(base);
    if (it == segments_.end() || !it->second->sealed()) continue;
    it->second->set_index_pending(false);
    if (!it->second->dirty()) it->second->IndexWritten();
  }
  for (Offset offset : job.snapshots_) {
    if (pending_snapshots_.erase(offset) > 0) snapshots_.insert(offset);
  }
  bounds_.flushed = std::max(bounds_.flushed, std::min(job.target_, bounds_.end));
  if (segments_.empty()) return;
  const absl::Status marked = flush_mark_.Raise(bounds_.flushed);
  if (!marked.ok()) VLOG(1) << directory_ << ": an older flush mark is as safe: " << marked;
}

absl::Status Log::Flush() {
  Q_RETURN_IF_ERROR(Usable());
  const FlushJob job = PrepareFlush();
  const absl::Status status = job.Run();
  CompleteFlush(job, status);
  return status;
}

void Log::RecoveryPointCheckpointed(uint64_t count) {
  if (!truncation_mark_.has_value() || count != bounds_.truncations) return;
  const absl::Status status = file_system_->Remove(PathOf(kTruncationMarkName));
  if (status.ok() || absl::IsNotFound(status)) truncation_mark_.reset();
}

absl::Status Log::Close(bool clean) {
  if (!clean || segments_.empty()) return absl::OkStatus();
  Q_RETURN_IF_ERROR(Usable());
  Q_RETURN_IF_ERROR(CutZeros());
  pending_snapshots_[bounds_.end] = producers_->table().Serialize();
  active().Seal();
  FlushJob job = PrepareFlush();
  // An idle log has these files from its last close, and replacing each would take two syncs. They
  // were synced before they got their names, and the job syncs any name that is in doubt.
  std::erase_if(job.contents_, [this](const FlushJob::Contents& contents) {
    if (contents.path.ends_with(kPartitionMetadataName)) return false;  // created without a sync
    const auto stored = file_system_->ReadFile(contents.path, std::ssize(contents.bytes));
    return stored.ok() && *stored == contents.bytes;
  });
  const absl::Status status = job.Run();
  CompleteFlush(job, status);
  return status;
}

}  // namespace quorate
