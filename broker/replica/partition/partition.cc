#include "broker/replica/partition/partition.h"

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/observers.h"
#include "proto/kafka/status_to_error.h"
#include "storage/log/log_truncator.h"
#include "storage/log_producers.h"

namespace quorate {

using kafka::KafkaError;
using kafka::KafkaStatus;

Partition::Partition(PartitionEnv* env, LogName name, ReplicaConfig config, bool found_at_start)
    : env_(env),
      name_(std::move(name)),
      id_{name_.topic_id, name_.partition},
      traffic_(env_->traffic.For(id_.topic_id)),
      config_(config),
      lifecycle_(env_, *this, handle_, found_at_start),
      handle_(env_, name_, config_, lifecycle_.current(), this),
      maintenance_(env_, *this, handle_),
      leader_(env_, id_, handle_, config_, lifecycle_.current(), this),
      follower_(env_, *this, handle_),
      appends_(env_, *this, handle_, traffic_.get()),
      reads_(env_, *this, handle_, traffic_.get()) {}

const std::string& Partition::directory() const {
  static const std::string* const kUnknown = new std::string();
  return handle_.directory() == nullptr ? *kUnknown : handle_.directory()->path();
}

absl::Status Partition::CheckLeader(LeaderEpoch current_leader_epoch) const {
  if (!Is<replica::Offline>()) return CheckEpochAndRole(current_leader_epoch);
  const absl::Status& why = lifecycle_.current().As<replica::Offline>().why;
  return KafkaStatus(KafkaError::kKafkaStorageError, std::string(why.message()));
}

absl::Status Partition::CheckEpochAndRole(LeaderEpoch current_leader_epoch) const {
  const LeaderEpoch known = metadata().leader_epoch;
  if (current_leader_epoch != kNoLeaderEpoch && known != kNoLeaderEpoch) {
    if (current_leader_epoch < known) return KafkaStatus(KafkaError::kFencedLeaderEpoch);
    if (current_leader_epoch > known) return KafkaStatus(KafkaError::kUnknownLeaderEpoch);
  }
  return Is<replica::Leading>() ? absl::OkStatus() : KafkaStatus(KafkaError::kNotLeaderOrFollower);
}

ListOffsetsOutcome Partition::OffsetFor(const ListOffsetsQuery& query) const {
  if (Is<replica::Leading>()) return reads_.OffsetFor(query);
  // The query has waited for a leadership that has ended, so the client has to find the new leader.
  ListOffsetsOutcome outcome;
  outcome.status = CheckEpochAndRole(query.current_leader_epoch);
  return outcome;
}

AppendOutcome Partition::Refusal(absl::Status why) const {
  AppendOutcome outcome;
  if (kafka::ErrorFor(why) == KafkaError::kNotLeaderOrFollower) outcome.current_leader = hint();
  outcome.status = std::move(why);
  if (log() != nullptr) outcome.log_start_offset = log()->log_start_offset();
  return outcome;
}

void Partition::UpdateConfig(const ReplicaConfig& config) {
  env_->loop->AssertOnLoop();
  config_ = config;
  if (log() == nullptr) return;
  handle_.log()->UpdateConfig(config_.log);
  handle_.FlushInTime();
  if (!Is<replica::Leading>()) return;
  if (handle_.MustFlush(log()->end_offset())) handle_.MakeDurable();
  leader_.AdvanceHighWatermark();
  leader_.OnIsrChanged();
}

void Partition::OnFlushed(const absl::Status& status) {
  if (handle_.lacks_space()) {
    // The records are flushed, but the files beside them lacked space. Until these are written, the
    // records do not count as flushed.
    maintenance_.shortage().Begin(status);
    return follower_.MaybeResumeFetch();
  }
  if (!status.ok()) return lifecycle_.GoOffline(status);
  MarkDirty();
  maintenance_.OnFlushed();
  if (Is<replica::Leading>() && handle_.MustFlush(log()->end_offset())) handle_.MakeDurable();
  handle_.FlushInTime();
  OnLogged();
}

void Partition::OnLogged() {
  leader_.AdvanceHighWatermark();
  follower_.MaybeResumeFetch();
  leader_.OnFlushed();
}

void Partition::SetHighWatermark(Offset high_watermark) {
  FAILPOINT("broker.high_watermark_rises");
  QCHECK_GT(high_watermark, high_watermark_);
  high_watermark_ = high_watermark;
  QCHECK_LE(log()->log_start_offset(), high_watermark_);
  QCHECK_LE(high_watermark_, log()->end_offset());
  handle_.log()->producers().ForgetDecided(high_watermark);
  MarkDirty();
  env_->observers->OnHighWatermarkMoved(*this);
  reads_.watches().OnHighWatermark(high_watermark_);
  leader_.OnHighWatermark();
}

std::optional<PartitionPositions> Partition::Positions() const {
  if (log() == nullptr) return std::nullopt;
  PartitionPositions positions;
  positions.is_leader = Is<replica::Leading>();
  positions.leader_epoch = metadata().leader_epoch;
  positions.log_start_offset = log()->log_start_offset();
  positions.high_watermark = high_watermark_;
  positions.last_stable_offset = log()->producers().LastStableOffset(high_watermark_);
  positions.flushed_end_offset = log()->flushed_end_offset();
  positions.durable_end_offset = handle_.durable_end();
  positions.end_offset = log()->end_offset();
  return positions;
}

std::optional<LogPositions> Partition::CheckpointPositions() const {
  if (log() == nullptr) return std::nullopt;
  LogPositions positions;
  positions.recovery_point = log()->flushed_end_offset();
  positions.high_watermark = high_watermark_;
  positions.log_start = log()->checkpointable_log_start();
  positions.truncation_count = log()->truncation_count();
  return positions;
}

void Partition::OnCheckpointed(uint64_t truncation_count) {
  if (log() == nullptr || !log()->state().truncation_mark.has_value()) return;
  handle_.Run(LogHandle::Access::kWrite,
              [this, truncation_count, identity = log()->state().identity](Log* log) {
                if (log == nullptr || log->state().identity != identity) return;
                handle_.Write(LogTruncator::ForgetMark(log->state(), truncation_count),
                              [](const absl::Status& status) {
                                IgnoreError(status, "the next checkpoint tries again");
                              });
              });
}

}  // namespace quorate
