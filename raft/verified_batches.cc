#include "raft/verified_batches.h"

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "proto/quorate/raft.pb.h"
#include "raft/metadata_batch_codec.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

bool HasRightTerm(const Log& log, const RecordBatchView& batch) {
  const Offset first = batch.base_offset();
  if (log.EpochAt(first) != batch.leader_epoch()) return false;
  if (!IsLeaderChange(batch)) {
    return first == log.log_start_offset() || log.EpochAt(first - 1) == batch.leader_epoch();
  }
  const auto decoded = DecodeMetadataBatch(batch);
  pb::LeaderChange record;
  return decoded.ok() && record.ParseFromString((*decoded)->records.front()) &&
         (record.term() == 0 || record.term() == batch.leader_epoch().value());
}

absl::Status CorruptBatch(const Log& log, Offset at, const std::string& why) {
  return absl::DataLossError(
      absl::StrFormat("%s is corrupt at or after index %d: %s", log.directory(), at.value(), why));
}

}  // namespace

absl::StatusOr<VerifiedBatches> ReadVerifiedBatches(const Log& log, Offset from, Offset end,
                                                    int64_t max_bytes) {
  Q_ASSIGN_OR_RETURN(const LogReadResult read,
                     log.Read(from, end, max_bytes, /*at_least_one=*/true));
  Q_ASSIGN_OR_RETURN(std::string copy, read.ToBytes());
  const SharedBytes bytes = SharedBytes::FromString(std::move(copy));
  auto views = ValidateBatches(bytes.view(), BatchLimits{}, BatchOrigin{});
  if (!views.ok()) return CorruptBatch(log, from, std::string(views.status().message()));
  if (views->empty() || views->front().base_offset() > from ||
      views->front().next_offset() <= from) {
    return CorruptBatch(log, from, "no batch has that index");
  }
  Offset next = views->front().base_offset();
  for (const RecordBatchView& batch : *views) {
    if (batch.base_offset() != next) return CorruptBatch(log, next, "a batch has a wrong index");
    if (!HasRightTerm(log, batch)) return CorruptBatch(log, next, "a batch has a wrong term");
    next = batch.next_offset();
  }
  return VerifiedBatches{bytes, {views->begin(), views->end()}};
}

bool IsLeaderChange(const RecordBatchView& batch) {
  if (!batch.is_control()) return false;
  const auto type = ControlTypeOf(batch);
  return type.ok() && *type == ControlRecordType::kLeaderChange;
}

uint64_t StampOfBatch(const RecordBatchView& batch) {
  return uint64_t{batch.crc()} << 32 | static_cast<uint32_t>(batch.max_timestamp());
}

}  // namespace quorate
