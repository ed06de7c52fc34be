#include "broker/replica/log_dirs/saved_tail.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "storage/segment.h"

namespace quorate {
namespace {

constexpr int64_t kTailPieceBytes = int64_t{4} << 20;
constexpr int64_t kTailSegmentBytes = int64_t{1} << 30;
// Of the log's name; the rest of a file name's 255 bytes is for what follows it.
constexpr size_t kTailNameMax = 150;

// Writes the batches from `from` on into one segment file; returns where the next one begins.
absl::StatusOr<Offset> CopyTailSegment(FileSystem* files, const Log& log, Offset from,
                                       const std::string& directory) {
  std::shared_ptr<File> file;
  int64_t size = 0;
  while (from < log.end_offset() && size < kTailSegmentBytes) {
    Q_ASSIGN_OR_RETURN(const LogReadResult read,
                       log.Read(from, log.end_offset(), kTailPieceBytes, /*at_least_one=*/true));
    Q_ASSIGN_OR_RETURN(const std::string bytes, read.ToBytes());
    if (bytes.empty()) {  // Compaction has left no batch up to the end.
      from = log.end_offset();
      break;
    }
    if (file == nullptr) {
      const std::string path = directory + "/" + SegmentFileName(read.first_offset, ".log");
      Q_ASSIGN_OR_RETURN(file, files->Open(path, OpenMode::kCreateFresh));
    }
    Q_RETURN_IF_ERROR(file->WriteAt(size, std::array{std::string_view(bytes)}));
    size += read.bytes;
    from = read.next_offset;
  }
  if (file != nullptr) Q_RETURN_IF_ERROR(file->Sync());
  return from;
}

absl::Status CopyTail(FileSystem* files, const Log& log, Offset from,
                      const std::string& directory) {
  Q_RETURN_IF_ERROR(files->CreateDirectories(directory));
  while (from < log.end_offset()) {
    Q_ASSIGN_OR_RETURN(from, CopyTailSegment(files, log, from, directory));
  }
  return files->SyncDirectory(directory);
}

}  // namespace

absl::StatusOr<std::string> SaveTail(FileSystem* files, const Log& log, const Uuid& topic,
                                     Offset from) {
  const size_t slash = log.directory().rfind('/');
  const std::string parent = log.directory().substr(0, slash);
  const std::string name = absl::StrFormat(
      "%s.%s.offsets-%d-%d.epoch-%d", log.directory().substr(slash + 1, kTailNameMax),
      topic.ToString(), from.value(), log.end_offset().value() - 1,
      log.latest_epoch().value_or(kNoLeaderEpoch).value());
  const std::string final_name = name + std::string(kStraySuffix);
  const std::string path = parent + "/" + final_name;
  if (files->Exists(path)) return path;
  const std::string unfinished_name = name + std::string(kDeleteSuffix);
  const std::string unfinished = parent + "/" + unfinished_name;
  absl::Status status = CopyTail(files, log, from, unfinished);
  if (status.ok()) status = RenameIn(files, parent, unfinished_name, final_name);
  if (status.ok()) return path;
  IgnoreError(files->RemoveTree(unfinished), "the next start removes it");
  return status;
}

}  // namespace quorate
