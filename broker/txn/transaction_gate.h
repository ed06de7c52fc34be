// broker/txn/transaction_gate.h
//
// TransactionGate lets the first records of a transaction into a partition led here only if the
// transaction's coordinator knows that the partition takes part: otherwise no coordinator would
// ever end the transaction there, and readers would wait for ever. With the older protocol, clients
// tell the coordinator themselves; with the newer one, the gate does it for them (KIP-890).
//
//   Produce, TxnOffsetCommit -- Admit --> TransactionGate -- AddPartitionsToTxn --> coordinator
//                                |
//                                '--> Admission, which the append carries: LeaderAppend
//
// Batches of a producer for one partition are admitted in the order in which they came.
//
// Thread-compatible: owned by the broker's loop. A callback runs at most once, within the call or
// later; the destructor drops waiting callbacks.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/control/broker_links.h"
#include "broker/control/image_view.h"
#include "broker/replica/replica_api.h"
#include "broker/txn/transaction.h"
#include "broker/txn/transaction_coordinator.h"

namespace quorate {

class EventLoop;

// The producer that writes to a transaction.
struct TransactionWriter {
  std::string id;  // transactional
  ProducerId producer_id = kNoProducerId;
  ProducerEpoch producer_epoch = kNoProducerEpoch;
  // If true, the broker has to add the partition to the transaction, and not the client.
  bool adds_partitions = false;
  auto operator<=>(const TransactionWriter&) const = default;
};

// Values for the fields of AppendRequest with the same names.
struct Admission {
  LeaderEpoch expected_epoch = kNoLeaderEpoch;
  Offset coordinator_asked_at = kNoOffset;
};

class TransactionGate {
 public:
  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    ReplicaApi* replicas = nullptr;
    BrokerLinks* links = nullptr;
    TransactionCoordinator* coordinator = nullptr;  // for ids that are coordinated here
    NodeId self = kNoNode;
    // Called when a transaction begins in a partition. May be empty.
    std::function<void(const TopicPartition&)> on_begin = nullptr;
    // Has to abort the producer's open transaction, whose marker is lost. May be empty.
    std::function<void(const TopicPartition&, ProducerId)> on_lost_marker = nullptr;
  };
  // All pointers outlive this object.
  explicit TransactionGate(Env env) : env_(std::move(env)) {}
  TransactionGate(const TransactionGate&) = delete;
  TransactionGate& operator=(const TransactionGate&) = delete;

  // Kafka errors: NOT_LEADER_OR_FOLLOWER; NOT_ENOUGH_REPLICAS (the coordinator did not answer
  // within `patience`; every client tries again after this error); TRANSACTION_ABORTABLE (the
  // partition is not part of the writer's transaction), INVALID_PRODUCER_EPOCH,
  // INVALID_PRODUCER_ID_MAPPING.
  using Done = absl::AnyInvocable<void(absl::StatusOr<Admission>)>;
  void Admit(const TransactionWriter& writer, const TopicPartition& partition, Micros patience,
             Done done);

 private:
  static constexpr Micros kRetry = std::chrono::milliseconds(20);

  // Records that wait for the coordinator's answer about one partition.
  struct Question {
    Admission admission;
    MonoTime patience_ends;
    bool asked = false;  // waits for the answer
    std::vector<Done> waiting;
  };
  struct Questions {  // of one writer
    std::map<TopicPartition, Question> by_partition;
    bool scheduled = false;  // Ask will be called
  };

  // nullopt if the partition is not led here, or is owed the end of the writer's last transaction.
  std::optional<ProducerView> View(const TransactionWriter& writer,
                                   const TopicPartition& partition) const;
  // Of __transaction_state; null if there is none yet.
  const PartitionState* CoordinatorPartition(const MetadataImage& image,
                                             const TransactionWriter& writer) const;
  // True if an earlier transaction of the writer is open, and may never get its marker.
  bool MayLackMarker(const TransactionWriter& writer, const ProducerView& view) const;
  void ScheduleAsk(const TransactionWriter& writer, Micros delay);
  // Sends the questions that are not sent yet.
  void Ask(const TransactionWriter& writer);
  using Names = std::map<TopicPartition, TransactionPartition>;
  void AskHere(const TransactionWriter& writer, const Names& names);
  void AskThere(NodeId coordinator, const TransactionWriter& writer, const Names& names);
  void OnAnswer(const TransactionWriter& writer, const TopicPartition& partition,
                kafka::KafkaError error);

  const Env env_;
  std::map<TransactionWriter, Questions> questions_;
  Guard guard_;
};

}  // namespace quorate
