#include "checking/transactor.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/messages/add_offsets_to_txn.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "proto/kafka/messages/end_txn.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/txn_offset_commit.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr Micros kTxnRequestTimeout = std::chrono::seconds(4);
constexpr int32_t kTransactionTimeoutMs = 2500;
constexpr int32_t kStockTransactionTimeoutMs = 60'000;
constexpr int32_t kTxnAckTimeoutMs = 1500;
constexpr int kMostFailures = 8;  // of one step, in a row
constexpr double kCommits = 0.7;
constexpr double kFallsSilent = 0.02;
// A producer that reuses sequences gives up a batch that failed, or whose response it missed.
constexpr double kAbandonsFailed = 0.5;
constexpr double kAbandonsWritten = 0.01;

// Errors that a cluster under faults may give; the request is repeated.
bool MayPass(KafkaError error) {
  switch (error) {
    case KafkaError::kConcurrentTransactions:
    case KafkaError::kCoordinatorLoadInProgress:
    case KafkaError::kCoordinatorNotAvailable:
    case KafkaError::kNotCoordinator:
    case KafkaError::kNotLeaderOrFollower:
    case KafkaError::kUnknownTopicOrPartition:
    case KafkaError::kUnknownTopicId:
    case KafkaError::kRequestTimedOut:
    case KafkaError::kNotEnoughReplicas:
    case KafkaError::kNotEnoughReplicasAfterAppend:
    case KafkaError::kKafkaStorageError:
    case KafkaError::kNetworkException:
      return true;
    default:
      return false;
  }
}

// What ends a transaction that another user of the id, or the clock, was faster to end.
bool IsFenced(KafkaError error) {
  switch (error) {
    case KafkaError::kProducerFenced:
    case KafkaError::kInvalidProducerEpoch:
    case KafkaError::kInvalidTxnState:
    case KafkaError::kInvalidProducerIdMapping:
    case KafkaError::kTransactionAbortable:
    case KafkaError::kOutOfOrderSequenceNumber:  // behind a batch that was refused for these
      return true;
    default:
      return false;
  }
}

}  // namespace

SimTransactor::SimTransactor(SimClient& client, int32_t number, std::string id,
                             std::vector<PartitionName> partitions, History& history,
                             TransactionHistory& transactions)
    : client_(client),
      number_(number),
      id_(std::move(id)),
      partitions_(std::move(partitions)),
      history_(history),
      transactions_(transactions),
      epoch_per_transaction_(client.random().Chance(0.5) && client.has_transactions_v2()) {}

void SimTransactor::Start() {
  client_.RefreshMetadata();
  Next(Micros(0), &SimTransactor::Initialise);
}

void SimTransactor::Next(Micros delay, Step step) {
  client_.loop().RunAfter(delay, [this, attempt = attempt_, step] {
    if (attempt == attempt_) (this->*step)();
  });
}

template <typename Request>
void SimTransactor::Call(int32_t broker, int16_t version, const Request& request, Step step,
                         std::function<void(const kafka::ResponseTo<Request>&)> then) {
  KafkaPeer* const peer = broker < 0 ? client_.AnyPeer() : client_.PeerOf(broker);
  if (peer == nullptr) return Repeat("the broker's address is not known", step);
  peer->Call<Request>(version, request, kTxnRequestTimeout,
                      [this, attempt = attempt_, step, then = std::move(then)](
                          absl::StatusOr<kafka::ResponseTo<Request>> response) {
                        if (attempt != attempt_) return;
                        if (response.ok()) return then(*response);
                        OnOutcome(ClientTrouble::OfFailure(response.status()));
                        Repeat(response.status().ToString(), step);
                      });
}

void SimTransactor::OnOutcome(const ClientTrouble& trouble) {
  has_stray_request_ |= trouble.may_take_effect;
  client_.OnOutcome(trouble);
}

void SimTransactor::Repeat(const std::string& why, Step step) {
  last_error_ = why;
  client_.RefreshMetadata();
  if (++failures_ > kMostFailures) return GiveUp(why);
  coordinators_[kOfGroup] = coordinators_[kOfId] = -1;  // they may have moved
  Next(Micros(client_.random().Between(5'000, 20'000 << std::min(failures_, 5))), step);
}

void SimTransactor::Judge(const char* what, KafkaError error, Step step, Step then) {
  if (error == KafkaError::kNone) {
    failures_ = 0;
    return (this->*then)();
  }
  OnOutcome(ClientTrouble::OfError(error));
  const std::string text = absl::StrFormat("%s: %s", what, kafka::Name(error));
  if (MayPass(error)) return Repeat(text, step);
  if (!IsFenced(error)) history_.OnOutrage("transactor", client_.name() + " gets " + text, {});
  GiveUp(text);
}

void SimTransactor::GiveUp(const std::string& why) {
  // Nobody else can commit it.
  if (std::exchange(open_, false) && !(commits_ && end_sent_)) {
    transactions_.OnAborted({number_, transaction_});
  }
  StartOver(why);
}

void SimTransactor::StartOver(const std::string& why) {
  last_error_ = why;
  ++attempt_;
  failures_ = 0;
  coordinators_[kOfGroup] = coordinators_[kOfId] = -1;
  const int64_t longest = phase_ == Phase::kBackingOff ? 3'000'000 : 200'000;
  Next(Micros(client_.random().Between(20'000, longest)), &SimTransactor::Initialise);
}

// --- Its name ---

bool SimTransactor::Knows(Coordinator which, Step step) {
  if (coordinators_[which] >= 0) return true;
  kafka::FindCoordinatorRequest request;
  request.key = which == kOfId ? id_ : GroupId();
  request.key_type = static_cast<int8_t>(which);
  Call(-1, 3, request, step, [this, which, step](const kafka::FindCoordinatorResponse& response) {
    coordinators_[which] = response.node_id;
    Judge("its coordinator", kafka::ErrorFromCode(response.error_code), step, step);
  });
  return false;
}

void SimTransactor::Initialise() {
  // Both topics have to be there before anything breaks.
  if (!client_.is_steady() && !Knows(kOfGroup, &SimTransactor::Initialise)) return;
  if (!Knows(kOfId, &SimTransactor::Initialise)) return;
  kafka::InitProducerIdRequest request;
  request.transactional_id = id_;
  request.transaction_timeout_ms =
      client_.is_steady() ? kStockTransactionTimeoutMs : client_.Stretched(kTransactionTimeoutMs);
  Call(coordinators_[kOfId], 4, request, &SimTransactor::Initialise,
       [this](const kafka::InitProducerIdResponse& response) {
         TakeEpoch(response.producer_id, response.producer_epoch);
         reuse_.has_abandoned = false;
         unanswered_writes_ = 0;
         has_stray_request_ = false;
         Judge("its epoch", kafka::ErrorFromCode(response.error_code), &SimTransactor::Initialise,
               &SimTransactor::Begin);
       });
}

void SimTransactor::TakeEpoch(int64_t producer_id, int16_t epoch) {
  producer_id_ = producer_id;
  producer_epoch_ = epoch;
  sequences_.assign(partitions_.size(), 0);
  reuse_.is_epoch_repeated = !reuse_.epochs.emplace(producer_id, epoch).second;
}

// --- A transaction ---

void SimTransactor::Begin() {
  if (phase_ == Phase::kStopped) {
    phase_ = Phase::kIdle;
    return;
  }
  if (client_.is_steady() && has_stray_request_) return Initialise();
  ++transaction_;
  open_ = true;
  end_sent_ = false;
  commits_ = client_.random().Chance(kCommits);
  written_ = 0;
  transactions_.OnBegin({number_, transaction_}, partitions_.size());
  epoch_per_transaction_ ? Write() : AddPartitions();
}

void SimTransactor::AddPartitions() {
  if (!Knows(kOfId, &SimTransactor::AddPartitions)) return;
  kafka::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = id_;
  request.v3_and_below_producer_id = producer_id_;
  request.v3_and_below_producer_epoch = producer_epoch_;
  for (const PartitionName& partition : partitions_) {
    auto& topic = request.v3_and_below_topics.emplace_back();
    topic.name = partition.topic;
    topic.partitions.push_back(partition.index);
  }
  Call(coordinators_[kOfId], 3, request, &SimTransactor::AddPartitions,
       [this](const kafka::AddPartitionsToTxnResponse& response) {
         KafkaError error = KafkaError::kNone;
         for (const auto& topic : response.results_by_topic_v3_and_below) {
           for (const auto& partition : topic.results_by_partition) {
             if (partition.partition_error_code == 0) continue;
             error = kafka::ErrorFromCode(partition.partition_error_code);
           }
         }
         Judge("partitions", error, &SimTransactor::AddPartitions, &SimTransactor::Write);
       });
}

void SimTransactor::Write() {
  if (written_ == partitions_.size()) {
    if (client_.is_steady()) return End();
    return epoch_per_transaction_ ? CommitOffsets() : AddOffsets();
  }
  const PartitionName& partition = partitions_[written_];
  const LeaderView* const leader = client_.LeaderOf(partition);
  const Uuid* const topic_id = client_.TopicId(partition.topic);
  if (leader == nullptr || topic_id == nullptr) {
    OnOutcome({"no leader"});
    return Repeat("no leader", &SimTransactor::Write);
  }
  BatchOptions options;
  options.producer_id = ProducerId(producer_id_);
  options.producer_epoch = ProducerEpoch(producer_epoch_);
  options.base_sequence = sequences_[written_];
  options.transactional = true;
  RecordBatchBuilder builder(options);
  const WallMillis now = client_.loop().clock().WallNow();
  if (make_record_) {
    make_record_(transaction_, now, &builder);
  } else {
    builder.Add(now, std::to_string(number_), std::to_string(transaction_));
  }
  kafka::ProduceRequest request;
  request.transactional_id = id_;
  request.acks = -1;
  request.timeout_ms = client_.Stretched(kTxnAckTimeoutMs);
  auto& topic = request.topic_data.emplace_back();
  topic.name = partition.topic;
  topic.topic_id = *topic_id;
  auto& data = topic.partition_data.emplace_back();
  data.index = partition.index;
  data.records = kafka::Records(SharedBytes::FromString(builder.Build()));
  ++unanswered_writes_;
  Call(leader->leader, epoch_per_transaction_ ? 13 : 11, request, &SimTransactor::Write,
       [this](const kafka::ProduceResponse& response) {
         KafkaError error = KafkaError::kUnknownServerError;
         if (response.responses.size() == 1 &&
             response.responses[0].partition_responses.size() == 1) {
           error = kafka::ErrorFromCode(response.responses[0].partition_responses[0].error_code);
         }
         OnWritten(error);
       });
}

void SimTransactor::OnWritten(KafkaError error) {
  --unanswered_writes_;
  if (error == KafkaError::kDuplicateSequenceNumber) error = KafkaError::kNone;
  if (error == KafkaError::kUnknownProducerId && reuse_.has_abandoned)
    return GiveUp("its sequence was used by an aborted transaction");
  if (error == KafkaError::kUnknownProducerId && reuse_.expects_repeated_epochs &&
      reuse_.is_epoch_repeated)
    return GiveUp("its sequence was used when it first had this epoch");
  // No broker can tell a late copy of the batch from the next transaction's, in this protocol.
  const bool may_abandon = reuse_.may_abandon && unanswered_writes_ == 0 &&
                           (error == KafkaError::kNone || MayPass(error));
  if (may_abandon &&
      client_.random().Chance(error == KafkaError::kNone ? kAbandonsWritten : kAbandonsFailed)) {
    reuse_.has_abandoned = true;
    commits_ = false;
    return End();
  }
  if (error == KafkaError::kNone) ++sequences_[written_++];
  Judge("a record", error, &SimTransactor::Write, &SimTransactor::Write);
}

void SimTransactor::AddOffsets() {
  if (!Knows(kOfId, &SimTransactor::AddOffsets)) return;
  kafka::AddOffsetsToTxnRequest request;
  request.transactional_id = id_;
  request.producer_id = producer_id_;
  request.producer_epoch = producer_epoch_;
  request.group_id = GroupId();
  Call(coordinators_[kOfId], 3, request, &SimTransactor::AddOffsets,
       [this](const kafka::AddOffsetsToTxnResponse& response) {
         Judge("a group", kafka::ErrorFromCode(response.error_code), &SimTransactor::AddOffsets,
               &SimTransactor::CommitOffsets);
       });
}

void SimTransactor::CommitOffsets() {
  if (!Knows(kOfGroup, &SimTransactor::CommitOffsets)) return;
  kafka::TxnOffsetCommitRequest request;
  request.transactional_id = id_;
  request.group_id = GroupId();
  request.producer_id = producer_id_;
  request.producer_epoch = producer_epoch_;
  auto& topic = request.topics.emplace_back();
  topic.name = partitions_[0].topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition_index = partitions_[0].index;
  partition.committed_offset = transaction_;
  Call(coordinators_[kOfGroup], epoch_per_transaction_ ? 5 : 3, request,
       &SimTransactor::CommitOffsets, [this](const kafka::TxnOffsetCommitResponse& response) {
         KafkaError error = KafkaError::kUnknownServerError;
         if (response.topics.size() == 1 && response.topics[0].partitions.size() == 1) {
           error = kafka::ErrorFromCode(response.topics[0].partitions[0].error_code);
         }
         if (error != KafkaError::kNone || !client_.random().Chance(kFallsSilent)) {
           return Judge("an offset", error, &SimTransactor::CommitOffsets, &SimTransactor::End);
         }
         Next(Millis(kTransactionTimeoutMs + 1500), &SimTransactor::End);
       });
}

void SimTransactor::End() {
  if (!Knows(kOfId, &SimTransactor::End)) return;
  kafka::EndTxnRequest request;
  request.transactional_id = id_;
  request.producer_id = producer_id_;
  request.producer_epoch = producer_epoch_;
  request.committed = commits_;
  const bool repeated = std::exchange(end_sent_, true);
  Call(coordinators_[kOfId], epoch_per_transaction_ ? 5 : 3, request, &SimTransactor::End,
       [this, repeated](const kafka::EndTxnResponse& response) {
         const KafkaError error = kafka::ErrorFromCode(response.error_code);
         // A refusal says that it was not carried out, unless an earlier request was.
         if (IsFenced(error)) end_sent_ = repeated;
         if (error == KafkaError::kNone && epoch_per_transaction_ &&
             (response.producer_epoch != producer_epoch_ || response.producer_id != producer_id_)) {
           TakeEpoch(response.producer_id, response.producer_epoch);
         }
         Judge("the end", error, &SimTransactor::End, &SimTransactor::OnEnded);
       });
}

void SimTransactor::OnEnded() {
  open_ = false;
  OnOutcome({});
  if (commits_) {
    ++committed_;
    transactions_.OnCommitted({number_, transaction_});
  } else {
    transactions_.OnAborted({number_, transaction_});
  }
  Next(Micros(client_.Choose(1'000, 60'000, kSteadyPause.count())), &SimTransactor::Begin);
}

void SimTransactor::ReadGroupOffset(std::function<void(int64_t)> done) {
  const auto again = [this, done] {
    client_.loop().RunAfter(Millis(100), [this, done] { ReadGroupOffset(done); });
  };
  kafka::FindCoordinatorRequest find;
  find.key = GroupId();
  client_.AnyPeer()->Call(
      3, find, kTxnRequestTimeout,
      [this, done, again](absl::StatusOr<kafka::FindCoordinatorResponse> found) {
        KafkaPeer* const peer = found.ok() ? client_.PeerOf(found->node_id) : nullptr;
        if (peer == nullptr) {
          client_.RefreshMetadata();
          return again();
        }
        kafka::OffsetFetchRequest request;
        request.group_id = GroupId();
        request.require_stable = true;
        auto& topic = request.topics->emplace_back();
        topic.name = partitions_[0].topic;
        topic.partition_indexes.push_back(partitions_[0].index);
        peer->Call(7, request, kTxnRequestTimeout,
                   [done, again](absl::StatusOr<kafka::OffsetFetchResponse> response) {
                     if (!response.ok() || response->error_code != 0 ||
                         response->topics.size() != 1 ||
                         response->topics[0].partitions[0].error_code != 0) {
                       return again();
                     }
                     done(response->topics[0].partitions[0].committed_offset);
                   });
      });
}

}  // namespace quorate::sim
