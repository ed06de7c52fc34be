// sim/backup/commit_history.h
//
// CommitHistory knows when each high watermark rose, and every record that was ever committed, also
// after compaction and retention. Backups are judged against it.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "backup/manifest.h"
#include "base/clock.h"
#include "checking/record_name.h"
#include "checking/verdict.h"
#include "storage/log.h"

namespace quorate::sim {

// A record or a transaction marker.
struct LoggedRecord {
  std::string key;
  std::optional<std::string> value;  // null: a tombstone
  int64_t producer = -1;             // of its transaction; -1: none, or compaction has committed it
  bool is_marker = false;
};
using RecordsByOffset = std::map<int64_t, LoggedRecord>;

// Those in [from, to). ERRORS: kDataLoss for a wrong CRC; as Log::Read.
absl::StatusOr<RecordsByOffset> ReadRecordRange(const Log& log, Offset from, Offset to);

// Partitions that it has not heard of are not checked.
class CommitHistory {
 public:
  explicit CommitHistory(Verdict& verdict) : verdict_(verdict) {}

  // Called for any replica, at the time at which its high watermark has risen.
  void OnHighWatermark(const PartitionName& name, int64_t offset, MonoTime now);
  // Learns what it still lacks, if this replica has it intact.
  void ReadFrom(const PartitionName& name, const Log& log, Offset high_watermark);

  // There must be one instant since `begun` at which all ends were the high watermarks.
  void CheckCut(const pb::BackupManifest& manifest, MonoTime begun);
  // `restored` must be the committed records, or with compaction leave each key the same value.
  // Returns false if this history lacks the records to tell.
  bool CheckRecords(const pb::BackupPartition& partition, const RecordsByOffset& restored,
                    bool is_compacted);

 private:
  struct Committed {
    std::map<int64_t, MonoTime> reached = {{0, MonoTime()}};  // by high watermark
    RecordsByOffset records;
    Offset read_to{0};
  };

  Verdict& verdict_;
  std::map<PartitionName, Committed> partitions_;
};

}  // namespace quorate::sim
