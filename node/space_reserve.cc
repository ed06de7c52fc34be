#include "node/space_reserve.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "storage/log_files.h"
#include "storage/wal/wal_format.h"

namespace quorate {
namespace {

constexpr char kName[] = "/.space-reserve";
constexpr int64_t kPage = 4096;

}  // namespace

SpaceReserve::Reserve::Reserve(FileSystem* files, const std::string& directory) {
  absl::StatusOr<std::shared_ptr<File>> file = files->Open(directory + kName, OpenMode::kCreate);
  if (file.ok()) {
    file_ = *std::move(file);
    const MutexLock lock(&mu_);
    bytes_ = std::min(file_->Size().value_or(0), kReserveBytes);
  }
  Fill();
}

void SpaceReserve::Reserve::Fill() {
  const MutexLock lock(&mu_);
  if (file_ == nullptr || bytes_ >= kReserveBytes) return;
  // The size tells the next process what is reserved.
  if (file_->Preallocate(bytes_, kReserveBytes - bytes_).ok() &&
      file_->Truncate(kReserveBytes).ok()) {
    bytes_ = kReserveBytes;
    return;
  }
  IgnoreError(file_->Truncate(bytes_), "what was reserved beyond is only missing elsewhere");
}

bool SpaceReserve::Reserve::GiveAway(int64_t bytes) {
  const MutexLock lock(&mu_);
  if (file_ == nullptr || bytes_ == 0) return false;
  const int64_t left = std::max<int64_t>(bytes_ - bytes, 0) / kPage * kPage;
  if (!file_->Truncate(left).ok()) return false;
  bytes_ = left;
  return true;
}

absl::Status SpaceReserve::Reserve::WithSpace(int64_t bytes,
                                              absl::FunctionRef<absl::Status()> write) {
  absl::Status status = write();
  // Others may take what is given away before this write gets it.
  for (int64_t piece = bytes + 2 * kPage; absl::IsResourceExhausted(status) && GiveAway(piece);
       piece *= 2) {
    status = write();
  }
  return status;
}

class SpaceReserve::ServedFile final : public File {
 public:
  ServedFile(std::shared_ptr<File> file, Reserve* reserve)
      : file_(std::move(file)), reserve_(*reserve) {}

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    return file_->ReadAt(offset, out, length);
  }
  absl::Status WriteAt(int64_t offset, std::span<const std::string_view> pieces) override {
    int64_t bytes = 0;
    for (const std::string_view piece : pieces) bytes += static_cast<int64_t>(piece.size());
    return reserve_.WithSpace(bytes, [&] { return file_->WriteAt(offset, pieces); });
  }
  absl::Status Preallocate(int64_t offset, int64_t length) override {
    // Who asks for more than a write needs does without.
    if (length > kReserveBytes / 16) return file_->Preallocate(offset, length);
    return reserve_.WithSpace(length, [&] { return file_->Preallocate(offset, length); });
  }
  absl::Status Sync() override {
    reserve_.Fill();
    return file_->Sync();
  }
  absl::Status Truncate(int64_t size) override { return file_->Truncate(size); }
  absl::StatusOr<int64_t> Size() const override { return file_->Size(); }
  std::optional<int64_t> ModifiedAt() const override { return file_->ModifiedAt(); }
  const FilePages& pages() const override { return file_->pages(); }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return file_->Map(); }
  const std::string& path() const override { return file_->path(); }
  int descriptor() const override { return file_->descriptor(); }

 private:
  const std::shared_ptr<File> file_;
  Reserve& reserve_;
};

SpaceReserve::SpaceReserve(FileSystem* files, const std::vector<std::string>& directories)
    : files_(*files) {
  for (const std::string& directory : directories) {
    reserves_[directory] = std::make_unique<Reserve>(files, directory);
  }
}

SpaceReserve::Reserve* SpaceReserve::ReserveFor(const std::string& path) const {
  if (IsTopicSegment(path) || IsWalDataFile(path)) return nullptr;
  for (const auto& [directory, reserve] : reserves_) {
    if (path.starts_with(directory + "/")) return reserve.get();
  }
  return nullptr;
}

absl::StatusOr<std::shared_ptr<File>> SpaceReserve::Open(const std::string& path, OpenMode mode) {
  absl::StatusOr<std::shared_ptr<File>> file = files_.Open(path, mode);
  Reserve* const reserve = mode == OpenMode::kRead ? nullptr : ReserveFor(path);
  if (!file.ok() || reserve == nullptr) return file;
  return std::make_shared<ServedFile>(*std::move(file), reserve);
}

absl::Status SpaceReserve::CreateDirectories(const std::string& path) {
  Reserve* const reserve = ReserveFor(path);
  if (reserve == nullptr) return files_.CreateDirectories(path);
  return reserve->WithSpace(0, [&] { return files_.CreateDirectories(path); });
}

}  // namespace quorate
