#include "broker/coordinator/replica_topic_log.h"

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/replica/backup_barriers.h"
#include "proto/kafka/status_to_error.h"
#include "storage/damage.h"
#include "storage/records/record_batch_builder.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

absl::StatusOr<CoordinatorBatch> Decode(const RecordBatchView& batch, Offset from) {
  CoordinatorBatch out;
  out.base = batch.base_offset();
  out.end = batch.next_offset();
  out.producer_id = batch.producer_id();
  out.producer_epoch = batch.producer_epoch();
  out.transactional = batch.is_transactional();
  if (batch.is_control()) {
    if (batch.record_count() == 0) return out;  // compaction took the marker
    Q_ASSIGN_OR_RETURN(const ControlRecordType type, ControlTypeOf(batch));
    if (type == ControlRecordType::kCommit) out.marker = true;
    if (type == ControlRecordType::kAbort) out.marker = false;
    return out;
  }
  Q_ASSIGN_OR_RETURN(RecordIterator it, RecordIterator::Open(batch));
  Q_RETURN_IF_ERROR(ForEachRecord(it, [&out, from](const Record& record) {
    if (record.offset < from) return;  // deleted, though its batch is still there
    LogRecord& added = out.records.emplace_back();
    added.key = std::string(record.key.value_or(""));
    if (record.value.has_value()) added.value = std::string(*record.value);
  }));
  return out;
}

// The batches of `read`, of which only what is not below `from` counts. An error IsDamage if
// another replica may have better bytes.
absl::StatusOr<std::vector<CoordinatorBatch>> BatchesIn(const LogReadResult& read, Offset from) {
  const absl::StatusOr<std::string> stored = read.ToBytes();
  if (absl::IsDataLoss(stored.status())) return DamageError(std::string(stored.status().message()));
  Q_RETURN_IF_ERROR(stored.status());
  std::vector<CoordinatorBatch> batches;
  for (std::string_view bytes = *stored; !bytes.empty();) {
    const Offset next = batches.empty() ? read.first_offset : batches.back().end;
    const absl::StatusOr<RecordBatchView> parsed = RecordBatchView::Parse(bytes);
    // The CRC does not cover the offset.
    if (!parsed.ok() || !parsed->VerifyCrc() || parsed->base_offset() < next ||
        parsed->base_offset() >= read.next_offset) {
      return DamageError(absl::StrFormat("the batch at offset %d is corrupt", next.value()));
    }
    const RecordBatchView& batch = *parsed;
    bytes.remove_prefix(static_cast<size_t>(batch.size_bytes()));
    Q_ASSIGN_OR_RETURN(batches.emplace_back(), Decode(batch, from));
  }
  return batches;
}

std::string BatchOf(const CoordinatorWrite& write, WallMillis now) {
  if (write.marker.has_value()) {
    return BuildEndTransactionMarker(write.producer_id, write.producer_epoch, *write.marker,
                                     write.coordinator_epoch, now);
  }
  BatchOptions options;
  options.producer_id = write.producer_id;
  options.producer_epoch = write.producer_epoch;
  options.transactional = write.producer_id != kNoProducerId;
  RecordBatchBuilder builder(options);
  for (const LogRecord& record : write.records) {
    std::optional<std::string_view> value;
    if (record.value.has_value()) value = *record.value;
    builder.Add(now, record.key, value);
  }
  return builder.Build();
}

}  // namespace

ReplicaTopicLog::ReplicaTopicLog(EventLoop* loop, BlockingPool* pool, ReplicaManager* replicas,
                                 std::string topic, Micros append_timeout)
    : loop_(loop),
      pool_(pool),
      replicas_(replicas),
      topic_(std::move(topic)),
      append_timeout_(append_timeout) {
  replicas_->Observe(topic_, this);
}

ReplicaTopicLog::~ReplicaTopicLog() {
  guard_.Close();
  replicas_->Observe(topic_, nullptr);
}

void ReplicaTopicLog::Observe(Observer* observer) {
  observer_ = observer;
  if (observer_ == nullptr) return;
  for (const auto& [index, partition] : led_) {
    loop_->Post(guard_.Wrap([this, observer, index = index] {
      if (observer_ != observer) return;
      if (const auto positions = Find(index)) observer->OnBecomeLeader(index, positions->epoch);
    }));
  }
}

std::optional<TopicLog::Positions> ReplicaTopicLog::Find(PartitionIndex partition) const {
  const auto it = led_.find(partition);
  if (it == led_.end()) return std::nullopt;
  const auto found = replicas_->Positions(it->second);
  if (!found.has_value() || !found->is_leader) return std::nullopt;
  return Positions{found->leader_epoch, found->log_start_offset, found->high_watermark,
                   found->end_offset};
}

void ReplicaTopicLog::Append(PartitionIndex partition, LeaderEpoch epoch,
                             const CoordinatorWrite& write, AppendDone done) {
  const auto it = led_.find(partition);
  if (it == led_.end()) {
    return done(kafka::KafkaStatus(kafka::KafkaError::kNotLeaderOrFollower));
  }
  if (BUGGIFY("coordinator.append_refused", 0.02)) {
    return done(kafka::KafkaStatus(kafka::KafkaError::kNotEnoughReplicas));
  }
  FAILPOINT("coordinator.before_append");
  AppendRequest request;
  request.partition = it->second;
  request.batches = SharedBytes::FromString(BatchOf(write, loop_->clock().WallNow()));
  request.acks = -1;
  request.origin = AppendOrigin::kCoordinator;
  request.expected_epoch = epoch;
  request.coordinator_asked_at = write.coordinator_asked_at;
  request.ends_older_epochs_only = write.ends_older_epochs_only;
  request.timeout = append_timeout_;
  replicas_->Append(std::move(request), [done = std::move(done)](AppendOutcome outcome) mutable {
    FAILPOINT("coordinator.appended");
    if (!outcome.status.ok()) return done(outcome.status);
    done(outcome.base_offset);
  });
}

void ReplicaTopicLog::Read(PartitionIndex partition, Offset from, Offset upper, int64_t max_bytes,
                           ReadDone done) {
  const auto it = led_.find(partition);
  if (it == led_.end()) return done(absl::NotFoundError("the partition is not led here"));
  replicas_->ReadVerified(it->second, from, upper, max_bytes,
                          guard_.Wrap([this, id = it->second, from, upper, done = std::move(done)](
                                          absl::StatusOr<LogReadResult> read) mutable {
                            OnRead(id, from, upper, std::move(read), std::move(done));
                          }));
}

void ReplicaTopicLog::OnRead(const TopicPartition& id, Offset from, Offset upper,
                             absl::StatusOr<LogReadResult> read, ReadDone done) {
  if (!read.ok()) return done(read.status());
  if (read->slices.empty()) {
    // Nothing is left in the range: compaction took it.
    return done(Chunk{{}, upper});
  }
  pool_->RunThen(
      loop_,
      [read = *std::move(read), from]() -> absl::StatusOr<Chunk> {
        Q_ASSIGN_OR_RETURN(std::vector<CoordinatorBatch> batches, BatchesIn(read, from));
        return Chunk{std::move(batches), read.next_offset};
      },
      guard_.Wrap([this, id, from, done = std::move(done)](absl::StatusOr<Chunk> chunk) mutable {
        if (IsDamage(chunk.status())) replicas_->ReportCorruption(id, from);
        done(std::move(chunk));
      }));
}

void ReplicaTopicLog::Trim(PartitionIndex partition, Offset before) {
  const auto it = led_.find(partition);
  if (it == led_.end()) return;
  // Nobody waits for it, so it need not cut short the pause for a backup.
  if (replicas_->barriers()->cleanup.is_closed()) return;
  replicas_->Trim({{it->second, before, append_timeout_}}, [](const std::vector<TrimOutcome>&) {});
}

void ReplicaTopicLog::OnBecomeLeader(const TopicPartition& partition, LeaderEpoch epoch) {
  led_[partition.partition] = partition;
  if (observer_ != nullptr) observer_->OnBecomeLeader(partition.partition, epoch);
}

void ReplicaTopicLog::OnStopLeading(const TopicPartition& partition) {
  const auto it = led_.find(partition.partition);
  if (it == led_.end() || it->second != partition) return;  // of an older topic of this name
  // Led again by now: OnBecomeLeader is on its way, and keeps what is found.
  if (!Find(partition.partition).has_value()) led_.erase(it);
  if (observer_ != nullptr) observer_->OnStopLeading(partition.partition);
}

void ReplicaTopicLog::OnHighWatermark(const TopicPartition& partition, Offset high_watermark) {
  const auto it = led_.find(partition.partition);
  if (it == led_.end() || it->second != partition) return;
  if (observer_ != nullptr) observer_->OnHighWatermark(partition.partition, high_watermark);
}

}  // namespace quorate
