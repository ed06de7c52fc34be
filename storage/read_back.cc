#include "storage/read_back.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"
#include "storage/damage.h"
#include "storage/verify/corrupt_range.h"

namespace quorate {

absl::Status NoBatch(const File& file, const BatchReader& reader) {
  return DamageError(
      absl::StrFormat("%s: no batch at byte %d: %s", file.path(), reader.position(), reader.bad()));
}

absl::Status FindEpochs(const Segments& segments, Offset until, LeaderEpochCache* epochs) {
  for (const auto& [base, segment] : segments) {
    if (base >= until) break;
    Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment->OpenFile());
    BatchReader reader(file, 0, segment->size(), kReadBackChunk);
    while (true) {
      Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(false));
      if (found == BatchReader::Found::kBad) {
        return NoBatch(*file, reader);
      }
      if (found == BatchReader::Found::kEnd) break;
      const LeaderEpoch epoch = reader.batch().leader_epoch();
      if (epoch < epochs->latest_epoch().value_or(kNoLeaderEpoch)) {
        return DamageError(absl::StrFormat("%s: leader epoch %d at byte %d is out of order",
                                           file->path(), epoch.value(), reader.position()));
      }
      if (epoch >= LeaderEpoch(0)) epochs->Assign(epoch, reader.batch().base_offset());
    }
    segment->CloseIdle();
  }
  return absl::OkStatus();
}

bool ContradictsEpochs(const Segments& segments, Offset begin, Offset end,
                       const LeaderEpochCache& epochs) {
  if (begin >= end) return false;
  // The batch's epoch minus that of the checkpoint.
  const auto difference_at = [&](Offset offset) -> int64_t {
    const Segment& segment = *std::prev(segments.upper_bound(offset))->second;
    const absl::StatusOr<BatchFacts> batch = segment.BatchHolding(offset, /*gaps_to=*/end);
    segment.CloseIdle();
    if (!batch.ok() || batch->epoch < LeaderEpoch(0)) return 0;
    return int64_t{batch->epoch.value()} -
           epochs.EpochAt(std::max(offset, batch->base_offset)).value_or(batch->epoch).value();
  };
  for (const EpochStart& entry : epochs.entries()) {
    if (entry.start_offset <= begin || entry.start_offset >= end) continue;
    if (difference_at(entry.start_offset - 1) != 0 || difference_at(entry.start_offset) != 0) {
      return true;
    }
  }
  // No CRC covers a batch's epoch. One that is too high in the first batch would hide all later
  // epochs if they were rebuilt, so it is left to the scrub.
  return difference_at(end - 1) != 0 || difference_at(begin) < 0;
}

absl::Status ReadBack::Run(Offset from, Offset flushed) {
  flushed_ = flushed;
  end_ = from;
  last_epoch_ = epochs_->latest_epoch().value_or(kNoLeaderEpoch);
  for (auto it = segments_.find(from); it != segments_.end() && !bad_.has_value(); ++it) {
    // The one before it ends early, or one is gone whose name was not synced.
    if (it->first != end_) {
      Segment* const before = std::prev(it)->second.get();
      bad_ = {before, before->size(),
              absl::StrFormat("segment %d follows offset %d", it->first.value(), end_.value())};
      break;
    }
    if (it->first != from) std::prev(it)->second->Seal();
    Q_RETURN_IF_ERROR(ReadSegment(it->second.get()));
  }
  return absl::OkStatus();
}

absl::Status ReadBack::ReadSegment(Segment* segment) {
  Q_RETURN_IF_ERROR(segment->BeginScan());
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, segment->OpenFile());
  BatchReader reader(file, 0, segment->size(), kReadBackChunk);
  ++segments_read_;
  while (true) {
    Q_ASSIGN_OR_RETURN(BatchReader::Found found, reader.Next(true));
    if (found == BatchReader::Found::kEnd) return absl::OkStatus();
    std::string why = found == BatchReader::Found::kBad
                          ? std::string(reader.bad())
                          : Misfit(reader.batch(), *segment, reader.position());
    if (found == BatchReader::Found::kBad || !why.empty()) {
      // The next segment continues the log, so these bytes are no records. A roll had cut them off,
      // and the write-ahead log has acknowledged later records before that cut was synced.
      if (end_ >= flushed_ && end_ > segment->base() && segments_.contains(end_))
        return segment->DiscardTail(reader.position(), config_.index_interval_bytes);
      Q_ASSIGN_OR_RETURN(const std::optional<int64_t> next,
                         MaybeSkip(segment, reader.position(), why));
      if (next.has_value()) {
        reader = BatchReader(file, *next, segment->size(), kReadBackChunk);
        continue;
      }
      bad_ = {segment, reader.position(), std::move(why)};
      return absl::OkStatus();
    }
    const RecordBatchView& batch = reader.batch();
    last_epoch_ = batch.leader_epoch();
    if (last_epoch_ >= LeaderEpoch(0)) epochs_->Assign(last_epoch_, batch.base_offset());
    segment->NoteScanned(BatchFacts::Of(batch, reader.position()), config_.index_interval_bytes);
    end_ = batch.next_offset();
    if (end_ > flushed_ && !MUTANT("trust-readable-pages"))
      segment->NoteUnflushed(reader.position());
    bytes_read_ += batch.size_bytes();
  }
}

absl::StatusOr<std::optional<int64_t>> ReadBack::MaybeSkip(Segment* segment, int64_t position,
                                                           std::string_view why) {
  const auto following = segments_.upper_bound(segment->base());
  const Offset flushed =
      following == segments_.end() ? flushed_ : std::min(flushed_, following->first);
  if (skipped_ == nullptr || end_ >= flushed) return std::nullopt;
  Q_ASSIGN_OR_RETURN(std::optional<CorruptRange> range,
                     FindCorruptRange(*segment, position, end_, flushed, why));
  if (!range.has_value()) return std::nullopt;
  const std::optional<LeaderEpoch> epoch = epoch_for_ ? epoch_for_(end_) : std::nullopt;
  if (epoch.has_value() && *epoch > last_epoch_) epochs_->Assign(last_epoch_ = *epoch, end_);
  end_ = range->next;
  segment->NoteSkipped(end_);
  return skipped_->emplace_back(*std::move(range)).end;
}

std::string ReadBack::Misfit(const RecordBatchView& batch, const Segment& segment,
                             int64_t position) const {
  const absl::Status valid = ValidateBatch(batch, BatchLimits{}, BatchOrigin{true});
  if (!valid.ok() && !MUTANT("trust-torn-tail")) return std::string(valid.message());
  if (!Follows(batch.base_offset()) || batch.base_offset() > Offset(INT64_MAX - INT32_MAX) ||
      batch.last_offset() - segment.base() > INT32_MAX || position > INT32_MAX) {
    return absl::StrFormat("batch at offset %d where %d is next", batch.base_offset().value(),
                           end_.value());
  }
  if (batch.leader_epoch() < last_epoch_) {
    return absl::StrFormat("leader epoch %d after %d", batch.leader_epoch().value(),
                           last_epoch_.value());
  }
  const auto expected = epoch_for_ ? epoch_for_(batch.last_offset()) : std::nullopt;
  if (expected.has_value() && batch.leader_epoch() != *expected) {
    return absl::StrFormat("leader epoch %d where %d was recorded", batch.leader_epoch().value(),
                           expected->value());
  }
  return {};
}

absl::Status ReadBack::CheckReachesFlushed() const {
  if (end_ >= flushed_) return absl::OkStatus();
  const Segment& where = bad_.has_value() ? *bad_->segment : *segments_.rbegin()->second;
  return absl::DataLossError(absl::StrFormat(
      "%s: damaged at byte %d (%s): the log ends at offset %d, but was flushed up to %d",
      where.PathOf(".log"), bad_.has_value() ? bad_->position : where.size(),
      bad_.has_value() && !bad_->why.empty() ? bad_->why : "file ends", end_.value(),
      flushed_.value()));
}

}  // namespace quorate
