#include "backup/restore/restore_replica.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "backup/restore/coordinator_reset.h"
#include "base/status_macros.h"
#include "broker/replica/replica_config.h"
#include "storage/log.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

// Keeps the end offset of a log whose last records were compacted away.
SharedBytes EmptyBatchAt(Offset offset, LeaderEpoch epoch) {
  RecordBatchBuilder builder({.base_offset = offset, .leader_epoch = epoch});
  builder.Add(0, std::nullopt, std::nullopt);
  std::string header = builder.Build().substr(0, kBatchHeaderBytes);
  StampEmptied(header.data());
  StampPayload(header.data(), "", CompressionCodec::kNone);
  return SharedBytes::FromString(std::move(header));
}

// A segment spans at most 2^31 offsets, so a longer gap gets empty batches at which it can roll.
constexpr int64_t kGapStride = int64_t{1} << 30;
constexpr int64_t kMaxGap = kGapStride << 16;

absl::Status BridgeGap(Log& log, Offset to, LeaderEpoch epoch, WallMillis now) {
  if (to - log.end_offset() > kMaxGap)
    return absl::DataLossError(
        absl::StrFormat("the gap before offset %d is implausibly long", to.value()));
  while (to - log.end_offset() > kGapStride)
    Q_RETURN_IF_ERROR(
        log.AppendAsFollower(EmptyBatchAt(log.end_offset() + kGapStride, epoch), now).status());
  return absl::OkStatus();
}

// `reset` may be null.
absl::Status AppendRestored(Log& log, const SharedBytes& batches, WallMillis now,
                            Offset times_right_from, CoordinatorReset* reset) {
  size_t begin = 0;  // of the batches to append next
  size_t end = 0;
  const auto append = [&]() -> absl::Status {
    if (begin == end) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const AppendResult result,
                       log.AppendAsFollower(batches.Slice(begin, end - begin), now, kNoLeaderEpoch,
                                            times_right_from));
    begin = end;
    return result.rolled ? log.Flush() : absl::OkStatus();
  };
  Q_RETURN_IF_ERROR(ForEachBatch(batches.view(), [&](const RecordBatchView& batch) -> absl::Status {
    if (batch.base_offset() - log.end_offset() > kGapStride) {
      Q_RETURN_IF_ERROR(append());
      Q_RETURN_IF_ERROR(BridgeGap(log, batch.base_offset(), batch.leader_epoch(), now));
    }
    end += batch.bytes().size();
    if (batch.next_offset() <= log.log_start_offset()) begin = end;
    return reset != nullptr && begin < end ? reset->Add(batch) : absl::OkStatus();
  }));
  return append();
}

}  // namespace

absl::StatusOr<LogBounds> RestoreReplica(FileSystem& files, const std::string& directory,
                                         const RestoreSource& source, const RestorePlan& plan,
                                         const pb::BackupPartition& partition) {
  const Offset end(partition.end());
  LogOpenOptions options;
  options.log_start_offset =
      plan.RestoresRecordsOf(partition.topic()) ? Offset(partition.log_start()) : end;
  if (end == Offset(0)) return LogBounds();
  options.topic_id = Uuid::FromBytes(partition.topic_id());
  options.config =
      ResolveReplicaConfig(plan.image, partition.topic(), kNoNode, {}, /*preallocate_bytes=*/0).log;
  options.config.zero_block_bytes = 0;
  Q_ASSIGN_OR_RETURN(const std::unique_ptr<Log> log, Log::Open(&files, directory, options));
  const WallMillis now = source.manifest.time_ms();
  const LeaderEpoch epoch = plan.StateOf(partition).leader_epoch;
  std::optional<CoordinatorReset> reset;
  // An import has lost nothing, so a producer may still commit its open transaction.
  if (partition.topic() == kOffsetsTopic ||
      (partition.topic() == kTransactionTopic && !source.manifest.is_from_kafka()))
    reset.emplace(partition.topic());
  if (options.log_start_offset < end) {
    Q_RETURN_IF_ERROR(log->FollowCompaction(std::min(Offset(partition.gaps_to()), end),
                                            std::min(Offset(partition.purged_to()), end))
                          .status());
    Q_RETURN_IF_ERROR(source.read(partition, [&](const SharedBytes& batches) {
      return AppendRestored(*log, batches, now, Offset(partition.times_right_from()),
                            reset ? &*reset : nullptr);
    }));
  }
  if (log->end_offset() < end && end <= Offset(partition.gaps_to()))
    Q_RETURN_IF_ERROR(AppendRestored(*log, EmptyBatchAt(end - 1, epoch), now, Offset(0), nullptr));
  if (log->end_offset() != end)
    return absl::DataLossError(absl::StrFormat("%s ends at offset %d instead of %d",
                                               NameOf(partition), log->end_offset().value(),
                                               end.value()));
  for (const LogRecord& record : reset ? reset->Records(now) : std::vector<LogRecord>()) {
    RecordBatchBuilder builder({.base_offset = log->end_offset(), .leader_epoch = epoch});
    builder.Add(now, record.key, record.value);
    Q_RETURN_IF_ERROR(
        log->AppendAsFollower(SharedBytes::FromString(builder.Build()), now).status());
  }
  const LogBounds bounds{options.log_start_offset, log->end_offset(), log->end_offset()};
  // An empty segment keeps the offsets even if the checkpoint files are lost.
  if (log->empty()) Q_RETURN_IF_ERROR(log->ReserveSpace(1));
  Q_RETURN_IF_ERROR(log->Close(/*clean=*/true));
  return bounds;
}

}  // namespace quorate
