// storage/log/log_recoverer.h
//
// LogRecoverer opens a log: it finds what is there, decides what of it can be trusted, and rebuilds
// the rest.
//
//   list the files --> compare with the manifest --> read back from the recovery point
//                  --> cut the torn tail --> load producers --> rewrite and flush
//
// Thread-compatible: lives while a log is opened. On disk: storage/FORMAT.md.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "storage/log/log_state.h"
#include "storage/read_back.h"

namespace quorate {

// The recovery of one log.
class LogRecoverer {
 public:
  // Fills `log`, which is new. See Log::Open. BLOCKS.
  static absl::StatusOr<LogRecovery> Recover(LogState& log, const LogOpenOptions& options);

 private:
  explicit LogRecoverer(LogState& log) : log_(log) {}

  absl::Status Load(const LogOpenOptions& options);
  absl::Status ReadDirectory(const LogOpenOptions& options);
  absl::Status FinishEmptying();
  absl::Status VerifySegments(bool expects_manifest);
  absl::Status RestoreMarks();
  absl::Status RewriteDerivedFiles();
  absl::Status FlushRecovered();
  absl::Status ListFiles();
  absl::Status CheckNothingIsGone();
  absl::Status ReadFlushMark();
  absl::Status CheckMetadata();
  absl::Status LoadSegments();
  // Of a clean log. If that segment is corrupt and may stay so, it is read back instead.
  absl::Status ActivateLastSegment();
  absl::Status LoadEpochs();
  absl::Status ReadSegments();
  absl::Status CutAfterScan();
  absl::Status SettleLogStart();

  LogState& log_;
  LogRecovery result_;
  bool clean_ = false;
  bool skips_corrupt_ = false;
  Offset recovery_point_{0};
  std::set<std::string> names_;  // of all files
  std::optional<LogManifest> manifest_;
  std::optional<Offset> marked_start_;
  std::vector<Offset> bases_;
  std::map<Offset, std::string> orphans_;  // index files without their segment, by its base
  std::optional<TruncationMark> mark_;
  bool from_start_ = false;       // all is read back
  Offset from_ = kNoOffset;       // segments from this base on are read back; kNoOffset: none
  std::optional<ReadBack> read_;  // how that went; nullopt: a clean log
};

}  // namespace quorate
