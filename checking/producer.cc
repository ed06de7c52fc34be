#include "checking/producer.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "checking/keyed_record.h"
#include "checking/sent_record.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/produce.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr size_t kMaxInFlight = 3;
constexpr Micros kRequestTimeout = std::chrono::seconds(4);
constexpr int32_t kAckTimeoutMs = 1500;
constexpr int16_t kSteadyProduceVersion = 11;  // Every cluster has it, or an earlier one like it.

// Errors that a cluster under faults may give; the batch is sent again.
bool MayHappen(KafkaError error) {
  switch (error) {
    case KafkaError::kNotLeaderOrFollower:
    case KafkaError::kUnknownTopicOrPartition:
    case KafkaError::kUnknownTopicId:
    case KafkaError::kLeaderNotAvailable:
    case KafkaError::kBrokerNotAvailable:
    case KafkaError::kRequestTimedOut:
    case KafkaError::kNotEnoughReplicas:
    case KafkaError::kNotEnoughReplicasAfterAppend:
    case KafkaError::kKafkaStorageError:
    case KafkaError::kFencedLeaderEpoch:
    case KafkaError::kNetworkException:
      return true;
    default:
      return false;
  }
}

}  // namespace

SimProducer::SimProducer(int32_t id, SimClient& client, std::vector<PartitionName> partitions,
                         const ProducerOptions& options, History& history)
    : id_(id),
      client_(client),
      options_(options),
      history_(history),
      version_(static_cast<int16_t>(client.Choose(9, 13, kSteadyProduceVersion))) {
  for (PartitionName& partition : partitions) {
    lanes_.emplace_back().partition = std::move(partition);
  }
}

void SimProducer::Start() {
  client_.OnMetadata([this] { PumpSoon(Micros(0)); });
  client_.RefreshMetadata();
  AskForId();
}

bool SimProducer::Idle() const {
  return std::all_of(lanes_.begin(), lanes_.end(),
                     [](const Lane& lane) { return lane.batches.empty(); });
}

std::string SimProducer::Describe() const {
  std::string text;
  for (const Lane& lane : lanes_) {
    if (lane.batches.empty()) continue;
    absl::StrAppendFormat(&text, " %s: %d batches, from sequence number %d on, last error %s;",
                          lane.partition.ToString(), lane.batches.size(),
                          lane.batches.front()->base_sequence,
                          kafka::Name(kafka::ErrorFromCode(lane.last_error)));
  }
  return text;
}

std::vector<PartitionName> SimProducer::Ended() const {
  std::vector<PartitionName> ended;
  for (const Lane& lane : lanes_) {
    if (lane.ended) ended.push_back(lane.partition);
  }
  return ended;
}

void SimProducer::AskForId() {
  if (!is_idempotent_) return;
  kafka::InitProducerIdRequest request;
  request.transactional_id.reset();
  request.transaction_timeout_ms = 60000;
  // A steady producer measures its partition's leader, and must wait for no other broker.
  const LeaderView* const leader =
      client_.is_steady() ? client_.LeaderOf(lanes_.front().partition) : nullptr;
  (leader != nullptr ? client_.PeerOf(leader->leader) : client_.AnyPeer())
      ->Call(4, request, kRequestTimeout,
             [this](absl::StatusOr<kafka::InitProducerIdResponse> response) {
               if (!response.ok() || response->error_code != 0) {
                 client_.OnOutcome(response.ok() ? ClientTrouble::OfError(
                                                       kafka::ErrorFromCode(response->error_code))
                                                 : ClientTrouble::OfFailure(response.status()));
                 if (response.ok() &&
                     response->error_code != kafka::Code(KafkaError::kCoordinatorLoadInProgress)) {
                   history_.OnOutrage(
                       "producer",
                       absl::StrFormat("no producer id: %s",
                                       kafka::Name(kafka::ErrorFromCode(response->error_code))),
                       {});
                 }
                 client_.loop().RunAfter(Millis(50), [this] { AskForId(); });
                 return;
               }
               history_.OnProducerId(response->producer_id);
               if (!client_.is_steady()) AskAgainLater();
               if (producer_id_ >= 0) return;
               producer_id_ = response->producer_id;
               producer_epoch_ = response->producer_epoch;
               if (!client_.is_steady()) MakeSome();
             });
}

// Further ids are not used: only to see that none is given out twice (invariant I29).
void SimProducer::AskAgainLater() {
  const Micros pause(client_.random().Between(0, 2 * options_.id_pause.count()));
  client_.loop().RunAfter(pause, [this] {
    if (!stopped_) AskForId();
  });
}

void SimProducer::MakeSome() {
  if (stopped_) return;
  Random& random = client_.random();
  client_.loop().RunAfter(
      Micros(random.Between(options_.pause_low.count(), options_.pause_high.count())),
      [this] { MakeSome(); });
  Lane& lane = lanes_[random.Below(lanes_.size())];
  for (int64_t i = random.Between(1, options_.max_burst); i > 0; --i) {
    if (!paused_ && !lane.ended && lane.batches.size() < options_.max_queued)
      MakeOne(lane, random.Between(1, static_cast<int64_t>(options_.max_records)));
  }
  PumpSoon(Micros(0));
}

bool SimProducer::Send(int32_t count) {
  QCHECK(client_.is_steady() && lanes_.size() == 1);
  if (!Idle() || (is_idempotent_ && producer_id_ < 0)) return false;
  MakeOne(lanes_.front(), count);
  PumpSoon(Micros(0));
  return true;
}

void SimProducer::MakeOne(Lane& lane, int64_t count) {
  Random& random = client_.random();
  BatchOptions batch_options;
  if (is_idempotent_) {
    batch_options.producer_id = ProducerId(producer_id_);
    batch_options.producer_epoch = ProducerEpoch(producer_epoch_);
    batch_options.base_sequence = lane.next_sequence;
  }
  RecordBatchBuilder builder(batch_options);
  auto batch = std::make_shared<Batch>();
  batch->first_number = lane.next_number;
  batch->base_sequence = lane.next_sequence;
  batch->count = static_cast<int32_t>(count);
  for (int32_t i = 0; i < batch->count; ++i) {
    const RecordName name{id_, lane.next_number++};
    const WallMillis now = client_.loop().clock().WallNow();
    if (options_.make_record) {
      options_.make_record(name.number, now, &builder);
    } else {
      // Now and then a large one, so that segments and pages fill.
      const size_t filler = random.Below(random.Chance(0.02) ? 9000 : options_.max_filler + 1);
      (options_.keyed ? AddKeyedRecord : AddRecord)(lane.partition, name, filler, now, &builder);
    }
    history_.OnSend(lane.partition, name);
  }
  lane.next_sequence = static_cast<int32_t>((lane.next_sequence + count) & INT32_MAX);
  batch->bytes = builder.Build();
  lane.batches.push_back(std::move(batch));
}

void SimProducer::PumpSoon(Micros delay) {
  if (delay == Micros(0)) {
    if (std::exchange(pump_posted_, true)) return;
    client_.loop().Post([this] {
      pump_posted_ = false;
      Pump();
    });
  } else {
    client_.loop().RunAfter(delay, [this] { Pump(); });
  }
}

size_t SimProducer::MostInFlight(const Lane& lane) const {
  const bool repeats = !lane.batches.empty() && lane.batches.front()->repeated;
  return options_.repeats_alone && repeats ? 1 : kMaxInFlight;
}

void SimProducer::Pump() {
  std::map<int32_t, std::vector<size_t>> ready;  // lanes by broker
  bool leader_missing = false;
  for (size_t i = 0; i < lanes_.size(); ++i) {
    Lane& lane = lanes_[i];
    if (lane.rewind && lane.outstanding == 0) {
      lane.rewind = false;
      lane.sent = 0;
      if (!lane.batches.empty()) lane.batches.front()->repeated = true;
    }
    if (lane.rewind || lane.sent >= lane.batches.size() || lane.outstanding >= MostInFlight(lane) ||
        client_.loop().Now() < lane.not_before) {
      continue;
    }
    const LeaderView* leader = client_.LeaderOf(lane.partition);
    if (leader == nullptr || client_.TopicId(lane.partition.topic) == nullptr) {
      leader_missing = true;
      client_.OnOutcome({"no leader"});
      continue;
    }
    if (lane.outstanding > 0 && lane.target != leader->leader) continue;
    ready[leader->leader].push_back(i);
  }
  if (leader_missing) client_.RefreshMetadata();
  for (const auto& [broker, lanes] : ready) SendTo(broker, lanes);
}

void SimProducer::SendTo(int32_t broker, const std::vector<size_t>& lanes) {
  KafkaPeer* peer = client_.PeerOf(broker);
  if (peer == nullptr) return client_.RefreshMetadata();
  kafka::ProduceRequest request;
  request.acks = options_.acks;
  request.timeout_ms = client_.Stretched(kAckTimeoutMs);
  std::vector<Sent> sent;
  std::map<Uuid, std::string> names;  // an id may be another topic's by the time of the answer
  for (size_t index : lanes) {
    Lane& lane = lanes_[index];
    while (lane.sent < lane.batches.size() && lane.batches[lane.sent]->acked) ++lane.sent;
    // A broker recognizes the retry of a batch only among the producer's last five.
    if (lane.sent >= lane.batches.size() || lane.sent >= kMaxInFlight) continue;
    const std::shared_ptr<Batch>& batch = lane.batches[lane.sent];
    auto& topic = request.topic_data.emplace_back();
    topic.name = lane.partition.topic;
    topic.topic_id = *client_.TopicId(lane.partition.topic);
    names[topic.topic_id] = lane.partition.topic;
    auto& data = topic.partition_data.emplace_back();
    data.index = lane.partition.index;
    data.records = kafka::Records(SharedBytes::Copy(batch->bytes));
    sent.push_back({index, batch, broker, history_.Leads(lane.partition, broker),
                    lane.outstanding == 0 && lane.sent == 0});
    ++lane.sent;
    ++lane.outstanding;
    lane.target = broker;
  }
  if (sent.empty()) return;
  peer->Call(
      version_, request, kRequestTimeout,
      [this, names = std::move(names),
       sent = std::move(sent)](absl::StatusOr<kafka::ProduceResponse> response) {
        std::map<std::pair<std::string, int32_t>, std::pair<int16_t, int64_t>> outcomes;
        if (response.ok()) {
          for (const auto& topic : response->responses) {
            const auto named = names.find(topic.topic_id);
            const std::string name = !topic.name.empty()    ? topic.name
                                     : named == names.end() ? ""
                                                            : named->second;
            for (const auto& partition : topic.partition_responses) {
              outcomes[{name, partition.index}] = {partition.error_code, partition.base_offset};
            }
          }
        }
        for (const Sent& one : sent) {
          const PartitionName& partition = lanes_[one.lane].partition;
          const auto it = outcomes.find({partition.topic, partition.index});
          if (response.ok() && it == outcomes.end()) {
            history_.OnOutrage("protocol", "a produce response leaves out " + partition.ToString(),
                               {partition});
          }
          auto [code, offset] =
              it == outcomes.end()
                  ? std::pair(kafka::Code(KafkaError::kNetworkException), int64_t{-1})
                  : it->second;
          // Clients take "it is there already, I have forgotten where" for a success.
          if (code == kafka::Code(KafkaError::kDuplicateSequenceNumber))
            std::tie(code, offset) = std::pair(0, -1);
          response.ok() ? client_.OnOutcome(ClientTrouble::OfError(kafka::ErrorFromCode(code)),
                                            response->throttle_time_ms)
                        : client_.OnOutcome(ClientTrouble::OfFailure(response.status()));
          OnAnswer(one, code, offset);
        }
        PumpSoon(Micros(0));
      });
  PumpSoon(Micros(0));  // More of the same lanes may follow at once.
}

void SimProducer::OnAnswer(const Sent& sent, int16_t code, int64_t base_offset) {
  Lane& lane = lanes_[sent.lane];
  --lane.outstanding;
  lane.last_error = code;
  const KafkaError error = kafka::ErrorFromCode(code);
  if (error == KafkaError::kNone) {
    lane.failures = 0;
    if (!sent.batch->acked) {
      sent.batch->acked = true;
      lane.acked_ahead |= lane.batches.empty() || sent.batch != lane.batches.front();
      for (int32_t i = 0; i < sent.batch->count; ++i) {
        history_.OnAck(lane.partition, {id_, sent.batch->first_number + i},
                       base_offset < 0 ? -1 : base_offset + i);
      }
      acked_ += static_cast<uint64_t>(sent.batch->count);
    }
    while (!lane.batches.empty() && lane.batches.front()->acked) {
      lane.batches.pop_front();
      if (lane.sent > 0) --lane.sent;
    }
    return;
  }
  // Ahead of a batch that failed, at a leader that has not seen that one.
  const bool sequence =
      error == KafkaError::kOutOfOrderSequenceNumber || error == KafkaError::kUnknownProducerId;
  if (sequence && sent.alone && options_.repeats_alone && lane.acked_ahead) {
    // The topic was made anew and lacks what the old one acknowledged out of turn: there Apache
    // Kafka ends a producer, too.
    lane.ended = true;
    lane.batches.clear();
    lane.sent = 0;
    return;
  }
  const bool damaged = error == KafkaError::kCorruptMessage && options_.corrupt_frames;
  // A leader that was replaced, and has not heard of it, lacks what its successor acknowledged.
  const bool by_leader = sent.led && history_.Leads(lane.partition, sent.broker);
  const bool expected = sequence && (!sent.alone || !by_leader);
  if (!MayHappen(error) && !damaged && !expected) {
    history_.OnOutrage(
        "producer",
        absl::StrFormat("%s, records %d..%d of producer %d: %s", lane.partition.ToString(),
                        sent.batch->first_number, sent.batch->first_number + sent.batch->count - 1,
                        id_, kafka::Name(error)),
        {lane.partition});
  }
  // After a loss, for example, the leader rejects this producer's sequence numbers.
  if (client_.is_steady() && (!is_idempotent_ || !kafka::IsRetriable(error))) Abandon(lane);
  Retry(lane);
}

void SimProducer::Abandon(Lane& lane) {
  history_.OnAbandoned(lane.batches.front()->first_number, lane.next_number);
  lane.batches.clear();
  lane.next_sequence = 0;
  producer_id_ = -1;
  AskForId();
}

void SimProducer::Retry(Lane& lane) {
  ++retries_;
  // Longer each time, as clients do it (KIP-580); what was under way together failed once.
  const int64_t doublings = std::min(lane.failures, 5);
  if (!std::exchange(lane.rewind, true)) ++lane.failures;
  const Micros pause(
      client_.Choose(5'000, 40'000 << doublings, /*steady=*/doublings < 5 ? 20'000 : 100'000));
  lane.not_before = client_.loop().Now() + pause;
  client_.RefreshMetadata();
  PumpSoon(pause);
}

}  // namespace quorate::sim
