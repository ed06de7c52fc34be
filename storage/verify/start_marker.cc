#include "storage/verify/start_marker.h"

#include <glog/logging.h>

#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/segment_names.h"

namespace quorate {

std::optional<Offset> ParseStartMarker(std::string_view name) {
  if (!name.ends_with(kStartMarkerSuffix)) return std::nullopt;
  return ParseSegmentFileName(name.substr(0, name.find('.')), "");
}

std::string StartMarkerName(const Uuid& topic_id, std::string_view partition, Offset start) {
  const std::string stem = absl::StrFormat("%s.%s", SegmentFileName(start, ""), partition);
  return absl::StrFormat("%s.%08x%s", stem, Crc32c(topic_id.ToString() + stem), kStartMarkerSuffix);
}

std::string_view StartMarker::partition() const {
  const std::string_view directory = *directory_;
  return directory.substr(directory.find_last_not_of("0123456789") + 1);
}

std::string StartMarker::PathFor(Offset start) const {
  return *directory_ + "/" + StartMarkerName(*topic_id_, partition(), start);
}

absl::Status StartMarker::Load(const std::set<std::string>& names, bool accepts_plain) {
  std::vector<std::string> markers;
  std::string own;      // the highest, as the names are in order
  std::string sibling;  // another partition of this topic that has a marker here
  for (const std::string& name : names) {
    const std::optional<Offset> start = ParseStartMarker(name);
    if (!start) continue;
    markers.push_back(name);
    const size_t begin = name.find('.') + 1;
    const std::string named = name.substr(begin, name.find('.', begin) - begin);
    const bool is_proven = name == StartMarkerName(*topic_id_, named, *start);
    if (is_proven && named != partition()) {
      sibling = named;
    } else if (is_proven ||
               (accepts_plain && name == SegmentFileName(*start, kStartMarkerSuffix))) {
      own = name;
    }
  }
  if (own.empty() && !sibling.empty())
    return DamageError(*directory_ + " has the files of partition " + sibling);
  for (const std::string& name : markers) {
    if (name == own) continue;
    LOG(WARNING) << *directory_ << "/" << name << " is not this log's start marker; removed";
    Q_RETURN_IF_ERROR(files_->Remove(*directory_ + "/" + name));
  }
  const std::optional<Offset> start = ParseStartMarker(own);
  if (start && *directory_ + "/" + own != PathFor(*start))
    Q_RETURN_IF_ERROR(files_->Rename(*directory_ + "/" + own, PathFor(*start)));
  offset_ = start;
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
