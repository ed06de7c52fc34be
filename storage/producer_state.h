// storage/producer_state.h
//
// ProducerStateTable: what one log remembers of each idempotent producer, so that a retry is not
// appended twice and a zombie is refused, plus the transactions that are open.
//
// Thread-compatible: owned by the log's loop. Only memory; Log writes Serialize() as
// <offset>.snapshot at each roll and clean close (format: storage/FORMAT.md#producer-snapshot).
// Source: KIP-98, KIP-360; Kafka storage/internals/log/ProducerStateManager.java.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "storage/log_types.h"
#include "storage/records/record_batch.h"

namespace quorate {

// One batch a producer wrote.
struct ProducerBatch {
  int32_t last_sequence = -1;
  Offset last_offset = kNoOffset;
  int32_t offset_delta = 0;  // last offset - first offset; also last - first sequence, wrapped
  WallMillis timestamp = kNoTimestamp;

  int32_t first_sequence() const;
  Offset first_offset() const { return last_offset - offset_delta; }
  bool operator==(const ProducerBatch&) const = default;
};

// The place of a producer's latest marker. Known only for markers that were appended since the log
// was opened, so comparisons ignore it.
struct LastMarker {
  Offset offset = kNoOffset;
  bool operator==(const LastMarker&) const { return true; }
};

// The state of one producer id.
struct ProducerEntry {
  static constexpr size_t kBatchesKept = 5;

  ProducerEpoch epoch = kNoProducerEpoch;
  int32_t coordinator_epoch = -1;  // of the last marker; -1 if none was seen
  WallMillis last_timestamp = kNoTimestamp;
  WallMillis seen_at = kNoTimestamp;  // by Expire, if the last batch has no time; not stored
  Offset transaction_first_offset = kNoOffset;      // of its open transaction; kNoOffset if none
  std::array<ProducerBatch, kBatchesKept> batches;  // oldest first, the first batch_count count
  uint8_t batch_count = 0;
  // Sequence of the producer's first batch in this log, if the producer was not known and did not
  // begin at 0; else -1.
  int32_t begun_at = -1;
  LastMarker last_marker;

  int32_t last_sequence() const {
    return batch_count == 0 ? -1 : batches[batch_count - 1].last_sequence;
  }
  Offset last_offset() const {
    return batch_count == 0 ? kNoOffset : batches[batch_count - 1].last_offset;
  }
  bool operator==(const ProducerEntry&) const = default;
};

// A transaction that a marker has just ended.
struct DecidedTransaction {
  ProducerId producer_id = kNoProducerId;
  Offset first_offset = kNoOffset;
  Offset last_offset = kNoOffset;  // of the marker
  // Right after the marker: no transaction that began below it was open.
  Offset last_stable_offset = kNoOffset;
  bool aborted = false;
};

// Outcome of Check.
struct ProducerCheck {
  ProducerVerdict verdict = ProducerVerdict::kAccept;
  ProducerBatch duplicate;  // for kDuplicate: the batch already written
};

class ProducerStateTable {
 public:
  // Decides whether a leader may append a client's batch, without changing the state. A batch
  // without producer id or without sequence is accepted; coordinators write such batches. For a
  // marker only its epochs count. For all other batches an older epoch is stale, and a new epoch
  // starts at sequence 0. Within an epoch the sequence has to follow the last one (wrapping from
  // 2^31 - 1 to 0), or the batch is one of the last 5 (a duplicate): no client has more batches in
  // flight. An older batch counts as written only if these 5 are no longer known
  // (kDuplicateForgotten). Three kinds of producers may skip sequences, once no earlier batch can
  // still arrive (kFirstInDoubt; first_batches.h): a producer that is not known; one that has
  // written nothing from `away_until` on, as it may have written to another topic while this log
  // was away; and one that began in the middle, with its first few batches here.
  ProducerCheck Check(const RecordBatchView& batch, Offset away_until = Offset(0)) const;

  // Whether `batch` is transactional, has sequences that were used, and is no retry of a batch of
  // the open transaction. It is then no duplicate, whatever its `check` says: librdkafka reuses the
  // sequences of batches that it gave up when it aborted.
  bool ReusesSequences(const RecordBatchView& batch, const ProducerCheck& check) const;

  // Whether the transactional `batch` belongs to a transaction that is open here, or may begin one.
  // `asked_at`: the end of the log when the coordinator confirmed the transaction; kNoOffset if it
  // was not asked.
  bool IsInTransaction(const RecordBatchView& batch, Offset asked_at) const;

  // Whether the producer of `marker` has a transaction open, and wrote nothing from `offset` on.
  bool IsOpenAndSilentSince(const RecordBatchView& marker, Offset offset) const;

  // Whether a transaction from before the epoch of `marker` may still be open, or may be unknown
  // here.
  bool MayEndOlderEpoch(const RecordBatchView& marker) const;

  // Updates the state with a batch that was, or is about to be, appended at `base_offset`. It
  // accepts every batch, as followers and recovery have to. Returns the transaction that a marker
  // ended, if the transaction had records. `from_compacted`: the batch comes from a log that may
  // lack earlier batches of its producer. REQUIRES: a control batch is whole, not just a header.
  std::optional<DecidedTransaction> Update(const RecordBatchView& batch, Offset base_offset,
                                           WallMillis timestamp, bool from_compacted = false);

  // The entry of `id`; null if none. Valid until the next change.
  const ProducerEntry* Find(ProducerId id) const;
  // All entries by id.
  const std::map<ProducerId, ProducerEntry>& entries() const { return entries_; }
  bool empty() const { return entries_.empty(); }
  size_t size() const { return entries_.size(); }

  // Undoes Update for `id`, after a failed write: `entry` is the one from before the update, or
  // nullopt.
  void Restore(ProducerId id, const std::optional<ProducerEntry>& entry);

  // First offset of the earliest open transaction; nullopt if none.
  std::optional<Offset> FirstOpenTransaction() const;

  // Ends transactions that began below `offset`, because their markers were removed.
  void EndTransactionsBelow(Offset offset);

  // Forgets producers without open transaction whose last record is older than `age_ms` and lies
  // below `silent_below`. One without a time, as compaction leaves it, ages from the first call on.
  size_t Expire(const AgeNow& now, int64_t age_ms, Offset silent_below);
  // Forgets everything. `has_past`: the log had records before, so a producer that the table does
  // not know may have written here.
  void Clear(bool has_past = false);

  // True if producers may be missing, because the table was rebuilt after records were deleted.
  bool has_unknown_past() const { return has_unknown_past_; }
  // Whether a client's `batch` may be the retry of one that is missing for that reason.
  bool MayHaveForgotten(std::string_view batch) const;
  // The newest `max_count` producers with batches below `log_start`, and only those batches.
  // Another replica cannot learn of them from the log. Their open transactions are left out.
  ProducerStateTable TrimmedProducers(Offset log_start, size_t max_count) const;
  // Adds the batches that another replica's TrimmedProducers has, for producers that have none
  // here.
  void AdoptTrimmed(const ProducerStateTable& trimmed);

  // Kafka's snapshot format, version 1, followed by fields that Kafka does not have:
  // storage/FORMAT.md.
  std::string Serialize() const;
  // ERRORS: kDataLoss (version, CRC, size).
  static absl::StatusOr<ProducerStateTable> Parse(std::string_view bytes);

  bool operator==(const ProducerStateTable& other) const { return entries_ == other.entries_; }

 private:
  void SetOpenTransaction(ProducerEntry* entry, Offset first_offset);

  std::map<ProducerId, ProducerEntry> entries_;
  // Open transactions by first offset; mirrors ProducerEntry::transaction_first_offset.
  std::set<Offset> open_transactions_;
  bool has_unknown_past_ = false;
};

}  // namespace quorate
