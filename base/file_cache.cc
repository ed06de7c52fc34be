#include "base/file_cache.h"

#include <algorithm>

#include "base/check.h"
#include "base/error_reason.h"
#include "base/file_pages.h"
#include "base/paths.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr size_t kLeastFilesPerDirectory = 4;

using MappingCount = std::shared_ptr<std::atomic<int64_t>>;

// A mapping that counts against the bound while it lives.
class CountedMapping final : public FileMapping {
 public:
  CountedMapping(std::shared_ptr<const FileMapping> mapping, MappingCount free)
      : mapping_(std::move(mapping)), free_(std::move(free)) {
    --*free_;
  }
  ~CountedMapping() override { ++*free_; }
  CountedMapping(const CountedMapping&) = delete;
  CountedMapping& operator=(const CountedMapping&) = delete;

  std::string_view bytes() const override { return mapping_->bytes(); }

 private:
  const std::shared_ptr<const FileMapping> mapping_;
  const MappingCount free_;
};

// What takes the place of a mapping beyond the bound.
class CopiedMapping final : public FileMapping {
 public:
  explicit CopiedMapping(std::string bytes) : bytes_(std::move(bytes)) {}
  std::string_view bytes() const override { return bytes_; }

 private:
  const std::string bytes_;
};

// A file that is open only while its table has room for it.
class CachedFile final : public File, private FilePages {
 public:
  using Access = OpenFiles::Access;

  CachedFile(std::string path, std::shared_ptr<OpenFiles> table,
             std::shared_ptr<OpenFiles::Entry> entry, MappingCount free_mappings)
      : path_(std::move(path)),
        table_(std::move(table)),
        entry_(std::move(entry)),
        free_mappings_(std::move(free_mappings)) {}
  ~CachedFile() override { table_->Forget(*entry_); }
  CachedFile(const CachedFile&) = delete;
  CachedFile& operator=(const CachedFile&) = delete;

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, Acquire(Access::kRead));
    return file->ReadAt(offset, out, length);
  }
  absl::Status WriteAt(int64_t offset, std::span<const std::string_view> pieces) override {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, Acquire(Access::kWrite));
    absl::Status written = file->WriteAt(offset, pieces);
    OpenFiles::EndWrite(*entry_);
    return written;
  }
  absl::Status Preallocate(int64_t offset, int64_t length) override {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, Acquire(Access::kRead));
    return file->Preallocate(offset, length);
  }
  absl::Status Sync() override { return table_->Sync(*entry_); }
  absl::Status Truncate(int64_t size) override {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, Acquire(Access::kResize));
    absl::Status cut = file->Truncate(size);
    OpenFiles::EndWrite(*entry_);
    return cut;
  }
  absl::StatusOr<int64_t> Size() const override {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, Acquire(Access::kRead));
    return file->Size();
  }
  std::optional<int64_t> ModifiedAt() const override {
    const std::shared_ptr<const File> file = Opened();
    return file == nullptr ? std::nullopt : file->ModifiedAt();
  }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override {
    Q_ASSIGN_OR_RETURN(const std::shared_ptr<File> file, Acquire(Access::kRead));
    if (*free_mappings_ > 0) {
      Q_ASSIGN_OR_RETURN(std::shared_ptr<const FileMapping> mapping, file->Map());
      return std::make_shared<CountedMapping>(std::move(mapping), free_mappings_);
    }
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    std::string bytes(static_cast<size_t>(size), '\0');
    Q_ASSIGN_OR_RETURN(const size_t length, file->ReadAt(0, bytes.data(), bytes.size()));
    bytes.resize(length);
    return std::make_shared<CopiedMapping>(std::move(bytes));
  }
  const FilePages& pages() const override { return *this; }
  const std::string& path() const override { return path_; }
  int descriptor() const override { return -1; }
  std::shared_ptr<const File> Opened() const override {
    return Acquire(Access::kRead).value_or(nullptr);
  }

 private:
  absl::StatusOr<std::shared_ptr<File>> Acquire(Access access) const {
    return table_->Acquire(*entry_, access);
  }

  // FilePages
  int64_t InMemory(int64_t offset, int64_t length) const override {
    const std::shared_ptr<const File> file = Opened();
    return file == nullptr ? length : file->pages().InMemory(offset, length);
  }
  void Load(int64_t offset, int64_t length) const override {
    if (const std::shared_ptr<const File> file = Opened()) file->pages().Load(offset, length);
  }
  std::shared_ptr<void> WatchRead() const override {
    const std::shared_ptr<const File> file = Opened();
    return file == nullptr ? nullptr : file->pages().WatchRead();
  }
  void Drop(int64_t offset, int64_t length) const override {
    if (const std::shared_ptr<const File> file = Opened()) file->pages().Drop(offset, length);
  }
  void StartWriteback(int64_t offset, int64_t length) const override {
    if (const std::shared_ptr<const File> file = Opened())
      file->pages().StartWriteback(offset, length);
  }

  const std::string path_;  // when it was opened
  const std::shared_ptr<OpenFiles> table_;
  const std::shared_ptr<OpenFiles::Entry> entry_;
  const MappingCount free_mappings_;
};

}  // namespace

FileCache::FileCache(FileSystem* files, const Clock* clock, Options options)
    : files_(files),
      clock_(clock),
      options_(std::move(options)),
      free_mappings_(
          std::make_shared<std::atomic<int64_t>>(static_cast<int64_t>(options_.max_mappings))) {
  QCHECK(options_.kind_of != nullptr);
  tables_.resize(options_.directories.size());
  for (auto& table : tables_) table = std::make_shared<OpenFiles>(files, kLeastFilesPerDirectory);
  SetMaxFiles(options_.max_files);
}

void FileCache::SetMaxFiles(size_t max_files) {
  for (const auto& table : tables_)
    table->SetCapacity(std::max(max_files / tables_.size(), kLeastFilesPerDirectory));
}

FileCache::Usage FileCache::usage() const {
  Usage usage;
  for (const auto& table : tables_) {
    usage.capacity += table->capacity();
    usage.files += table->size();
  }
  if (const int64_t at = shortage_at_; at != INT64_MIN) {
    usage.since_shortage = clock_->Now() - MonoTime() - Micros(at);
  }
  return usage;
}

std::shared_ptr<OpenFiles> FileCache::TableOf(const std::string& path) const {
  for (size_t i = 0; i < tables_.size(); ++i) {
    if (LiesIn(path, options_.directories[i])) return tables_[i];
  }
  return nullptr;
}

bool FileCache::MadeRoom(const absl::Status& status) {
  if (status.ok() || !HasReason(status, ErrorReason::kNoFileDescriptors)) return false;
  shortage_at_ = (clock_->Now() - MonoTime()).count();
  return std::ranges::any_of(tables_, &OpenFiles::CloseOne);
}

absl::StatusOr<std::shared_ptr<File>> FileCache::Open(const std::string& path, OpenMode mode) {
  absl::StatusOr<std::shared_ptr<File>> file = files_->Open(path, mode);
  if (MadeRoom(file.status())) file = files_->Open(path, mode);
  if (!file.ok()) return file;
  const Kind kind = options_.kind_of(path);
  const std::shared_ptr<OpenFiles> table = kind == Kind::kUncached ? nullptr : TableOf(path);
  if (table == nullptr) return file;
  auto entry = table->Add(path, mode, kind == Kind::kDurable, *std::move(file));
  return std::make_shared<CachedFile>(path, table, std::move(entry), free_mappings_);
}

absl::StatusOr<std::vector<std::string>> FileCache::List(const std::string& path) {
  absl::StatusOr<std::vector<std::string>> names = files_->List(path);
  return MadeRoom(names.status()) ? files_->List(path) : std::move(names);
}

absl::Status FileCache::SyncDirectory(const std::string& path) {
  const absl::Status synced = files_->SyncDirectory(path);
  return MadeRoom(synced) ? files_->SyncDirectory(path) : synced;
}

absl::Status FileCache::SyncAll(const std::string& path, std::span<const std::string> names) {
  const absl::Status synced = files_->SyncAll(path, names);
  return MadeRoom(synced) ? files_->SyncAll(path, names) : synced;
}

absl::Status FileCache::Remove(const std::string& path) {
  const auto remove = [&] { return files_->Remove(path); };
  const std::shared_ptr<OpenFiles> table = TableOf(path);
  return table == nullptr ? remove() : table->ChangeName(path, "", remove);
}

absl::Status FileCache::RemoveTree(const std::string& path) {
  const auto remove = [&] { return files_->RemoveTree(path); };
  const std::shared_ptr<OpenFiles> table = TableOf(path);
  return table == nullptr ? remove() : table->ChangeName(path, "", remove);
}

absl::Status FileCache::Rename(const std::string& from, const std::string& to) {
  const auto rename = [&] { return files_->Rename(from, to); };
  const std::shared_ptr<OpenFiles> table = TableOf(from);
  return table == nullptr ? rename() : table->ChangeName(from, to, rename);
}

}  // namespace quorate
