#include "console/web/timed_files.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/status_macros.h"

namespace quorate {
namespace {

class TimedFile final : public ReadOnlyFile {
 public:
  TimedFile(std::shared_ptr<File> file, const Clock* clock, MonoTime until)
      : file_(std::move(file)), clock_(clock), until_(until) {}

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    if (clock_->Now() >= until_) {
      return absl::DeadlineExceededError("it took too long to read the data for this page");
    }
    return file_->ReadAt(offset, out, length);
  }
  absl::StatusOr<int64_t> Size() const override { return file_->Size(); }
  std::optional<int64_t> ModifiedAt() const override { return file_->ModifiedAt(); }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return file_->Map(); }
  const std::string& path() const override { return file_->path(); }
  int descriptor() const override { return file_->descriptor(); }

 private:
  const std::shared_ptr<File> file_;
  const Clock* const clock_;
  const MonoTime until_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<File>> TimedFiles::Open(const std::string& path, OpenMode mode) {
  if (mode != OpenMode::kRead) return OnlyRead(path);
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, files_->Open(path, mode));
  return std::make_shared<TimedFile>(std::move(file), clock_, until_);
}

}  // namespace quorate
