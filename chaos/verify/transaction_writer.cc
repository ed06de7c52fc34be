#include "chaos/verify/transaction_writer.h"

#include <utility>

#include "chaos/verify/probe_record.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "proto/kafka/messages/end_txn.h"
#include "proto/kafka/messages/init_producer_id.h"

namespace quorate::verify {
namespace {

using TransactionOutcome = TransactionLedger::Outcome;

constexpr int32_t kProbeTransactionTimeoutMs = 60'000;  // as in stock clients
constexpr Micros kTransactionPause = Millis(200);
constexpr int64_t kAbortEvery = 4;

}  // namespace

TransactionWriter::TransactionWriter(const ProbeGround& ground, ClusterWatcher& cluster,
                                     std::string id, const std::vector<PartitionName>& partitions,
                                     TransactionLedger& ledger)
    : CoordinatedClient(ground, cluster, KeyType::kTransaction, std::move(id)), ledger_(ledger) {
  for (const PartitionName& partition : partitions)
    lanes_.push_back({partition, ProbeLink(ground)});
}

// This also ends an open transaction.
void TransactionWriter::RequestEpoch() {
  kafka::InitProducerIdRequest request;
  request.transactional_id = key();
  request.transaction_timeout_ms = kProbeTransactionTimeoutMs;
  const Step again = [this] { RequestEpoch(); };
  Ask(4, request, again, [this, again](const kafka::InitProducerIdResponse& response) {
    if (response.error_code != 0) return OnError(kafka::ErrorFromCode(response.error_code), again);
    producer_id_ = response.producer_id;
    producer_epoch_ = response.producer_epoch;
    unanswered_before_epoch_ = unanswered();
    for (Lane& lane : lanes_) lane.sequence = 0;
    Begin();
  });
}

void TransactionWriter::Begin() {
  if (is_finishing_) return Stop();
  if (unanswered() > unanswered_before_epoch_) return RequestEpoch();
  number_ = ledger_.Begin();
  AddPartitions();
}

void TransactionWriter::Continue(kafka::KafkaError error, const Step& then, const Step& again,
                                 TransactionOutcome outcome) {
  if (error == kafka::KafkaError::kNone) return then();
  if (kafka::IsRetriable(error)) return OnError(error, again);
  ledger_.End(outcome);
  OnError(error, [this] { RequestEpoch(); });
}

void TransactionWriter::AddPartitions() {
  kafka::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = key();
  request.v3_and_below_producer_id = producer_id_;
  request.v3_and_below_producer_epoch = producer_epoch_;
  auto& topic = request.v3_and_below_topics.emplace_back();
  topic.name = lanes_.front().partition.topic;
  for (const Lane& lane : lanes_) topic.partitions.push_back(lane.partition.index);
  const Step again = [this] { AddPartitions(); };
  Ask(3, request, again, [this, again](const kafka::AddPartitionsToTxnResponse& response) {
    using kafka::KafkaError;
    KafkaError error = KafkaError::kNone;
    for (const auto& result : response.results_by_topic_v3_and_below) {
      for (const auto& partition : result.results_by_partition) {
        const KafkaError own = kafka::ErrorFromCode(partition.partition_error_code);
        if (own != KafkaError::kNone && own != KafkaError::kOperationNotAttempted) error = own;
      }
    }
    Continue(
        error, [this] { Write(0); }, again, TransactionOutcome::kAborted);
  });
}

void TransactionWriter::Write(size_t index) {
  if (index == lanes_.size()) return End();
  Lane& lane = lanes_[index];
  const Step again = [this, index] { Write(index); };
  const std::optional<ClusterWatcher::Leader> leader = cluster_.LeaderOf(lane.partition);
  if (!leader.has_value()) return OnError(kafka::KafkaError::kLeaderNotAvailable, again);
  const BatchOptions options{.producer_id = ProducerId(producer_id_),
                             .producer_epoch = ProducerEpoch(producer_epoch_),
                             .base_sequence = lane.sequence,
                             .transactional = true};
  kafka::ProduceRequest request =
      ProbeProduceRequest(ground_.name, lane.partition, {number_, number_ + 1}, options,
                          ground_.loop.clock().WallNow());
  request.transactional_id = key();
  const Step then = [this, index] {
    ++lanes_[index].sequence;
    Write(index + 1);
  };
  lane.link.Call(leader->address, kProbeProduceVersion, request,
                 [this, then, again](const absl::StatusOr<kafka::ProduceResponse>& response) {
                   if (!response.ok()) return OnFailure(response.status(), again);
                   Continue(ProducedIn(*response).error, then, again, TransactionOutcome::kAborted);
                 });
}

void TransactionWriter::End() {
  kafka::EndTxnRequest request;
  request.transactional_id = key();
  request.producer_id = producer_id_;
  request.producer_epoch = producer_epoch_;
  request.committed = number_ % kAbortEvery != kAbortEvery - 1;
  const Step again = [this] { End(); };
  Ask(3, request, again,
      [this, again, commits = request.committed](const kafka::EndTxnResponse& response) {
        const Step then = [this, commits] {
          ledger_.End(commits ? TransactionOutcome::kCommitted : TransactionOutcome::kAborted);
          trouble_.Clear();
          OnSuccess();
          After(is_finishing_ ? Micros(0) : kTransactionPause, [this] { Begin(); });
        };
        // An earlier attempt may have committed it.
        Continue(kafka::ErrorFromCode(response.error_code), then, again,
                 commits ? TransactionOutcome::kUnknown : TransactionOutcome::kAborted);
      });
}

}  // namespace quorate::verify
