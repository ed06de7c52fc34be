#include "storage/log_copy.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <string_view>
#include <vector>

#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/log_files.h"
#include "storage/segment.h"
#include "storage/verify/log_verifier.h"

namespace quorate {
namespace {

constexpr int64_t kPieceBytes = 1 << 20;
constexpr const char* kCopiedCompanions[] = {".index", ".timeindex", ".txnindex", ".snapshot"};

// The offset in the name of a segment or of a file that belongs to one.
std::optional<Offset> BaseOf(const std::string& name) {
  const size_t dot = name.rfind('.');
  return dot == std::string::npos ? std::nullopt : ParseSegmentFileName(name, name.substr(dot));
}

bool IsLeftover(const std::string& name) {
  if (IsVerifierFile(name)) return false;
  return name.ends_with(".tmp") || name.ends_with(".deleted") || name.ends_with(".cleaned");
}

absl::Status CopyRange(const File& from, File& to, int64_t begin, int64_t end) {
  std::string piece(static_cast<size_t>(std::min(kPieceBytes, end - begin)), '\0');
  for (int64_t at = begin; at < end; at += kPieceBytes) {
    const auto length = static_cast<size_t>(std::min(kPieceBytes, end - at));
    Q_ASSIGN_OR_RETURN(const size_t read, from.ReadAt(at, piece.data(), length));
    if (read < length) return absl::NotFoundError(from.path() + " was cut");
    Q_RETURN_IF_ERROR(to.WriteAt(at, std::array{std::string_view(piece.data(), length)}));
  }
  return to.Sync();
}

}  // namespace

template <typename IsNeeded>
absl::Status LogCopy::RemoveUnless(IsNeeded is_needed) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files_->List(to_));
  for (const std::string& name : names) {
    if (is_needed(name)) continue;
    copied_.erase(name);
    Q_RETURN_IF_ERROR(files_->Remove(to_ + "/" + name));
  }
  return absl::OkStatus();
}

absl::Status LogCopy::Begin() {
  if (begun_) return absl::OkStatus();
  Q_RETURN_IF_ERROR(files_->CreateDirectories(to_));
  Q_RETURN_IF_ERROR(files_->WriteFileAtomically(to_ + "/" + kPartitionMetadataName,
                                                PartitionMetadataText(topic_id_)));
  Q_RETURN_IF_ERROR(files_->SyncDirectory(ParentOf(to_)));
  begun_ = true;
  return absl::OkStatus();
}

absl::StatusOr<int64_t> LogCopy::Extend(const std::string& name, std::optional<int64_t> end) {
  Q_ASSIGN_OR_RETURN(const auto from, files_->Open(from_ + "/" + name, OpenMode::kRead));
  if (!end.has_value()) {
    Q_ASSIGN_OR_RETURN(end, from->Size());
  }
  const auto known = copied_.find(name);
  if (known != copied_.end() && known->second == *end) return 0;
  const int64_t begin = known == copied_.end() || known->second > *end ? 0 : known->second;
  copied_.erase(name);
  Q_ASSIGN_OR_RETURN(
      const auto to,
      files_->Open(to_ + "/" + name, begin == 0 ? OpenMode::kCreateFresh : OpenMode::kWrite));
  Q_RETURN_IF_ERROR(CopyRange(*from, *to, begin, *end));
  copied_[name] = *end;
  return *end - begin;
}

absl::StatusOr<int64_t> LogCopy::Renew(const std::string& name) {
  const auto from = files_->Open(from_ + "/" + name, OpenMode::kRead);
  if (absl::IsNotFound(from.status())) return 0;
  Q_RETURN_IF_ERROR(from.status());
  Q_ASSIGN_OR_RETURN(const int64_t size, (*from)->Size());
  const auto known = copied_.find(name);
  if (known != copied_.end() && known->second != size) copied_.erase(known);
  return Extend(name, size);
}

absl::StatusOr<LogCopy::Progress> LogCopy::Step(const std::map<Offset, int64_t>& segments,
                                                Offset flushed, int64_t most_bytes) {
  Q_RETURN_IF_ERROR(Begin());
  Q_RETURN_IF_ERROR(RemoveUnless([&segments](const std::string& name) {
    const std::optional<Offset> base = BaseOf(name);
    return base ? segments.contains(*base) : name == kPartitionMetadataName;
  }));
  Progress progress;
  for (const auto& [base, size] : segments) {
    if (base < complete_below_) continue;
    const std::string name = SegmentFileName(base, ".log");
    const auto held = [&] { return copied_.contains(name) ? copied_.at(name) : 0; };
    if (progress.left == 0 && progress.copied < most_bytes && held() != size) {
      const auto copied = Extend(name, std::min(size, held() + most_bytes - progress.copied));
      if (!copied.ok() && !absl::IsNotFound(copied.status())) return copied.status();
      progress.copied += copied.value_or(0);
    }
    progress.left += std::abs(size - held());
    const auto next = segments.upper_bound(base);
    if (progress.left > 0 || next == segments.end() || next->first >= flushed) continue;
    for (const char* suffix : kCopiedCompanions) {
      const auto copied = Renew(SegmentFileName(base, suffix));
      if (!copied.ok() && !absl::IsNotFound(copied.status())) return copied.status();
      progress.copied += copied.value_or(0);
    }
    complete_below_ = base + 1;
  }
  return progress;
}

void LogCopy::Forget(Offset offset) {
  Offset first(0);
  for (const auto& [name, bytes] : copied_) {
    const std::optional<Offset> base = ParseSegmentFileName(name, ".log");
    if (base && *base <= offset) first = std::max(first, *base);
  }
  std::erase_if(copied_,
                [first](const auto& file) { return BaseOf(file.first).value_or(first) >= first; });
  complete_below_ = std::min(complete_below_, first);
}

absl::Status LogCopy::Finish() {
  Q_RETURN_IF_ERROR(Begin());
  std::set<std::string> names;
  if (files_->Exists(from_)) {
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> listed, files_->List(from_));
    names.insert(listed.begin(), listed.end());
  }
  std::erase_if(names, IsLeftover);
  names.erase(kPartitionMetadataName);
  Q_RETURN_IF_ERROR(RemoveUnless([&names](const std::string& name) {
    return names.contains(name) || name == kPartitionMetadataName;
  }));
  for (const std::string& name : names) {
    FAILPOINT("storage.copy_finishes");
    Q_RETURN_IF_ERROR((name.ends_with(".log") ? Extend(name, std::nullopt) : Renew(name)).status());
  }
  return files_->SyncDirectory(to_);
}

absl::Status LogCopy::Discard(bool wholly) {
  begun_ = false;
  copied_.clear();
  complete_below_ = Offset(0);
  if (wholly) return files_->RemoveTree(to_);
  return RemoveUnless([](const std::string&) { return false; });
}

}  // namespace quorate
