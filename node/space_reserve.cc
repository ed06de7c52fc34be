#include "node/space_reserve.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "base/check.h"
#include "base/error_reason.h"
#include "base/metadata_topic.h"
#include "base/paths.h"
#include "base/random.h"
#include "base/status_macros.h"
#include "storage/log_files.h"
#include "storage/wal/wal_format.h"

namespace quorate {
namespace {

constexpr char kName[] = "/.space-reserve";
// The reserve grows and shrinks by this much, because btrfs frees only whole extents.
constexpr int64_t kReservePiece = 256 << 10;
constexpr int64_t kHalfReserve = SpaceReserve::kReserveBytes / 2;

bool IsDiskFull(const absl::Status& status) {
  if (status.ok()) return false;
  return (absl::IsResourceExhausted(status) &&
          !HasReason(status, ErrorReason::kNoFileDescriptors)) ||
         status.GetPayload(kNoSpacePayload).has_value();
}

int64_t FloorFor(const std::string& path) {
  const std::string name = path.substr(path.rfind('/'));
  if (IsTopicSegment(path) || IsWalDataFile(path) || name.ends_with(".cleaned"))
    return SpaceReserve::kReserveBytes;
  if (absl::StrContains(path, std::string(kMetadataLogName))) return 0;
  for (const char* part : {"index", "/kept-offsets", "/.events", "/.incidents", "/.offset-ch"}) {
    if (absl::StrContains(name, part)) return kHalfReserve;
  }
  return 0;
}

// The part of the file's size that has disk space.
int64_t AllocatedBytes(const File& file) {
  const int64_t size = file.Size().value_or(0);
  struct stat attributes;
  if (fstat(file.descriptor(), &attributes) != 0) return size;
  return std::min<int64_t>(size, attributes.st_blocks * 512);
}

}  // namespace

SpaceReserve::Reserve::Reserve(FileSystem* files, const std::string& directory)
    : files_(*files), path_(directory + kName) {
  IgnoreError(Refill(kReserveBytes), "it is refilled once there is space");
}

absl::Status SpaceReserve::Reserve::AddPiece() {
  if (file_ == nullptr) {
    Q_ASSIGN_OR_RETURN(file_, files_.Open(path_, OpenMode::kCreate));
    bytes_ = std::min(AllocatedBytes(*file_), kReserveBytes) / kReservePiece * kReservePiece;
    return absl::OkStatus();
  }
  const int64_t end = bytes_ + kReservePiece;
  absl::Status status = file_->Preallocate(bytes_, kReservePiece);
  if (status.ok()) status = file_->Truncate(end);  // The size tells the next process.
  if (status.ok() && AllocatedBytes(*file_) < end) {
    // ZFS and NFS reserve nothing in advance, and may compress or deduplicate what is written.
    SeededRandom random(static_cast<uint64_t>(end));
    std::string noise(kReservePiece, '\0');
    std::ranges::generate(noise, [&random] { return static_cast<char>(random.Next()); });
    const std::string_view piece = noise;
    status = file_->WriteAt(bytes_, {&piece, 1});
    if (status.ok()) status = file_->Sync();
  }
  if (status.ok()) {
    bytes_ = end;
  } else {
    IgnoreError(file_->Truncate(bytes_), "what was reserved beyond is only missing elsewhere");
  }
  return status;
}

absl::Status SpaceReserve::Reserve::Refill(int64_t floor) {
  if (bytes_ >= floor) return absl::OkStatus();
  const MutexLock lock(&mu_);
  absl::Status status;
  while (status.ok() && bytes_ < kReserveBytes) status = AddPiece();
  // A reserve that is broken otherwise must not stop the writes.
  if (bytes_ >= floor || !IsDiskFull(status)) return absl::OkStatus();
  return absl::ResourceExhaustedError(status.message());
}

absl::Status SpaceReserve::Reserve::Lend(int64_t floor, Change change) {
  absl::Status status = change();
  if (!IsDiskFull(status) || floor == kReserveBytes) return status;
  // No refill may take a piece back before the change has had it.
  const MutexLock lock(&mu_);
  status = change();
  while (IsDiskFull(status) && bytes_ > floor) {
    QCHECK_EQ(bytes_ % kReservePiece, 0);
    if (!file_->Truncate(bytes_ - kReservePiece).ok()) break;
    bytes_ -= kReservePiece;
    status = change();
  }
  return status;
}

absl::Status SpaceReserve::Reserve::Grow(int64_t floor, Change change) {
  Q_RETURN_IF_ERROR(Refill(floor));
  return Lend(floor, change);
}

class SpaceReserve::ServedFile final : public File {
 public:
  ServedFile(std::shared_ptr<File> file, Reserve* reserve)
      : file_(std::move(file)),
        reserve_(*reserve),
        floor_(FloorFor(file_->path())),
        is_segment_(IsTopicSegment(file_->path())) {}

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    return file_->ReadAt(offset, out, length);
  }
  absl::Status WriteAt(int64_t offset, std::span<const std::string_view> pieces) override {
    const auto write = [&] { return file_->WriteAt(offset, pieces); };
    if (!is_segment_) return reserve_.Grow(floor_, write);
    // An append has its space from Preallocate. A recovery writes records that are there again.
    absl::Status status = write();
    if (!IsDiskFull(status)) return status;
    int64_t end = offset;
    for (const std::string_view piece : pieces) end += std::ssize(piece);
    return end <= file_->Size().value_or(0) ? reserve_.Lend(kHalfReserve, write) : status;
  }
  absl::Status Preallocate(int64_t offset, int64_t length) override {
    // Who asks for more than a write needs does without.
    return reserve_.Grow(length > kReservePiece ? kReserveBytes : floor_,
                         [&] { return file_->Preallocate(offset, length); });
  }
  absl::Status Sync() override {
    Q_RETURN_IF_ERROR(file_->Sync());
    // Another process could take what was released.
    if (floor_ == 0) IgnoreError(reserve_.Refill(kReserveBytes), "the disk is still full");
    return absl::OkStatus();
  }
  absl::Status Truncate(int64_t size) override {
    return reserve_.Lend(0, [&] { return file_->Truncate(size); });
  }
  absl::StatusOr<int64_t> Size() const override { return file_->Size(); }
  std::optional<int64_t> ModifiedAt() const override { return file_->ModifiedAt(); }
  const FilePages& pages() const override { return file_->pages(); }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return file_->Map(); }
  const std::string& path() const override { return file_->path(); }
  int descriptor() const override { return file_->descriptor(); }

 private:
  const std::shared_ptr<File> file_;
  Reserve& reserve_;
  const int64_t floor_;
  const bool is_segment_;
};

SpaceReserve::SpaceReserve(FileSystem* files, const std::vector<std::string>& directories)
    : files_(*files) {
  for (const std::string& directory : directories) {
    reserves_[directory] = std::make_unique<Reserve>(files, directory);
  }
}

SpaceReserve::Reserve* SpaceReserve::ReserveFor(const std::string& path) const {
  Reserve* nearest = nullptr;  // One directory may lie in another.
  for (const auto& [directory, reserve] : reserves_) {
    if (LiesIn(path, directory)) nearest = reserve.get();
  }
  return nearest;
}

absl::StatusOr<std::shared_ptr<File>> SpaceReserve::Open(const std::string& path, OpenMode mode) {
  Reserve* const reserve = mode == OpenMode::kRead ? nullptr : ReserveFor(path);
  if (reserve == nullptr) return files_.Open(path, mode);
  // An empty segment gets the reserve too, because retention rolls before it deletes the last one.
  const int64_t floor = IsTopicSegment(path) ? 0 : std::min(FloorFor(path), kHalfReserve);
  std::shared_ptr<File> file;
  Q_RETURN_IF_ERROR(reserve->Lend(floor, [&]() -> absl::Status {
    Q_ASSIGN_OR_RETURN(file, files_.Open(path, mode));
    return absl::OkStatus();
  }));
  return std::make_shared<ServedFile>(std::move(file), reserve);
}

absl::Status SpaceReserve::CreateDirectories(const std::string& path) {
  Reserve* const reserve = ReserveFor(path);
  const auto create = [&] { return files_.CreateDirectories(path); };
  if (reserve == nullptr || files_.IsDirectory(path)) return create();
  return reserve->Grow(path.ends_with(kMetadataLogName) ? 0 : kHalfReserve, create);
}

absl::Status SpaceReserve::Rename(const std::string& from, const std::string& to) {
  Reserve* const reserve = ReserveFor(to);
  const auto rename = [&] { return files_.Rename(from, to); };
  return reserve == nullptr ? rename() : reserve->Lend(0, rename);
}

}  // namespace quorate
