#include "cli/logs/consumer_record_words.h"

#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "proto/kafka/messages/consumer_assignment_record.h"
#include "proto/kafka/messages/consumer_group_record.h"
#include "proto/kafka/messages/consumer_member_record.h"
#include "proto/kafka/messages/consumer_regex_record.h"
#include "proto/kafka/messages/consumer_target_epoch_record.h"
#include "proto/kafka/messages/consumer_target_record.h"

namespace quorate {
namespace {

// The records name topics by their ids.
template <typename Topic>
std::string TopicArrayWords(const std::vector<Topic>& topics) {
  std::vector<std::string> words;
  for (const Topic& topic : topics)
    words.push_back(topic.topic_id.ToString() + "/" + absl::StrJoin(topic.partitions, ","));
  return "[" + absl::StrJoin(words, " ") + "]";
}

std::string StoredWords(const kafka::ConsumerGroupMetadataKey& /*key*/,
                        const kafka::ConsumerGroupMetadataValue* value) {
  if (value == nullptr) return "deleted, or converted to a classic group";
  return absl::StrFormat("epoch %d", value->epoch);
}

std::string StoredWords(const kafka::ConsumerGroupMemberMetadataKey& key,
                        const kafka::ConsumerGroupMemberMetadataValue* value) {
  if (value == nullptr) return "member " + key.member_id + " is removed";
  const std::string pattern = value->subscribed_topic_regex.value_or("");
  return absl::StrFormat("%smember %s (%s at %s) subscribes to [%s]%s",
                         value->classic_member_metadata ? "classic " : "", key.member_id,
                         value->client_id, value->client_host,
                         absl::StrJoin(value->subscribed_topic_names, ", "),
                         pattern.empty() ? "" : " and the pattern " + pattern);
}

std::string StoredWords(const kafka::ConsumerGroupTargetAssignmentMetadataKey& /*key*/,
                        const kafka::ConsumerGroupTargetAssignmentMetadataValue* value) {
  if (value == nullptr) return "the target epoch is deleted";
  return absl::StrFormat("target epoch %d", value->assignment_epoch);
}

std::string StoredWords(const kafka::ConsumerGroupTargetAssignmentMemberKey& key,
                        const kafka::ConsumerGroupTargetAssignmentMemberValue* value) {
  if (value == nullptr) return "the target of member " + key.member_id + " is deleted";
  return absl::StrFormat("the target of member %s is %s", key.member_id,
                         TopicArrayWords(value->topic_partitions));
}

std::string StoredWords(const kafka::ConsumerGroupCurrentMemberAssignmentKey& key,
                        const kafka::ConsumerGroupCurrentMemberAssignmentValue* value) {
  if (value == nullptr) return "the assignment of member " + key.member_id + " is deleted";
  const auto& revoking = value->partitions_pending_revocation;
  return absl::StrFormat("member %s at epoch %d owns %s%s", key.member_id, value->member_epoch,
                         TopicArrayWords(value->assigned_partitions),
                         revoking.empty() ? "" : " and must revoke " + TopicArrayWords(revoking));
}

std::string StoredWords(const kafka::ConsumerGroupRegularExpressionKey& key,
                        const kafka::ConsumerGroupRegularExpressionValue* value) {
  if (value == nullptr) return "the pattern " + key.regular_expression + " is no longer used";
  return absl::StrFormat("the pattern %s matches [%s]", key.regular_expression,
                         absl::StrJoin(value->topics, ", "));
}

template <typename Key, typename Value>
std::string DecodedWords(const LogRecord& record) {
  const auto key = Key::FromBytes(SharedBytes::Copy(record.key));
  if (!key.ok()) return "";
  const std::string group = "group " + key->group_id + ": ";
  if (!record.value) return group + StoredWords(*key, nullptr);
  const auto value = Value::FromBytes(SharedBytes::Copy(*record.value));
  return value.ok() ? group + StoredWords(*key, &*value) : "";
}

}  // namespace

std::string ConsumerRecordWords(const LogRecord& record) {
  switch (record.key[1]) {
    case kafka::ConsumerGroupMetadataKey::kRecordType:
      return DecodedWords<kafka::ConsumerGroupMetadataKey, kafka::ConsumerGroupMetadataValue>(
          record);
    case kafka::ConsumerGroupMemberMetadataKey::kRecordType:
      return DecodedWords<kafka::ConsumerGroupMemberMetadataKey,
                          kafka::ConsumerGroupMemberMetadataValue>(record);
    case kafka::ConsumerGroupTargetAssignmentMetadataKey::kRecordType:
      return DecodedWords<kafka::ConsumerGroupTargetAssignmentMetadataKey,
                          kafka::ConsumerGroupTargetAssignmentMetadataValue>(record);
    case kafka::ConsumerGroupTargetAssignmentMemberKey::kRecordType:
      return DecodedWords<kafka::ConsumerGroupTargetAssignmentMemberKey,
                          kafka::ConsumerGroupTargetAssignmentMemberValue>(record);
    case kafka::ConsumerGroupCurrentMemberAssignmentKey::kRecordType:
      return DecodedWords<kafka::ConsumerGroupCurrentMemberAssignmentKey,
                          kafka::ConsumerGroupCurrentMemberAssignmentValue>(record);
    case kafka::ConsumerGroupRegularExpressionKey::kRecordType:
      return DecodedWords<kafka::ConsumerGroupRegularExpressionKey,
                          kafka::ConsumerGroupRegularExpressionValue>(record);
    default:
      return "";
  }
}

}  // namespace quorate
