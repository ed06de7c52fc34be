#include "cli/logs/consumer_record_words.h"

#include <array>
#include <initializer_list>
#include <type_traits>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "proto/kafka/messages/consumer_assignment_record.h"
#include "proto/kafka/messages/consumer_group_record.h"
#include "proto/kafka/messages/consumer_member_record.h"
#include "proto/kafka/messages/consumer_regex_record.h"
#include "proto/kafka/messages/consumer_target_epoch_record.h"
#include "proto/kafka/messages/consumer_target_record.h"
#include "proto/kafka/messages/share_assignment_record.h"
#include "proto/kafka/messages/share_group_record.h"
#include "proto/kafka/messages/share_member_record.h"
#include "proto/kafka/messages/share_snapshot_record.h"
#include "proto/kafka/messages/share_target_epoch_record.h"
#include "proto/kafka/messages/share_target_record.h"
#include "proto/kafka/messages/share_topics_record.h"
#include "proto/kafka/messages/share_update_record.h"
#include "proto/kafka/messages/streams_assignment_record.h"
#include "proto/kafka/messages/streams_group_record.h"
#include "proto/kafka/messages/streams_member_record.h"
#include "proto/kafka/messages/streams_target_epoch_record.h"
#include "proto/kafka/messages/streams_target_record.h"
#include "proto/kafka/messages/streams_topology_record.h"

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

// "[0_1 0_2]", as Kafka Streams names tasks.
template <typename Tasks>
std::string TaskArrayWords(const std::vector<Tasks>& all) {
  std::vector<std::string> words;
  for (const Tasks& tasks : all) {
    for (const int32_t partition : tasks.partitions)
      words.push_back(absl::StrFormat("%s_%d", tasks.subtopology_id, partition));
  }
  return "[" + absl::StrJoin(words, " ") + "]";
}

// The partitions or the tasks of a target, or of an assignment.
template <typename Value>
std::string AssignedWords(const Value& value) {
  if constexpr (requires { value.active_tasks; }) {
    return TaskArrayWords(value.active_tasks) +
           (value.standby_tasks.empty() ? "" : ", standby " + TaskArrayWords(value.standby_tasks));
  } else if constexpr (requires { value.topic_partitions; }) {
    return TopicArrayWords(value.topic_partitions);
  } else {
    return TopicArrayWords(value.assigned_partitions);
  }
}

// Each kind of record below has `Words(key, value)`, where the value of a tombstone is null.
struct EpochWording {
  template <typename Key, typename Value>
  static std::string Words(const Key& /*key*/, const Value* value) {
    if (value != nullptr) return absl::StrFormat("epoch %d", value->epoch);
    return std::is_same_v<Key, kafka::ShareGroupMetadataKey>
               ? "deleted"
               : "deleted, or converted to a classic group";
  }
};

struct MemberWording {
  template <typename Key, typename Value>
  static std::string Words(const Key& key, const Value* value) {
    if (value == nullptr) return "member " + key.member_id + " is removed";
    std::string text = absl::StrFormat("member %s (%s at %s)", key.member_id, value->client_id,
                                       value->client_host);
    if constexpr (requires { value->process_id; }) {
      text += " runs in process " + value->process_id;
    } else {
      text += " subscribes to [" + absl::StrJoin(value->subscribed_topic_names, ", ") + "]";
    }
    if constexpr (requires { value->classic_member_metadata; }) {
      const std::string pattern = value->subscribed_topic_regex.value_or("");
      if (!pattern.empty()) text += " and the pattern " + pattern;
      if (value->classic_member_metadata) text.insert(0, "classic ");
    }
    return text;
  }
};

struct TargetEpochWording {
  template <typename Key, typename Value>
  static std::string Words(const Key& /*key*/, const Value* value) {
    if (value == nullptr) return "the target epoch is deleted";
    return absl::StrFormat("target epoch %d", value->assignment_epoch);
  }
};

struct TargetWording {
  template <typename Key, typename Value>
  static std::string Words(const Key& key, const Value* value) {
    return absl::StrFormat("the target of member %s is %s", key.member_id,
                           value == nullptr ? "deleted" : AssignedWords(*value));
  }
};

struct AssignmentWording {
  template <typename Key, typename Value>
  static std::string Words(const Key& key, const Value* value) {
    if (value == nullptr) return "the assignment of member " + key.member_id + " is deleted";
    std::string revoking = "[]";
    if constexpr (requires { value->partitions_pending_revocation; })
      revoking = TopicArrayWords(value->partitions_pending_revocation);
    if constexpr (requires { value->active_tasks_pending_revocation; })
      revoking = TaskArrayWords(value->active_tasks_pending_revocation);
    return absl::StrFormat("member %s at epoch %d owns %s%s", key.member_id, value->member_epoch,
                           AssignedWords(*value),
                           revoking.size() > 2 ? " and must revoke " + revoking : "");
  }
};

struct PatternWording {
  static std::string Words(const kafka::ConsumerGroupRegularExpressionKey& key,
                           const kafka::ConsumerGroupRegularExpressionValue* value) {
    if (value == nullptr) return "the pattern " + key.regular_expression + " is no longer used";
    return absl::StrFormat("the pattern %s matches [%s]", key.regular_expression,
                           absl::StrJoin(value->topics, ", "));
  }
};

struct TopologyWording {
  static std::string Words(const kafka::StreamsGroupTopologyKey& /*key*/,
                           const kafka::StreamsGroupTopologyValue* value) {
    if (value == nullptr) return "the topology is deleted";
    std::vector<std::string> sources;
    for (const auto& part : value->subtopologies)
      sources.insert(sources.end(), part.source_topics.begin(), part.source_topics.end());
    return absl::StrFormat("topology epoch %d reads [%s]", value->epoch,
                           absl::StrJoin(sources, ", "));
  }
};

struct SharedTopicsWording {
  static std::string Words(const kafka::ShareGroupStatePartitionMetadataKey& /*key*/,
                           const kafka::ShareGroupStatePartitionMetadataValue* value) {
    if (value == nullptr) return "the list of its topics is deleted";
    const auto names = [](const auto& topics) {
      return absl::StrJoin(topics, ", ",
                           [](std::string* out, const auto& one) { *out += one.topic_name; });
    };
    return absl::StrFormat("has state for [%s], initializes [%s] and deletes [%s]",
                           names(value->initialized_topics), names(value->initializing_topics),
                           names(value->deleting_topics));
  }
};

struct ShareStateWording {
  template <typename Key, typename Value>
  static std::string Words(const Key& key, const Value* value) {
    constexpr std::array kStates = {"available", "acquired", "acknowledged", "archiving",
                                    "archived"};
    std::string text = absl::StrFormat(
        "%s of %s/%d", std::is_same_v<Key, kafka::ShareUpdateKey> ? "update" : "snapshot",
        key.topic_id.ToString(), key.partition);
    if (value == nullptr) return text + " is deleted";
    text += value->start_offset < 0 ? ", no start offset"
                                    : absl::StrFormat(", start offset %d", value->start_offset);
    for (const auto& batch : value->state_batches) {
      const auto state = static_cast<uint8_t>(batch.delivery_state);
      absl::StrAppendFormat(
          &text, "; %d-%d %s, delivery count %d", batch.first_offset, batch.last_offset,
          state < kStates.size() ? kStates.at(state) : "unknown", batch.delivery_count);
    }
    return text;
  }
};

// Empty if the record is malformed, or its key is not a `Key`.
template <typename Key, typename Value, typename Wording>
std::string DecodedWords(const LogRecord& record) {
  if (record.key.size() < 2 || record.key[1] != Key::kRecordType) return "";
  const auto key = Key::FromBytes(SharedBytes::Copy(record.key));
  if (!key.ok()) return "";
  const std::string group = "group " + key->group_id + ": ";
  if (!record.value) return group + Wording::Words(*key, static_cast<const Value*>(nullptr));
  const auto value = Value::FromBytes(SharedBytes::Copy(*record.value));
  return value.ok() ? group + Wording::Words(*key, &*value) : "";
}

using RecordWording = std::string (*)(const LogRecord&);

std::string FirstWords(std::initializer_list<RecordWording> wordings, const LogRecord& record) {
  for (const RecordWording wording : wordings) {
    if (std::string words = wording(record); !words.empty()) return words;
  }
  return "";
}

}  // namespace

std::string ConsumerRecordWords(const LogRecord& record) {
  return FirstWords(
      {
          DecodedWords<kafka::ConsumerGroupMetadataKey, kafka::ConsumerGroupMetadataValue,
                       EpochWording>,
          DecodedWords<kafka::ConsumerGroupMemberMetadataKey,
                       kafka::ConsumerGroupMemberMetadataValue, MemberWording>,
          DecodedWords<kafka::ConsumerGroupTargetAssignmentMetadataKey,
                       kafka::ConsumerGroupTargetAssignmentMetadataValue, TargetEpochWording>,
          DecodedWords<kafka::ConsumerGroupTargetAssignmentMemberKey,
                       kafka::ConsumerGroupTargetAssignmentMemberValue, TargetWording>,
          DecodedWords<kafka::ConsumerGroupCurrentMemberAssignmentKey,
                       kafka::ConsumerGroupCurrentMemberAssignmentValue, AssignmentWording>,
          DecodedWords<kafka::ShareGroupMetadataKey, kafka::ShareGroupMetadataValue, EpochWording>,
          DecodedWords<kafka::ShareGroupMemberMetadataKey, kafka::ShareGroupMemberMetadataValue,
                       MemberWording>,
          DecodedWords<kafka::ShareGroupTargetAssignmentMetadataKey,
                       kafka::ShareGroupTargetAssignmentMetadataValue, TargetEpochWording>,
          DecodedWords<kafka::ShareGroupTargetAssignmentMemberKey,
                       kafka::ShareGroupTargetAssignmentMemberValue, TargetWording>,
          DecodedWords<kafka::ShareGroupCurrentMemberAssignmentKey,
                       kafka::ShareGroupCurrentMemberAssignmentValue, AssignmentWording>,
          DecodedWords<kafka::StreamsGroupMetadataKey, kafka::StreamsGroupMetadataValue,
                       EpochWording>,
          DecodedWords<kafka::StreamsGroupMemberMetadataKey, kafka::StreamsGroupMemberMetadataValue,
                       MemberWording>,
          DecodedWords<kafka::StreamsGroupTargetAssignmentMetadataKey,
                       kafka::StreamsGroupTargetAssignmentMetadataValue, TargetEpochWording>,
          DecodedWords<kafka::StreamsGroupTargetAssignmentMemberKey,
                       kafka::StreamsGroupTargetAssignmentMemberValue, TargetWording>,
          DecodedWords<kafka::StreamsGroupCurrentMemberAssignmentKey,
                       kafka::StreamsGroupCurrentMemberAssignmentValue, AssignmentWording>,
          DecodedWords<kafka::ConsumerGroupRegularExpressionKey,
                       kafka::ConsumerGroupRegularExpressionValue, PatternWording>,
          DecodedWords<kafka::ShareGroupStatePartitionMetadataKey,
                       kafka::ShareGroupStatePartitionMetadataValue, SharedTopicsWording>,
          DecodedWords<kafka::StreamsGroupTopologyKey, kafka::StreamsGroupTopologyValue,
                       TopologyWording>,
      },
      record);
}

std::string ShareStateWords(const LogRecord& record) {
  return FirstWords(
      {DecodedWords<kafka::ShareSnapshotKey, kafka::ShareSnapshotValue, ShareStateWording>,
       DecodedWords<kafka::ShareUpdateKey, kafka::ShareUpdateValue, ShareStateWording>},
      record);
}

}  // namespace quorate
