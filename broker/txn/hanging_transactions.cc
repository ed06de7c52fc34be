#include "broker/txn/hanging_transactions.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "metadata/internal_topics.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int16_t kHangingCheckVersion = 5;

KafkaError ErrorIn(const absl::StatusOr<kafka::AddPartitionsToTxnResponse>& response) {
  if (!response.ok() || response->results_by_transaction.size() != 1) {
    return KafkaError::kNetworkException;
  }
  const auto& topics = response->results_by_transaction[0].topic_results;
  if (topics.size() != 1 || topics[0].results_by_partition.size() != 1) {
    return KafkaError::kNetworkException;
  }
  return kafka::ErrorFromCode(topics[0].results_by_partition[0].partition_error_code);
}

std::string Describe(const TransactionPartition& name, const ProducerOutline& producer) {
  return absl::StrFormat(
      "%s-%d: readers of committed records wait at offset %d, where a transaction of producer %d, "
      "epoch %d, is open, last written to at %d ms",
      name.topic, name.partition, producer.transaction_first_offset.value(), producer.id.value(),
      producer.epoch.value(), producer.last_timestamp);
}

}  // namespace

void HangingTransactions::Watch(const TopicPartition& partition) {
  if (watched_.contains(partition)) return;
  const auto view = env_.replicas->ViewProducer(partition, kNoProducerId, kNoProducerEpoch);
  if (!view.has_value()) return;
  watched_.insert(partition);
  const Micros limit = BUGGIFY("txn.hangs_soon", 0.5) ? std::chrono::seconds(1) : limit_;
  env_.loop->RunAfter(limit,
                      guard_.Wrap([this, partition, end = view->end] { Look(partition, end); }));
}

void HangingTransactions::Look(const TopicPartition& partition, Offset end) {
  watched_.erase(partition);
  const auto producers = env_.replicas->Producers(partition);
  if (!producers.has_value()) return;
  bool open = false;
  for (const ProducerOutline& producer : *producers) {
    if (producer.transaction_first_offset == kNoOffset) continue;
    open = true;
    if (producer.transaction_first_offset < end) Ask(partition, producer);
  }
  if (open) Watch(partition);
}

void HangingTransactions::Ask(const TopicPartition& partition, const ProducerOutline& producer) {
  const ImagePtr image = env_.images->image();
  const TopicImage* const topic = image->FindTopic(partition.topic_id);
  const auto view = env_.replicas->ViewProducer(partition, producer.id, producer.epoch);
  if (topic == nullptr || !view.has_value()) return;
  auto question = std::make_shared<Question>(Question{
      {topic->name, partition.partition.value()}, producer, view->leader_epoch, view->end});
  std::set<NodeId> coordinators;
  const TopicImage* const ids = image->FindTopicByName(kTransactionTopic);
  for (size_t i = 0; ids != nullptr && i < ids->partitions.size(); ++i) {
    coordinators.insert(ids->FindPartition(PartitionIndex(static_cast<int32_t>(i)))->leader);
  }
  question->missing = coordinators.size() + 1;
  for (const NodeId coordinator : coordinators) {
    if (coordinator == kNoNode) {
      OnAnswer(question, KafkaError::kCoordinatorNotAvailable);
    } else if (coordinator == env_.self) {
      env_.coordinator->CheckOpen(
          producer.id, question->name,
          guard_.Wrap([this, question](KafkaError error) { OnAnswer(question, error); }));
    } else {
      AskThere(coordinator, question);
    }
  }
  OnAnswer(question, KafkaError::kInvalidProducerIdMapping);  // nobody else knows it
}

void HangingTransactions::AskThere(NodeId coordinator, const QuestionPtr& question) {
  kafka::AddPartitionsToTxnRequest request;
  auto& transaction = request.transactions.emplace_back();
  transaction.producer_id = question->producer.id.value();
  transaction.producer_epoch = question->producer.epoch.value();
  transaction.verify_only = true;
  auto& topic = transaction.topics.emplace_back();
  topic.name = question->name.topic;
  topic.partitions = {question->name.partition};
  env_.links->Call(
      coordinator, request, kHangingCheckVersion,
      guard_.Wrap(
          [this, question](const absl::StatusOr<kafka::AddPartitionsToTxnResponse>& response) {
            OnAnswer(question, ErrorIn(response));
          }));
}

void HangingTransactions::OnAnswer(const QuestionPtr& question, KafkaError error) {
  question->answers.push_back(error);
  if (--question->missing > 0) return;
  const auto& answers = question->answers;
  const auto says = [&answers](KafkaError answer) {
    return std::find(answers.begin(), answers.end(), answer) != answers.end();
  };
  if (says(KafkaError::kNone)) return;
  if (says(KafkaError::kTransactionAbortable)) return End(*question);
  const std::string what = Describe(question->name, question->producer);
  const auto unsure = std::find_if(answers.begin(), answers.end(), [](KafkaError answer) {
    return answer != KafkaError::kInvalidProducerIdMapping;
  });
  if (unsure != answers.end()) {
    LOG(WARNING) << what << "; whether it will be ended is not known yet: " << *unsure;
    return;
  }
  LOG(WARNING) << what << "; no coordinator knows it. To abort it: kafka-transactions.sh "
               << "--bootstrap-server HOST:PORT abort --topic " << question->name.topic
               << " --partition " << question->name.partition << " --start-offset "
               << question->producer.transaction_first_offset;
}

void HangingTransactions::End(const Question& question) {
  TransactionMarker marker;
  marker.producer_id = question.producer.id;
  marker.producer_epoch = question.producer.epoch;
  marker.coordinator_epoch = std::max(question.producer.coordinator_epoch, 0);
  marker.coordinator_asked_at = question.asked_at;
  env_.writer->Write(
      marker, {{question.name, question.leader_epoch}},
      [what = Describe(question.name, question.producer)](const std::vector<KafkaError>& errors) {
        LOG(WARNING) << what << "; its coordinator would never have ended it: "
                     << (errors[0] == KafkaError::kNone ? "aborted" : "not aborted, ")
                     << (errors[0] == KafkaError::kNone ? "" : Name(errors[0]));
      });
}

}  // namespace quorate
