#include "storage/verify/start_marker.h"

#include "base/check.h"
#include "base/status_macros.h"
#include "storage/segment.h"

namespace quorate {

std::string StartMarker::PathFor(Offset start) const {
  return *directory_ + "/" + SegmentFileName(start, kStartMarkerSuffix);
}

absl::Status StartMarker::Adopt(Offset found) {
  if (offset_.has_value() && *offset_ > found) return files_->Remove(PathFor(found));
  Q_RETURN_IF_ERROR(Remove());
  offset_ = found;
  return absl::OkStatus();
}

absl::Status StartMarker::MoveTo(Offset start) {
  QCHECK_GE(start, Offset(0));
  if (offset_ == start) return absl::OkStatus();
  const absl::Status moved = offset_.has_value()
                                 ? files_->Rename(PathFor(*offset_), PathFor(start))
                                 : files_->Open(PathFor(start), OpenMode::kCreate).status();
  if (!moved.ok()) return Remove();
  offset_ = start;
  return absl::OkStatus();
}

absl::Status StartMarker::Remove() {
  if (!offset_.has_value()) return absl::OkStatus();
  const absl::Status removed = files_->Remove(PathFor(*offset_));
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  offset_.reset();
  return absl::OkStatus();
}

}  // namespace quorate
