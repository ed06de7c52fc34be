// storage/log/log_scrubber.h
//
// LogScrubber is the log's part in a scrub (storage/scrub.h): it chooses what to read back, and
// overwrites corrupt batches.
//
// Thread-compatible: runs on the thread that owns the log.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/disk_work.h"
#include "storage/log/log_state.h"
#include "storage/scrub.h"

namespace quorate {

// The scrubs of a log. Log documents the results and errors.
class LogScrubber {
 public:
  static bool Holds(const LogState& log, const ScrubPlace& place);
  // Unlike Log::PrepareScrub, it includes batches that are not flushed.
  static absl::StatusOr<std::optional<ScrubJob>> Prepare(const LogState& log,
                                                         const ScrubPlace& from, Offset upper,
                                                         int64_t bytes);
  static ScrubPlace Behind(const LogState& log, const ScrubPlace& place);
  static DiskWork<absl::StatusOr<std::shared_ptr<File>>> Mend(LogState& log, ScrubPlace place,
                                                              std::string batches);
};

}  // namespace quorate
