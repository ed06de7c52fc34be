#include "broker/log_teller.h"

#include <chrono>
#include <optional>
#include <utility>

#include "base/event_loop.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_manager.h"
#include "metadata/partition_health.h"
#include "proto/quorate/rescue.pb.h"

namespace quorate {
namespace {

constexpr Micros kPause = Millis(250);
constexpr Micros kTimeout = std::chrono::seconds(5);

}  // namespace

LogTeller::~LogTeller() {
  guard_.Close();
  env_.channel->Cancel(call_);
}

void LogTeller::OnImage(const MetadataImage& image, const MetadataDelta& delta) {
  for (const TopicPartition& id : delta.partitions) {
    const PartitionState* const state = image.FindPartition(id);
    if (state != nullptr && AwaitsLogs(*state)) {
      awaited_.insert(id);
    } else {
      awaited_.erase(id);
    }
  }
  TellSoon();
}

void LogTeller::TellSoon() {
  if (awaited_.empty() || std::exchange(is_busy_, true)) return;
  env_.loop->RunAfter(kPause, guard_.Wrap([this] { Tell(); }));
}

void LogTeller::Tell() {
  pb::TellLogsRequest request;
  env_.caller.Fill(request.mutable_caller());
  std::erase_if(awaited_, [this](const auto& id) { return env_.replicas->Find(id) == nullptr; });
  for (const TopicPartition& id : awaited_) {
    const Partition& partition = *env_.replicas->Find(id);
    const Log* const log = partition.log();
    const bool is_unreadable = partition.is_unreadable();
    if (!is_unreadable && (log == nullptr || !log->failure().ok())) continue;
    auto* const out = is_unreadable ? request.add_unreadable() : request.add_partitions();
    out->set_topic_id(id.topic_id.ToBytes());
    out->set_partition(id.partition.value());
    out->set_leader_epoch(partition.state().leader_epoch.value());
    if (is_unreadable) continue;
    // Where retention has left no record, the epoch in which the last one was written, or a later.
    const std::optional<LeaderEpoch> last = log->end_offset() > log->log_start_offset()
                                                ? log->EpochAt(log->end_offset() - 1)
                                                : log->latest_epoch();
    out->set_last_epoch(last && log->end_offset() > Offset(0) ? last->value() : -1);
    out->set_end_offset(log->end_offset().value());
  }
  ControllerChannel::Options options;
  options.deadline = env_.loop->Now() + kTimeout;
  call_ = env_.channel->CallFor<pb::TellLogsResponse>(
      "Controller.TellLogs", request, options, [this](const absl::StatusOr<pb::TellLogsResponse>&) {
        call_ = ControllerCallId::kNone;
        is_busy_ = false;
        TellSoon();
      });
}

}  // namespace quorate
