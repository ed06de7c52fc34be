#include "sim/clients/session_reader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr int16_t kFirstWithSessions = 7;
constexpr int16_t kFirstWithTopicIds = 13;
constexpr int32_t kSessionMaxWaitMs = 3000;
constexpr int64_t kSessionPauseHigh = 500'000;
// Without the topics that it may not read, a fetch can wait for records.
constexpr int64_t kLeavesOutHigh = 2'000'000;

// Such an answer does not say whether the user has the right.
bool SaysNothing(KafkaError error) {
  return error == KafkaError::kUnknownTopicId || error == KafkaError::kUnknownTopicOrPartition;
}

}  // namespace

SessionReader::SessionReader(SimClient& client, const UserPlan& user,
                             std::vector<std::string> topics, RightsHistory& history,
                             std::string rack)
    : client_(client),
      user_(user),
      topics_(std::move(topics)),
      history_(history),
      connections_(client, user, history),
      version_(static_cast<int16_t>(client.random().Between(kFirstWithSessions, 17))),
      rack_(std::move(rack)) {}

void SessionReader::Start() {
  client_.RefreshMetadata();
  for (const auto& [broker, at] : user_.brokers) FetchLater(broker, kSessionPauseHigh);
}

void SessionReader::FetchLater(int32_t broker, int64_t pause_high) {
  client_.loop().RunAfter(Micros(client_.random().Between(0, pause_high)), [this, broker] {
    if (!stopped_) Fetch(broker);
  });
}

void SessionReader::Fetch(int32_t broker) {
  std::set<std::string> wanted;
  for (const std::string& topic : topics_) {
    if (client_.loop().Now() < places_[topic].not_before) continue;
    const LeaderView* const leader = client_.LeaderOf({topic, 0});
    if (leader == nullptr || client_.TopicId(topic) == nullptr) continue;
    const int32_t preferred = places_[topic].preferred_replica;
    if ((preferred >= 0 ? preferred : leader->leader) == broker) wanted.insert(topic);
  }
  const bool sent =
      !wanted.empty() &&
      connections_.Call(
          broker, version_, Request(broker, wanted),
          [this, broker](const absl::StatusOr<kafka::FetchResponse>& response, int64_t since) {
            if (response.ok() && response->error_code == 0) {
              return OnFetched(broker, *response, since);
            }
            ReturnToLeaders(broker);
            sessions_[broker] = {};
            client_.RefreshMetadata();
            FetchLater(broker, kSessionPauseHigh);
          });
  if (!sent) return FetchLater(broker, kSessionPauseHigh);
  sessions_[broker].topics = std::move(wanted);
  for (const std::string& topic : sessions_[broker].topics) places_[topic].moved = false;
}

void SessionReader::ReturnToLeaders(int32_t from) {
  for (auto& [topic, place] : places_) {
    if (place.preferred_replica == from) place.preferred_replica = -1;
  }
}

kafka::FetchRequest SessionReader::Request(int32_t broker, const std::set<std::string>& wanted) {
  const Session& session = sessions_[broker];
  kafka::FetchRequest request;
  request.max_wait_ms = kSessionMaxWaitMs;
  request.min_bytes = 1;
  request.max_bytes = 1 << 20;
  request.rack_id = rack_;
  request.session_id = session.id;
  request.session_epoch = session.epoch;
  for (const std::string& name : wanted) {
    if (session.topics.contains(name) && !places_[name].moved) continue;
    auto& topic = request.topics.emplace_back();
    topic.topic = name;
    topic.topic_id = *client_.TopicId(name);
    auto& partition = topic.partitions.emplace_back();
    partition.fetch_offset = places_[name].offset;
    partition.partition_max_bytes = 64 << 10;
  }
  for (const std::string& name : session.topics) {
    if (wanted.contains(name)) continue;
    auto& topic = request.forgotten_topics_data.emplace_back();
    topic.topic = name;
    topic.topic_id = *client_.TopicId(name);
    topic.partitions = {0};
  }
  return request;
}

void SessionReader::OnFetched(int32_t broker, const kafka::FetchResponse& response, int64_t since) {
  Session& session = sessions_[broker];
  session.id = response.session_id;
  session.epoch = session.id == 0 ? 0 : session.epoch + 1;
  if (session.id == 0) session.topics.clear();
  bool failed = false;
  for (const auto& topic : response.responses) {
    const std::string name =
        version_ >= kFirstWithTopicIds ? client_.TopicName(topic.topic_id) : topic.topic;
    for (const auto& partition : topic.partitions) {
      const KafkaError error = kafka::ErrorFromCode(partition.error_code);
      failed |= error != KafkaError::kNone;
      if (error != KafkaError::kNone) {
        ReturnToLeaders(broker);
      } else if (partition.preferred_read_replica >= 0) {
        places_[name].preferred_replica = partition.preferred_read_replica;
      }
      if (SaysNothing(error)) continue;
      const bool passed = error != KafkaError::kTopicAuthorizationFailed;
      int64_t decided = since;
      if (!passed) {
        places_[name].not_before =
            client_.loop().Now() + Micros(client_.random().Between(0, kLeavesOutHigh));
      } else if (error == KafkaError::kNone) {
        decided = std::max(since, Read(broker, places_[name], partition.records.bytes().view()));
      }
      history_.OnDecision({broker, user_.principal(), client_.name(), AclOperation::kRead,
                           ResourceType::kTopic, name},
                          decided, passed);
    }
  }
  if (failed) client_.RefreshMetadata();
  FetchLater(broker, failed ? kSessionPauseHigh : 0);
}

int64_t SessionReader::Read(int32_t broker, Place& place, std::string_view records) {
  int64_t since = 0;
  while (!records.empty()) {
    const auto batch = RecordBatchView::Parse(records);
    if (!batch.ok() || !batch->VerifyCrc()) break;
    records.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    place.offset = batch->next_offset().value();
    place.moved = true;
    auto all = RecordIterator::Open(*batch);
    while (all.ok()) {
      const auto record = all->Next();
      if (!record.ok() || !record->has_value()) break;
      int64_t number = 0;
      if (!absl::SimpleAtoi(std::string((*record)->value.value_or("")), &number)) continue;
      since = std::max(since, history_.OnRecordRead(number, broker));
      ++records_read_;
    }
  }
  return since;
}

}  // namespace quorate::sim
