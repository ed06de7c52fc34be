#include "chaos/verify/probed_partition.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "chaos/verify/probe_record.h"

namespace quorate::verify {
namespace {

constexpr Micros kWriterTick = Millis(20);
constexpr int64_t kTrickleRate = 20;
constexpr double kMaxBatchRecords = 4000;  // less than half of the default max.message.bytes

}  // namespace

ProbedPartition::ProbedPartition(ClusterWatcher& cluster, PartitionName name, int16_t acks,
                                 int64_t rate, sim::GapLog& gaps)
    : name_(std::move(name)),
      rate_(rate),
      gaps_(gaps),
      ledger_(name_),
      writes_(cluster.NewClient()),
      reads_(cluster.NewClient()),
      audits_(cluster.NewClient()),
      producer_(0, writes_, {name_},
                {.acks = acks, .make_record = ProbeRecordMaker(writes_.name(), RecordKind::kPlain)},
                *this),
      consumer_(reads_, {name_},
                ProbeConsumerOptions(reads_.name(), RecordKind::kPlain,
                                     [this](int64_t number, int64_t offset) {
                                       ++read_;
                                       ledger_.OnRead(number, offset);
                                     }),
                *this),
      auditor_(audits_, {name_},
               ProbeConsumerOptions(audits_.name(), RecordKind::kPlain,
                                    std::bind_front(&ProbedPartition::OnAudited, this),
                                    [this](int64_t offset) { ledger_.BeginAudit(cut_, offset); }),
               *this) {
  writes_.on_outcome = [this] { OnWriteOutcome(); };
  reads_.on_outcome = [this] { OnReadOutcome(); };
}

void ProbedPartition::Start() {
  producer_.Start();
  last_tick_ = writes_.loop().Now();
  Tick();
}

void ProbedPartition::Tick() {
  const MonoTime now = writes_.loop().Now();
  const auto rate = static_cast<double>(rate_);
  const std::chrono::duration<double> elapsed = now - std::exchange(last_tick_, now);
  // No burst follows a gap: at most a second's records wait.
  due_ = std::min({due_ + elapsed.count() * rate, rate + 1, kMaxBatchRecords});
  for (sim::SimClient* const client : {&writes_, &reads_, &audits_})
    client->KeepOnlyLeaderOf(name_);
  if (const auto count = static_cast<int32_t>(due_); count > 0) {
    gaps_.Await({PartitionGap::Kind::kWrites, name_}, now);
    if (producer_.Send(count)) {
      due_ -= count;
      sent_ += count;
      sent_at_ = now;
    }
  }
  writes_.loop().RunAfter(kWriterTick, [this] { Tick(); });
}

void ProbedPartition::OnWriteOutcome() {
  const sim::GapLog::Key key(PartitionGap::Kind::kWrites, name_);
  const MonoTime now = writes_.loop().Now();
  if (writes_.trouble().is_refusal && producer_.is_idempotent() && acknowledged_ == 0) {
    // The refusal may concern only idempotence; a plain write shows that.
    why_not_idempotent_ = writes_.trouble().text;
    producer_.GiveUpIdempotence();
    return writes_.OnOutcome({"no response"});
  }
  if (writes_.trouble().text.empty()) {
    round_trip_ = std::min(round_trip_, now - sent_at_);
    gaps_.OnProgress(key, now);
  } else {
    gaps_.OnError(key, writes_.trouble());
  }
  if (writes_.throttle_time() > Millis(0)) gaps_.OnThrottle(key, now + writes_.throttle_time());
}

void ProbedPartition::OnAck(const PartitionName& /*partition*/, const sim::RecordName& record,
                            int64_t offset) {
  ++acknowledged_;
  ledger_.OnAcknowledged({record.number, record.number + 1}, offset);
  if (offset < 0) return;
  const bool is_first = std::exchange(last_offset_, offset) < 0;
  // The consumer is beyond a record that it has not seen, so the log was truncated.
  const bool is_ahead = offset < position() && record.number > ledger_.last_read();
  if (is_first || is_ahead) consumer_.Rewind(last_position_ = offset);
  if (is_first) consumer_.Start();
}

void ProbedPartition::OnReadOutcome() {
  const sim::GapLog::Key key(PartitionGap::Kind::kReads, name_);
  const MonoTime now = reads_.loop().Now();
  const bool has_advanced = std::exchange(last_position_, position()) < position();
  if (!reads_.trouble().text.empty()) {
    gaps_.OnError(key, reads_.trouble());
  } else if (has_advanced || position() > last_offset_) {
    gaps_.OnProgress(key, now);
  }
  if (reads_.throttle_time() > Millis(0)) gaps_.OnThrottle(key, now + reads_.throttle_time());
  gaps_.Await(key, now);
}

void ProbedPartition::BeginAudit() {
  cut_ = sent_;
  rate_ = std::min(rate_, kTrickleRate);
  auditor_.Start();
}

void ProbedPartition::OnAudited(int64_t number, int64_t offset) {
  ++audited_;
  ledger_.OnAudited(number, offset);
  if (ledger_.is_audited()) auditor_.Stop();
}

}  // namespace quorate::verify
