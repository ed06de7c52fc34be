#include "chaos/verify/record_writer.h"

#include <algorithm>
#include <utility>

#include "proto/kafka/messages/init_producer_id.h"

namespace quorate::verify {
namespace {

constexpr Micros kWriterTick = Millis(20);
constexpr Micros kWriterBackoff = Millis(100);  // retry.backoff.ms of stock clients
constexpr int64_t kTrickleRate = 20;
constexpr double kMaxBatchRecords = 4000;  // less than half of the default max.message.bytes
constexpr int64_t kSequenceNumbers = int64_t{1} << 31;

}  // namespace

RecordWriter::RecordWriter(const ProbeGround& ground, const ClusterWatcher& cluster,
                           Options options, RecordLedger& ledger, GapLog& gaps)
    : ground_(ground),
      cluster_(cluster),
      options_(std::move(options)),
      ledger_(ledger),
      gaps_(gaps),
      key_(PartitionGap::Kind::kWrites, options_.partition),
      link_(ground, [this] { return cluster_.LeaderOf(options_.partition) != called_; }),
      is_idempotent_(options_.acks == -1) {}

void RecordWriter::Start() {
  last_tick_ = ground_.loop.Now();
  due_ = 1;
  Tick();
}

void RecordWriter::SlowDown() { options_.rate = std::min(options_.rate, kTrickleRate); }

void RecordWriter::Tick() {
  const MonoTime now = ground_.loop.Now();
  const auto rate = static_cast<double>(options_.rate);
  const double seconds = static_cast<double>((now - std::exchange(last_tick_, now)).count()) / 1e6;
  // No burst follows a gap: at most a second's records wait.
  due_ = std::min({due_ + seconds * rate, rate + 1, kMaxBatchRecords});
  MaybeSend();
  ground_.loop.RunAfter(kWriterTick, [this] { Tick(); });
}

void RecordWriter::MaybeSend() {
  if (is_calling_ || (due_ < 1 && batch_.first == batch_.second)) return;
  const MonoTime now = ground_.loop.Now();
  gaps_.Await(key_, now);
  const std::optional<ClusterWatcher::Leader> leader = cluster_.LeaderOf(options_.partition);
  if (!leader.has_value()) {
    trouble_.OnNoLeader();
    return gaps_.OnError(key_, trouble_);
  }
  if (now < retry_at_ && leader == called_) return;
  called_ = leader;
  is_calling_ = true;
  if (is_idempotent_ && identity_.producer_id == kNoProducerId)
    return RequestProducerId(leader->address);
  Produce(leader->address);
}

void RecordWriter::RequestProducerId(const Endpoint& broker) {
  kafka::InitProducerIdRequest request;
  request.transactional_id.reset();
  request.transaction_timeout_ms = INT32_MAX;
  link_.Call(broker, 4, request,
             [this](const absl::StatusOr<kafka::InitProducerIdResponse>& response) {
               is_calling_ = false;
               if (response.ok() && response->error_code == 0) {
                 identity_.producer_id = ProducerId(response->producer_id);
                 identity_.producer_epoch = ProducerEpoch(response->producer_epoch);
                 identity_.base_sequence = 0;
                 return MaybeSend();
               }
               response.ok() ? trouble_.OnError(kafka::ErrorFromCode(response->error_code))
                             : trouble_.OnFailure(response.status());
               BackOff();
             });
}

void RecordWriter::Produce(const Endpoint& broker) {
  if (batch_.first == batch_.second) {
    const auto count = static_cast<int64_t>(due_);
    due_ -= static_cast<double>(count);
    batch_.second += count;
  }
  kafka::ProduceRequest request = ProbeProduceRequest(ground_.name, options_.partition, batch_,
                                                      identity_, ground_.loop.clock().WallNow());
  request.acks = options_.acks;
  link_.Call(
      broker, kProbeProduceVersion, request,
      [this, sent_at = ground_.loop.Now()](const absl::StatusOr<kafka::ProduceResponse>& response) {
        is_calling_ = false;
        if (response.ok()) {
          OnProduced(sent_at, ProducedIn(*response));
          if (response->throttle_time_ms > 0)
            gaps_.OnThrottle(key_, ground_.loop.Now() + Millis(response->throttle_time_ms));
          return;
        }
        trouble_.OnFailure(response.status());
        if (!is_idempotent_) Abandon();
        BackOff();
      });
}

void RecordWriter::OnProduced(MonoTime sent_at, const Produced& produced) {
  if (produced.error != kafka::KafkaError::kNone) {
    trouble_.OnError(produced.error);
    // After a loss, for example, the leader rejects this producer's sequence numbers.
    if (!is_idempotent_ || !kafka::IsRetriable(produced.error)) Abandon();
    return BackOff();
  }
  const MonoTime now = ground_.loop.Now();
  const NumberSet::Range numbers = std::exchange(batch_, {batch_.second, batch_.second});
  const int64_t count = numbers.second - numbers.first;
  if (is_idempotent_) {
    identity_.base_sequence =
        static_cast<int32_t>((identity_.base_sequence + count) % kSequenceNumbers);
  }
  acknowledged_ += count;
  round_trip_ = std::min(round_trip_, now - sent_at);
  trouble_.Clear();
  ledger_.OnAcknowledged(numbers, produced.offset);
  gaps_.OnProgress(key_, now);
  options_.on_acknowledged(numbers.first, produced.offset);
  MaybeSend();
}

void RecordWriter::Abandon() {
  ledger_.OnAbandoned(batch_);
  batch_.first = batch_.second;
  identity_ = BatchOptions();
  due_ = std::max(due_, 1.0);
}

void RecordWriter::BackOff() {
  if (is_idempotent_ && trouble_.is_refusal() && acknowledged_ == 0) {
    // The refusal may concern only idempotence; a plain write shows that.
    if (batch_.first < batch_.second) Abandon();
    is_idempotent_ = false;
    why_not_idempotent_ = trouble_.text();
    trouble_ = ClientTrouble();
  }
  gaps_.OnError(key_, trouble_);
  // An idle or expired connection is replaced at once.
  const MonoTime now = ground_.loop.Now();
  retry_at_ = now + (retry_at_ + kWriterBackoff * 10 < now ? Micros(0) : kWriterBackoff);
}

}  // namespace quorate::verify
