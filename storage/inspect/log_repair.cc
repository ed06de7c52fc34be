// The part of log_check.h that writes.
#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "storage/inspect/log_check.h"
#include "storage/verify/log_manifest.h"

namespace quorate {
namespace {

using Cure = LogFinding::Cure;

constexpr int64_t kPieceBytes = 1 << 20;

// A file that is written from front to back, and then takes the place of another.
class NewFile {
 public:
  NewFile(FileSystem* files, std::string path) : files_(files), path_(std::move(path)) {}

  absl::Status Open() {
    Q_ASSIGN_OR_RETURN(file_, files_->Open(path_ + ".tmp", OpenMode::kCreateFresh));
    return absl::OkStatus();
  }
  absl::Status Append(std::string_view bytes) {
    Q_RETURN_IF_ERROR(file_->WriteAt(size_, std::array{bytes}));
    size_ += static_cast<int64_t>(bytes.size());
    return absl::OkStatus();
  }
  // Bytes [begin, end) of `from`.
  absl::Status Append(const File& from, int64_t begin, int64_t end) {
    for (int64_t at = begin; at < end; at += kPieceBytes) {
      std::string piece(static_cast<size_t>(std::min(kPieceBytes, end - at)), '\0');
      Q_ASSIGN_OR_RETURN(const size_t read, from.ReadAt(at, piece.data(), piece.size()));
      if (read < piece.size()) return absl::AbortedError(from.path() + " has changed");
      Q_RETURN_IF_ERROR(Append(piece));
    }
    return absl::OkStatus();
  }
  absl::Status TakePlace(const std::string& directory) {
    Q_RETURN_IF_ERROR(file_->Sync());
    Q_RETURN_IF_ERROR(files_->Rename(path_ + ".tmp", path_));
    return files_->SyncDirectory(directory);
  }

 private:
  FileSystem* const files_;
  const std::string path_;
  std::shared_ptr<File> file_;
  int64_t size_ = 0;
};

absl::Status EditSegment(FileSystem* files, const std::string& directory,
                         const std::vector<const LogFinding*>& edits) {
  const std::string path = directory + "/" + edits.front()->file;
  Q_ASSIGN_OR_RETURN(const auto old, files->Open(path, OpenMode::kCreate));
  Q_ASSIGN_OR_RETURN(const int64_t size, old->Size());
  NewFile segment(files, path);
  Q_RETURN_IF_ERROR(segment.Open());
  int64_t copied = 0;
  for (const LogFinding* edit : edits) {
    Q_RETURN_IF_ERROR(segment.Append(*old, copied, edit->begin));
    Q_RETURN_IF_ERROR(segment.Append(edit->bytes));
    copied = edit->end;
    if (!edit->lost || edit->begin == edit->end) continue;
    NewFile saved(files, absl::StrFormat("%s/lost-%d.bytes", directory, edit->lost->begin.value()));
    Q_RETURN_IF_ERROR(saved.Open());
    Q_RETURN_IF_ERROR(saved.Append(*old, edit->begin, edit->end));
    Q_RETURN_IF_ERROR(saved.TakePlace(directory));
  }
  Q_RETURN_IF_ERROR(segment.Append(*old, copied, size));
  return segment.TakePlace(directory);
}

}  // namespace

absl::Status ApplyCures(FileSystem* files, const std::string& path,
                        const std::vector<LogFinding>& findings) {
  std::map<std::string, std::vector<const LogFinding*>> edits;
  for (const LogFinding& finding : findings) {
    const std::string file = path + "/" + finding.file;
    if (finding.cure == Cure::kEdit) edits[finding.file].push_back(&finding);
    if (finding.cure == Cure::kRemove) Q_RETURN_IF_ERROR(files->Remove(file));
    if (finding.cure == Cure::kReplace) {
      Q_RETURN_IF_ERROR(files->WriteFileAtomically(file, finding.bytes));
    }
  }
  // The next start describes the repaired log.
  if (const std::string manifest = path + "/" + kManifestName; files->Exists(manifest)) {
    Q_RETURN_IF_ERROR(files->Remove(manifest));
  }
  for (const auto& [name, of_segment] : edits) {
    Q_RETURN_IF_ERROR(EditSegment(files, path, of_segment));
  }
  return files->SyncDirectory(path);
}

absl::StatusOr<LogReport> RepairLog(FileSystem* files, const std::string& path,
                                    const StoredDirectory& around, const LogReport& report) {
  if (std::ranges::any_of(report.findings, [](const auto& one) { return one.lost.has_value(); })) {
    Q_RETURN_IF_ERROR(files->WriteFileAtomically(path + "/" + kRepairedMarkName, ""));
  }
  Q_RETURN_IF_ERROR(ApplyCures(files, path, report.findings));
  Q_ASSIGN_OR_RETURN(LogReport then, CheckLog(files, path, around));
  // Nothing is given up that `report` has not named.
  std::erase_if(then.findings, [](const LogFinding& finding) {
    return finding.cure == Cure::kNone || finding.lost.has_value();
  });
  Q_RETURN_IF_ERROR(ApplyCures(files, path, then.findings));
  return CheckLog(files, path, around);
}

}  // namespace quorate
