#include "storage/rewrite.h"

#include <array>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/batch_reader.h"

namespace quorate {

absl::Status SyncRewritten(File& file) {
  const absl::Status synced = file.Sync();
  return synced.GetPayload(kNoSpacePayload) ? absl::ResourceExhaustedError(synced.message())
                                            : synced;
}

absl::StatusOr<std::shared_ptr<File>> RewriteBatches(FileSystem& files, const std::string& path,
                                                     int64_t begin, int64_t end) {
  QCHECK_LE(begin, end);
  // A descriptor that was open during a failed attempt would report that error again.
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, files.Open(path, OpenMode::kWrite));
  Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
  if (size > end && !MUTANT("leave-what-lies-behind")) Q_RETURN_IF_ERROR(file->Truncate(end));
  BatchReader reader(file, begin, end, kScanChunk);
  std::string batches;
  for (int64_t at = begin; at < end; at += std::ssize(batches)) {
    batches.clear();
    while (batches.size() < kScanChunk && at + std::ssize(batches) < end) {
      Q_ASSIGN_OR_RETURN(const BatchReader::Found found, reader.Next(/*whole=*/true));
      // The kernel may drop clean pages at any time.
      if (found != BatchReader::Found::kBatch || !reader.batch().VerifyCrc()) {
        return absl::DataLossError(
            absl::StrFormat("%s: the unflushed batch at byte %d is gone", path, reader.position()));
      }
      batches.append(reader.batch().bytes());
    }
    Q_RETURN_IF_ERROR(file->WriteAt(at, std::array{std::string_view(batches)}));
  }
  Q_RETURN_IF_ERROR(SyncRewritten(*file));
  return file;
}

}  // namespace quorate
