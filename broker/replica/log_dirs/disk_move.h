// broker/replica/log_dirs/disk_move.h
//
// DiskMove is the state of one replica's move to another log directory, which DiskMover and the
// replica's Partition share:
//
//   kCopying --DiskMover--> kLevel --Partition--> kChanging --Partition--> kEnded
//       ^------DiskMover------'   the metadata names the new directory
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "base/ids.h"
#include "base/task.h"

namespace quorate {

class LogCopy;

struct DiskMove {
  enum class Phase : uint8_t { kCopying, kLevel, kChanging, kEnded };

  std::string from;  // log directories
  std::string to;
  std::shared_ptr<LogCopy> copy;  // for the pool alone
  Phase phase = Phase::kCopying;
  // Bytes of the log from this offset on were replaced, and the copy does not know it yet.
  Offset changed_from{INT64_MAX};
  int64_t left_bytes = -1;  // after the last step; -1: there was none
  bool was_level = false;   // so the metadata may come to name `to`
  absl::Status outcome;     // once it has ended
  Task on_end;
};

}  // namespace quorate
