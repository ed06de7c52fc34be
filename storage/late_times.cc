#include "storage/late_times.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "storage/checkpoint_text.h"
#include "storage/records/record_frames.h"

namespace quorate {
WallMillis LateTimes::NewestIn(Offset begin, Offset end) const {
  WallMillis newest = kNoTimestamp;
  for (const LateStretch& stretch : stretches_) {
    if (stretch.begin >= begin && stretch.begin < end) newest = std::max(newest, stretch.newest);
  }
  return newest;
}

void LateTimes::Forget(Offset begin, Offset end) {
  std::erase_if(stretches_, [&](const LateStretch& stretch) {
    return stretch.begin >= begin && stretch.begin < end;
  });
}

void LateTimes::Keep(Offset start, Offset end) {
  std::erase_if(stretches_, [start, end](const LateStretch& stretch) {
    return stretch.end <= start || stretch.end > end;
  });
}

std::string LateTimes::Serialize() const {
  std::string text = absl::StrFormat("0\n%d\n", stretches_.size());
  for (const LateStretch& stretch : stretches_) {
    absl::StrAppendFormat(&text, "%d %d %d\n", stretch.begin.value(), stretch.end.value(),
                          stretch.newest);
  }
  return text;
}

absl::StatusOr<LateTimes> LateTimes::Parse(std::string_view text) {
  LateTimes times;
  Q_ASSIGN_OR_RETURN(const std::vector<std::string_view> lines, CheckpointLines(text));
  for (std::string_view line : lines) {
    int64_t begin = 0;
    int64_t end = 0;
    int64_t newest = 0;
    if (!TakeLastNumber(&line, &newest) || !TakeLastNumber(&line, &end) ||
        !TakeLastNumber(&line, &begin) || !line.empty() || begin < 0 || end <= begin) {
      return absl::DataLossError("record times: malformed line");
    }
    times.Add({Offset(begin), Offset(end), newest});
  }
  return times;
}

absl::Status TimeCheck::Run() {
  Q_ASSIGN_OR_RETURN(const std::string bytes, read_.ToBytes());
  std::string_view rest = bytes;
  for (const FileSlice& slice : read_.slices) {  // each is of one segment
    ReadSlice(rest.substr(0, slice.length));
    rest.remove_prefix(slice.length);
  }
  return absl::OkStatus();
}

void TimeCheck::ReadSlice(std::string_view batches) {
  LateStretch late;
  while (!batches.empty()) {
    const auto batch = RecordBatchView::Parse(batches);
    if (!batch.ok()) break;  // damaged: the scrubber's affair
    batches.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    if (batch->is_control()) continue;
    RecordFrames frames(*batch);
    WallMillis newest = kNoTimestamp;
    while (frames.Next()) newest = std::max(newest, frames.timestamp());
    if (!frames.status().ok()) {
      unreadable_.push_back(
          {batch->base_offset(), batch->next_offset(), std::string(frames.status().message())});
    }
    const bool stamped = batch->timestamp_type() == TimestampType::kLogAppendTime;
    if (stamped || newest <= batch->max_timestamp()) continue;
    if (late.end == Offset(0)) late.begin = batch->base_offset();
    late.end = batch->next_offset();
    late.newest = std::max(late.newest, newest);
  }
  if (late.end > Offset(0)) late_.push_back(late);
}

}  // namespace quorate
