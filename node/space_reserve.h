// node/space_reserve.h
//
// SpaceReserve is a FileSystem that keeps some space of each data directory for what a node needs
// to go on when the disk is full: its vote, the metadata log, checkpoints, and the files and names
// by which records are deleted. So it starts on such a disk, hears which topics are deleted, and
// makes space by that (scenario H7).
//
// XFS wants some hundred KB free even for an empty file or a rename, and btrfs needs space to
// overwrite. So any change that finds no space is repeated with a part of the reserve. Each kind of
// file has a floor: it may take the reserve down to that, and is rejected while less is left.
//
//   records                                        all of it: they must not take what was released
//   indexes, journals and new directories          half: they can be large or many, and can wait
//   all else                                       nothing
//
//   <data directory>/.space-reserve    kReserveBytes, less what was released; refilled as soon as
//                                      there is space
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "base/file_system.h"
#include "base/mutex.h"

namespace quorate {

class SpaceReserve final : public FileSystem {
 public:
  static constexpr int64_t kReserveBytes = 4 << 20;

  // `files` outlives this; `directories` exist.
  SpaceReserve(FileSystem* files, const std::vector<std::string>& directories);

  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::Status CreateDirectories(const std::string& path) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override {
    return files_.List(path);
  }
  bool Exists(const std::string& path) override { return files_.Exists(path); }
  bool IsDirectory(const std::string& path) override { return files_.IsDirectory(path); }
  absl::Status Remove(const std::string& path) override { return files_.Remove(path); }
  absl::Status RemoveTree(const std::string& path) override { return files_.RemoveTree(path); }
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status SyncDirectory(const std::string& path) override {
    return files_.SyncDirectory(path);
  }
  absl::Status SyncAll(const std::string& path, std::span<const std::string> names) override {
    return files_.SyncAll(path, names);
  }
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override {
    return files_.Lock(path);
  }

 private:
  class ServedFile;
  // Of one directory.
  class Reserve {
   public:
    using Change = absl::FunctionRef<absl::Status()>;

    Reserve(FileSystem* files, const std::string& directory);
    // Runs `change`, and while it finds no space, again with more of the reserve above `floor`.
    absl::Status Lend(int64_t floor, Change change);
    // Takes what is missing from the disk, if less than `floor` is left.
    // ERRORS: kResourceExhausted if the disk is too full for that.
    absl::Status Refill(int64_t floor);
    // Both, for a change that takes new space.
    absl::Status Grow(int64_t floor, Change change);

   private:
    absl::Status AddPiece() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

    FileSystem& files_;
    const std::string path_;
    Mutex mu_;
    std::shared_ptr<File> file_ ABSL_GUARDED_BY(mu_);  // null: it could not be opened yet
    std::atomic<int64_t> bytes_ = 0;                   // that it holds; changed under mu_
  };

  // nullptr: what lies there gets nothing.
  Reserve* ReserveFor(const std::string& path) const;

  FileSystem& files_;
  std::map<std::string, std::unique_ptr<Reserve>> reserves_;  // by directory
};

}  // namespace quorate
