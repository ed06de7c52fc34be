// broker/txn/hanging_transactions.h
//
// HangingTransactions finds transactions that are open in partitions led here, and that no
// coordinator will end: readers of committed records would wait for them for ever. TransactionGate
// prevents such transactions, but one may stay if a coordinator's state was lost, or never existed.
//
//   Watch -- limit --> still open? -- asks all coordinators --> "it has the partition": left alone
//                                                          --> "it is over":   aborted here
//                                                          --> nobody knows it: named in the log
//
// "It is over" counts only from the producer's coordinator, which has to write to its log before it
// answers: a deposed coordinator cannot do that. If the producer has written to the partition
// since, the marker is refused. If no coordinator knows the transaction, that proves nothing, as
// coordinators may move while they are asked.
//
// Thread-compatible: owned by the broker's loop.
// Source: KIP-664, which leaves all of this to operators.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/control/broker_links.h"
#include "broker/control/image_view.h"
#include "broker/replica/replica_api.h"
#include "broker/txn/marker_writer.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"

namespace quorate {

class EventLoop;

class HangingTransactions {
 public:
  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    ReplicaApi* replicas = nullptr;
    BrokerLinks* links = nullptr;
    TransactionCoordinator* coordinator = nullptr;  // for ids that are coordinated here
    MarkerWriter* writer = nullptr;
    NodeId self = kNoNode;
  };
  // All of `env` outlives this object. `limit`: no transaction that a coordinator knows stays open
  // for this long.
  HangingTransactions(Env env, Micros limit) : env_(env), limit_(limit) {}
  HangingTransactions(const HangingTransactions&) = delete;
  HangingTransactions& operator=(const HangingTransactions&) = delete;

  // A transaction begins in the partition, or was open in it when this broker became leader. If it
  // stays open, coordinators are asked about it after one to two limits, and again after each
  // further limit.
  void Watch(const TopicPartition& partition);
  // As Watch, for a new leader. After an unclean election, which may have lost markers, it also
  // asks at once, and then ever less often.
  void OnLeadership(const TopicPartition& partition);
  // Aborts the producer's open transaction. REQUIRES: its coordinator has begun a later one.
  void Abort(const TopicPartition& partition, ProducerId producer);

 private:
  struct Question {
    TransactionPartition name;
    ProducerOutline producer;
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
    Offset asked_at{0};  // the log's end then
    size_t missing = 0;
    std::vector<kafka::KafkaError> answers = {};
  };
  using QuestionPtr = std::shared_ptr<Question>;

  // Asks about transactions that began below `end`; false if there are none.
  bool AskAboutOlder(const TopicPartition& partition, Offset end);
  void AskWithBackoff(const TopicPartition& partition, Offset end, Micros pause);
  // Null if the partition is not led here.
  QuestionPtr QuestionAbout(const TopicPartition& partition, const ProducerOutline& producer) const;
  void Look(const TopicPartition& partition, Offset end);
  void Ask(const TopicPartition& partition, const ProducerOutline& producer);
  void AskThere(NodeId coordinator, const QuestionPtr& question);
  void OnAnswer(const QuestionPtr& question, kafka::KafkaError error);
  void End(const Question& question);

  const Env env_;
  const Micros limit_;
  std::set<TopicPartition> watched_;  // Look will be called
  Guard guard_;
};

}  // namespace quorate
