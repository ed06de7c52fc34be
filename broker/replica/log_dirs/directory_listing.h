// broker/replica/log_dirs/directory_listing.h
//
// DirectoryListing tells with one read of a log directory that thousands of partitions have no
// log there, as is the case until their first record. It does not follow later changes.
//
// Thread-safe.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/file_system.h"

namespace quorate {

class DirectoryListing {
 public:
  DirectoryListing(FileSystem* files, std::string path) : files_(files), path_(std::move(path)) {}

  // False also if the directory cannot be read. BLOCKS: the first call reads it.
  bool Lacks(const std::string& name);

 private:
  FileSystem* const files_;
  const std::string path_;
  std::once_flag once_;
  std::optional<std::vector<std::string>> names_;  // in lower case, and sorted
};

}  // namespace quorate
