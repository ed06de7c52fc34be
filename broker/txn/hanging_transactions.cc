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

std::vector<ProducerOutline> OpenTransactionsIn(const ReplicaApi& replicas,
                                                const TopicPartition& partition) {
  auto open = replicas.Producers(partition).value_or(std::vector<ProducerOutline>());
  std::erase_if(
      open, [](const auto& producer) { return producer.transaction_first_offset == kNoOffset; });
  return open;
}

std::string Describe(const TransactionPartition& name, const ProducerOutline& producer) {
  return absl::StrFormat(
      "%s-%d: read_committed consumers wait at offset %d, where a transaction of producer %d, "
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

void HangingTransactions::OnLeadership(const TopicPartition& partition) {
  Watch(partition);
  const PartitionState* const state = env_.images->image()->FindPartition(partition);
  const auto view = env_.replicas->ViewProducer(partition, kNoProducerId, kNoProducerEpoch);
  if (view && state != nullptr && state->recovery.unclean_epoch > LeaderEpoch(0)) {
    AskWithBackoff(partition, view->end, std::chrono::seconds(1));
  }
}

void HangingTransactions::AskWithBackoff(const TopicPartition& partition, Offset end,
                                         Micros pause) {
  if (!AskAboutOlder(partition, end) || pause > limit_) return;
  env_.loop->RunAfter(pause, guard_.Wrap([this, partition, end, pause] {
    AskWithBackoff(partition, end, 2 * pause);
  }));
}

void HangingTransactions::Abort(const TopicPartition& partition, ProducerId producer) {
  for (const ProducerOutline& open : OpenTransactionsIn(*env_.replicas, partition)) {
    if (open.id != producer) continue;
    if (const QuestionPtr question = QuestionAbout(partition, open)) End(*question);
  }
}

void HangingTransactions::Look(const TopicPartition& partition, Offset end) {
  watched_.erase(partition);
  AskAboutOlder(partition, end);
  if (!OpenTransactionsIn(*env_.replicas, partition).empty()) Watch(partition);
}

bool HangingTransactions::AskAboutOlder(const TopicPartition& partition, Offset end) {
  bool any = false;
  for (const ProducerOutline& producer : OpenTransactionsIn(*env_.replicas, partition)) {
    if (producer.transaction_first_offset >= end) continue;
    any = true;
    Ask(partition, producer);
  }
  return any;
}

HangingTransactions::QuestionPtr HangingTransactions::QuestionAbout(
    const TopicPartition& partition, const ProducerOutline& producer) const {
  const TopicImage* const topic = env_.images->image()->FindTopic(partition.topic_id);
  const auto view = env_.replicas->ViewProducer(partition, producer.id, producer.epoch);
  if (topic == nullptr || !view.has_value()) return nullptr;
  return std::make_shared<Question>(Question{
      {topic->name, partition.partition.value()}, producer, view->leader_epoch, view->end});
}

void HangingTransactions::Ask(const TopicPartition& partition, const ProducerOutline& producer) {
  const ImagePtr image = env_.images->image();
  const QuestionPtr question = QuestionAbout(partition, producer);
  if (question == nullptr) return;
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
  LOG(WARNING)
      << what << "; no coordinator knows it. To abort it: "
      << absl::StrFormat(
             "quorate transaction abort-hanging --topic %s --partition %s --start-offset %s",
             question->name.topic, absl::FormatStreamed(question->name.partition),
             absl::FormatStreamed(question->producer.transaction_first_offset));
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
