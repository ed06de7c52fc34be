// storage/log_producers.h
//
// LogProducers decides whether one log accepts a producer's batch: whether the batch is the
// producer's next one, a repeated one, or part of a transaction that is open here. It also knows
// the last stable offset, up to which every transaction is decided.
//
//   Judge -> kAccept -> Update -> the batch is written
//                              -> the write fails -> PutBack
//
// Thread-compatible: owned by a Log, which has the table stored (storage/FORMAT.md).
// Source: KIP-98, KIP-890.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "storage/first_batches.h"
#include "storage/log_types.h"
#include "storage/producer_state.h"
#include "storage/records/record_batch.h"

namespace quorate {

class LogProducers {
 public:
  // `bounds` and `config` of the log outlive this.
  LogProducers(const LogBounds& bounds, const LogConfig& config)
      : bounds_(bounds), config_(config) {}

  const ProducerStateTable& table() const { return table_; }

  // --- For the log's owner ---

  // The owner refused a client's `batch`, and the client may send it again. Later batches of this
  // producer are refused until then. `connection`: as in LeaderAppend.
  void NoteRefused(std::string_view batch, uint64_t connection);
  // Forgets producers whose last record is older than config.producer_id_expiration_ms and was
  // already there at the last call: a producer that writes records with old times now is not
  // silent. Returns how many were forgotten.
  size_t Expire(const AgeNow& now);
  // Exclusive end of the records that read_committed readers may see: min(high_watermark, first
  // offset of an undecided transaction, or of one decided at or above the high watermark), but not
  // below the log start.
  Offset LastStableOffset(Offset high_watermark) const;
  // Forgets the transactions that were decided below `high_watermark`.
  void ForgetDecided(Offset high_watermark);

  // As ProducerStateTable::AdoptTrimmed. REQUIRES: no append is in progress.
  void AdoptTrimmed(const ProducerStateTable& trimmed) { table_.AdoptTrimmed(trimmed); }

  // --- For the log's appends ---

  // Whether a leader may append `batch`, a part of `piece`, next.
  ProducerCheck Judge(const RecordBatchView& batch, const LeaderAppend& piece);
  // The state of a producer before one of its batches.
  struct Before {
    ProducerId id;
    std::optional<ProducerEntry> entry;
    uint64_t connection;  // that the batch came by
  };
  Before Remember(ProducerId id, uint64_t connection) const;
  // As ProducerStateTable::Update. If it returns a transaction, call NoteDecided.
  std::optional<DecidedTransaction> Update(const RecordBatchView& batch, Offset base,
                                           WallMillis timestamp, bool from_compacted) {
    return table_.Update(batch, base, timestamp, from_compacted);
  }
  void NoteDecided(const DecidedTransaction& decided) { decided_.push_back(decided); }
  // Undoes Update, as the write of the producer's batch failed. For several batches, begin with the
  // last one. Transactions that were decided beyond the log end are open again.
  void PutBack(const Before& before);

  // --- For the log's start and cuts ---

  // As ProducerStateTable::Clear; no transaction is decided either.
  void Clear(bool has_past);
  void Load(ProducerStateTable table) { table_ = std::move(table); }
  void EndTransactionsBelow(Offset offset) { table_.EndTransactionsBelow(offset); }
  // The log's topic was deleted for a while, when the log ended at `offset`. In that time its
  // producers may have written to another topic.
  void SetAwayUntil(Offset offset) { away_until_ = offset; }

 private:
  ProducerVerdict JudgeTransaction(const RecordBatchView& batch, const LeaderAppend& piece) const;

  const LogBounds& bounds_;
  const LogConfig& config_;
  ProducerStateTable table_;
  FirstBatches first_batches_;
  Offset away_until_{0};
  std::vector<DecidedTransaction> decided_;  // maybe at or above the high watermark
  Offset expired_at_{0};                     // end of the log at the last Expire
};

}  // namespace quorate
