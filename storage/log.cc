#include "storage/log.h"

#include <utility>

#include "base/check.h"
#include "base/status_macros.h"
#include "storage/load_job.h"
#include "storage/log/flush_planner.h"
#include "storage/log/log_appender.h"
#include "storage/log/log_compactor.h"
#include "storage/log/log_reader.h"
#include "storage/log/log_recoverer.h"
#include "storage/log/log_retention.h"
#include "storage/log/log_scrubber.h"
#include "storage/log/log_truncator.h"
#include "storage/time_lookup.h"

namespace quorate {

absl::StatusOr<std::unique_ptr<Log>> Log::Open(FileSystem* file_system, std::string directory,
                                               const LogOpenOptions& options) {
  std::unique_ptr<Log> log(new Log(file_system, std::move(directory), options.config));
  Q_ASSIGN_OR_RETURN(log->recovery_, LogRecoverer::Recover(log->state_, options));
  return log;
}

Log::~Log() = default;

int64_t Log::size_bytes() const { return state_.segments.size_bytes(); }

std::map<Offset, int64_t> Log::SegmentSizes() const {
  std::map<Offset, int64_t> sizes;
  for (const auto& [base, segment] : state_.segments) sizes.emplace(base, segment->written_size());
  return sizes;
}

size_t Log::segment_count() const { return state_.segments.all().size(); }

Offset Log::SegmentBehind(Offset offset) const {
  const auto next = state_.segments.all().upper_bound(offset);
  return next == state_.segments.end() ? state_.bounds.end : next->first;
}

void Log::UpdateConfig(const LogConfig& config) {
  QCHECK_GT(config.segment_bytes, 0);
  QCHECK_LE(config.segment_bytes, INT32_MAX);
  state_.config = config;
}

// --- Appending ---

std::vector<absl::StatusOr<AppendResult>> Log::AppendAsLeader(std::span<const LeaderAppend> pieces,
                                                              LeaderEpoch epoch,
                                                              const AgeNow& now) {
  const LogAppender::Results results = LogAppender::AsLeader(state_, pieces, epoch, now).Now();
  return {results.begin(), results.end()};
}

absl::StatusOr<AppendResult> Log::AppendAsLeader(const LeaderAppend& piece, LeaderEpoch epoch,
                                                 const AgeNow& now) {
  return std::move(AppendAsLeader(std::span(&piece, 1), epoch, now).front());
}

absl::StatusOr<AppendResult> Log::AppendAsFollower(const SharedBytes& batches, WallMillis now,
                                                   LeaderEpoch max_epoch, Offset times_right_from) {
  return LogAppender::AsFollower(state_, batches, now, max_epoch, times_right_from).Now();
}

absl::Status Log::ReserveSpace(int64_t bytes) {
  return LogAppender::ReserveSpace(state_, bytes).Now();
}

bool Log::IsBatchTooLarge(const absl::Status& status) {
  return LogAppender::IsBatchTooLarge(status);
}

// --- Reading ---

absl::StatusOr<LogReadResult> Log::Read(Offset from, Offset upper, int64_t max_bytes,
                                        bool at_least_one) const {
  return LogReader(state_).Read(from, upper, max_bytes, at_least_one);
}

absl::StatusOr<LogReadResult> Log::ReadTrusted(Offset from, Offset upper, int64_t max_bytes,
                                               bool at_least_one, MonoTime now) const {
  return LogReader(state_, now).Read(from, upper, max_bytes, at_least_one);
}

void Log::TrustAppended(MonoTime now) const {
  for (auto it = state_.segments.all().rbegin(); it != state_.segments.all().rend(); ++it) {
    const Segment& segment = *it->second;
    if (!segment.trusted().DateWritten({segment.size(), segment.end()}, now)) break;
  }
}

void Log::Distrust(Offset from) const {
  if (state_.segments.empty()) return;
  for (auto it = state_.segments.Holding(from); it != state_.segments.end(); ++it)
    it->second->trusted().Forget();
}

LoadJob Log::PrepareLoad(Offset from, int64_t max_bytes, MonoTime now) const {
  return LoadJob::For(state_, from, max_bytes, now);
}

void Log::CompleteLoad(const LoadJob& job, MonoTime now) const { job.Complete(state_, now); }

absl::StatusOr<std::optional<TimestampedOffset>> Log::OffsetForTimestamp(WallMillis timestamp,
                                                                         Offset upper) const {
  return TimeLookup(state_, timestamp, upper).Run();
}

absl::StatusOr<std::optional<TimestampedOffset>> Log::MaxTimestamp() const {
  return TimeLookup(state_, std::nullopt, end_offset()).Run();
}

absl::StatusOr<std::vector<AbortedTransaction>> Log::AbortedTransactions(Offset from,
                                                                         Offset upper) const {
  return LogReader(state_).AbortedTransactions(from, upper);
}

// --- Epochs and producers ---

std::optional<LeaderEpoch> Log::latest_epoch() const { return state_.epochs.latest_epoch(); }

void Log::AssignEpoch(LeaderEpoch epoch) { state_.epochs.Assign(epoch, state_.bounds.end); }

void Log::MisassignEpoch(LeaderEpoch epoch, Offset start) { state_.epochs.Assign(epoch, start); }

absl::StatusOr<EpochEndOffset> Log::EndOffsetFor(LeaderEpoch epoch) const {
  return state_.epochs.EndOffsetFor(epoch, state_.bounds.end);
}

std::optional<LeaderEpoch> Log::EpochAt(Offset offset) const {
  if (offset < state_.bounds.start || offset >= state_.bounds.end) return std::nullopt;
  return state_.epochs.EpochAt(offset);
}

absl::Status Log::NoteAbsence() {
  if (state_.producers.table().empty()) return absl::OkStatus();
  state_.producers.SetAwayUntil(state_.bounds.end);
  return state_.file_system->WriteFileAtomically(state_.PathOf(kAwayUntilName),
                                                 std::to_string(state_.bounds.end.value()));
}

// --- Truncating and deleting ---

absl::Status Log::TruncateTo(Offset end) { return LogTruncator::TruncateTo(state_, end); }

absl::Status Log::TruncateFullyAndStartAt(Offset offset) {
  return LogTruncator::Empty(state_, offset).Now();
}

void Log::RecoveryPointCheckpointed(uint64_t count) {
  IgnoreError(LogTruncator::ForgetMark(state_, count).Now(), "the next checkpoint tries again");
}

absl::StatusOr<bool> Log::IncrementLogStartOffset(Offset offset) {
  Q_ASSIGN_OR_RETURN(const bool raised, LogRetention::RaiseStart(state_, offset));
  if (raised)
    IgnoreError(LogRetention::StoreStart(state_).Now(), "it is stored before a segment is deleted");
  return raised;
}

absl::StatusOr<RemovalJob> Log::DeleteOldSegments(const RetentionPolicy& policy,
                                                  const AgeNow& now) {
  return LogRetention::DeleteOldSegments(state_, policy, now).Now();
}

absl::Status Log::Roll(WallMillis /*now*/) {
  Q_RETURN_IF_ERROR(state_.Usable());
  if (state_.segments.empty() || state_.segments.active().empty()) return absl::OkStatus();
  return state_.RollActive().Now();
}

// --- Compaction ---

CompactionNeed Log::NeedsCompaction(const CompactionPolicy& policy, const AgeNow& now) const {
  return LogCompactor::Need(state_, policy, now);
}

absl::StatusOr<std::shared_ptr<CompactionJob>> Log::PrepareCompaction(
    const CompactionPolicy& policy, const KeyTableOptions& keys, const AgeNow& now) const {
  return LogCompactor::Prepare(state_, policy, keys, now);
}

absl::StatusOr<std::shared_ptr<SwapJob>> Log::PrepareSwap(CompactionJob* job) {
  return LogCompactor::PrepareSwap(state_, job).Now();
}

RemovalJob Log::CompleteSwap(SwapJob* job, const absl::Status& status) {
  return LogCompactor::CompleteSwap(state_, job, status).Now();
}

void Log::EndCompaction(const CompactionJob& job, WallMillis now) {
  IgnoreError(LogCompactor::End(state_, job, now).Now(), "it is compacted again");
}

absl::StatusOr<bool> Log::FollowCompaction(Offset gaps_to, Offset purged_to, bool begun_since) {
  return LogCompactor::Follow(state_, gaps_to, purged_to, begun_since).Now();
}

// --- Scrubbing ---

absl::StatusOr<std::optional<ScrubJob>> Log::PrepareScrub(const ScrubPlace& from, Offset upper,
                                                          int64_t bytes) const {
  return LogScrubber::Prepare(state_, from, std::min(upper, state_.bounds.flushed), bytes);
}

absl::StatusOr<std::shared_ptr<File>> Log::Mend(const ScrubPlace& place, std::string_view batches) {
  return LogScrubber::Mend(state_, place, std::string(batches)).Now();
}

ScrubPlace Log::Behind(const ScrubPlace& place) const { return LogScrubber::Behind(state_, place); }

bool Log::Holds(const ScrubPlace& place) const { return LogScrubber::Holds(state_, place); }

// --- Durability ---

bool Log::needs_flush() const { return FlushPlanner::IsNeeded(state_); }

FlushJob Log::PrepareFlush() { return FlushPlanner::Prepare(state_).Now(); }

void Log::CompleteFlush(const FlushJob& job, const absl::Status& status) {
  IgnoreError(FlushPlanner::Complete(state_, job, status).Now(), "it is the caller's own");
}

absl::Status Log::Flush() { return FlushPlanner::Flush(state_); }

absl::Status Log::Close(bool clean) {
  if (!clean || state_.segments.empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const FlushJob job, FlushPlanner::PrepareClose(state_));
  return FlushPlanner::Complete(state_, job, job.Run()).Now();
}

}  // namespace quorate
