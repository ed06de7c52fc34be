#include "broker/replica/log_dirs/kept_logs.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "storage/log_files.h"
#include "storage/offset_checkpoint_file.h"

namespace quorate {
namespace {

constexpr std::string_view kSuffix = ".kept";
constexpr std::string_view kMovingSuffix = ".moving";
constexpr size_t kIdLength = 22;
constexpr char kPositionsName[] = "/kept-offsets";

const OffsetCheckpointFile::Key kHighWatermark{"high-watermark", PartitionIndex(0)};
const OffsetCheckpointFile::Key kLogStart{"log-start", PartitionIndex(0)};
const OffsetCheckpointFile::Key kMoved{"moved", PartitionIndex(0)};
constexpr std::string_view kKeptInPrefix = "directory-";  // and its id

}  // namespace

std::string KeptDirectoryName(const TopicPartition& partition) {
  return absl::StrFormat("%s-%d%s", partition.topic_id.ToString(), partition.partition.value(),
                         kSuffix);
}

std::optional<TopicPartition> ParseKeptDirectory(std::string_view name) {
  if (!name.ends_with(kSuffix)) return std::nullopt;
  name.remove_suffix(kSuffix.size());
  if (name.size() < kIdLength + 2 || name[kIdLength] != '-') return std::nullopt;
  const std::optional<Uuid> id = Uuid::Parse(name.substr(0, kIdLength));
  const char* const end = name.data() + name.size();
  int32_t partition = -1;
  const auto parsed = std::from_chars(name.data() + kIdLength + 1, end, partition);
  if (!id || parsed.ec != std::errc() || parsed.ptr != end || partition < 0) return std::nullopt;
  return TopicPartition{*id, PartitionIndex(partition)};
}

std::string MovingDirectoryName(const TopicPartition& partition, const Uuid& from) {
  return absl::StrFormat("%s-%d.%s%s", partition.topic_id.ToString(), partition.partition.value(),
                         from.ToString(), kMovingSuffix);
}

std::optional<std::pair<TopicPartition, Uuid>> ParseMovingDirectory(std::string_view name) {
  if (!name.ends_with(kMovingSuffix)) return std::nullopt;
  name.remove_suffix(kMovingSuffix.size());
  const size_t dot = name.find('.');
  if (dot == std::string_view::npos) return std::nullopt;
  const auto partition = ParseKeptDirectory(std::string(name.substr(0, dot)).append(kSuffix));
  const std::optional<Uuid> from = Uuid::Parse(name.substr(dot + 1));
  if (!partition || !from) return std::nullopt;
  return std::pair(*partition, *from);
}

absl::Status WriteKeptPositions(FileSystem* files, const std::string& directory,
                                const KeptPositions& positions) {
  OffsetCheckpointFile::Offsets offsets = {{kHighWatermark, positions.high_watermark},
                                           {kLogStart, positions.log_start}};
  if (!positions.was_deleted) offsets[kMoved] = Offset(1);
  if (!positions.directory.is_zero()) {
    offsets[{std::string(kKeptInPrefix) + positions.directory.ToString(), PartitionIndex(0)}] =
        Offset(1);
  }
  return OffsetCheckpointFile(files, directory + kPositionsName).Write(offsets);
}

std::optional<KeptPositions> ReadKeptPositions(FileSystem* files, const std::string& directory) {
  const std::string path = directory + kPositionsName;
  if (!files->Exists(path)) return std::nullopt;
  auto offsets = OffsetCheckpointFile(files, path).Read();
  if (!offsets.ok()) {
    LOG(WARNING) << path
                 << ": ignored, and records that were deleted from the log's begin may show "
                 << "again: " << offsets.status();
    return std::nullopt;
  }
  KeptPositions positions{(*offsets)[kHighWatermark], (*offsets)[kLogStart],
                          !offsets->contains(kMoved)};
  for (const auto& [key, offset] : *offsets) {
    if (!key.first.starts_with(kKeptInPrefix)) continue;
    positions.directory = Uuid::Parse(key.first.substr(kKeptInPrefix.size())).value_or(Uuid());
  }
  return positions;
}

void RemoveKeptPositions(FileSystem* files, const std::string& directory) {
  IgnoreError(files->Remove(directory + kPositionsName), "newer positions outdo them");
}

absl::Status KeepLog(FileSystem* files, const std::string& parent, const std::string& name,
                     const TopicPartition& partition, KeptPositions positions) {
  const std::string path = parent + "/" + name;
  // From an earlier time, if what came back then was deleted before its checkpoint was written.
  if (const auto old = ReadKeptPositions(files, path)) {
    positions.high_watermark = std::max(positions.high_watermark, old->high_watermark);
    positions.log_start = std::max(positions.log_start, old->log_start);
  }
  // A full disk can purge only a log that is kept. Its start marker has the log start too.
  const absl::Status written = WriteKeptPositions(files, path, positions);
  if (!absl::IsResourceExhausted(written)) Q_RETURN_IF_ERROR(written);
  return RenameIn(files, parent, name, KeptDirectoryName(partition));
}

std::optional<Uuid> TopicIdIn(FileSystem* files, const std::string& directory) {
  const auto text = files->ReadFile(directory + "/" + kPartitionMetadataName, 4096);
  return text.ok() ? ParsePartitionMetadata(*text) : std::nullopt;
}

std::optional<Uuid> DeletedTopicIn(FileSystem* files, const std::string& directory,
                                   const std::set<Uuid>& deleted) {
  const std::optional<Uuid> id = TopicIdIn(files, directory);
  return id && deleted.contains(*id) ? id : std::nullopt;
}

absl::Status RenameIn(FileSystem* files, const std::string& parent, const std::string& from,
                      const std::string& to) {
  const std::string before = parent + "/" + from;
  const std::string after = parent + "/" + to;
  Q_RETURN_IF_ERROR(files->Rename(before, after));
  const absl::Status synced = files->SyncDirectory(parent);
  if (!synced.ok()) IgnoreError(files->Rename(after, before), "the next start finds it");
  return synced;
}

}  // namespace quorate
