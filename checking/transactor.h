// checking/transactor.h
//
// SimTransactor: one transaction after the other: a record into each of its partitions and an
// offset of its group, committed or aborted by a coin. It repeats what got no answer or a passing
// error; then it starts over under its transactional id, which may have another user as well. Now
// and then it falls silent before it commits, until its transaction is overdue.
//
// At a steady pace it commits no offsets, and never falls silent. In the first transaction
// protocol, a request that arrives late can take effect in the next transaction (KIP-890). After
// one without a response it therefore gets a new epoch first, so that a broken transaction is the
// cluster's fault.
//
// Everything happens on its client's loop. Its group has the client's name.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "checking/history.h"
#include "checking/sent_record.h"
#include "checking/sim_client.h"
#include "checking/transaction_history.h"
#include "proto/kafka/error.h"

namespace quorate::sim {

class SimTransactor {
 public:
  static constexpr Micros kSteadyPause = Millis(200);  // between two transactions

  // `number` names its transactions; `id` is its transactional id.
  SimTransactor(SimClient& client, int32_t number, std::string id,
                std::vector<PartitionName> partitions, History& history,
                TransactionHistory& transactions);

  SimClient& client() { return client_; }
  int32_t number() const { return number_; }
  // From now on it may abort when a batch fails, and then use that batch's sequence number again
  // without a new epoch, as librdkafka does. Apache Kafka loses records of such a producer.
  void ReuseSequences() { reuse_.may_abandon = !epoch_per_transaction_; }
  // The coordinator's partition has lost records, so it may assign an epoch for a second time. A
  // partition then rejects the sequence numbers that were used in that epoch.
  void ExpectRepeatedEpochs() { reuse_.expects_repeated_epochs = true; }
  void UseRecords(RecordMaker make_record) { make_record_ = std::move(make_record); }
  void Start();
  // Takes no further step, even if a transaction is open.
  void Halt() { ++attempt_; }
  // Ends what it has begun, then begins nothing more.
  void Stop() { phase_ = std::max(phase_, Phase::kStopped); }
  // From now on it may wait for seconds after a failure. Two producers with one transactional id
  // fence each other forever if they restart faster than a transaction takes.
  void BackOff() { phase_ = Phase::kBackingOff; }
  bool idle() const { return phase_ == Phase::kIdle; }
  // Transactions that it was told are committed.
  uint64_t committed() const { return committed_; }
  // The coordinators were found: their topics exist.
  bool found_coordinators() const { return transaction_ >= 0; }
  const std::string& last_error() const { return last_error_; }

  // Reads the offset that its group has; -1: none.
  void ReadGroupOffset(std::function<void(int64_t)> done);

 private:
  enum class Phase : uint8_t { kEager, kBackingOff, kStopped, kIdle };
  // The two ways in which a partition may have seen its sequence numbers before.
  struct SequenceReuse {
    bool may_abandon = false;
    bool has_abandoned = false;  // a batch, in this epoch
    bool expects_repeated_epochs = false;
    bool is_epoch_repeated = false;
    std::set<std::pair<int64_t, int16_t>> epochs;  // all that it has had, with their producer ids
  };
  using Step = void (SimTransactor::*)();

  void Next(Micros delay, Step step);
  void StartOver(const std::string& why);
  // True if the coordinator of the id, or of the group, is known; else it is asked for, and `step`
  // is taken again.
  enum Coordinator { kOfGroup = 0, kOfId = 1 };  // numbers as in the protocol
  bool Knows(Coordinator which, Step step);
  void Initialise();
  // Starts the sequence numbers anew, in an epoch that the coordinator has assigned.
  void TakeEpoch(int64_t producer_id, int16_t epoch);
  void Begin();
  void AddPartitions();
  void Write();
  void OnWritten(kafka::KafkaError error);
  void AddOffsets();
  void CommitOffsets();
  void End();
  void OnEnded();
  // Goes on with `then`, repeats `step` after a passing error, or gives the transaction up.
  void Judge(const char* what, kafka::KafkaError error, Step step, Step then);
  void OnOutcome(const ClientTrouble& trouble);
  void Repeat(const std::string& why, Step step);
  void GiveUp(const std::string& why);
  const std::string& GroupId() const { return client_.name(); }

  // Calls `broker`; `then` gets the answer, `step` is repeated if there is none.
  template <typename Request>
  void Call(int32_t broker, int16_t version, const Request& request, Step step,
            std::function<void(const kafka::ResponseTo<Request>&)> then);

  SimClient& client_;
  const int32_t number_;
  const std::string id_;
  const std::vector<PartitionName> partitions_;
  History& history_;
  TransactionHistory& transactions_;
  const bool epoch_per_transaction_;  // the newer protocol

  int32_t coordinators_[2] = {-1, -1};  // by Coordinator
  int64_t producer_id_ = -1;
  int16_t producer_epoch_ = -1;
  std::vector<int32_t> sequences_;  // next one, by partition
  int64_t transaction_ = -1;        // the running one, or the latest
  bool open_ = false;               // it was begun, and its end is not known
  bool commits_ = false;
  bool end_sent_ = false;  // its end was asked for, and no answer said that it was not carried out
  size_t written_ = 0;     // partitions
  int failures_ = 0;       // of the current step
  uint64_t attempt_ = 0;   // tells steps and answers of earlier attempts
  SequenceReuse reuse_;
  RecordMaker make_record_;
  bool has_stray_request_ = false;  // of this epoch, which may still take effect
  int unanswered_writes_ = 0;       // in this epoch; each may still arrive
  Phase phase_ = Phase::kEager;
  uint64_t committed_ = 0;
  std::string last_error_ = "no response yet";
};

}  // namespace quorate::sim
