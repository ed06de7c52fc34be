#include "broker/txn/transaction_record.h"

#include "absl/strings/str_format.h"
#include "base/bytes.h"
#include "base/status_macros.h"
#include "proto/kafka/messages/transaction_log_record.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

constexpr int16_t kVersion = 1;

}  // namespace

LogRecord EncodeRecord(const TransactionRecord& record) {
  kafka::TransactionLogKey key;
  key.transactional_id = record.id;
  LogRecord out;
  out.key = key.ToBytes();
  if (!record.value.has_value()) return out;
  const Transaction& transaction = *record.value;
  kafka::TransactionLogValue value;
  value.producer_id = transaction.producer_id.value();
  value.previous_producer_id = transaction.previous_producer_id.value();
  value.next_producer_id = transaction.next_producer_id.value();
  value.producer_epoch = transaction.epoch.value();
  value.last_producer_epoch = transaction.last_epoch.value();
  value.transaction_timeout_ms = transaction.timeout_ms;
  value.transaction_status = static_cast<int8_t>(transaction.state);
  value.transaction_last_update_timestamp_ms = transaction.update_time;
  value.transaction_start_timestamp_ms = transaction.start_time;
  value.client_transaction_version = transaction.epoch_per_transaction ? kEpochPerTransaction : 0;
  // Kafka's tools want none where none is possible.
  if (transaction.state == TransactionState::kEmpty) value.transaction_partitions.reset();
  for (const TransactionPartition& partition : transaction.partitions) {
    auto& topics = *value.transaction_partitions;
    kafka::TopicEntry(topics, partition.topic).partition_ids.push_back(partition.partition);
  }
  out.value = value.ToBytes(kVersion);
  return out;
}

absl::StatusOr<TransactionRecord> DecodeTransactionRecord(const LogRecord& record) {
  Q_ASSIGN_OR_RETURN(const auto key,
                     kafka::TransactionLogKey::FromBytes(SharedBytes::Copy(record.key)));
  TransactionRecord out{key.transactional_id, std::nullopt};
  if (!record.value.has_value()) return out;
  Q_ASSIGN_OR_RETURN(const auto value,
                     kafka::TransactionLogValue::FromBytes(SharedBytes::Copy(*record.value)));
  if (value.transaction_status < static_cast<int8_t>(TransactionState::kEmpty) ||
      value.transaction_status > static_cast<int8_t>(TransactionState::kCompleteAbort)) {
    return absl::UnimplementedError(
        absl::StrFormat("transaction state %d", value.transaction_status));
  }
  Transaction& transaction = out.value.emplace();
  transaction.producer_id = ProducerId(value.producer_id);
  transaction.previous_producer_id = ProducerId(value.previous_producer_id);
  transaction.next_producer_id = ProducerId(value.next_producer_id);
  transaction.epoch = ProducerEpoch(value.producer_epoch);
  transaction.last_epoch = ProducerEpoch(value.last_producer_epoch);
  transaction.timeout_ms = value.transaction_timeout_ms;
  transaction.state = static_cast<TransactionState>(value.transaction_status);
  transaction.update_time = value.transaction_last_update_timestamp_ms;
  transaction.start_time = value.transaction_start_timestamp_ms;
  transaction.epoch_per_transaction = value.client_transaction_version >= kEpochPerTransaction;
  if (value.transaction_partitions.has_value()) {
    for (const auto& topic : *value.transaction_partitions) {
      for (const int32_t partition : topic.partition_ids) {
        transaction.partitions.insert({topic.topic, partition});
      }
    }
  }
  return out;
}

}  // namespace quorate
