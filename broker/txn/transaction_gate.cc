#include "broker/txn/transaction_gate.h"

#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "metadata/owed_markers.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "proto/kafka/status_to_error.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

constexpr int16_t kAddPartitionsVersion = 5;

// The coordinator has moved, is loading, or is busy with the transaction before.
bool IsPassing(KafkaError error) {
  switch (error) {
    case KafkaError::kConcurrentTransactions:
    case KafkaError::kNotCoordinator:
    case KafkaError::kCoordinatorLoadInProgress:
    case KafkaError::kCoordinatorNotAvailable:
    case KafkaError::kNetworkException:
    case KafkaError::kUnknownTopicOrPartition:  // its image is behind
    case KafkaError::kOperationNotAttempted:
      return true;
    default:
      return false;
  }
}

std::map<TransactionPartition, KafkaError> ErrorsIn(
    const absl::StatusOr<kafka::AddPartitionsToTxnResponse>& response) {
  std::map<TransactionPartition, KafkaError> errors;
  if (!response.ok() || response->results_by_transaction.size() != 1) return errors;
  for (const auto& topic : response->results_by_transaction[0].topic_results) {
    for (const auto& partition : topic.results_by_partition) {
      errors[{topic.name, partition.partition_index}] =
          kafka::ErrorFromCode(partition.partition_error_code);
    }
  }
  return errors;
}

}  // namespace

std::optional<ProducerView> TransactionGate::View(const TransactionWriter& writer,
                                                  const TopicPartition& partition) const {
  if (IsMarkerOwed(*env_.images->image(), partition, writer.producer_id)) return std::nullopt;
  return env_.replicas->ViewProducer(partition, writer.producer_id, writer.producer_epoch);
}

const PartitionState* TransactionGate::CoordinatorPartition(const MetadataImage& image,
                                                            const TransactionWriter& writer) const {
  const TopicImage* const topic = image.FindTopicByName(kTransactionTopic);
  return topic == nullptr ? nullptr
                          : topic->FindPartition(env_.coordinator->PartitionFor(writer.id));
}

bool TransactionGate::MayLackMarker(const TransactionWriter& writer,
                                    const ProducerView& view) const {
  if (!view.has_older_transaction) return false;
  // A coordinator that lost records may not know that the transaction was in this partition.
  const ImagePtr image = env_.images->image();
  const PartitionState* const state = CoordinatorPartition(*image, writer);
  return view.has_transaction_in_doubt ||
         (state != nullptr && FirstCompleteEpoch(*state) > LeaderEpoch(0));
}

void TransactionGate::Admit(const TransactionWriter& writer, const TopicPartition& partition,
                            Micros patience, Done done) {
  const auto view = View(writer, partition);
  if (!view.has_value()) return done(KafkaStatus(KafkaError::kNotLeaderOrFollower));
  const auto asked = questions_.find(writer);
  const bool others_wait =
      asked != questions_.end() && asked->second.by_partition.contains(partition);
  if (MUTANT("admit-unverified")) return done(Admission{view->leader_epoch, Offset(INT64_MAX)});
  if (view->in_transaction && !others_wait) return done(Admission{view->leader_epoch, kNoOffset});
  Question& question = questions_[writer].by_partition[partition];
  question.waiting.push_back(std::move(done));
  if (others_wait) return;
  question.patience_ends = env_.loop->Now() + patience;
  ScheduleAsk(writer, Micros(0));
}

void TransactionGate::ScheduleAsk(const TransactionWriter& writer, Micros delay) {
  // One for all: each asks what is not asked yet.
  if (std::exchange(questions_.at(writer).scheduled, true)) return;
  env_.loop->RunAfter(delay, guard_.Wrap([this, writer] { Ask(writer); }));
}

void TransactionGate::Ask(const TransactionWriter& writer) {
  const auto known = questions_.find(writer);
  if (known == questions_.end()) return;
  known->second.scheduled = false;
  const ImagePtr image = env_.images->image();
  Names names;
  std::vector<TopicPartition> gone;
  for (auto& [partition, question] : known->second.by_partition) {
    if (question.asked) continue;
    question.asked = true;
    const auto view = View(writer, partition);
    const TopicImage* const topic = image->FindTopic(partition.topic_id);
    if (!view.has_value() || topic == nullptr) {
      gone.push_back(partition);
      continue;
    }
    // What comes into the log from here on, comes after the coordinator was asked.
    question.admission = {view->leader_epoch, view->end};
    names[partition] = {topic->name, partition.partition.value()};
  }
  for (const TopicPartition& partition : gone) {
    OnAnswer(writer, partition, KafkaError::kNotLeaderOrFollower);
  }
  if (names.empty()) return;
  const PartitionState* const state = CoordinatorPartition(*image, writer);
  if (state == nullptr || state->leader == kNoNode || BUGGIFY("txn.no_coordinator", 0.05)) {
    for (const auto& [partition, name] : names) {
      OnAnswer(writer, partition, KafkaError::kCoordinatorNotAvailable);
    }
  } else if (state->leader == env_.self) {
    AskHere(writer, names);
  } else {
    AskThere(state->leader, writer, names);
  }
}

void TransactionGate::AskHere(const TransactionWriter& writer, const Names& names) {
  const ProducerName producer{writer.producer_id, writer.producer_epoch};
  if (!writer.adds_partitions) {
    for (const auto& [partition, name] : names) {
      OnAnswer(writer, partition, env_.coordinator->CheckPartition(writer.id, producer, name));
    }
    return;
  }
  TransactionPartitions added;
  for (const auto& [partition, name] : names) added.insert(name);
  env_.coordinator->AddPartitions(writer.id, producer, std::move(added), /*for_broker=*/true,
                                  guard_.Wrap([this, writer, names](KafkaError error) {
                                    for (const auto& [partition, name] : names) {
                                      OnAnswer(writer, partition, error);
                                    }
                                  }));
}

void TransactionGate::AskThere(NodeId coordinator, const TransactionWriter& writer,
                               const Names& names) {
  kafka::AddPartitionsToTxnRequest request;
  auto& transaction = request.transactions.emplace_back();
  transaction.transactional_id = writer.id;
  transaction.producer_id = writer.producer_id.value();
  transaction.producer_epoch = writer.producer_epoch.value();
  transaction.verify_only = !writer.adds_partitions;
  for (const auto& [partition, name] : names) {
    kafka::TopicEntry(transaction.topics, name.topic).partitions.push_back(name.partition);
  }
  env_.links->Call(
      coordinator, request, kAddPartitionsVersion,
      guard_.Wrap(
          [this, writer, names](const absl::StatusOr<kafka::AddPartitionsToTxnResponse>& response) {
            const auto errors = ErrorsIn(response);
            for (const auto& [partition, name] : names) {
              const auto error = errors.find(name);
              OnAnswer(writer, partition,
                       error == errors.end() ? KafkaError::kNetworkException : error->second);
            }
          }));
}

void TransactionGate::OnAnswer(const TransactionWriter& writer, const TopicPartition& partition,
                               KafkaError error) {
  const auto known = questions_.find(writer);
  if (known == questions_.end()) return;
  const auto found = known->second.by_partition.find(partition);
  if (found == known->second.by_partition.end()) return;
  Question& question = found->second;
  const auto view =
      env_.replicas->ViewProducer(partition, writer.producer_id, writer.producer_epoch);
  // The coordinator has ended the transaction before. It must not end again with this one.
  if (error == KafkaError::kNone && view && MayLackMarker(writer, *view) && env_.on_lost_marker) {
    env_.on_lost_marker(partition, writer.producer_id);
    error = KafkaError::kConcurrentTransactions;
  }
  if (IsPassing(error)) {
    if (env_.loop->Now() + kRetry < question.patience_ends) {
      question.asked = false;
      return ScheduleAsk(writer, kRetry);
    }
    error = KafkaError::kNotEnoughReplicas;
  }
  // While the coordinator waited for it, the marker of the transaction before came: the answer may
  // be about either of them.
  if (error == KafkaError::kNone && view.has_value() &&
      view->last_marker >= question.admission.coordinator_asked_at) {
    question.asked = false;
    return ScheduleAsk(writer, Micros(0));
  }
  if (error == KafkaError::kNone && env_.on_begin) env_.on_begin(partition);
  // Clients know this one from Produce.
  if (error == KafkaError::kProducerFenced) error = KafkaError::kInvalidProducerEpoch;
  const Admission admission = question.admission;
  std::vector<Done> waiting = std::move(question.waiting);
  known->second.by_partition.erase(found);
  if (known->second.by_partition.empty()) questions_.erase(known);
  const Guard::Watch watch = guard_.watch();
  for (Done& done : waiting) {
    if (watch.gone()) return;
    if (error == KafkaError::kNone) {
      done(admission);
    } else {
      done(KafkaStatus(error, "the transaction's coordinator does not let these records in"));
    }
  }
}

}  // namespace quorate
