#include "backup/manifest.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "backup/store/object_store.h"
#include "base/status_macros.h"
#include "metadata/topic_name.h"
#include "storage/records/compression.h"

namespace quorate {
namespace {

constexpr int64_t kMaxBackupOffset = int64_t{1} << 62;
constexpr int64_t kMaxBackupTimeMs = 250'000'000'000'000;  // its year has four digits

// Whether the offsets [first, end) may come where `next` is expected.
bool Continues(int64_t next, int64_t gaps_to, bool is_first, int64_t first, int64_t end) {
  return end > std::max(next, first) &&
         (first == next || (first > next ? first <= gaps_to : is_first));
}

bool IsValidChunk(const pb::BackupChunk& chunk) {
  return chunk.sha256().size() == 32 && chunk.size_bytes() > 0 &&
         chunk.size_bytes() <= ObjectStore::kMaxObjectBytes && chunk.first_offset() >= 0;
}

bool IsValidPartition(const pb::BackupPartition& partition) {
  int64_t next = partition.log_start();
  for (const pb::BackupChunk& chunk : partition.chunks()) {
    if (!IsValidChunk(chunk) || !Continues(next, partition.gaps_to(), next == partition.log_start(),
                                           chunk.first_offset(), chunk.end_offset()))
      return false;
    next = chunk.end_offset();
  }
  const bool reaches_end =
      next == partition.end() || (next < partition.end() && partition.end() <= partition.gaps_to());
  return partition.topic_id().size() == 16 && partition.partition() >= 0 &&
         partition.log_start() >= 0 && reaches_end && partition.end() <= kMaxBackupOffset &&
         partition.size_bytes() == ChunkBytes(partition);
}

}  // namespace

std::string EncodeManifest(const pb::BackupManifest& manifest) {
  return Compress(CompressionCodec::kZstd, manifest.SerializeAsString());
}

absl::StatusOr<pb::BackupManifest> DecodeManifest(std::string_view bytes) {
  const auto plain = Decompress(CompressionCodec::kZstd, bytes, ObjectStore::kMaxObjectBytes);
  pb::BackupManifest manifest;
  if (!plain.ok() || !manifest.ParseFromString(*plain) || manifest.version() < 1)
    return absl::DataLossError("it is not a manifest");
  if (manifest.version() > kBackupFormatVersion)
    return absl::FailedPreconditionError(
        "a newer version of Quorate wrote it; upgrade this command");
  for (const int64_t time : {manifest.time_ms(), manifest.order_ms()}) {
    if (time < 0 || time > kMaxBackupTimeMs) return absl::DataLossError("its time is invalid");
  }
  if (manifest.has_image() && !IsValidChunk(manifest.image()))
    return absl::DataLossError("its metadata chunk is invalid");
  std::set<std::string> names;
  for (const pb::BackupPartition& partition : manifest.partitions()) {
    if (!TopicNameFault(partition.topic()).empty() || partition.topic() == "__cluster_metadata")
      return absl::DataLossError("it has an invalid topic name");
    if (!IsValidPartition(partition) || !names.insert(NameOf(partition)).second)
      return absl::DataLossError("its entry for " + NameOf(partition) + " is invalid");
  }
  return manifest;
}

std::string NameOf(const pb::BackupPartition& partition) {
  return absl::StrFormat("%s-%d", partition.topic(), partition.partition());
}

std::string NameOf(const pb::BackupChunk& chunk) { return absl::BytesToHexString(chunk.sha256()); }

int64_t CopiedEnd(const pb::BackupPartition& partition) {
  return partition.chunks().empty() ? partition.log_start()
                                    : partition.chunks().rbegin()->end_offset();
}

int64_t ChunkBytes(const pb::BackupPartition& partition) {
  int64_t bytes = 0;
  for (const pb::BackupChunk& chunk : partition.chunks()) bytes += chunk.size_bytes();
  return bytes;
}

int64_t RecordBytes(const pb::BackupManifest& manifest) {
  int64_t bytes = 0;
  for (const pb::BackupPartition& partition : manifest.partitions())
    bytes += partition.size_bytes();
  return bytes;
}

bool MayBeOfOneCluster(const pb::BackupManifest& older, const pb::BackupManifest& newer) {
  // quorate.initial.controllers gives a new cluster the old directory ids, but not the old log.
  const bool has_same_log = older.first_batch() != 0 && newer.first_batch() != 0
                                ? older.first_batch() == newer.first_batch()
                                : older.metadata_index() <= newer.metadata_index();
  return has_same_log &&
         std::ranges::find_first_of(older.log_directory_ids(), newer.log_directory_ids()) !=
             older.log_directory_ids().end();
}

bool AreOfOneCluster(const pb::BackupManifest& older, const pb::BackupManifest& newer) {
  return older.first_batch() == newer.first_batch() && MayBeOfOneCluster(older, newer);
}

bool MayHoldDeletedRecords(const pb::BackupPartition& partition) {
  return partition.is_compacted_since() || partition.is_trimmed_since();
}

void AddSetting(const std::string& name, const std::string& value, pb::BackupManifest* manifest) {
  pb::BackupSetting& setting = *manifest->add_settings();
  setting.set_name(name);
  setting.set_value(value);
}

absl::Status BatchSequence::Add(const RecordBatchView& batch) {
  const int64_t base = batch.base_offset().value();
  const absl::Status valid = ValidateBatch(batch, {}, {.compacted_allowed = true});
  if (!valid.ok())
    return absl::DataLossError(
        absl::StrFormat("offset %d: %s", base, std::string(valid.message())));
  if (base < 0 || base > kMaxBackupOffset ||
      !Continues(next, gaps_to, is_empty, base, batch.next_offset().value()) ||
      batch.leader_epoch().value() < last_epoch) {
    return absl::DataLossError(absl::StrFormat(
        "a batch at offset %d, epoch %d, where offset %d, epoch %d or later is next", base,
        batch.leader_epoch().value(), next, last_epoch));
  }
  next = batch.next_offset().value();
  last_epoch = batch.leader_epoch().value();
  last_crc = batch.crc();
  is_empty = false;
  return absl::OkStatus();
}

absl::Status ForEachBatch(std::string_view bytes,
                          absl::FunctionRef<absl::Status(const RecordBatchView&)> take) {
  while (!bytes.empty()) {
    const auto batch = RecordBatchView::Parse(bytes);
    if (!batch.ok()) return absl::DataLossError(batch.status().message());
    Q_RETURN_IF_ERROR(take(*batch));
    bytes.remove_prefix(batch->bytes().size());
  }
  return absl::OkStatus();
}

}  // namespace quorate
