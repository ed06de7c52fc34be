// broker/txn/hanging_transactions.h
//
// HangingTransactions finds transactions that are open in partitions led here, and that no
// coordinator will end: readers of committed records would wait for them for ever. TransactionGate
// prevents such transactions, but one may stay if a coordinator's state was lost, or never existed.
//
//   Watch -- 20 s --> still open? -- asks all coordinators --> "it has the partition": left alone
//                                                          --> "it is over":   aborted here
//                                                          --> nobody knows it: named in the log
//
// A transaction's age decides only when the coordinators are asked, so a long one is never at risk.
// "It is over" counts only from the producer's coordinator, which has to write to its log before it
// answers: a deposed coordinator cannot do that. If the producer has written to the partition
// since, the marker is refused. If no coordinator knows the transaction, that proves nothing, as
// coordinators may move while they are asked, and one that lost its state may have committed it.
//
// Only partitions with recent or open transactions are checked. The checks run in bounded steps,
// each with one request to each coordinator; if too many are due, the later ones wait.
//
// Thread-compatible: owned by the broker's loop.
// Source: KIP-664, which leaves all of this to operators.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/timer_id.h"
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
  static constexpr Micros kCheckInterval = std::chrono::seconds(20);
  // A step ends after this many partitions or transactions, which allows 10,000 in a second.
  static constexpr int kMaxPerStep = 500;
  static constexpr Micros kStepPause = std::chrono::milliseconds(50);

  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    ReplicaApi* replicas = nullptr;
    BrokerLinks* links = nullptr;
    TransactionCoordinator* coordinator = nullptr;  // for ids that are coordinated here
    MarkerWriter* writer = nullptr;
    NodeId self = kNoNode;
  };
  // All of `env` outlives this object.
  explicit HangingTransactions(Env env) : env_(env) {}
  HangingTransactions(const HangingTransactions&) = delete;
  HangingTransactions& operator=(const HangingTransactions&) = delete;

  // A transaction begins in the partition, or was open in it when this broker became leader. If it
  // stays open, coordinators are asked about it after one to two intervals, and again after
  // each further interval.
  void Watch(const TopicPartition& partition);
  // As Watch, for a new leader. After an unclean election, which may have lost markers, it also
  // asks at once, and then ever less often.
  void OnLeadership(const TopicPartition& partition);
  // Aborts the producer's open transaction. REQUIRES: its coordinator has begun a later one.
  void Abort(const TopicPartition& partition, ProducerId producer);

 private:
  struct Watched {
    bool has_new_transaction =
        false;  // since the check was scheduled; it may not be in the log yet
    // By a transaction's first offset: the checks in a row in which no coordinator knew it.
    std::map<Offset, int> unknown_checks;
  };
  struct Check {
    TopicPartition partition;
    Offset end{0};  // It asks about transactions that began below this offset.
    // Zero for the regular check. After an unclean election: the time until the next extra one.
    Micros backoff{0};
  };
  struct Question {
    TopicPartition partition;
    TransactionPartition name;
    ProducerOutline producer;
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
    Offset asked_at{0};  // the log's end then
    std::vector<kafka::KafkaError> answers = {};
  };
  // The questions of one step.
  struct Round {
    std::map<ProducerId, std::map<TransactionPartition, Question>> questions;
    size_t missing = 0;  // responses
  };
  using RoundPtr = std::shared_ptr<Round>;

  // False if the partition is not led here.
  bool ScheduleRegularCheck(const TopicPartition& partition);
  void Schedule(Micros delay, const Check& check);
  void ArmTimer();
  void Step();
  // Adds the check's questions to `round`, schedules its successor, and returns their number.
  int RunCheck(const Check& check, Round& round);
  // nullopt if the partition is not led here.
  std::optional<Question> QuestionAbout(const TopicPartition& partition,
                                        const ProducerOutline& producer) const;
  void Ask(const RoundPtr& round);
  void AskHere(const RoundPtr& round);
  void AskThere(NodeId coordinator, const RoundPtr& round);
  void OnResponse(Round& round);
  void Decide(const Question& question);
  void End(const Question& question);

  const Env env_;
  std::map<TopicPartition, Watched> watched_;  // Each has one regular check in `checks_`.
  std::multimap<MonoTime, Check> checks_;      // by the time when they are due
  MonoTime next_step_;                         // No step begins earlier.
  TimerId timer_ = TimerId::kNone;             // set while there are checks
  Guard guard_;
};

}  // namespace quorate
