#include "broker/log_reporter.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "base/event_loop.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_manager.h"
#include "metadata/partition_recovery.h"
#include "proto/quorate/log_reports.pb.h"
#include "storage/leader_epoch_cache.h"

namespace quorate {
namespace {

constexpr Micros kRoundPause = Millis(250);
constexpr Micros kRoundPausePerLog = Micros(50);
constexpr Micros kOpeningPause = Millis(20);
constexpr Micros kTimeout = std::chrono::seconds(5);
constexpr int kMaxLogsPerReport = 2000;
constexpr size_t kMaxEpochsPerLog = 8;

// Returns false if the log is still being opened, truncated or written.
bool AddLogReport(const TopicPartition& id, const Partition& partition, const LogReporter::Env& env,
                  pb::TellLogsRequest* request) {
  const Log* const log = partition.log();
  const bool is_unreadable = partition.lifecycle().is_unreadable();
  if (!is_unreadable && (log == nullptr || !log->failure().ok() || partition.handle().is_writing()))
    return false;
  auto* const out = is_unreadable ? request->add_unreadable() : request->add_partitions();
  out->set_topic_id(id.topic_id.ToBytes());
  out->set_partition(id.partition.value());
  out->set_leader_epoch(partition.metadata().leader_epoch.value());
  if (is_unreadable) {
    out->set_has_intact_directory(
        env.is_directory_intact(partition.metadata().DirectoryOf(env.caller.node_id)));
    return true;
  }
  // Where retention has left no record, the epoch in which the last one was written, or a later.
  const std::optional<LeaderEpoch> last = log->end_offset() > log->log_start_offset()
                                              ? log->EpochAt(log->end_offset() - 1)
                                              : log->latest_epoch();
  out->set_last_epoch(last && log->end_offset() > Offset(0) ? last->value() : -1);
  out->set_end_offset(log->end_offset().value());
  out->set_high_watermark(partition.high_watermark().value());
  out->set_flushes(partition.config().flush_before_ack);
  out->set_has_unflushed_tail(out->flushes() &&
                              partition.handle().durable_end() < log->end_offset());
  const std::span<const EpochStart> epochs = log->epochs().entries();
  for (const EpochStart& entry : epochs.last(std::min(epochs.size(), kMaxEpochsPerLog))) {
    out->add_epochs(entry.epoch.value());
    out->add_epoch_starts(entry.start_offset.value());
  }
  return true;
}

}  // namespace

LogReporter::~LogReporter() {
  guard_.Close();
  env_.channel->Cancel(call_);
}

void LogReporter::OnImage(const MetadataImage& image, const MetadataDelta& delta) {
  const BrokerImage* const self = image.FindBroker(env_.caller.node_id);
  const bool was_active = std::exchange(is_active_, self != nullptr && self->IsActive());
  bool has_news = is_active_ && !was_active;
  for (const Uuid& topic : delta.topics_deleted) {
    for (TopicPartitionSet* const set : {&awaited_, &due_}) {
      set->erase(set->lower_bound({topic, PartitionIndex(0)}),
                 set->upper_bound({topic, PartitionIndex(INT32_MAX)}));
    }
  }
  for (const TopicPartition& id : delta.partitions) {
    const PartitionState* const state = image.FindPartition(id);
    if (state != nullptr && IsElectedByLogs(*state) &&
        Contains(state->replicas, env_.caller.node_id)) {
      awaited_.insert(id);
      due_.insert(id);
      has_news = true;
    } else if (awaited_.erase(id) > 0) {
      due_.erase(id);
    }
  }
  if (has_news) ReportAfter(Micros(0));
}

void LogReporter::ReportAfter(Micros delay) {
  env_.loop->Cancel(std::exchange(timer_, TimerId::kNone));
  if (awaited_.empty() || !is_active_ || call_ != ControllerCallId::kNone) return;
  timer_ = env_.loop->RunAfter(delay, guard_.Wrap([this] {
    timer_ = TimerId::kNone;
    Report();
  }));
}

void LogReporter::Report() {
  pb::TellLogsRequest request;
  int logs = 0;
  for (auto it = due_.begin(); it != due_.end() && logs < kMaxLogsPerReport;) {
    const Partition* const partition = env_.replicas->Find(*it);
    if (partition != nullptr && AddLogReport(*it, *partition, env_, &request)) {
      ++logs;
      it = due_.erase(it);
    } else {
      ++it;
    }
  }
  const MonoTime now = env_.loop->Now();
  const Micros pause = kRoundPause + kRoundPausePerLog * std::ssize(awaited_);
  if (logs == 0 && now < next_round_) {
    return ReportAfter(due_.empty() ? next_round_ - now : kOpeningPause);
  }
  next_round_ = now + pause;
  if (logs == 0) {
    due_ = awaited_;
    return ReportAfter(Micros(0));
  }
  env_.caller.Fill(request.mutable_caller());
  ControllerChannel::Options options;
  options.deadline = now + kTimeout;
  call_ = env_.channel->CallFor<pb::TellLogsResponse>(
      "Controller.TellLogs", request, options, [this](const absl::StatusOr<pb::TellLogsResponse>&) {
        call_ = ControllerCallId::kNone;
        ReportAfter(Micros(0));
      });
}

}  // namespace quorate
