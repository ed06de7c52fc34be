#include "cli/logs/record_words.h"

#include <variant>

#include "absl/strings/str_format.h"
#include "broker/group/group_records.h"
#include "broker/txn/transaction_record.h"
#include "cli/logs/consumer_record_words.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

std::string RecordInWords(const OffsetRecord& record) {
  const std::string where = absl::StrFormat("%s/%d", record.key.topic, record.key.partition);
  if (!record.value)
    return absl::StrFormat("group %s forgets its offset in %s", record.group_id, where);
  return absl::StrFormat("group %s commits offset %d in %s", record.group_id, record.value->offset,
                         where);
}

std::string RecordInWords(const GroupRecord& record) {
  if (!record.value) return absl::StrFormat("group %s is deleted", record.group_id);
  std::string members;
  for (const GroupSnapshot::Member& member : record.value->members) {
    absl::StrAppendFormat(&members, "%s%s at %s", members.empty() ? "" : ", ", member.client_id,
                          member.client_host);
  }
  return absl::StrFormat("group %s, generation %d: %s", record.group_id, record.value->generation,
                         members.empty() ? "no members" : members);
}

std::string RecordInWords(const TransactionRecord& record) {
  if (!record.value) return absl::StrFormat("transactional id %s is forgotten", record.id);
  std::string text = absl::StrFormat("transactional id %s, producer %d, epoch %d: %s", record.id,
                                     record.value->producer_id.value(), record.value->epoch.value(),
                                     std::string(ToString(record.value->state)));
  const char* separator = " in ";
  for (const TransactionPartition& partition : record.value->partitions) {
    absl::StrAppendFormat(&text, "%s%s/%d", separator, partition.topic, partition.partition);
    separator = ", ";
  }
  return text;
}

bool IsOf(std::string_view log, std::string_view topic) {
  return log.substr(0, log.rfind('-')) == topic;
}

}  // namespace

std::string MeaningOf(std::string_view log, const RecordBatchView& batch, const Record& record) {
  if (batch.is_control()) {
    const absl::StatusOr<ControlRecordType> type = ControlTypeOf(batch);
    if (!type.ok() || *type > ControlRecordType::kCommit) return {};
    return absl::StrFormat("the transaction of producer %d is %s", batch.producer_id().value(),
                           *type == ControlRecordType::kCommit ? "committed" : "aborted");
  }
  if (!IsOf(log, kOffsetsTopic) && !IsOf(log, kTransactionTopic) && !IsOf(log, kShareStateTopic))
    return {};
  LogRecord stored{std::string(record.key.value_or("")), std::nullopt};
  if (record.value) stored.value = std::string(*record.value);
  if (IsOf(log, kTransactionTopic)) {
    const absl::StatusOr<TransactionRecord> decoded = DecodeTransactionRecord(stored);
    return decoded.ok() ? RecordInWords(*decoded) : "";
  }
  if (IsOf(log, kShareStateTopic)) return ShareStateWords(stored);
  if (std::string words = ConsumerRecordWords(stored); !words.empty()) return words;
  const absl::StatusOr<CoordinatorRecord> decoded = DecodeRecord(stored);
  return decoded.ok() ? std::visit([](const auto& one) { return RecordInWords(one); }, *decoded)
                      : "";
}

}  // namespace quorate
