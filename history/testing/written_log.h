// history/testing/written_log.h
//
// WrittenLog is a metadata log that a test makes up, batch by batch, and puts into a directory:
// all of it or its later part, with snapshots of what is before.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/file_system.h"
#include "metadata/cause.h"
#include "metadata/metadata_image.h"

namespace quorate::testing {

// A cluster_time record without a jump.
std::string ClockTickRecord(WallMillis time);

class WrittenLog {
 public:
  // `directory` is made in `files`, which outlives this.
  WrittenLog(FileSystem* files, std::string directory);

  // One decision. Snapshots are always of term 1.
  void Add(std::vector<std::string> records, WallMillis time, const Cause& cause = {},
           Term term = Term(1));

  // The batches from number `first` on become the log's one segment.
  void Write(size_t first = 0) const;
  // The state of the first so many; WriteSnapshot returns the path.
  MetadataImage ImageAfter(size_t batches) const;
  std::string WriteSnapshot(size_t batches) const;

 private:
  struct Batch {
    std::vector<std::string> records;
    WallMillis time;
    std::string cause;
    Term term;
  };
  FileSystem* const files_;
  const std::string directory_;
  std::vector<Batch> batches_;
};

}  // namespace quorate::testing
