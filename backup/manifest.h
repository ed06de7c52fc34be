// backup/manifest.h
//
// The encoding and the rules of manifests and chunks; backup/FORMAT.md has the layout.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "proto/quorate/backup.pb.h"
#include "storage/records/record_batch.h"

namespace quorate {

inline constexpr int kBackupFormatVersion = 1;

std::string EncodeManifest(const pb::BackupManifest& manifest);
// ENSURES: all names, sizes and offsets are safe to use.
// ERRORS: kDataLoss; kFailedPrecondition for a newer version.
absl::StatusOr<pb::BackupManifest> DecodeManifest(std::string_view bytes);

// "orders-3"
std::string NameOf(const pb::BackupPartition& partition);
// Its name below data/.
std::string NameOf(const pb::BackupChunk& chunk);
// The offset at which the next chunk continues.
int64_t CopiedEnd(const pb::BackupPartition& partition);
int64_t ChunkBytes(const pb::BackupPartition& partition);
int64_t RecordBytes(const pb::BackupManifest& manifest);

// False if the cluster was formatted or restored in between, whatever its id. They differ only if
// just one manifest names its metadata log, which those of 0.3.0 do not.
bool MayBeOfOneCluster(const pb::BackupManifest& older, const pb::BackupManifest& newer);
bool AreOfOneCluster(const pb::BackupManifest& older, const pb::BackupManifest& newer);

// Whether its chunks may hold records that the source had deleted by the time of the cut.
bool MayHoldDeletedRecords(const pb::BackupPartition& partition);
void AddSetting(const std::string& name, const std::string& value, pb::BackupManifest* manifest);

// Checks that batches continue a log, one after the other.
struct BatchSequence {
  // ERRORS: kDataLoss for a wrong CRC, offset or epoch.
  absl::Status Add(const RecordBatchView& batch);

  int64_t next = 0;     // offset
  int64_t gaps_to = 0;  // offsets below it may be missing
  int32_t last_epoch = -1;
  bool is_empty = true;  // the first batch may begin below `next`, the log start
  uint32_t last_crc = 0;
};

// Calls `take` for each batch. ERRORS: kDataLoss if `bytes` are not whole batches; those of `take`.
absl::Status ForEachBatch(std::string_view bytes,
                          absl::FunctionRef<absl::Status(const RecordBatchView&)> take);

}  // namespace quorate
