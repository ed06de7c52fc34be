#include "storage/tail_buffer.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/file_pages.h"
#include "base/status_macros.h"

namespace quorate {

// A segment's file, together with its tail.
class TailBuffer::Reader final : public File, private FilePages {
 public:
  Reader(std::shared_ptr<File> file, std::shared_ptr<TailBuffer> tail)
      : file_(std::move(file)), tail_(std::move(tail)) {}

  const std::shared_ptr<File>& stored() const { return file_; }

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    const size_t before = CopyTail(offset, out, &length);
    if (before == 0) return length;
    Q_ASSIGN_OR_RETURN(const size_t got, file_->ReadAt(offset, out, before));
    return got < before ? got : length;
  }
  absl::StatusOr<int64_t> Size() const override {
    {
      const MutexLock lock(&tail_->mu_);
      if (tail_->file_ == file_) return tail_->extents_.back().end();
    }
    return file_->Size();
  }
  int64_t written_end() const override {
    const MutexLock lock(&tail_->mu_);
    return tail_->file_ == file_ ? tail_->extents_.front().position : INT64_MAX;
  }
  absl::Status Truncate(int64_t size) override {
    QCHECK_EQ(written_end(), INT64_MAX);
    return file_->Truncate(size);
  }
  absl::Status WriteAt(int64_t offset, std::span<const std::string_view> pieces) override {
    QCHECK_LE(offset, written_end());
    return file_->WriteAt(offset, pieces);
  }
  absl::Status Preallocate(int64_t offset, int64_t length) override {
    return file_->Preallocate(offset, length);
  }
  absl::Status Sync() override { return file_->Sync(); }
  // The time of the file would be too old for the tail.
  std::optional<int64_t> ModifiedAt() const override {
    return written_end() == INT64_MAX ? file_->ModifiedAt() : std::nullopt;
  }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return file_->Map(); }
  const FilePages& pages() const override { return *this; }
  const std::string& path() const override { return file_->path(); }
  int descriptor() const override { return file_->descriptor(); }
  std::shared_ptr<const File> Opened() const override { return file_->Opened(); }

 private:
  static std::span<const Extent> Overlapping(std::span<const Extent> extents, int64_t begin,
                                             int64_t end) {
    const auto first = std::ranges::upper_bound(extents, begin, {}, &Extent::end);
    return {first, std::ranges::lower_bound(first, extents.end(), end, {}, &Extent::position)};
  }
  // Fills the part of `out` that lies in the tail, and ends `length` with it. Returns the length of
  // the part before it.
  size_t CopyTail(int64_t offset, char* out, size_t* length) const {
    const MutexLock lock(&tail_->mu_);
    if (tail_->file_ != file_) return *length;
    const std::vector<Extent>& extents = tail_->extents_;
    const int64_t end =
        std::clamp(extents.back().end(), offset, offset + static_cast<int64_t>(*length));
    *length = static_cast<size_t>(end - offset);
    for (const Extent& extent : Overlapping(extents, offset, end)) {
      const int64_t from = std::max(offset, extent.position);
      extent.bytes.view().copy(out + (from - offset), static_cast<size_t>(end - from),
                               static_cast<size_t>(from - extent.position));
    }
    return static_cast<size_t>(std::clamp(extents.front().position, offset, end) - offset);
  }
  // The length of the part of a range that is in the file.
  int64_t Written(int64_t offset, int64_t length) const {
    return std::clamp(written_end() - offset, int64_t{0}, length);
  }

  // FilePages
  int64_t InMemory(int64_t offset, int64_t length) const override {
    const int64_t written = Written(offset, length);
    const int64_t there = written == 0 ? 0 : file_->pages().InMemory(offset, written);
    return there < written ? there : length;
  }
  void Load(int64_t offset, int64_t length) const override {
    if (const int64_t written = Written(offset, length)) file_->pages().Load(offset, written);
  }
  std::shared_ptr<void> WatchRead() const override { return file_->pages().WatchRead(); }
  void Drop(int64_t offset, int64_t length) const override { file_->pages().Drop(offset, length); }
  void Peek(int64_t offset, int64_t length, size_t max_pieces,
            std::vector<SharedBytes>* pieces) const override {
    const MutexLock lock(&tail_->mu_);
    const std::vector<Extent>& extents = tail_->extents_;
    if (tail_->file_ != file_ || offset < extents.front().position) return;
    for (const Extent& extent : Overlapping(extents, offset, offset + length)) {
      if (max_pieces-- == 0) break;
      const int64_t from = std::max(offset, extent.position);
      const int64_t to = std::min(offset + length, extent.end());
      pieces->push_back(extent.bytes.Slice(static_cast<size_t>(from - extent.position),
                                           static_cast<size_t>(to - from)));
    }
  }

  const std::shared_ptr<File> file_;
  const std::shared_ptr<TailBuffer> tail_;
};

void TailBuffer::Add(std::shared_ptr<File>* file, int64_t position, SharedBytes bytes) {
  QCHECK(!bytes.empty());
  if (const File& present = **file; typeid(present) != typeid(Reader))
    *file = std::make_shared<Reader>(*file, shared_from_this());
  const std::shared_ptr<File>& stored = static_cast<Reader&>(**file).stored();
  const MutexLock lock(&mu_);
  if (extents_.empty()) file_ = stored;
  QCHECK(file_ == stored);
  QCHECK(extents_.empty() || extents_.back().end() == position);
  extents_.push_back({position, std::move(bytes)});
}

bool TailBuffer::empty() const {
  const MutexLock lock(&mu_);
  return extents_.empty();
}

absl::Status TailBuffer::WriteOut(bool starts_writeback) {
  const MutexLock writing(&write_mu_);
  std::shared_ptr<File> file;
  int64_t position = 0;
  int64_t end = 0;
  std::vector<std::string_view> pieces;
  {
    const MutexLock lock(&mu_);
    if (extents_.empty()) return absl::OkStatus();
    file = file_;
    position = extents_.front().position;
    end = extents_.back().end();
    pieces.reserve(extents_.size());
    for (const Extent& extent : extents_) pieces.push_back(extent.bytes.view());
  }
  FAILPOINT("storage.before_write_out");
  absl::Status written = file->WriteAt(position, pieces);
  if (written.ok() && starts_writeback) file->pages().StartWriteback(position, end - position);
  const MutexLock lock(&mu_);
  if (written.ok() || MUTANT("tail-dropped-after-error")) Remove(pieces.size());
  return written;
}

void TailBuffer::Discard() {
  const MutexLock writing(&write_mu_);
  std::shared_ptr<File> file;  // It is closed without the lock.
  const MutexLock lock(&mu_);
  file = file_;
  Remove(extents_.size());
}

void TailBuffer::Remove(size_t count) {
  extents_.erase(extents_.begin(), extents_.begin() + static_cast<ptrdiff_t>(count));
  if (!extents_.empty()) return;
  extents_.shrink_to_fit();
  file_.reset();
}

}  // namespace quorate
