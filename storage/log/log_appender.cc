#include "storage/log/log_appender.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/cord.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/log/log_retention.h"
#include "storage/log/log_truncator.h"

namespace quorate {
namespace {

constexpr char kTooLargePayload[] = "quorate/batch-too-large";

absl::Status TooLarge(absl::Status status) {
  status.SetPayload(kTooLargePayload, absl::Cord("1"));
  return status;
}

}  // namespace

bool LogAppender::IsBatchTooLarge(const absl::Status& status) {
  return status.GetPayload(kTooLargePayload).has_value();
}

void LogAppender::Staged::Clear() {
  pieces.clear();
  later_headers.clear();
  batches.clear();
  decided.clear();
  undo.clear();
  results.clear();
  bytes = 0;
  may_be_deferred = true;
}

// --- Segments and writes ---

int64_t LogAppender::LifeOf(Offset segment) const {
  const int64_t jitter = std::min(log_.config.segment_jitter_ms, log_.config.segment_ms - 1);
  if (jitter <= 0) return log_.config.segment_ms;
  const std::string name =
      log_.directory.substr(log_.directory.rfind('/') + 1) + SegmentFileName(segment, "");
  return log_.config.segment_ms - Crc32c(name) % (jitter + 1);
}

bool LogAppender::MustRoll(const Extent& extent, const AgeNow& now) const {
  const Segment& segment = log_.segments.active();
  const int64_t used = segment.size() + staged_.bytes;
  if (used == 0) return false;
  const bool full =
      used + extent.bytes > log_.config.segment_bytes || extent.last - segment.base() > INT32_MAX ||
      (used + extent.bytes > 4096 && BUGGIFY("storage.segment_4k", 0.2)) ||
      segment.IndexFull(log_.config.index_max_bytes, extent.batches + staged_.batches.size());
  // By the records' own time: the same log rolls the same way on every replica.
  const WallMillis first = segment.first_timestamp();
  const int64_t added_age = now.For(first) - now.now();
  return full || (first >= 0 && extent.max_timestamp - first + added_age > LifeOf(segment.base()));
}

DiskWork<absl::Status> LogAppender::MakeRoom() {
  if (log_.segments.empty()) co_return log_.FailIfDenied(co_await log_.EnsureActive());
  Q_CO_RETURN_IF_ERROR(co_await Commit());
  co_return log_.FailIfDenied(co_await log_.RollActive());
}

DiskWork<absl::Status> LogAppender::ReserveSpace(LogState& log, int64_t bytes) {
  Q_CO_RETURN_IF_ERROR(log.Usable());
  Q_CO_RETURN_IF_ERROR(co_await log.EnsureActive());
  Segment& segment = log.segments.active();
  const int64_t most_end = log.config.segment_bytes;
  co_return co_await OnDisk([&] { return segment.Reserve(bytes, bytes, most_end); });
}

std::optional<LeaderEpochCache> LogAppender::EpochsToNote() const {
  if (log_.verifier == nullptr) return std::nullopt;
  const LeaderEpochCache& noted = log_.verifier->note().epochs();
  const auto is_noted = [&noted](const BatchFacts& batch) {
    return noted.EpochAt(batch.last_offset).value_or(kNoLeaderEpoch) == batch.epoch;
  };
  if (std::ranges::all_of(staged_.batches, is_noted)) return std::nullopt;
  LeaderEpochCache epochs = log_.epochs;
  for (const BatchFacts& batch : staged_.batches) {
    if (batch.epoch >= LeaderEpoch(0)) epochs.Assign(batch.epoch, batch.base_offset);
  }
  return epochs;
}

SegmentWrite LogAppender::StagedWrite() const {
  return {staged_.batches.front().position, staged_.bytes, staged_.pieces, log_.bounds.end, next_};
}

bool LogAppender::MaybeDefer() {
  if (staged_.batches.empty()) return false;
  Segment& segment = log_.segments.active();
  // A copy-on-write file system may lack the reserved space after all.
  const bool has_space =
      segment.HasReserved(staged_.bytes) || BUGGIFY("storage.defer_unreserved", 1.0);
  if (!staged_.may_be_deferred || log_.listener == nullptr || !has_space || log_.needs_rewrite ||
      log_.times.has_note() || EpochsToNote().has_value()) {
    return false;
  }
  std::optional<SharedBytes> copy = log_.listener->MaybeDefer(StagedWrite());
  if (!copy.has_value()) return false;
  QCHECK_EQ(static_cast<int64_t>(copy->size()), staged_.bytes);
  segment.Defer(*log_.tail, *std::move(copy));
  Publish();
  staged_.Clear();
  return true;
}

DiskWork<absl::Status> LogAppender::Commit() {
  if (staged_.batches.empty()) co_return absl::OkStatus();
  if (log_.needs_rewrite || log_.has_tail()) {
    DiskWork<absl::Status> earlier =
        log_.needs_rewrite ? log_.RewriteRecovered() : log_.WriteOutTail();
    const absl::Status written = co_await earlier;
    if (!written.ok()) {
      Undo(written);
      staged_.Clear();
      co_return written;
    }
  }
  Segment& segment = log_.segments.active();
  const int64_t piece = BUGGIFY("storage.preallocate_512", 1.0)    ? 512
                        : BUGGIFY("storage.preallocate_none", 1.0) ? 0
                                                                   : log_.config.preallocate_bytes;
  ZerosAhead::Rule rule{log_.config.zero_block_bytes, now_, log_.config.segment_bytes};
  const std::optional<LeaderEpochCache> epochs = EpochsToNote();
  const std::optional<LogTimes::Note> times = log_.times.TakeNote();
  const uint64_t truncations = log_.bounds.truncations;
  bool broken = false;
  const auto write = [&] {
    if (times) log_.times.Write(*times);
    absl::Status status = segment.Reserve(staged_.bytes, piece, rule.segment_bytes);
    if (status.ok() && epochs) status = log_.verifier->note().Write(*epochs);
    broken = !status.ok() && !absl::IsResourceExhausted(status);
    FAILPOINT("storage.before_append");
    if (status.ok()) {
      if (rule.block_bytes > 0 && BUGGIFY("storage.zero_blocks_of_1k", 1.0))
        rule.block_bytes = 1024;
      const std::string_view zeros = segment.ZerosBehind(staged_.bytes, rule);
      if (!zeros.empty()) staged_.pieces.push_back(zeros);
      status = segment.Write(staged_.pieces, &broken);
      if (!zeros.empty()) staged_.pieces.pop_back();
    }
    FAILPOINT("storage.after_append");
    return status;
  };
  absl::Status status = co_await OnDisk(write);
  QCHECK_EQ(log_.bounds.truncations, truncations);
  if (status.ok()) {
    const SegmentWrite written = StagedWrite();
    Publish();
    if (log_.listener != nullptr) log_.listener->OnSegmentWritten(written);
  } else {
    if (broken) status = log_.Fail(status);
    Undo(status);
  }
  staged_.Clear();
  co_return status;
}

void LogAppender::Publish() {
  Segment& segment = log_.segments.active();
  const int32_t interval =
      BUGGIFY("storage.index_every_batch", 0.5) ? 0 : log_.config.index_interval_bytes;
  size_t decided = 0;
  for (size_t i = 0; i < staged_.batches.size(); ++i) {
    const BatchFacts& batch = staged_.batches[i];
    segment.NoteAppended(batch, interval);
    if (batch.epoch >= LeaderEpoch(0)) log_.epochs.Assign(batch.epoch, batch.base_offset);
    for (; decided < staged_.decided.size() && staged_.decided[decided].first == i; ++decided) {
      log_.IndexDecided(staged_.decided[decided].second, &segment);
    }
  }
  QCHECK_GT(next_, log_.bounds.end);
  log_.bounds.end = next_;
}

void LogAppender::Undo(const absl::Status& why) {
  for (auto it = staged_.undo.rbegin(); it != staged_.undo.rend(); ++it)
    log_.producers.PutBack(*it);
  for (const size_t i : staged_.results) (*results_)[i] = why;
  next_ = log_.bounds.end;
}

void LogAppender::StageProducer(const RecordBatchView& batch, Offset base, WallMillis timestamp,
                                uint64_t connection) {
  if (!batch.has_producer_id()) return;
  staged_.undo.push_back(log_.producers.Remember(batch.producer_id(), connection));
  const bool copied = results_ == nullptr;
  if (const auto decided = log_.producers.Update(batch, base, timestamp,
                                                 copied && log_.marks.get().gaps_to > Offset(0))) {
    // At once, so that the last stable offset waits for the marker.
    log_.producers.NoteDecided(*decided);
    staged_.decided.emplace_back(staged_.batches.size(), *decided);
  }
}

// --- Leaders ---

absl::StatusOr<bool> LogAppender::AcceptProducers(const BatchViews& batches,
                                                  const LeaderAppend& piece, size_t index,
                                                  AppendResult* result) {
  for (const RecordBatchView& batch : batches) {
    if (piece.origin == AppendOrigin::kClient && batch.has_producer_id() &&
        batch.base_sequence() < 0) {
      return absl::InvalidArgumentError("producer id without sequence");
    }
    const ProducerCheck check = log_.producers.Judge(batch, piece);
    if (check.verdict == ProducerVerdict::kAccept) continue;
    result->verdict = check.verdict;
    result->bytes = 0;
    if (check.verdict == ProducerVerdict::kDuplicate) {
      result->first_offset = check.duplicate.first_offset();
      result->last_offset = check.duplicate.last_offset;
      result->max_timestamp = check.duplicate.timestamp;
      if (piece.stamp_log_append_time) result->log_append_time = check.duplicate.timestamp;
      // It may be a duplicate of a batch that is only staged.
      if (result->last_offset >= log_.bounds.end) staged_.results.push_back(index);
    }
    return false;
  }
  return true;
}

absl::StatusOr<BatchViews> LogAppender::Judge(const LeaderAppend& piece, size_t index,
                                              AppendResult* result) {
  const bool client = piece.origin == AppendOrigin::kClient;
  BatchLimits limits;
  limits.max_batch_bytes =
      std::min<int64_t>(log_.config.max_batch_bytes, log_.config.segment_bytes);
  limits.max_batches = client ? 1 : INT32_MAX;
  limits.control_allowed = !client;
  absl::StatusOr<BatchViews> batches =
      ValidateBatches(piece.batches.view(), limits, {.has_valid_crc = piece.has_valid_crc});
  if (absl::IsResourceExhausted(batches.status())) return TooLarge(batches.status());
  if (!batches.ok()) return batches;
  result->bytes = static_cast<int64_t>(piece.batches.size());
  if (result->bytes > log_.config.segment_bytes) {
    return absl::InvalidArgumentError(absl::StrFormat("%d bytes do not fit a segment of %d",
                                                      result->bytes, log_.config.segment_bytes));
  }
  Q_ASSIGN_OR_RETURN(const bool accepted, AcceptProducers(*batches, piece, index, result));
  if (!accepted) return BatchViews();
  int64_t records = 0;
  for (const RecordBatchView& batch : *batches) {
    result->max_timestamp = std::max(result->max_timestamp, batch.max_timestamp());
    records += int64_t{batch.last_offset_delta()} + 1;
  }
  if (piece.newest_timestamp.has_value()) result->max_timestamp = *piece.newest_timestamp;
  if (piece.stamp_log_append_time) result->max_timestamp = result->log_append_time = now_;
  result->first_offset = next_;
  result->last_offset = next_ + records - 1;
  return batches;
}

void LogAppender::StageLeaderBatch(const RecordBatchView& batch, const LeaderAppend& piece,
                                   LeaderEpoch epoch) {
  Header& header =
      staged_.batches.empty() ? staged_.first_header : staged_.later_headers.emplace_front();
  std::copy_n(batch.bytes().data(), kBatchHeaderBytes, header.data());
  PatchBatchHeader(header.data(), next_, epoch);
  WallMillis newest = batch.max_timestamp();
  if (piece.stamp_log_append_time) {
    newest = now_;
    StampTime(header.data(), batch.payload(), TimestampType::kLogAppendTime, newest);
  } else if (piece.newest_timestamp.has_value()) {
    newest = *piece.newest_timestamp;
    StampTime(header.data(), batch.payload(), TimestampType::kCreateTime, newest);
  }
  BatchFacts facts = BatchFacts::Of(batch, log_.segments.active().size() + staged_.bytes);
  facts.base_offset = next_;
  facts.last_offset = next_ + batch.last_offset_delta();
  facts.epoch = epoch;
  facts.max_timestamp = newest;
  StageProducer(batch, facts.base_offset, facts.max_timestamp, piece.connection);
  staged_.pieces.emplace_back(header.data(), header.size());
  if (!batch.payload().empty()) staged_.pieces.push_back(batch.payload());
  staged_.batches.push_back(facts);
  staged_.bytes += facts.size;
  next_ = facts.last_offset + 1;
}

DiskWork<LogAppender::Results> LogAppender::AsLeader(LogState& log,
                                                     std::span<const LeaderAppend> pieces,
                                                     LeaderEpoch epoch, AgeNow now) {
  QCHECK_LE(log.epochs.latest_epoch().value_or(epoch), epoch);
  Results results(pieces.size(), AppendResult());
  LogAppender appender(log, now.now(), &results);
  log.times.OnBatch(log.bounds.end, Offset(0));
  for (size_t i = 0; i < pieces.size(); ++i) {
    if (!log.failure.ok()) {
      results[i] = log.Failed();
      continue;
    }
    const LeaderAppend& piece = pieces[i];
    AppendResult& result = *results[i];  // a write that fails touches earlier results only
    absl::StatusOr<BatchViews> batches = appender.Judge(piece, i, &result);
    if (batches.ok() && batches->empty()) continue;
    if (batches.ok()) {
      const Extent extent{result.bytes, batches->size(), result.last_offset, result.max_timestamp};
      result.rolled = !log.segments.empty() && appender.MustRoll(extent, now);
      if (result.rolled || log.segments.empty()) {
        const absl::Status room = co_await appender.MakeRoom();
        if (!room.ok()) batches = room;
      }
    }
    if (!batches.ok()) {
      if (piece.origin == AppendOrigin::kClient) {
        log.producers.NoteRefused(piece.batches.view(), piece.connection);
      }
      results[i] = batches.status();
      continue;
    }
    for (const RecordBatchView& batch : *batches) appender.StageLeaderBatch(batch, piece, epoch);
    appender.staged_.results.push_back(i);
    if (!piece.may_be_deferred) appender.staged_.may_be_deferred = false;
  }
  if (!appender.MaybeDefer())
    IgnoreError(co_await appender.Commit(), "given to the pieces' results");
  co_return std::move(results);
}

// --- Followers ---

void LogAppender::StageFollowerBatch(const RecordBatchView& batch, AppendResult* result) {
  const BatchFacts facts = BatchFacts::Of(batch, log_.segments.active().size() + staged_.bytes);
  if (!MUTANT("producers-not-replicated")) {
    StageProducer(batch, facts.base_offset, facts.max_timestamp, /*connection=*/0);
  }
  const std::string_view bytes = batch.bytes();
  if (!staged_.pieces.empty() &&
      staged_.pieces.back().data() + staged_.pieces.back().size() == bytes.data()) {
    std::string_view& last = staged_.pieces.back();
    last = {last.data(), last.size() + bytes.size()};
  } else {
    staged_.pieces.push_back(bytes);
  }
  staged_.batches.push_back(facts);
  staged_.bytes += facts.size;
  next_ = facts.last_offset + 1;
  if (result->first_offset == kNoOffset) result->first_offset = facts.base_offset;
  result->last_offset = facts.last_offset;
  result->max_timestamp = std::max(result->max_timestamp, facts.max_timestamp);
  result->bytes += facts.size;
}

absl::StatusOr<std::optional<RecordBatchView>> LogAppender::NextFollowerBatch(
    std::string_view bytes, LeaderEpoch last_epoch, LeaderEpoch max_epoch) const {
  if (bytes.size() < kBatchHeaderBytes) return std::nullopt;
  Q_ASSIGN_OR_RETURN(const RecordBatchView header, RecordBatchView::ParseHeader(bytes));
  if (static_cast<uint64_t>(header.size_bytes()) > bytes.size()) return std::nullopt;
  Q_ASSIGN_OR_RETURN(const RecordBatchView batch, RecordBatchView::Parse(bytes));
  BatchLimits limits;
  limits.max_batch_bytes = INT32_MAX;
  Q_RETURN_IF_ERROR(ValidateBatch(batch, limits, BatchOrigin{true}));
  const LeaderEpoch epoch = batch.leader_epoch();
  if (epoch < last_epoch || (max_epoch != kNoLeaderEpoch && epoch > max_epoch)) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s: batch at %d of leader epoch %d, not in [%d, %d]", log_.directory,
        batch.base_offset().value(), epoch.value(), last_epoch.value(), max_epoch.value()));
  }
  return batch;
}

absl::Status LogAppender::CheckFollows(Offset base) const {
  const bool follows = base == next_ || (base > next_ && base <= log_.marks.get().gaps_to);
  if (follows && base <= Offset(INT64_MAX - INT32_MAX)) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrFormat("%s: batch at %d where %d is next", log_.directory,
                                               base.value(), next_.value()));
}

DiskWork<absl::Status> LogAppender::RestartAt(Offset base) {
  CompactionMarks marks;  // what the leader has said stays right
  marks.gaps_to = log_.marks.get().gaps_to;
  marks.purged_to = log_.marks.get().purged_to;
  Q_CO_RETURN_IF_ERROR(co_await LogTruncator::Empty(log_, base));
  next_ = base;
  DiskWork<absl::Status> set = log_.SetMarks(marks);
  co_return co_await set;
}

DiskWork<absl::StatusOr<AppendResult>> LogAppender::AsFollower(LogState& log, SharedBytes batches,
                                                               WallMillis now,
                                                               LeaderEpoch max_epoch,
                                                               Offset times_right_from) {
  Q_CO_RETURN_IF_ERROR(log.Usable());
  LogAppender appender(log, now, nullptr);
  AppendResult result;
  const auto is_empty = [&log] { return log.bounds.start == log.bounds.end; };
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  if (!is_empty()) last_epoch = log.epochs.EpochAt(log.bounds.end - 1).value_or(kNoLeaderEpoch);
  Offset start_within = kNoOffset;  // a log start in the middle of the first batch
  absl::Status refusal;
  for (std::string_view rest = batches.view();;) {
    const auto next = appender.NextFollowerBatch(rest, last_epoch, max_epoch);
    refusal = next.status();
    if (!next.ok() || !next->has_value()) break;
    const RecordBatchView& batch = **next;
    const Offset base = batch.base_offset();
    const bool is_first = appender.staged_.batches.empty();
    if (base < appender.next_ && is_empty() && is_first && base >= Offset(0) &&
        batch.last_offset() >= appender.next_) {
      start_within = log.bounds.start;
      Q_CO_RETURN_IF_ERROR(co_await appender.RestartAt(base));
    }
    refusal = appender.CheckFollows(base);
    if (!refusal.ok()) break;
    // Epochs that began here and got no record give way to what the leader sends.
    if (is_first && !MUTANT("keep-conflicting-epochs")) log.epochs.TruncateFromEnd(log.bounds.end);
    last_epoch = batch.leader_epoch();
    const Extent extent{batch.size_bytes(), 1, batch.last_offset(), batch.max_timestamp()};
    const bool rolls = !log.segments.empty() && appender.MustRoll(extent, /*now=*/0);
    if (rolls || log.segments.empty()) Q_CO_RETURN_IF_ERROR(co_await appender.MakeRoom());
    result.rolled = result.rolled || rolls;
    log.times.OnBatch(base, times_right_from);
    appender.StageFollowerBatch(batch, &result);
    rest.remove_prefix(static_cast<size_t>(batch.size_bytes()));
  }
  // What precedes a refusal is good.
  if (!appender.MaybeDefer()) Q_CO_RETURN_IF_ERROR(co_await appender.Commit());
  Q_CO_RETURN_IF_ERROR(refusal);
  if (start_within != kNoOffset) {
    Q_CO_RETURN_IF_ERROR(LogRetention::RaiseStart(log, start_within).status());
    IgnoreError(co_await LogRetention::StoreStart(log), "it is stored before a segment is deleted");
  }
  co_return result;
}

}  // namespace quorate
