#include "backup/store/directory_store.h"

#include <atomic>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/file_pages.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

struct DirectoryLock final : StoreLock {
  absl::Status Renew() override {
    if (files->Exists(path)) return absl::OkStatus();
    return absl::FailedPreconditionError(
        path + " was moved or removed during this run; run the command again");
  }

  FileSystem* files = nullptr;
  std::string path;
  std::unique_ptr<FileLock> file;
};

class DirectoryStore final : public ObjectStore {
 public:
  DirectoryStore(FileSystem* files, std::string path, std::function<void()> after_piece)
      : files_(*files), path_(std::move(path)), after_piece_(std::move(after_piece)) {}

  absl::Status Put(const std::string& name, std::span<const std::string_view> pieces,
                   const std::string& /*sha256*/) override {
    const std::string path = PathOf(name);
    Q_RETURN_IF_ERROR(files_.CreateDirectories(path.substr(0, path.rfind('/'))));
    const std::string part = absl::StrFormat("%s.%d%s", path, ++parts_, kPartSuffix);
    Q_ASSIGN_OR_RETURN(const auto file, files_.Open(part, OpenMode::kCreateFresh));
    absl::Status status = Write(*file, pieces);
    if (status.ok()) status = file->Sync();
    // Nothing reads it soon, and a broker on this machine needs the page cache.
    file->pages().Drop(0, kMaxObjectBytes);
    if (status.ok()) return files_.Rename(part, path);
    IgnoreError(files_.Remove(part), "prune removes what is left");
    return status;
  }

  absl::StatusOr<SharedBytes> Get(const std::string& name) override {
    Q_ASSIGN_OR_RETURN(const auto file, files_.Open(PathOf(name), OpenMode::kRead));
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    if (size > kMaxObjectBytes)
      return absl::DataLossError("it is larger than any object of a backup");
    const auto buffer = std::make_shared_for_overwrite<char[]>(static_cast<size_t>(size));
    Q_ASSIGN_OR_RETURN(const size_t length,
                       file->ReadAt(0, buffer.get(), static_cast<size_t>(size)));
    return SharedBytes(buffer, {buffer.get(), length});
  }

  absl::StatusOr<Listing> List(const std::string& directory) override {
    if (files_.Exists(path_) && !files_.IsDirectory(path_))
      return absl::FailedPreconditionError(path_ + " is not a directory");
    const auto names = files_.List(PathOf(directory));
    if (absl::IsNotFound(names.status())) return Listing();
    Q_RETURN_IF_ERROR(names.status());
    Listing listing;
    for (const std::string& name : *names) {
      if (directory.empty() || files_.IsDirectory(PathOf(directory + name))) {
        listing[name] = -1;
        continue;
      }
      const auto file = files_.Open(PathOf(directory + name), OpenMode::kRead);
      if (absl::IsNotFound(file.status())) continue;  // renamed meanwhile
      Q_RETURN_IF_ERROR(file.status());
      Q_ASSIGN_OR_RETURN(listing[name], (*file)->Size());
    }
    return listing;
  }

  absl::Status Delete(const std::string& name) override { return files_.RemoveTree(PathOf(name)); }

  absl::Status Sync(const std::string& directory) override {
    if (!directory.empty() && files_.Exists(PathOf(directory)))
      Q_RETURN_IF_ERROR(files_.SyncDirectory(PathOf(directory)));
    return files_.SyncDirectory(path_);
  }

  absl::StatusOr<std::unique_ptr<StoreLock>> Lock() override {
    Q_RETURN_IF_ERROR(files_.CreateDirectories(path_));
    Q_RETURN_IF_ERROR(files_.Open(PathOf(kLockName), OpenMode::kCreate).status());
    auto file = files_.Lock(PathOf(kLockName));
    if (absl::IsFailedPrecondition(file.status()))
      return absl::FailedPreconditionError(
          path_ + " is locked by another backup or prune; wait until it has ended");
    auto lock = std::make_unique<DirectoryLock>();
    Q_ASSIGN_OR_RETURN(lock->file, std::move(file));
    lock->files = &files_;
    lock->path = PathOf(kLockName);
    return lock;
  }

  const std::string& location() const override { return path_; }

 private:
  absl::Status Write(File& file, std::span<const std::string_view> pieces) const {
    if (!after_piece_) return file.WriteAt(0, pieces);
    for (int64_t position = 0; const std::string_view& piece : pieces) {
      Q_RETURN_IF_ERROR(file.WriteAt(position, std::span(&piece, 1)));
      position += std::ssize(piece);
      after_piece_();
    }
    return absl::OkStatus();
  }

  std::string PathOf(const std::string& name) const {
    std::string path = path_ + "/" + name;
    if (path.ends_with('/')) path.pop_back();
    return path;
  }

  FileSystem& files_;
  const std::string path_;
  const std::function<void()> after_piece_;
  std::atomic<int64_t> parts_ = 0;
};

}  // namespace

std::unique_ptr<ObjectStore> NewDirectoryStore(FileSystem* files, std::string path,
                                               std::function<void()> after_piece) {
  QCHECK(!path.empty());
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return std::make_unique<DirectoryStore>(files, std::move(path), std::move(after_piece));
}

}  // namespace quorate
