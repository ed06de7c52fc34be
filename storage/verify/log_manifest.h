// storage/verify/log_manifest.h
//
// LogManifest is the checksummed description of a log as of one flush. A start verifies the files
// that have no checksum in Kafka's formats against it.
//
// A value. On disk: <log dir>/log-manifest.tmp, format in storage/FORMAT.md#manifest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/uuid.h"
#include "storage/leader_epoch_cache.h"

namespace quorate {

// Releases that do not maintain this file delete *.tmp when they open a log, so a rollback cannot
// leave a stale manifest.
inline constexpr char kManifestName[] = "log-manifest.tmp";

// An empty file in a log from which an offline repair has removed records.
inline constexpr char kRepairedMarkName[] = "repaired";

struct LogManifest {
  struct Entry {
    Offset end{0};             // exclusive
    int64_t size = 0;          // bytes
    uint32_t aborted_crc = 0;  // of the transaction index; 0 if that is empty or absent
    bool operator==(const Entry&) const = default;
  };

  Uuid topic_id;
  int64_t note_sequence = 0;  // of the latest EpochNote
  Offset gaps_to{0};          // see CompactionMarks
  Offset purged_to{0};
  std::map<Offset, Entry> segments;  // by base offset
  LeaderEpochCache epochs;

  // The log end offset; 0 without segments.
  Offset end() const { return segments.empty() ? Offset(0) : segments.rbegin()->second.end; }

  std::string Serialize() const;
  // nullopt if `bytes` are torn, corrupt or of an unknown version.
  static std::optional<LogManifest> Parse(std::string_view bytes);
};

}  // namespace quorate
