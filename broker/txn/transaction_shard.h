// broker/txn/transaction_shard.h
//
// TransactionShard has the transactional ids of one partition of __transaction_state: the state
// from the partition's records, and the requests that wait for their turn. TransactionCoordinator
// decides about the requests.
//
// Thread-compatible: owned by CoordinatorLog's loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/coordinator/coordinator_fold.h"
#include "broker/txn/transaction.h"

namespace quorate {

// A request for one transactional id.
struct TransactionRequest {
  std::function<TransactionStep(const Transaction* known, std::optional<ProducerId> new_id)> judge;
  // With kNone, `known` is the new state.
  absl::AnyInvocable<void(kafka::KafkaError, const Transaction* known)> done;
  Micros patience = Micros::max();  // for a transaction that is ending; the coordinator has a limit
  MonoTime patience_ends;
};

struct TransactionSlot {
  std::optional<Transaction> value;
  std::deque<TransactionRequest> requests;  // the first one is being served
  bool busy = false;                        // waits for a write, or for a new producer id
  bool alarm_set = false;                   // a timer will serve the first request again
  std::optional<ProducerId> new_id;         // for the first request
  // Since when the producer has tried to commit a transaction that has no records yet.
  std::optional<MonoTime> early_since;

  bool IsBlank() const { return !value.has_value() && requests.empty() && !busy; }
};

class TransactionShard final : public CoordinatorFold {
 public:
  using OnServe = std::function<void(TransactionShard&)>;

  // `on_serve` is called within Serve.
  TransactionShard(PartitionIndex partition, OnServe on_serve)
      : partition_(partition), on_serve_(std::move(on_serve)) {}

  // CoordinatorFold. A record that cannot be read is logged and skipped.
  void Apply(const CoordinatorBatch& batch) override;
  void Serve(LeaderEpoch epoch) override;
  void Stop(kafka::KafkaError why) override;

  PartitionIndex partition() const { return partition_; }
  LeaderEpoch epoch() const { return epoch_; }
  // Tells a later task whether this object still exists.
  Guard::Watch watch() const { return guard_.watch(); }

  // Null if the id is unknown.
  TransactionSlot* Find(const std::string& id);
  // The id for which IsProducerOf holds, or null. Valid until the next Apply.
  const std::string* IdFor(ProducerId producer) const;
  TransactionSlot& FindOrAdd(const std::string& id) { return slots_[id]; }
  void ForgetIfBlank(const std::string& id);
  const std::map<std::string, TransactionSlot>& slots() const { return slots_; }

 private:
  void SetValue(const std::string& id, std::optional<Transaction> value);

  const PartitionIndex partition_;
  const OnServe on_serve_;
  LeaderEpoch epoch_ = kNoLeaderEpoch;
  int64_t skipped_records_ = 0;
  std::map<std::string, TransactionSlot> slots_;
  // The current and the previous producer of each slot with a value; points to keys of `slots_`.
  std::map<ProducerId, const std::string*> ids_by_producer_;
  Guard guard_;
};

}  // namespace quorate
