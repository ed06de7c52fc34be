#include "broker/txn/hanging_transactions.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "metadata/internal_topics.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int16_t kHangingCheckVersion = 5;
// The log names a transaction that no coordinator knows again after this many checks.
constexpr int kChecksPerWarning = 60;

// The errors for the request's transaction with this index; empty if the response lacks it.
std::map<TransactionPartition, KafkaError> ErrorsOfTransaction(
    const absl::StatusOr<kafka::AddPartitionsToTxnResponse>& response, size_t index) {
  std::map<TransactionPartition, KafkaError> errors;
  if (!response.ok() || index >= response->results_by_transaction.size()) return errors;
  for (const auto& topic : response->results_by_transaction[index].topic_results) {
    for (const auto& partition : topic.results_by_partition) {
      errors[{topic.name, partition.partition_index}] =
          kafka::ErrorFromCode(partition.partition_error_code);
    }
  }
  return errors;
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
  if (const auto watched = watched_.find(partition); watched != watched_.end()) {
    watched->second.has_new_transaction = true;
  } else if (ScheduleRegularCheck(partition)) {
    watched_.try_emplace(partition);
  }
}

void HangingTransactions::OnLeadership(const TopicPartition& partition) {
  Watch(partition);
  const PartitionState* const state = env_.images->image()->FindPartition(partition);
  const auto view = env_.replicas->ViewProducer(partition, kNoProducerId, kNoProducerEpoch);
  if (view && state != nullptr && state->recovery.unclean_epoch > LeaderEpoch(0)) {
    Schedule(Micros(0), {partition, view->end, std::chrono::seconds(1)});
  }
}

void HangingTransactions::Abort(const TopicPartition& partition, ProducerId producer) {
  for (const ProducerOutline& open : OpenTransactionsIn(*env_.replicas, partition)) {
    if (open.id != producer) continue;
    if (const auto question = QuestionAbout(partition, open)) End(*question);
  }
}

// --- Checks ---

bool HangingTransactions::ScheduleRegularCheck(const TopicPartition& partition) {
  const auto view = env_.replicas->ViewProducer(partition, kNoProducerId, kNoProducerEpoch);
  if (!view.has_value()) return false;
  Schedule(BUGGIFY("txn.hangs_soon", 0.5) ? std::chrono::seconds(1) : kCheckInterval,
           {partition, view->end});
  return true;
}

void HangingTransactions::Schedule(Micros delay, const Check& check) {
  const auto scheduled = checks_.emplace(env_.loop->Now() + delay, check);
  if (scheduled == checks_.begin()) ArmTimer();
}

void HangingTransactions::ArmTimer() {
  env_.loop->Cancel(std::exchange(timer_, TimerId::kNone));
  if (checks_.empty()) return;
  timer_ = env_.loop->RunAt(std::max(checks_.begin()->first, next_step_),
                            guard_.Wrap([this] { Step(); }));
}

void HangingTransactions::Step() {
  timer_ = TimerId::kNone;
  const MonoTime now = env_.loop->Now();
  next_step_ = now + kStepPause;
  const auto round = std::make_shared<Round>();
  for (int work = 0; work < kMaxPerStep && !checks_.empty() && checks_.begin()->first <= now;) {
    const Check check = checks_.begin()->second;
    checks_.erase(checks_.begin());
    work += std::max(RunCheck(check, *round), 1);
  }
  ArmTimer();
  if (!round->questions.empty()) Ask(round);
}

int HangingTransactions::RunCheck(const Check& check, Round& round) {
  int asked = 0;
  std::set<Offset> first_offsets;
  for (const ProducerOutline& producer : OpenTransactionsIn(*env_.replicas, check.partition)) {
    first_offsets.insert(producer.transaction_first_offset);
    if (producer.transaction_first_offset >= check.end) continue;
    const auto question = QuestionAbout(check.partition, producer);
    if (!question.has_value()) continue;
    round.questions[producer.id].try_emplace(question->name, *question);
    ++asked;
  }
  if (check.backoff > Micros(0)) {
    if (asked > 0 && check.backoff < kCheckInterval) {
      Schedule(check.backoff, {check.partition, check.end, 2 * check.backoff});
    }
    return asked;
  }
  const auto watched = watched_.find(check.partition);
  QCHECK(watched != watched_.end());
  std::erase_if(watched->second.unknown_checks,
                [&](const auto& entry) { return !first_offsets.contains(entry.first); });
  const bool has_new = std::exchange(watched->second.has_new_transaction, false);
  const bool may_hang = has_new || !first_offsets.empty();
  if (!may_hang || !ScheduleRegularCheck(check.partition)) watched_.erase(watched);
  return asked;
}

// --- Questions ---

std::optional<HangingTransactions::Question> HangingTransactions::QuestionAbout(
    const TopicPartition& partition, const ProducerOutline& producer) const {
  const TopicImage* const topic = env_.images->image()->FindTopic(partition.topic_id);
  const auto view = env_.replicas->ViewProducer(partition, producer.id, producer.epoch);
  if (topic == nullptr || !view.has_value()) return std::nullopt;
  return Question{partition,
                  {topic->name, partition.partition.value()},
                  producer,
                  view->leader_epoch,
                  view->end};
}

void HangingTransactions::Ask(const RoundPtr& round) {
  const ImagePtr image = env_.images->image();
  std::set<NodeId> coordinators;
  if (const TopicImage* const ids = image->FindTopicByName(kTransactionTopic)) {
    for (const auto& [index, state] : ids->partitions) coordinators.insert(state.leader);
  }
  round->missing = 1;  // A response may come within the call that asks for it.
  for (const NodeId coordinator : coordinators) {
    if (coordinator == env_.self) {
      AskHere(round);
    } else if (coordinator != kNoNode) {
      AskThere(coordinator, round);
    } else {
      for (auto& [producer, questions] : round->questions) {
        for (auto& [name, question] : questions) {
          question.answers.push_back(KafkaError::kCoordinatorNotAvailable);
        }
      }
    }
  }
  OnResponse(*round);
}

void HangingTransactions::AskHere(const RoundPtr& round) {
  for (const auto& [producer, questions] : round->questions) {
    TransactionPartitions names;
    for (const auto& [name, question] : questions) names.insert(name);
    ++round->missing;
    env_.coordinator->CheckOpen(
        producer, std::move(names),
        guard_.Wrap([this, round, id = producer](KafkaError error,
                                                 const TransactionPartitions& hanging) {
          for (auto& [name, question] : round->questions.at(id)) {
            question.answers.push_back(hanging.contains(name) ? KafkaError::kTransactionAbortable
                                                              : error);
          }
          OnResponse(*round);
        }));
  }
}

void HangingTransactions::AskThere(NodeId coordinator, const RoundPtr& round) {
  kafka::AddPartitionsToTxnRequest request;
  for (const auto& [producer, questions] : round->questions) {
    auto& transaction = request.transactions.emplace_back();
    transaction.producer_id = producer.value();
    transaction.producer_epoch = questions.begin()->second.producer.epoch.value();
    transaction.verify_only = true;
    for (const auto& [name, question] : questions) {
      kafka::TopicEntry(transaction.topics, name.topic).partitions.push_back(name.partition);
    }
  }
  ++round->missing;
  env_.links->Call(
      coordinator, request, kHangingCheckVersion,
      guard_.Wrap([this, round](const absl::StatusOr<kafka::AddPartitionsToTxnResponse>& response) {
        size_t index = 0;
        for (auto& [producer, questions] : round->questions) {
          const auto errors = ErrorsOfTransaction(response, index++);
          for (auto& [name, question] : questions) {
            const auto error = errors.find(name);
            question.answers.push_back(error == errors.end() ? KafkaError::kNetworkException
                                                             : error->second);
          }
        }
        OnResponse(*round);
      }));
}

void HangingTransactions::OnResponse(Round& round) {
  QCHECK_GT(round.missing, size_t{0});
  if (--round.missing > 0) return;
  for (const auto& [producer, questions] : round.questions) {
    for (const auto& [name, question] : questions) Decide(question);
  }
}

void HangingTransactions::Decide(const Question& question) {
  const auto watched = watched_.find(question.partition);
  const auto view = env_.replicas->ViewProducer(question.partition, question.producer.id,
                                                question.producer.epoch);
  // The transaction has ended meanwhile, or is another leader's to check.
  if (watched == watched_.end() || !view || view->last_marker >= question.asked_at) return;
  const auto& answers = question.answers;
  const auto unsure = std::ranges::find_if(
      answers, [](KafkaError answer) { return answer != KafkaError::kInvalidProducerIdMapping; });
  const Offset first_offset = question.producer.transaction_first_offset;
  if (unsure == answers.end()) {
    // The first time, its coordinator may only have moved.
    if (watched->second.unknown_checks[first_offset]++ % kChecksPerWarning != 1) return;
    LOG(WARNING)
        << Describe(question.name, question.producer) << "; no coordinator knows it. To abort it: "
        << absl::StrFormat(
               "quorate transaction abort-hanging --topic %s --partition %s --start-offset %s",
               question.name.topic, absl::FormatStreamed(question.name.partition),
               absl::FormatStreamed(first_offset));
    return;
  }
  watched->second.unknown_checks.erase(first_offset);
  if (std::ranges::count(answers, KafkaError::kNone) > 0) return;
  if (std::ranges::count(answers, KafkaError::kTransactionAbortable) > 0) return End(question);
  LOG_EVERY_T(WARNING, 60) << Describe(question.name, question.producer)
                           << "; whether it will be ended is not known yet: " << *unsure;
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
