// broker/txn/transaction.h
//
// Transaction is the logged state of one transactional id, with the rules by which requests change
// it. A rule gets the state and returns the next step of the request; it changes nothing itself.
//
//                 partitions                EndTxn              markers written
//   Empty, Complete* ----------> Ongoing ----------> Prepare* ------------------> Complete*
//
// Two protocols (KIP-890): the older one keeps a producer's epoch from one transaction to the next.
// The newer one raises the epoch with each transaction, so that late requests of an earlier
// transaction cannot affect a later one. The client chooses; `epoch_per_transaction` says which it
// uses.
//
// Pure.
// Source: KIP-98, 360, 447, 890; Kafka's TransactionMetadata and TransactionCoordinator.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/ids.h"
#include "proto/kafka/error.h"

namespace quorate {

// Numbers as in the log.
// transaction.version from which on a producer's epoch rises with each transaction (KIP-890).
inline constexpr int8_t kEpochPerTransaction = 2;

enum class TransactionState : int8_t {
  kEmpty = 0,
  kOngoing = 1,
  kPrepareCommit = 2,  // decided; markers are being written
  kPrepareAbort = 3,
  kCompleteCommit = 4,
  kCompleteAbort = 5,
};

// As tools know it: "PrepareCommit".
std::string_view ToString(TransactionState state);

// Topics by name, as in Kafka's records.
struct TransactionPartition {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const TransactionPartition&) const = default;
};
using TransactionPartitions = std::set<TransactionPartition>;

struct Transaction {
  ProducerId producer_id = kNoProducerId;
  ProducerEpoch epoch = kNoProducerEpoch;
  // Epoch and id with which the producer repeats a request whose answer was lost: the epoch before
  // the latest one, if the producer itself asked for the latest one.
  ProducerEpoch last_epoch = kNoProducerEpoch;
  ProducerId previous_producer_id = kNoProducerId;
  // Set during Prepare* if the epochs of producer_id are used up: the producer continues with this
  // id.
  ProducerId next_producer_id = kNoProducerId;
  int32_t timeout_ms = 0;
  TransactionState state = TransactionState::kEmpty;
  TransactionPartitions partitions;
  WallMillis start_time = -1;
  WallMillis update_time = 0;
  bool epoch_per_transaction = false;
  bool operator==(const Transaction&) const = default;

  bool is_ending() const {
    return state == TransactionState::kPrepareCommit || state == TransactionState::kPrepareAbort;
  }
  // The id with which the producer continues.
  ProducerId next_id() const {
    return next_producer_id != kNoProducerId ? next_producer_id : producer_id;
  }
  ProducerEpoch next_epoch() const {
    return next_producer_id != kNoProducerId ? ProducerEpoch(0) : epoch;
  }
};

// The next step of a request. At most one of `write`, `wait` and `needs_id` is set; if none is, the
// request is answered with `error` now.
struct TransactionStep {
  kafka::KafkaError error = kafka::KafkaError::kNone;
  std::optional<Transaction> write;  // must be durable before the answer
  bool wait = false;                 // try again once the transaction, or `write`, has ended
  bool needs_id = false;             // try again with a new producer id
  // `error` is that of a transaction without records, but its first record may still arrive.
  bool may_be_early = false;
};

// Producer id and epoch in a request; kNoProducerId: none.
struct ProducerName {
  ProducerId id = kNoProducerId;
  ProducerEpoch epoch = kNoProducerEpoch;
};

// In all rules, `known` is null if the log does not know the id, and `now` is written into the
// state. `new_id` is an unused producer id, which is passed after needs_id.

// InitProducerId: the producer gets an epoch of its own, and any other instance is fenced. An open
// transaction is aborted first. With `named`, the producer continues after an error.
// ERRORS: PRODUCER_FENCED.
TransactionStep Initialise(const Transaction* known, ProducerName named, int32_t timeout_ms,
                           std::optional<ProducerId> new_id, WallMillis now);

// ERRORS: INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED.
TransactionStep AddPartitions(const Transaction* known, ProducerName producer,
                              const TransactionPartitions& partitions, WallMillis now);

// Whether the partition belongs to the producer's open transaction.
// ERRORS: as above; TRANSACTION_ABORTABLE: it does not. CONCURRENT_TRANSACTIONS: the transaction is
// ending.
kafka::KafkaError CheckPartition(const Transaction* known, ProducerName producer,
                                 const TransactionPartition& partition);

// True if `producer` is the id's producer, or was before its epochs were used up. No other
// transactional id ever has this producer id.
bool IsProducerOf(const Transaction& known, ProducerId producer);

// True if an open transaction of the id's producer in the partition will be ended.
bool WillEnd(const Transaction& known, const TransactionPartition& partition);

// For a question about WillEnd. If the answer is no for any partition, the unchanged state is
// written first, so that a deposed coordinator cannot give this answer.
// ERRORS: INVALID_PRODUCER_ID_MAPPING: `producer` is not the id's producer.
TransactionStep CheckOpen(const Transaction* known, ProducerId producer,
                          const TransactionPartitions& partitions);

// EndTxn. Also OK if the transaction was already decided in the same way, or if it was aborted
// because it took too long, and its producer aborts it, too. If epochs do not distinguish
// transactions, the unchanged state is written first, as in CheckOpen.
// ERRORS: as above; INVALID_TXN_STATE: there is no transaction, or it was decided differently.
TransactionStep End(const Transaction* known, ProducerName producer, bool commit,
                    bool epoch_per_transaction, std::optional<ProducerId> new_id, WallMillis now);

// Aborts the open transaction without its producer, which is fenced unless `keeps_producer`. The
// producer can then continue with Initialise, and a producer with an epoch per transaction also
// with End.
// REQUIRES: kOngoing.
Transaction AbortAndFence(const Transaction& known, bool keeps_producer, WallMillis now);

// All markers are written. REQUIRES: is_ending().
Transaction Complete(const Transaction& known, WallMillis now);

// True if the transaction has been open for longer than its producer allowed.
bool IsOverdue(const Transaction& known, const AgeNow& now);

// True if the id was not used for `expiration_ms`, and has no open transaction.
bool IsExpired(const Transaction& known, int64_t expiration_ms, const AgeNow& now);

}  // namespace quorate
