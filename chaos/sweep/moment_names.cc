#include "chaos/sweep/moment_names.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "chaos/message_reading.h"
#include "chaos/record_hash.h"
#include "proto/kafka/group_apis.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/txn_offset_commit.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;

// "end-txn" of EndTxn, as rules have it.
std::string ApiWord(ApiKey api) {
  std::string word;
  for (const char c : kafka::ApiFor(api).name) {
    if (absl::ascii_isupper(c) && !word.empty()) word += '-';
    word += absl::ascii_tolower(c);
  }
  return word;
}

bool IsRoutine(ApiKey api) {
  return api == ApiKey::kApiVersions || api == ApiKey::kMetadata || api == ApiKey::kHeartbeat;
}

bool OnlyLooks(ApiKey api) {
  const std::string_view name = kafka::ApiFor(api).name;
  return name.starts_with("Describe") || name.starts_with("List") ||
         api == ApiKey::kFindCoordinator || api == ApiKey::kOffsetFetch ||
         api == ApiKey::kOffsetForLeaderEpoch || name.ends_with("GroupDescribe");
}

uint64_t HashOfKeyAndValue(std::string_view key, std::string_view value) {
  return HashOfName(key) * 31 + HashOfName(value);
}

// 0: the key is no number.
int64_t NumberInKey(const Record& record) {
  const std::string key(record.key.value_or("").substr(0, 20));
  int64_t number = 0;
  return absl::SimpleAtoi(key, &number) && number > 0 && std::to_string(number) == key ? number : 0;
}

// From where a fetch asks for each partition.
std::map<PartitionKey, int64_t> OffsetsIn(const Director::Asked& fetch, const TopicNames& topics) {
  std::map<PartitionKey, int64_t> offsets;
  const auto request = ReadBody<kafka::FetchRequest>(fetch.body, fetch.header.api_version);
  if (!request) return offsets;
  for (const auto& topic : request->topics) {
    for (const auto& partition : topic.partitions) {
      offsets[{NameOfTopic(topics, topic.topic, topic.topic_id), partition.partition}] =
          partition.fetch_offset;
    }
  }
  return offsets;
}

}  // namespace

MomentNames::MomentNames(std::string input, const InputSet* inputs)
    : input_(std::move(input)), inputs_(inputs) {
  if (inputs_ == nullptr || !inputs_->has_own_keys()) return;
  for (int64_t number = std::min<int64_t>(inputs_->size(), kMost); number > 0; --number) {
    const InputRecord record = inputs_->At(number);
    unread_[HashOfKeyAndValue(record.key.value_or(""), record.value.value_or(""))].push_back(
        number);
  }
}

int64_t MomentNames::InputIn(const std::string& topic, const Record& record) {
  if (inputs_ == nullptr) return input_.empty() ? 0 : NumberInKey(record);
  const std::string_view key = record.key.value_or("");
  if (topic == input_ && !inputs_->has_own_keys()) return NumberInKey(record);
  const auto same = topic == input_
                        ? unread_.find(HashOfKeyAndValue(key, record.value.value_or("")))
                        : unread_.end();
  if (same != unread_.end() && !same->second.empty()) {
    const int64_t number = same->second.back();
    same->second.pop_back();
    return number;
  }
  const int64_t number = inputs_->has_own_ids() ? inputs_->NumberOf(key) : 0;
  return number > 0 || inputs_->has_own_keys() ? number : NumberInKey(record);
}

void MomentNames::Add(const std::string& name, Names* names) {
  if (is_full()) return;
  ++named_;
  const int64_t times = ++times_[name];
  names->push_back(times == 1 ? name : absl::StrFormat("%s (%d)", name, times));
}

std::string MomentNames::RecordName(const std::string& verb, const std::string& topic,
                                    int64_t input) {
  if (input > 0) return absl::StrFormat("%s:%d", topic, input);
  return absl::StrFormat("%s#%d", topic, ++records_[verb + " " + topic]);
}

MomentNames::Names MomentNames::OfProduce(const Director::Asked& asked, const TopicNames& topics) {
  Names names;
  const auto request = ReadBody<kafka::ProduceRequest>(asked.body, asked.header.api_version);
  if (!request) return names;
  for (const auto& topic : request->topic_data) {
    const std::string name = NameOfTopic(topics, topic.name, topic.topic_id);
    const auto take = [&](const RecordBatchView&, const Record& record) {
      Add("write " + RecordName("write", name, InputIn(name, record)), &names);
    };
    for (const auto& partition : topic.partition_data) {
      IgnoreError(ForEachRecord(partition.records.bytes().view(), take), "the broker rejects it");
    }
  }
  return names;
}

template <typename Request>
MomentNames::Names MomentNames::OfCommit(const std::string& verb, const Director::Asked& asked,
                                         const TopicNames& topics) {
  Names names;
  const auto request = ReadBody<Request>(asked.body, asked.header.api_version);
  if (!request) return names;
  for (const auto& topic : request->topics) {
    std::string name = topic.name;
    if constexpr (requires { topic.topic_id; }) name = NameOfTopic(topics, name, topic.topic_id);
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{name, partition.partition_index};
      const int64_t next = partition.committed_offset;
      int64_t& before = committed_[{request->group_id, key}];
      if (next <= before) continue;
      const std::map<int64_t, std::string>& read = read_[key];
      const auto first = read.lower_bound(std::exchange(before, next));
      auto passed = read.lower_bound(next);
      if (passed == first)
        Add(absl::StrFormat("%s %s/%d@%d", verb, name, key.second, next), &names);
      while (passed != first) Add(verb + " " + (--passed)->second, &names);  // the last one first
    }
  }
  return names;
}

MomentNames::Names MomentNames::OfHeartbeat(const GroupHeartbeat& heartbeat) {
  Names names;
  if (heartbeat.epoch <= 0) {
    owned_.erase(heartbeat.member);
    Add(heartbeat.epoch == 0 ? "join-group" : "leave-group", &names);
  } else if (heartbeat.owned &&
             std::exchange(owned_[heartbeat.member], *heartbeat.owned) != *heartbeat.owned) {
    Add("acknowledge-assignment", &names);
  }
  return names;
}

MomentNames::Names MomentNames::OfAcknowledgements(const ShareTraffic& traffic) {
  Names names;
  for (const auto& [partition, ranges] : traffic.finished) {
    input_is_awaited_ = input_is_awaited_ || partition.first == input_;
    const std::map<int64_t, std::string>& read = read_[partition];
    for (const auto& [first, last] : ranges) {
      for (auto it = read.lower_bound(first); it != read.end() && it->first <= last; ++it)
        Add("commit " + it->second, &names);
    }
  }
  return names;
}

MomentNames::Names MomentNames::OfRequest(const Director::Asked& asked, const TopicNames& topics) {
  const ApiKey api = asked.header.key();
  Names names;
  if (is_full() || IsRoutine(api)) return names;
  if (IsGroupHeartbeat(api)) {
    const auto heartbeat = GroupHeartbeatIn(asked.header, asked.body);
    return heartbeat ? OfHeartbeat(*heartbeat) : names;
  }
  switch (api) {
    case ApiKey::kFetch:
      for (const auto& [partition, offset] : OffsetsIn(asked, topics)) {
        input_is_awaited_ = input_is_awaited_ || partition.first == input_;
      }
      return names;
    case ApiKey::kShareFetch:
    case ApiKey::kShareAcknowledge:
      return OfAcknowledgements(
          ShareTrafficIn(asked.header, asked.body, topics).value_or(ShareTraffic()));
    case ApiKey::kProduce:
      return OfProduce(asked, topics);
    case ApiKey::kOffsetCommit:
      return OfCommit<kafka::OffsetCommitRequest>("commit", asked, topics);
    case ApiKey::kTxnOffsetCommit:
      return OfCommit<kafka::TxnOffsetCommitRequest>("txn-commit", asked, topics);
    default:
      break;
  }
  std::string name = ApiWord(api);
  if (OnlyLooks(api)) {
    if (times_.contains(name)) return names;
  } else if (highest_input_ > 0 && name.ends_with("-txn")) {  // others race with the first read
    absl::StrAppendFormat(&name, " after %s:%d", highest_topic_, highest_input_);
  }
  Add(name, &names);
  return names;
}

void MomentNames::AddRead(const PartitionKey& partition, const Record& record, Names* names) {
  if (is_full()) return;
  const std::string& topic = partition.first;
  std::string& known = read_[partition][record.offset.value()];
  if (known.empty()) {
    const int64_t input = InputIn(topic, record);
    known = RecordName("read", topic, input);
    // A later stage of a pipeline never reads the inputs themselves.
    if (input > 0 && (topic == input_ || highest_topic_.empty())) highest_topic_ = topic;
    if (topic == highest_topic_) highest_input_ = std::max(highest_input_, input);
  }
  Add("read " + known, names);
}

MomentNames::Names MomentNames::OfFetch(const Director::Asked& fetch, const SharedBytes& frame,
                                        const TopicNames& topics) {
  Names names;
  if (fetch.header.key() == ApiKey::kShareFetch) {
    ForEachAcquired(frame, fetch.header.api_version, topics,
                    [&](const auto& key, const Record& record) { AddRead(key, record, &names); });
    return names;
  }
  const auto answer = ReadAnswer<kafka::FetchResponse>(frame, fetch.header.api_version);
  if (!answer) return names;
  std::map<PartitionKey, int64_t> from = OffsetsIn(fetch, topics);
  for (const auto& topic : answer->responses) {
    const std::string name = NameOfTopic(topics, topic.topic, topic.topic_id);
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{name, partition.partition_index};
      const auto take = [&](const RecordBatchView&, const Record& record) {
        // A batch may begin before what was asked for.
        if (record.offset.value() >= from[key]) AddRead(key, record, &names);
      };
      IgnoreError(ForEachRecord(partition.records.bytes().view(), take), "the client says so");
    }
  }
  return names;
}

}  // namespace quorate::chaos
