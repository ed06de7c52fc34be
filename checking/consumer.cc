#include "checking/consumer.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "checking/sent_record.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/fetch.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr Micros kConsumerRequestTimeout = std::chrono::seconds(4);
constexpr int32_t kMaxWaitMs = 500;
constexpr int32_t kSteadyMaxWaitMs = 50;     // so that no wait looks like a gap
constexpr int16_t kSteadyFetchVersion = 12;  // the last one that names topics
constexpr int64_t kTimestampOfEnd = -1;
constexpr int64_t kTimestampOfStart = -2;
constexpr int16_t kListOffsetsVersion = 7;
constexpr double kAskForLatest = 0.02;  // with a fetch

bool ConsumerMayGet(KafkaError error) {
  switch (error) {
    case KafkaError::kNotLeaderOrFollower:
    case KafkaError::kUnknownTopicOrPartition:
    case KafkaError::kUnknownTopicId:
    case KafkaError::kLeaderNotAvailable:
    case KafkaError::kFencedLeaderEpoch:
    case KafkaError::kUnknownLeaderEpoch:
    case KafkaError::kKafkaStorageError:
    case KafkaError::kOffsetNotAvailable:
      return true;
    default:
      return false;
  }
}

}  // namespace

AbortedProducers::AbortedProducers(const std::optional<std::vector<Aborted>>& aborted)
    : aborted_(aborted.value_or(std::vector<Aborted>())) {
  std::sort(aborted_.begin(), aborted_.end(),
            [](const Aborted& a, const Aborted& b) { return a.first_offset > b.first_offset; });
}

bool AbortedProducers::Counts(const RecordBatchView& batch) {
  const int64_t producer = batch.producer_id().value();
  while (!aborted_.empty() && aborted_.back().first_offset <= batch.last_offset().value()) {
    producers_.insert(aborted_.back().producer_id);
    aborted_.pop_back();
  }
  if (batch.is_control()) {
    const auto type = ControlTypeOf(batch);
    if (type.ok() && *type == ControlRecordType::kAbort) producers_.erase(producer);
    return false;
  }
  return !batch.is_transactional() || !producers_.contains(producer);
}

SimConsumer::SimConsumer(SimClient& client, std::vector<PartitionName> partitions,
                         const ConsumerOptions& options, History& history)
    : client_(client),
      options_(options),
      history_(history),
      version_(static_cast<int16_t>(
          client.Choose(options.rack.empty() ? 9 : 11, 17, kSteadyFetchVersion))),
      sends_epoch_(!client.is_steady() && client.random().Chance(0.7)),
      rack_(options.rack) {
  for (PartitionName& partition : partitions)
    lanes_[std::move(partition)].position = options.on_log_start ? -1 : 0;
}

void SimConsumer::Start() {
  client_.OnMetadata([this] { PumpSoon(Micros(0)); });
  client_.RefreshMetadata();
}

void SimConsumer::Rewind(int64_t offset) {
  for (auto& [name, lane] : lanes_) {
    lane.position = offset;
    ++lane.rewinds;
  }
}

bool SimConsumer::IsAtEnd() const {
  return std::ranges::all_of(lanes_, [this](const auto& lane) { return IsAtEnd(lane.first); });
}

void SimConsumer::PumpSoon(Micros delay) {
  if (delay == Micros(0)) {
    if (std::exchange(pump_posted_, true)) return;
    client_.loop().Post([this] {
      pump_posted_ = false;
      Pump();
    });
  } else if (!std::exchange(pausing_, true)) {
    client_.loop().RunAfter(delay, [this] {
      pausing_ = false;
      PumpSoon(Micros(0));
    });
  }
}

void SimConsumer::Pump() {
  if (stopped_) return;
  std::map<int32_t, std::vector<PartitionName>> wanted;
  bool leader_missing = false;
  for (auto& [name, lane] : lanes_) {
    const LeaderView* leader = client_.LeaderOf(name);
    if (leader == nullptr || client_.TopicId(name.topic) == nullptr) {
      leader_missing = true;
      client_.OnOutcome({"no leader"});
      continue;
    }
    if (lane.preferred_replica >= 0 && client_.PeerOf(lane.preferred_replica) == nullptr)
      lane.preferred_replica = -1;
    const int32_t broker = lane.preferred_replica >= 0 ? lane.preferred_replica : leader->leader;
    if (busy_.contains(broker)) continue;
    lane.position < 0 ? AskForStart(broker, name) : wanted[broker].push_back(name);
  }
  if (leader_missing) client_.RefreshMetadata();
  for (const auto& [broker, partitions] : wanted) {
    FetchFrom(broker, partitions);
    if (!client_.is_steady() && client_.random().Chance(kAskForLatest))
      AskForLatest(broker, partitions);
  }
}

kafka::ListOffsetsRequest SimConsumer::OffsetsRequest(const std::vector<PartitionName>& partitions,
                                                      int64_t timestamp) const {
  kafka::ListOffsetsRequest request;
  request.replica_id = -1;  // no replica
  for (const PartitionName& name : partitions) {
    auto& topic = request.topics.emplace_back();
    topic.name = name.topic;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = name.index;
    partition.current_leader_epoch = client_.LeaderOf(name)->epoch;
    partition.timestamp = timestamp;
  }
  return request;
}

void SimConsumer::AskForStart(int32_t broker, const PartitionName& name) {
  KafkaPeer* peer = client_.PeerOf(broker);
  if (peer == nullptr) return client_.RefreshMetadata();
  busy_.insert(broker);
  const auto done = [this, broker, name](const absl::StatusOr<kafka::ListOffsetsResponse>& found) {
    busy_.erase(broker);
    int64_t& position = lanes_.at(name).position;
    if (!found.ok()) {
      client_.OnOutcome(ClientTrouble::OfFailure(found.status()));
    } else if (position < 0 && found->topics.size() == 1 &&
               found->topics[0].partitions.size() == 1) {
      const auto& start = found->topics[0].partitions[0];
      client_.OnOutcome(ClientTrouble::OfError(kafka::ErrorFromCode(start.error_code)));
      if (start.error_code == 0 && start.offset >= 0)
        options_.on_log_start(position = start.offset);
    }
    PumpSoon(Millis(position < 0 ? 50 : 0));
  };
  peer->Call(kListOffsetsVersion, OffsetsRequest({name}, kTimestampOfStart),
             kConsumerRequestTimeout, done);
}

void SimConsumer::AskForLatest(int32_t broker, const std::vector<PartitionName>& partitions) {
  KafkaPeer* peer = client_.PeerOf(broker);
  if (peer == nullptr) return;
  const kafka::ListOffsetsRequest request = OffsetsRequest(partitions, kTimestampOfEnd);
  std::map<PartitionName, Asked> asked;
  for (const PartitionName& name : partitions) {
    const int32_t epoch = client_.LeaderOf(name)->epoch;
    asked[name] = {0, epoch, 0, history_.LatestFloor(name, epoch)};
  }
  peer->Call(kListOffsetsVersion, request, kConsumerRequestTimeout,
             [this, asked = std::move(asked)](absl::StatusOr<kafka::ListOffsetsResponse> response) {
               if (response.ok()) OnLatest(*response, asked);
             });
}

void SimConsumer::OnLatest(const kafka::ListOffsetsResponse& response,
                           const std::map<PartitionName, Asked>& asked) {
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionName name{topic.name, partition.partition_index};
      const auto it = asked.find(name);
      const KafkaError error = kafka::ErrorFromCode(partition.error_code);
      if (it != asked.end() && error == KafkaError::kNone) {
        history_.OnLatest(name, it->second.epoch, it->second.floor, partition.offset);
      } else if (it == asked.end() || !ConsumerMayGet(error)) {
        history_.OnOutrage("consumer",
                           absl::StrFormat("%s asks for the latest offset of %s: %s",
                                           client_.name(), name.ToString(), kafka::Name(error)),
                           {name});
      }
    }
  }
}

void SimConsumer::FetchFrom(int32_t broker, const std::vector<PartitionName>& partitions) {
  KafkaPeer* peer = client_.PeerOf(broker);
  if (peer == nullptr) return client_.RefreshMetadata();
  kafka::FetchRequest request;
  request.max_wait_ms = client_.is_steady() ? kSteadyMaxWaitMs : kMaxWaitMs;
  request.min_bytes = 1;
  request.max_bytes = 1 << 20;
  request.rack_id = rack_;
  request.isolation_level = options_.on_committed && !options_.reads_uncommitted ? 1 : 0;
  std::map<PartitionName, Asked> asked;
  for (const PartitionName& name : partitions) {
    const Lane& lane = lanes_.at(name);
    auto& topic = request.topics.emplace_back();
    topic.topic = name.topic;
    topic.topic_id = *client_.TopicId(name.topic);
    auto& partition = topic.partitions.emplace_back();
    partition.partition = name.index;
    partition.fetch_offset = lane.position;
    partition.partition_max_bytes = client_.is_steady() ? request.max_bytes : 64 << 10;
    asked[name] = {lane.rewinds, client_.LeaderOf(name)->epoch, lane.position, -1};
    if (sends_epoch_) partition.current_leader_epoch = asked[name].epoch;
  }
  busy_.insert(broker);
  peer->Call(version_, request, kConsumerRequestTimeout,
             [this, broker,
              asked = std::move(asked)](const absl::StatusOr<kafka::FetchResponse>& response) {
               busy_.erase(broker);
               if (!response.ok() || response->error_code != 0) {
                 client_.OnOutcome(response.ok() ? ClientTrouble::OfError(
                                                       kafka::ErrorFromCode(response->error_code))
                                                 : ClientTrouble::OfFailure(response.status()));
                 ReturnToLeaders(asked);
                 client_.RefreshMetadata();
                 return PumpSoon(Millis(50));
               }
               OnFetched(broker, *response, asked);
             });
}

void SimConsumer::ReturnToLeaders(const std::map<PartitionName, Asked>& asked) {
  for (const auto& [name, unused] : asked) lanes_.at(name).preferred_replica = -1;
}

void SimConsumer::OnFetched(int32_t broker, const kafka::FetchResponse& response,
                            const std::map<PartitionName, Asked>& asked) {
  bool failed = false;
  // A broker that throttles a consumer sends an empty response.
  KafkaError outcome =
      response.responses.empty() ? KafkaError::kThrottlingQuotaExceeded : KafkaError::kNone;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      const PartitionName name{
          topic.topic.empty() ? client_.TopicName(topic.topic_id) : topic.topic,
          partition.partition_index};
      const auto it = asked.find(name);
      if (it == asked.end()) {
        history_.OnOutrage("protocol",
                           "a fetch response has " + name.ToString() + ", which was not asked for",
                           {name});
        continue;
      }
      Lane& lane = lanes_.at(name);
      lane.last_error = partition.error_code;
      if (const KafkaError error = kafka::ErrorFromCode(partition.error_code);
          error != KafkaError::kNone) {
        failed = true;
        outcome = error;
        if (error == KafkaError::kKafkaStorageError) lane.storage_error_at = it->second.position;
        lane.preferred_replica = -1;
        JudgeRefusal(broker, name, it->second, error);
        if (error == KafkaError::kOffsetOutOfRange && options_.on_log_start) lane.position = -1;
        continue;
      }
      if (partition.preferred_read_replica >= 0) {
        lane.preferred_replica = partition.preferred_read_replica;
        continue;
      }
      lane.high_watermark = partition.high_watermark;
      lane.last_stable_offset = partition.last_stable_offset;
      if (sends_epoch_) {
        history_.OnCommittedUpTo(name, it->second.epoch, partition.high_watermark);
      }
      if (it->second.rewinds != lane.rewinds || partition.records.empty()) continue;
      if (!OnRecords(name, lane, it->second.position, partition.records.bytes().view(),
                     AbortedProducers(partition.aborted_transactions))) {
        outcome = KafkaError::kCorruptMessage;
      }
    }
  }
  client_.OnOutcome(ClientTrouble::OfError(outcome), response.throttle_time_ms);
  if (failed) client_.RefreshMetadata();
  PumpSoon(failed ? Millis(30) : options_.pause);
}

void SimConsumer::JudgeRefusal(int32_t broker, const PartitionName& name, const Asked& asked,
                               KafkaError error) {
  const Lane& lane = lanes_.at(name);
  // News that are older than what was read lead to a leader that is none any more. Who names no
  // epoch may have read from the next leader by those same news.
  const bool deposed = error == KafkaError::kOffsetOutOfRange &&
                       (asked.epoch < lane.newest_epoch || !history_.Leads(name, broker));
  if (ConsumerMayGet(error) || deposed) return;
  history_.OnOutrage(error == KafkaError::kOffsetOutOfRange ? "consistent-read" : "consumer",
                     absl::StrFormat("%s reads %s at offset %d from node %d: %s", client_.name(),
                                     name.ToString(), lane.position, broker, kafka::Name(error)),
                     {name, lane.position});
}

bool SimConsumer::OnRecords(const PartitionName& name, Lane& lane, int64_t asked,
                            std::string_view bytes, AbortedProducers aborted) {
  while (!bytes.empty()) {
    const auto batch = RecordBatchView::Parse(bytes);
    if (!batch.ok()) {
      // The last one may be cut short.
      if (bytes.size() < kBatchHeaderBytes || RecordBatchView::ParseHeader(bytes).ok()) return true;
      history_.OnOutrage("integrity",
                         absl::StrFormat("%s: the batch at offset %d has a corrupt header",
                                         name.ToString(), asked),
                         {name, asked});
      return false;
    }
    if (!(options_.skips_crc && options_.skips_crc(name)) && !batch->VerifyCrc()) {
      history_.OnOutrage("integrity",
                         absl::StrFormat("%s: a batch at offset %d has a bad CRC", name.ToString(),
                                         batch->base_offset().value()),
                         {name, batch->base_offset().value()});
      return false;
    }
    bytes.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    if (batch->last_offset().value() < asked) {
      history_.OnOutrage(
          "nonmonotonic-poll",
          absl::StrFormat("%s asks for %s from offset %d on and gets the batch that ends at %d",
                          client_.name(), name.ToString(), asked, batch->last_offset().value()),
          {name, asked});
    }
    asked = batch->next_offset().value();
    lane.newest_epoch = std::max(lane.newest_epoch, batch->leader_epoch().value());
    const bool counts = aborted.Counts(*batch);
    auto records = RecordIterator::Open(*batch);
    if (!records.ok()) return false;
    while (true) {
      const auto record = records->Next();
      if (!record.ok()) return false;
      if (!record->has_value()) break;
      const int64_t offset = (*record)->offset.value();
      if (offset < lane.position) continue;
      if (offset > lane.position && !options_.compacted) {
        history_.OnOutrage("poll-skip",
                           absl::StrFormat("%s: offsets %d..%d of %s are not there", client_.name(),
                                           lane.position, offset - 1, name.ToString()),
                           {name, lane.position});
      }
      if (offset >= lane.high_watermark ||
          (options_.on_committed && offset >= lane.last_stable_offset)) {
        history_.OnOutrage(
            "high-watermark",
            absl::StrFormat("%s got offset %d of %s, high watermark %d, last stable offset %d",
                            client_.name(), offset, name.ToString(), lane.high_watermark,
                            lane.last_stable_offset),
            {name, offset});
      }
      const auto record_name = ParseRecord(name, **record);
      if (options_.on_committed) {
        if (counts) options_.on_committed(name, **record);
      } else if (name.topic == options_.unnamed_topic) {
        // Nothing to compare it with.
      } else if (!record_name) {
        history_.OnOutrage(
            "integrity",
            absl::StrFormat("%s: what is at offset %d was never sent", name.ToString(), offset),
            {name, offset});
      } else {
        history_.OnRead(client_.name(), options_.last, name, offset, *record_name);
      }
      lane.position = offset + 1;
      ++records_read_;
    }
    if (options_.compacted) lane.position = std::max(lane.position, asked);
  }
  return true;
}

}  // namespace quorate::sim
