// console/web/timed_files.h
//
// TimedFiles lets a question read files until its time is up, and never write any: who reads a long
// log for a page ends with kDeadlineExceeded, wherever it is.
//
// Thread-compatible: made for one question.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/read_only_files.h"

namespace quorate {

class TimedFiles final : public ReadOnlyFileSystem {
 public:
  // Both outlive it and the files it opens.
  TimedFiles(FileSystem* files, const Clock* clock, MonoTime until)
      : files_(files), clock_(clock), until_(until) {}

  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override {
    return files_->List(path);
  }
  bool Exists(const std::string& path) override { return files_->Exists(path); }
  bool IsDirectory(const std::string& path) override { return files_->IsDirectory(path); }

 private:
  FileSystem* const files_;
  const Clock* const clock_;
  const MonoTime until_;
};

}  // namespace quorate
