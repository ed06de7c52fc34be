// broker/replica/log_dirs/log_dirs_env.h
//
// What the log directories of a broker stand on.
//
// A value. All pointers outlive its users.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/disk_writer.h"
#include "base/file_system.h"
#include "base/random.h"
#include "base/uuid.h"
#include "metadata/directory_note.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

// What the broker provides for the work on its disks.
struct DiskEnv {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;
  FileSystem* file_system = nullptr;
  Random* random = nullptr;
  // Loads records that are not in memory, so that no flush waits for a reader; null: `pool` does.
  BlockingPool* read_pool = nullptr;
  std::map<std::string, DiskWriter*> writers = {};  // by directory; without one, the loop writes
  DirectoryNotes* notes = nullptr;                  // null: there are none
  // Whether the disk under a log directory has little space left; BLOCKS. May be empty.
  std::function<bool(const std::string& directory)> nearly_full = {};
  // Called when there is little space, and logs of deleted topics use some. May be empty.
  std::function<void()> on_space_needed = {};
};

// The environment of LogManager and its parts.
struct LogDirsEnv : DiskEnv {
  // Called once for each directory that failed, as a task of its own.
  std::function<void(const std::string& directory, const absl::Status& why)> on_failed = {};
  // Whether the metadata gives this broker a replica of the partition.
  std::function<bool(const TopicPartition& partition)> is_assigned = {};
  // Returns the index of the metadata that the open logs follow. Not empty if there are notes.
  std::function<LogIndex()> metadata = {};
  // The ids of the directories, in their order; empty: they have none.
  std::vector<Uuid> directory_ids = {};
  // queued.max.request.bytes, of which the directories may hold a part each.
  int64_t request_memory_bytes = INT64_MAX;
};

}  // namespace quorate
