#include "storage/log_producers.h"

#include <algorithm>
#include <utility>

#include "base/fault_point.h"

namespace quorate {

// --- For the log's owner ---

void LogProducers::NoteRefused(std::string_view batch, uint64_t connection) {
  if (first_batches_.empty()) return;
  const absl::StatusOr<RecordBatchView> refused = RecordBatchView::Parse(batch);
  if (!refused.ok() || !refused->VerifyCrc()) {
    first_batches_.Clear();  // it may be anybody's
    return;
  }
  if (refused->has_producer_id() && refused->base_sequence() >= 0) {
    first_batches_.NoteRefused(refused->producer_id(), refused->producer_epoch(),
                               refused->base_sequence(), connection);
  }
}

size_t LogProducers::Expire(const AgeNow& now) {
  const Offset silent_below = std::exchange(expired_at_, bounds_.end);
  return table_.Expire(now, config_.producer_id_expiration_ms, silent_below);
}

Offset LogProducers::LastStableOffset(Offset high_watermark) const {
  Offset stable = high_watermark;
  if (MUTANT("show-open-transactions")) return stable;
  if (const std::optional<Offset> open = table_.FirstOpenTransaction(); open.has_value()) {
    stable = std::min(stable, *open);
  }
  for (const DecidedTransaction& transaction : decided_) {
    if (transaction.last_offset < high_watermark) continue;
    stable = std::min(stable, transaction.first_offset);
  }
  return std::max(stable, bounds_.start);
}

void LogProducers::ForgetDecided(Offset high_watermark) {
  std::erase_if(decided_, [&](const auto& t) { return t.last_offset < high_watermark; });
}

// --- For the log's appends ---

ProducerVerdict LogProducers::JudgeTransaction(const RecordBatchView& batch,
                                               const LeaderAppend& piece) const {
  if (batch.is_control()) {
    const Offset asked_at = piece.coordinator_asked_at.value_or(kNoOffset);
    if (asked_at != kNoOffset && !table_.IsOpenAndSilentSince(batch, asked_at)) {
      return ProducerVerdict::kNotInTransaction;
    }
    return piece.ends_older_epochs_only && !table_.MayEndOlderEpoch(batch)
               ? ProducerVerdict::kDuplicateForgotten
               : ProducerVerdict::kAccept;
  }
  return batch.is_transactional() && piece.coordinator_asked_at.has_value() &&
                 !table_.IsInTransaction(batch, *piece.coordinator_asked_at)
             ? ProducerVerdict::kNotInTransaction
             : ProducerVerdict::kAccept;
}

ProducerCheck LogProducers::Judge(const RecordBatchView& batch, const LeaderAppend& piece) {
  ProducerCheck check =
      piece.origin == AppendOrigin::kRaft ? ProducerCheck() : table_.Check(batch, away_until_);
  if (piece.origin == AppendOrigin::kClient && !MUTANT("duplicates-across-transactions") &&
      table_.ReusesSequences(batch, check)) {
    return {ProducerVerdict::kReusedSequence, {}};
  }
  if (check.verdict == ProducerVerdict::kOutOfOrderSequence) {
    if (piece.may_be_reordered && !first_batches_.Take(batch, piece.connection))
      check.verdict = ProducerVerdict::kFirstInDoubt;
  } else if (check.verdict == ProducerVerdict::kFirstInDoubt) {
    if (piece.counts_from_zero) {
      check.verdict = ProducerVerdict::kOutOfOrderSequence;
    } else if (MUTANT("any-first-sequence") || first_batches_.Take(batch, piece.connection)) {
      check.verdict = ProducerVerdict::kAccept;
    }
  }
  if (check.verdict == ProducerVerdict::kAccept) check.verdict = JudgeTransaction(batch, piece);
  if (check.verdict == ProducerVerdict::kAccept) first_batches_.Forget(batch.producer_id());
  return check;
}

LogProducers::Before LogProducers::Remember(ProducerId id, uint64_t connection) const {
  const ProducerEntry* const entry = table_.Find(id);
  return {id, entry == nullptr ? std::nullopt : std::make_optional(*entry), connection};
}

void LogProducers::PutBack(const Before& before) {
  const ProducerEntry* const staged = table_.Find(before.id);
  if (staged != nullptr && staged->batch_count > 0) {
    const ProducerBatch& last = staged->batches[staged->batch_count - 1];
    first_batches_.NoteRefused(before.id, staged->epoch, last.first_sequence(), before.connection);
  }
  table_.Restore(before.id, before.entry);
  std::erase_if(decided_, [this](const auto& t) { return t.last_offset >= bounds_.end; });
}

// --- For the log's start and cuts ---

void LogProducers::Clear(bool has_past) {
  table_.Clear(has_past);
  decided_.clear();
}

}  // namespace quorate
