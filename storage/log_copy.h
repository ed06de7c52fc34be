// storage/log_copy.h
//
// LogCopy copies the files of a log into another directory, in steps while the log is in use, and
// the rest once it is closed:
//
//   Begin, Step, Step, ... -> the log is closed -> Finish: both directories have the same files
//
// A step takes segments to grow only. The owner calls Forget if it has changed bytes of them.
//
// Thread-compatible: all calls BLOCK, and run on the BlockingPool, one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/uuid.h"

namespace quorate {

class LogCopy {
 public:
  // `from`: the log's directory, which may not exist yet. `files` outlives this.
  LogCopy(FileSystem* files, std::string from, std::string to, const Uuid& topic_id)
      : files_(files), from_(std::move(from)), to_(std::move(to)), topic_id_(topic_id) {}

  const std::string& to() const { return to_; }

  // Makes the directory, with the topic's id, unless this object has done so. DURABLE: when OK.
  absl::Status Begin();

  struct Progress {
    int64_t copied = 0;  // bytes, by this step
    int64_t left = 0;    // bytes of `segments`
  };
  // Copies at most `most_bytes` of `segments` (Log::SegmentSizes), oldest first, and the indexes of
  // those that end below `flushed`, which are final. Removes what the log no longer has. A segment
  // that retention has removed meanwhile counts as left. DURABLE: when OK. ERRORS: as FileSystem.
  absl::StatusOr<Progress> Step(const std::map<Offset, int64_t>& segments, Offset flushed,
                                int64_t most_bytes);

  // The segment that holds `offset`, and all later ones, are copied anew.
  void Forget(Offset offset);

  // REQUIRES: the log is closed. DURABLE: when OK. ERRORS: as FileSystem.
  absl::Status Finish();

  // Removes all files of the copy; `wholly`: its directory too.
  absl::Status Discard(bool wholly);

 private:
  // Continues the file `name` up to `end` (exclusive; nullopt: its end). Returns the bytes copied.
  absl::StatusOr<int64_t> Extend(const std::string& name, std::optional<int64_t> end);
  // Copies a file that is replaced as a whole, unless the copy has its size. It may be missing.
  absl::StatusOr<int64_t> Renew(const std::string& name);
  template <typename IsNeeded>
  absl::Status RemoveUnless(IsNeeded is_needed);

  FileSystem* const files_;
  const std::string from_;
  const std::string to_;
  const Uuid topic_id_;
  bool begun_ = false;
  std::map<std::string, int64_t> copied_;  // bytes of each file that the copy has right
  Offset complete_below_{0};               // segments that have their indexes
};

}  // namespace quorate
