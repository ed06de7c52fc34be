// broker/txn/transaction_coordinator.h
//
// TransactionCoordinator serves the transactional ids whose partition of __transaction_state this
// broker leads: which producer may write under an id, which partitions its transaction has, and how
// the transaction ends. Start here.
//
//   handlers -- Initialise, AddPartitions, End --> TransactionCoordinator
//     --> CoordinatorLog: writes __transaction_state, fills a TransactionShard a partition
//     --> MarkerSender: markers, to the leaders of the transaction's partitions
//
// The log is the truth: a transaction is committed once its PrepareCommit is committed by all
// in-sync replicas, and from then on its markers are written in any case; a new coordinator sends
// them again. Requests for one id are served one after the other. A request that comes while a
// transaction is ending waits for the markers, up to `ending_patience`, so that the client need not
// ask again and again.
//
// Thread-compatible: owned by one data loop; every call and callback happens there. A callback runs
// at most once, within the call that got it or later; the destructor drops waiting callbacks.
// Source: KIP-98, 360, 447, 664, 890.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/timer_id.h"
#include "broker/control/image_view.h"
#include "broker/coordinator/coordinator_log.h"
#include "broker/coordinator/topic_log.h"
#include "broker/txn/marker_sender.h"
#include "broker/txn/transaction.h"
#include "broker/txn/transaction_record.h"
#include "broker/txn/transaction_shard.h"

namespace quorate {

class EventLoop;

struct TransactionCoordinatorOptions {
  int32_t topic_partitions = 50;                             // transaction.state.log.num.partitions
  int16_t topic_replication_factor = 3;                      // ....log.replication.factor
  int32_t topic_min_insync_replicas = 2;                     // ....log.min.isr
  int32_t topic_segment_bytes = 100 << 20;                   // ....log.segment.bytes
  int32_t max_timeout_ms = 15 * 60 * 1000;                   // transaction.max.timeout.ms
  Micros overdue_check_interval = std::chrono::seconds(10);  // transaction.abort.timed.out....
  Micros id_expiration = std::chrono::hours(24 * 7);         // transactional.id.expiration.ms
  Micros id_check_interval = std::chrono::hours(1);          // transaction.remove.expired....
  Micros ending_patience = std::chrono::seconds(1);
  CoordinatorLogOptions log{.topic = std::string(kTransactionTopic)};
};

// All pointers outlive the coordinator.
struct TransactionCoordinatorEnv {
  EventLoop* loop = nullptr;
  TopicLog* log = nullptr;  // of kTransactionTopic
  ImageView* images = nullptr;
  MarkerSender* markers = nullptr;
  // Returns an unused producer id (ProducerIdAllocator::Allocate).
  std::function<void(absl::AnyInvocable<void(absl::StatusOr<ProducerId>)>)> new_producer_id;
};

class TransactionCoordinator {
 public:
  TransactionCoordinator(TransactionCoordinatorEnv env, TransactionCoordinatorOptions options);
  ~TransactionCoordinator();
  TransactionCoordinator(const TransactionCoordinator&) = delete;
  TransactionCoordinator& operator=(const TransactionCoordinator&) = delete;

  // Begins to follow the log. Call once, on the loop.
  void Start();

  const TransactionCoordinatorOptions& options() const { return options_; }
  // The partition for an id, by the number of partitions that the topic has, or will have once it
  // is created.
  PartitionIndex PartitionFor(std::string_view id) const;

  // The calls below answer NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE
  // (the state is not written, or this is not known) and CONCURRENT_TRANSACTIONS (the previous
  // transaction is still ending), besides the errors of the rules in transaction.h. DURABLE: with
  // kNone, by all in-sync replicas.

  // `named`: kNoProducerId unless the producer continues after an error.
  // ERRORS: also INVALID_TRANSACTION_TIMEOUT.
  using ProducerDone = absl::AnyInvocable<void(kafka::KafkaError, ProducerName)>;
  void Initialise(const std::string& id, ProducerName named, int32_t timeout_ms, ProducerDone done);

  // `for_broker`: waits only briefly for the end of the previous transaction, as later answers on
  // the broker's connection have to wait, too.
  using Done = absl::AnyInvocable<void(kafka::KafkaError)>;
  void AddPartitions(const std::string& id, ProducerName producer, TransactionPartitions partitions,
                     bool for_broker, Done done);

  // Whether the partition belongs to the producer's open transaction; see transaction.h.
  kafka::KafkaError CheckPartition(const std::string& id, ProducerName producer,
                                   const TransactionPartition& partition);

  // Reports those of `partitions` in which no coordinator will end an open transaction of the
  // producer; none after an error. It is for brokers, which do not know the transactional id.
  // ERRORS: INVALID_PRODUCER_ID_MAPPING: the producer belongs to no id that is served here.
  using CheckDone = absl::AnyInvocable<void(kafka::KafkaError, const TransactionPartitions&)>;
  void CheckOpen(ProducerId producer, TransactionPartitions partitions, CheckDone done);

  // Answers with the producer's next id and epoch, once the decision is durable; the markers
  // follow.
  void End(const std::string& id, ProducerName producer, bool commit, bool epoch_per_transaction,
           ProducerDone done);

  // kTransactionalIdNotFound: the id is unknown.
  struct Description {
    kafka::KafkaError error = kafka::KafkaError::kNone;
    Transaction transaction;
  };
  Description Describe(const std::string& id);
  struct Listing {
    bool loading = false;  // some ids are not known yet
    std::vector<std::pair<std::string, Transaction>> transactions;
  };
  Listing List() const;

 private:
  kafka::KafkaError Locate(const std::string& id, TransactionShard** shard) const;
  std::vector<TransactionShard*> Shards() const;
  WallMillis Wall() const;
  void Submit(const std::string& id, TransactionRequest request);
  // Serves as many requests of `id` as possible now.
  void Advance(TransactionShard& shard, const std::string& id);
  // True if a commit without records may have arrived before the transaction's first record.
  bool IsEarly(TransactionSlot& slot) const;
  void WaitForEnd(TransactionShard& shard, const std::string& id, TransactionSlot& slot);
  void GetProducerId(TransactionShard& shard, const std::string& id, TransactionSlot& slot);
  // Writes `next` as the state of `id`; `answers`: this also answers the first request.
  void Write(TransactionShard& shard, const std::string& id, TransactionSlot& slot,
             const Transaction& next, bool answers);
  void OnWritten(TransactionShard& shard, const std::string& id, bool answers,
                 const absl::Status& status);
  void AnswerFirst(TransactionShard& shard, const std::string& id, kafka::KafkaError error);
  void SendMarkers(TransactionShard& shard, const std::string& id, const Transaction& ending);
  void CompleteEnd(TransactionShard& shard, const std::string& id);
  void OnServe(TransactionShard& shard);
  void AbortOverdue();
  void ForgetExpired();
  bool ForgetExpired(TransactionShard& shard);  // false: there are more

  const TransactionCoordinatorEnv env_;
  const TransactionCoordinatorOptions options_;
  TimerId overdue_timer_ = TimerId::kNone;
  TimerId expiry_timer_ = TimerId::kNone;
  Guard guard_;
  CoordinatorLog log_;
};

}  // namespace quorate
