#include "chaos/verify/partition_reader.h"

#include <utility>
#include <vector>

#include "checking/consumer.h"
#include "proto/kafka/messages/list_offsets.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate::verify {
namespace {

constexpr int16_t kProbeFetchVersion = 12;  // the last one that names topics
constexpr int32_t kProbeFetchBytes = 1 << 20;
constexpr int64_t kEarliestTimestamp = -2;
constexpr Micros kReaderTick = Millis(20);
constexpr Micros kIdlePause = Millis(5);
constexpr Micros kReaderBackoff = Millis(100);

}  // namespace

PartitionReader::PartitionReader(const ProbeGround& ground, const ClusterWatcher& cluster,
                                 Options options)
    : ground_(ground),
      cluster_(cluster),
      options_(std::move(options)),
      link_(ground, [this] { return cluster_.LeaderOf(options_.partition) != called_; }) {}

void PartitionReader::Next() {
  if (is_stopped_) return;
  const std::optional<ClusterWatcher::Leader> leader = cluster_.LeaderOf(options_.partition);
  if (!leader.has_value()) {
    trouble_.OnNoLeader();
    return BackOff();
  }
  if ((position_ < 0 && !options_.on_start) ||
      (ground_.loop.Now() < retry_at_ && leader == called_)) {
    ground_.loop.RunAfter(kReaderTick, [this] { Next(); });
    return;
  }
  called_ = leader;
  position_ < 0 ? FindStart(leader->address) : Fetch(leader->address);
}

void PartitionReader::BackOff() {
  if (options_.on_attempt) options_.on_attempt(false);
  const MonoTime now = ground_.loop.Now();
  // An expired connection is replaced without the pause.
  retry_at_ = now + (retry_at_ + kReaderBackoff * 10 < now ? Micros(0) : kReaderBackoff);
  ground_.loop.RunAfter(kReaderTick, [this] { Next(); });
}

void PartitionReader::FindStart(const Endpoint& leader) {
  kafka::ListOffsetsRequest request;
  request.replica_id = -1;
  auto& topic = request.topics.emplace_back();
  topic.name = options_.partition.topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition_index = options_.partition.index;
  partition.timestamp = kEarliestTimestamp;
  link_.Call(leader, 6, request, [this](const absl::StatusOr<kafka::ListOffsetsResponse>& found) {
    if (!found.ok()) {
      trouble_.OnFailure(found.status());
      return BackOff();
    }
    const bool is_whole = found->topics.size() == 1 && found->topics[0].partitions.size() == 1;
    if (!is_whole || found->topics[0].partitions[0].error_code != 0 ||
        found->topics[0].partitions[0].offset < 0) {
      trouble_.OnError(is_whole ? kafka::ErrorFromCode(found->topics[0].partitions[0].error_code)
                                : kafka::KafkaError::kUnknownServerError);
      return BackOff();
    }
    position_ = found->topics[0].partitions[0].offset;
    options_.on_start(position_);
    Next();
  });
}

void PartitionReader::Fetch(const Endpoint& leader) {
  kafka::FetchRequest request;
  request.max_wait_ms = static_cast<int32_t>(kMaxWait / Millis(1));
  request.min_bytes = 1;
  request.max_bytes = kProbeFetchBytes;
  request.isolation_level = options_.kind == RecordKind::kTransactional ? 1 : 0;
  auto& topic = request.topics.emplace_back();
  topic.topic = options_.partition.topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition = options_.partition.index;
  partition.fetch_offset = position_;
  partition.partition_max_bytes = kProbeFetchBytes;
  link_.Call(leader, kProbeFetchVersion, request,
             [this, asked = position_](const absl::StatusOr<kafka::FetchResponse>& response) {
               if (is_stopped_ || asked != position_) return Next();
               if (response.ok()) return OnFetched(*response);
               trouble_.OnFailure(response.status());
               BackOff();
             });
}

void PartitionReader::OnFetched(const kafka::FetchResponse& response) {
  using kafka::KafkaError;
  if (response.throttle_time_ms > 0)
    throttled_until_ = ground_.loop.Now() + Millis(response.throttle_time_ms);
  const bool is_whole =
      response.responses.size() == 1 && response.responses[0].partitions.size() == 1;
  KafkaError error = kafka::ErrorFromCode(response.error_code);
  if (error == KafkaError::kNone && !is_whole) {
    // A broker that throttles a consumer sends an empty response.
    error = KafkaError::kThrottlingQuotaExceeded;
  } else if (error == KafkaError::kNone) {
    error = kafka::ErrorFromCode(response.responses[0].partitions[0].error_code);
  }
  const int64_t asked = position_;
  if (error == KafkaError::kNone && !TakeBatches(response.responses[0].partitions[0]))
    error = KafkaError::kCorruptMessage;
  if (error != KafkaError::kNone) {
    if (error == KafkaError::kOffsetOutOfRange && options_.on_start) position_ = -1;
    trouble_.OnError(error);
    return BackOff();
  }
  trouble_.Clear();
  if (options_.on_attempt) options_.on_attempt(position_ > asked);
  if (position_ > asked) return Next();
  // A broker may respond at once although it has nothing.
  ground_.loop.RunAfter(kIdlePause, [this] { Next(); });
}

bool PartitionReader::TakeBatches(const kafka::FetchResponse::PartitionData& fetched) {
  if (fetched.records.empty()) return true;
  sim::AbortedProducers aborted(
      fetched.aborted_transactions.value_or(std::vector<sim::AbortedProducers::Aborted>()));
  std::string_view bytes = fetched.records.bytes().view();
  while (!bytes.empty()) {
    const absl::StatusOr<RecordBatchView> batch = RecordBatchView::Parse(bytes);
    // The last batch of a response may be cut off.
    if (!batch.ok())
      return bytes.size() < kBatchHeaderBytes || RecordBatchView::ParseHeader(bytes).ok();
    if (!batch->VerifyCrc()) return false;
    bytes.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    if (aborted.Counts(*batch)) {
      absl::StatusOr<RecordIterator> records = RecordIterator::Open(*batch);
      const auto take = [this](const Record& record) {
        const std::optional<ProbeRecord> ours = ParseProbeRecord(record.value.value_or(""));
        if (record.offset.value() < position_ || !ours || ours->kind != options_.kind ||
            ours->test != ground_.name) {
          return;
        }
        position_ = record.offset.value() + 1;
        ++records_;
        options_.on_record(ours->number, record.offset.value());
      };
      if (!records.ok() || !ForEachRecord(*records, take).ok()) return false;
    }
    position_ = std::max(position_, batch->next_offset().value());
  }
  return true;
}

}  // namespace quorate::verify
