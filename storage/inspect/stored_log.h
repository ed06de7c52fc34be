// storage/inspect/stored_log.h
//
// StoredLog is what the small files of a log, and those of the log directory around it, say about
// its segments. It is read without writing, from directories of Quorate and of Apache Kafka.
//
// Calls BLOCK. Files: storage/FORMAT.md, broker/replica/FORMAT.md.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "storage/inspect/log_report.h"
#include "storage/offset_checkpoint_file.h"

namespace quorate {

inline constexpr char kCleanStopName[] = ".kafka_cleanshutdown";

// One of log.dirs.
struct StoredDirectory {
  // A directory that no node has used has no checkpoints, and nothing is known of its stop.
  static StoredDirectory Read(FileSystem* files, const std::string& path);

  bool is_formatted = false;
  bool was_stopped_cleanly = false;
  // By the names of logs.
  std::map<std::string, Offset> recovery_points;
  std::map<std::string, Offset> log_starts;
  std::map<std::string, Offset> compacted_by_kafka;
  std::vector<LogFinding> findings;  // checkpoints that cannot be read
};

struct StoredLog {
  // `around`: the directory that `path` is in. ERRORS: as FileSystem.
  static absl::StatusOr<StoredLog> Read(FileSystem* files, const std::string& path,
                                        const StoredDirectory& around);

  std::string PathOf(std::string_view name) const { return path + "/" + std::string(name); }
  // True if a batch that begins at `offset` cannot have been torn by a power cut.
  bool WasFlushed(Offset offset) const { return is_closed || offset < flushed; }

  std::string path;
  std::set<std::string> names;  // of its files
  std::set<Offset> segments;    // also those of which only an index is left
  bool is_metadata = false;
  bool is_closed = false;  // all that is in the files was flushed
  Offset start{0};
  Offset flushed{0};           // exclusive; the log reaches at least this far
  Offset gaps_to{0};           // offsets below it may have been compacted away
  std::string is_half_done;    // what a start has to finish before the files fit; empty: nothing
  bool has_bad_marks = false;  // so gaps_to is unknown, and the highest offset
};

// True if the directory has files that only a log has.
bool HoldsLog(const std::vector<std::string>& names);

}  // namespace quorate
