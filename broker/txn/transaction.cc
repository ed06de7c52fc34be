#include "broker/txn/transaction.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/check.h"
#include "metadata/deleted_topics.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using State = TransactionState;

// The largest epoch fences; no producer gets it.
constexpr ProducerEpoch kFencingEpoch{std::numeric_limits<int16_t>::max()};

bool IsUsedUp(ProducerEpoch epoch) { return epoch >= kFencingEpoch - 1; }

TransactionStep Refuse(KafkaError error) {
  TransactionStep step;
  step.error = error;
  return step;
}
TransactionStep Answer() { return {}; }
TransactionStep Write(Transaction next) {
  TransactionStep step;
  step.write = std::move(next);
  return step;
}
TransactionStep Wait() {
  TransactionStep step;
  step.wait = true;
  return step;
}
TransactionStep NeedsId() {
  TransactionStep step;
  step.needs_id = true;
  return step;
}

// The producer's epoch, or its whole id, is that of the request that `known` came from: the answer
// was lost.
bool IsRepeated(const Transaction& known, ProducerName producer) {
  if (known.last_epoch == kNoProducerEpoch || producer.epoch != known.last_epoch) return false;
  if (producer.id == known.producer_id) return known.epoch == known.last_epoch + 1;
  return producer.id == known.previous_producer_id && known.epoch == ProducerEpoch(0);
}

Transaction Begin(const Transaction& known, int32_t timeout_ms, WallMillis now) {
  Transaction next = known;
  next.state = State::kEmpty;
  next.partitions.clear();
  next.start_time = -1;
  next.update_time = now;
  next.timeout_ms = timeout_ms;
  return next;
}

// Who may say something of the running transaction.
KafkaError CheckProducer(const Transaction* known, ProducerName producer) {
  if (known == nullptr || known->producer_id != producer.id) {
    return KafkaError::kInvalidProducerIdMapping;
  }
  return known->epoch == producer.epoch ? KafkaError::kNone : KafkaError::kProducerFenced;
}

Transaction Decide(const Transaction& known, bool commit, WallMillis now) {
  Transaction next = known;
  next.state = commit ? State::kPrepareCommit : State::kPrepareAbort;
  next.update_time = now;
  return next;
}

// The coordinator has aborted the producer's transaction, which took too long, and nobody else has
// asked for the id since.
bool WasAbortedFor(const Transaction& known, ProducerName producer) {
  return (known.state == State::kPrepareAbort || known.state == State::kCompleteAbort) &&
         known.epoch_per_transaction && producer.id == known.producer_id &&
         producer.epoch + 1 == known.epoch && known.epoch < kFencingEpoch;
}

bool WasDecidedSo(const Transaction& known, bool commit) {
  return known.state == (commit ? State::kPrepareCommit : State::kPrepareAbort) ||
         known.state == (commit ? State::kCompleteCommit : State::kCompleteAbort);
}

}  // namespace

std::string_view ToString(TransactionState state) {
  switch (state) {
    case State::kEmpty:
      return "Empty";
    case State::kOngoing:
      return "Ongoing";
    case State::kPrepareCommit:
      return "PrepareCommit";
    case State::kPrepareAbort:
      return "PrepareAbort";
    case State::kCompleteCommit:
      return "CompleteCommit";
    case State::kCompleteAbort:
      return "CompleteAbort";
  }
  return "Unknown";
}

TransactionStep Initialise(const Transaction* known, ProducerName named, int32_t timeout_ms,
                           std::optional<ProducerId> new_id, WallMillis now) {
  if (known == nullptr) {
    if (!new_id.has_value()) return NeedsId();
    Transaction first;
    first.producer_id = *new_id;
    first.epoch = ProducerEpoch(0);
    return Write(Begin(first, timeout_ms, now));
  }
  const bool names_itself = named.id != kNoProducerId;
  const bool is_current = named.id == known->producer_id && named.epoch == known->epoch;
  const bool is_repeated = names_itself && IsRepeated(*known, named);
  if (names_itself && !is_current && !is_repeated) return Refuse(KafkaError::kProducerFenced);
  if (known->is_ending()) return Wait();
  if (known->state == State::kOngoing) {
    TransactionStep step = Write(AbortAndFence(*known, names_itself, now));
    step.wait = true;
    return step;
  }
  Transaction next = Begin(*known, timeout_ms, now);
  if (is_repeated && known->epoch < kFencingEpoch) return Write(std::move(next));
  next.last_epoch = named.epoch;
  if (IsUsedUp(known->epoch)) {
    if (!new_id.has_value()) return NeedsId();
    next.previous_producer_id = known->producer_id;
    next.producer_id = *new_id;
    next.epoch = ProducerEpoch(0);
  } else {
    next.epoch = known->epoch + 1;
  }
  return Write(std::move(next));
}

TransactionStep AddPartitions(const Transaction* known, ProducerName producer,
                              const TransactionPartitions& partitions, WallMillis now) {
  const KafkaError error = CheckProducer(known, producer);
  if (error != KafkaError::kNone) {
    // It goes on with a new id once the transaction before has ended.
    const bool early = known != nullptr && known->next_producer_id == producer.id &&
                       producer.id != kNoProducerId && producer.epoch == ProducerEpoch(0);
    return early ? Wait() : Refuse(error);
  }
  if (known->is_ending()) return Wait();
  const bool ongoing = known->state == State::kOngoing;
  // Written also where nothing is added. A coordinator that was replaced, and has not heard of it,
  // may take the transaction before for this one: then its marker, sent again by the next
  // coordinator, would commit records of a transaction that nobody committed.
  Transaction next = *known;
  if (!ongoing) {
    next.start_time = now;
    next.partitions.clear();
    next.last_epoch = kNoProducerEpoch;  // who begins has had all answers
  }
  next.state = State::kOngoing;
  next.partitions.insert(partitions.begin(), partitions.end());
  next.update_time = now;
  return Write(std::move(next));
}

KafkaError CheckPartition(const Transaction* known, ProducerName producer,
                          const TransactionPartition& partition) {
  const KafkaError error = CheckProducer(known, producer);
  if (error != KafkaError::kNone) return error;
  if (known->is_ending()) return KafkaError::kConcurrentTransactions;
  return known->state == State::kOngoing && known->partitions.contains(partition)
             ? KafkaError::kNone
             : KafkaError::kTransactionAbortable;
}

bool IsProducerOf(const Transaction& known, ProducerId producer) {
  return producer != kNoProducerId &&
         (producer == known.producer_id || producer == known.previous_producer_id);
}

bool WillEnd(const Transaction& known, const TransactionPartition& partition) {
  if (known.state != State::kOngoing && !known.is_ending()) return false;
  // A displaced topic gets the markers for its former name (displaced_topics.h).
  return known.partitions.contains(partition) ||
         std::ranges::any_of(known.partitions, [&](const TransactionPartition& added) {
           return added.partition == partition.partition &&
                  MayHaveMadeWayFor(partition.topic, added.topic);
         });
}

TransactionStep CheckOpen(const Transaction* known, ProducerId producer,
                          const TransactionPartitions& partitions) {
  if (known == nullptr || !IsProducerOf(*known, producer)) {
    return Refuse(KafkaError::kInvalidProducerIdMapping);
  }
  const auto will_end = [known](const auto& partition) { return WillEnd(*known, partition); };
  if (std::ranges::all_of(partitions, will_end)) return Answer();
  return known->is_ending() ? Wait() : Write(*known);
}

TransactionStep End(const Transaction* known, ProducerName producer, bool commit,
                    bool epoch_per_transaction, std::optional<ProducerId> new_id, WallMillis now) {
  if (known == nullptr) return Refuse(KafkaError::kInvalidProducerIdMapping);
  if (epoch_per_transaction && known->state != State::kOngoing && known->state != State::kEmpty &&
      known->epoch_per_transaction && IsRepeated(*known, producer)) {
    return WasDecidedSo(*known, commit) ? Answer() : Refuse(KafkaError::kInvalidTxnState);
  }
  if (epoch_per_transaction && !commit && WasAbortedFor(*known, producer)) return Answer();
  if (epoch_per_transaction && known->next_producer_id != kNoProducerId &&
      producer.id == known->next_producer_id) {
    return Wait();
  }
  const KafkaError error = CheckProducer(known, producer);
  if (error != KafkaError::kNone) return Refuse(error);
  if (known->state != State::kOngoing && !epoch_per_transaction) {
    if (!WasDecidedSo(*known, commit)) return Refuse(KafkaError::kInvalidTxnState);
    // Or the next transaction is meant, which has the same epoch, and a later coordinator: one that
    // was deposed cannot write.
    return known->is_ending() ? Wait() : Write(*known);
  }
  if (known->is_ending()) return Wait();
  if (known->state != State::kOngoing && commit) {
    TransactionStep step = Refuse(KafkaError::kInvalidTxnState);
    step.may_be_early = true;
    return step;
  }
  // One without partitions: only its epoch ends.
  Transaction next = Decide(*known, commit, now);
  if (epoch_per_transaction) {
    if (IsUsedUp(known->epoch)) {
      if (!new_id.has_value()) return NeedsId();
      next.next_producer_id = *new_id;
    }
    next.last_epoch = known->epoch;
    next.epoch = known->epoch + 1;
  }
  next.epoch_per_transaction = epoch_per_transaction;
  if (known->state != State::kOngoing) {
    next.partitions.clear();
    next.start_time = now;
    next = Complete(next, now);
  }
  return Write(std::move(next));
}

Transaction AbortAndFence(const Transaction& known, bool keeps_producer, WallMillis now) {
  QCHECK(known.state == State::kOngoing);
  Transaction next = Decide(known, /*commit=*/false, now);
  next.last_epoch = keeps_producer ? known.epoch : kNoProducerEpoch;
  next.epoch = known.epoch + 1;
  next.epoch_per_transaction = true;  // its marker is that of a later epoch
  return next;
}

Transaction Complete(const Transaction& known, WallMillis now) {
  QCHECK(known.is_ending());
  Transaction next = known;
  next.state =
      known.state == State::kPrepareCommit ? State::kCompleteCommit : State::kCompleteAbort;
  next.partitions.clear();
  next.update_time = now;
  if (known.next_producer_id != kNoProducerId) {
    next.previous_producer_id = known.producer_id;
    next.producer_id = known.next_producer_id;
    next.next_producer_id = kNoProducerId;
    next.epoch = ProducerEpoch(0);
  }
  return next;
}

bool IsOverdue(const Transaction& known, const AgeNow& now) {
  return known.state == State::kOngoing &&
         now.For(known.start_time) - known.start_time > known.timeout_ms;
}

bool IsExpired(const Transaction& known, int64_t expiration_ms, const AgeNow& now) {
  return known.state != State::kOngoing && !known.is_ending() &&
         now.For(known.update_time) - known.update_time > expiration_ms;
}

}  // namespace quorate
