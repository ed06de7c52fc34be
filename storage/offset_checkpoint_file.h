// storage/offset_checkpoint_file.h
//
// OffsetCheckpointFile: one offset per partition in one small text file per data directory, in
// Kafka's format (storage/FORMAT.md#offset-checkpoints). The last entry holds a checksum.
//
// Thread-compatible; Read and Write BLOCK.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"

namespace quorate {

inline constexpr char kRecoveryPointCheckpointName[] = "recovery-point-offset-checkpoint";
inline constexpr char kHighWatermarkCheckpointName[] = "replication-offset-checkpoint";
inline constexpr char kLogStartCheckpointName[] = "log-start-offset-checkpoint";

class OffsetCheckpointFile {
 public:
  using Key = std::pair<std::string, PartitionIndex>;  // topic name, partition
  using Offsets = std::map<Key, Offset>;

  OffsetCheckpointFile(FileSystem* file_system, std::string path)
      : file_system_(file_system), path_(std::move(path)) {}

  // The offsets in the file; none if it is missing.
  // ERRORS: kDataLoss if it is torn, malformed or fails its checksum (the owner logs it, and
  // continues as if the file were missing); else as FileSystem. `verifies` is false only in
  // mutants.
  absl::StatusOr<Offsets> Read(bool verifies = true) const;

  // Replaces the file. DURABLE: when OK.
  absl::Status Write(const Offsets& offsets) const;
  // The bytes that Write stores.
  static std::string TextOf(const Offsets& offsets);

 private:
  FileSystem* file_system_;
  std::string path_;
};

}  // namespace quorate
