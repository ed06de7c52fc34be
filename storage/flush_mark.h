// storage/flush_mark.h
//
// FlushMark notes up to where a log is flushed, so that a start can tell damage from a torn write.
// It also notes which batch headers have the right time (late_times.h). The file is opened when it
// is first needed, so a log that nobody writes to needs no file descriptor for it.
//
// Thread-compatible: owned by a Log.
// On disk: <log dir>/flush-mark, format in storage/FORMAT.md, "Recovery points".
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/recovery_point_file.h"

namespace quorate {

class FlushMark {
 public:
  // `enabled`: the log keeps one. If not, calls have no effect.
  FlushMark(FileSystem* file_system, std::string path, bool enabled)
      : file_system_(file_system), path_(std::move(path)), enabled_(enabled) {}

  bool enabled() const { return enabled_; }

  // Opens the file, made if missing. BLOCKS. ERRORS: as FileSystem.
  absl::Status Open();
  bool is_open() const { return file_ != nullptr; }
  void Close() { file_.reset(); }

  // The offset up to which (exclusive) the log was flushed; 0 if there is no file.
  // BLOCKS. ERRORS: as FileSystem.
  absl::StatusOr<Offset> Read();
  // Notes that everything below `flushed` is on the disk. Not synced: an older mark is safe, too.
  absl::Status Raise(Offset flushed);
  // Lowers the mark to `end`. Call it before the log is cut there. BLOCKS. DURABLE: when OK.
  // ERRORS: as FileSystem.
  absl::Status Lower(Offset end);
  // BLOCKS. DURABLE: when OK. REQUIRES: is_open().
  absl::Status Sync() { return file_->file()->Sync(); }
  // REQUIRES: is_open().
  File& file() { return *file_->file(); }

  using Times = RecoveryPointFile::Times;
  // nullopt: nothing is noted. REQUIRES: is_open().
  const std::optional<Times>& times() const { return file_->times(); }
  // DURABLE: if `durably`, when OK. ERRORS: as FileSystem.
  absl::Status WriteTimes(const Times& times, bool durably);

 private:
  FileSystem* const file_system_;
  const std::string path_;
  const bool enabled_;
  std::unique_ptr<RecoveryPointFile> file_;  // null: not opened yet
};

}  // namespace quorate
