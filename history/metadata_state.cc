#include "history/metadata_state.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/image_records.h"
#include "metadata/replay.h"
#include "metadata/secrets.h"
#include "raft/metadata_log_scan.h"
#include "raft/snapshot_file.h"

namespace quorate {
namespace {

// The state of the newest readable snapshot at or before `index`; the empty one if there is none.
absl::StatusOr<MetadataImage> SnapshotBefore(FileSystem* file_system, const std::string& directory,
                                             std::optional<LogIndex> index) {
  Q_ASSIGN_OR_RETURN(const std::vector<SnapshotOnDisk> snapshots,
                     ListSnapshots(file_system, directory));
  for (auto it = snapshots.rbegin(); it != snapshots.rend(); ++it) {
    if (!it->state.ok() || (index && it->id.end > *index)) continue;
    Q_ASSIGN_OR_RETURN(const auto loaded,
                       LoadSnapshotFile(file_system, it->path, it->id, /*cluster_id=*/""));
    std::vector<std::string> records = loaded->records;
    for (std::string& record : records) BlankSecrets(record);
    return ImageOfRecords(loaded->end, loaded->term, records);
  }
  return MetadataImage();
}

absl::Status ReplayBatch(const MetadataBatch& batch, MetadataImage* image) {
  for (size_t i = 0; i < batch.records.size() && !batch.control; ++i) {
    const LogIndex at = batch.first + static_cast<int64_t>(i);
    std::string record = batch.records[i];
    BlankSecrets(record);
    Q_RETURN_IF_ERROR(Replay(at, record, image, nullptr));
  }
  AdvanceTo(batch.end(), batch.term, image);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<SnapshotOnDisk>> ListSnapshots(FileSystem* file_system,
                                                          const std::string& directory) {
  const std::string log = MetadataLogDirectory(file_system, directory);
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, file_system->List(log));
  std::vector<SnapshotOnDisk> snapshots;
  for (const std::string& name : names) {
    const auto id = ParseSnapshotFileName(name);
    if (!id) continue;
    SnapshotOnDisk found;
    found.id = *id;
    found.path = log + "/" + name;
    const auto header = ReadSnapshotFile(file_system, found.path, *id, /*cluster_id=*/"",
                                         [&found](std::string_view) {
                                           ++found.records;
                                           return absl::OkStatus();
                                         });
    if (absl::IsNotFound(header.status())) continue;  // the node deleted it just now
    found.state = header.status();
    if (header.ok()) {
      found.append_time = header->append_time;
      found.voters = header->voters;
    }
    if (const auto file = file_system->Open(found.path, OpenMode::kRead); file.ok()) {
      found.size_bytes = (*file)->Size().value_or(0);
    }
    snapshots.push_back(std::move(found));
  }
  return snapshots;
}

absl::StatusOr<MetadataImage> StateAt(FileSystem* file_system, const std::string& directory,
                                      std::optional<LogIndex> index) {
  Q_ASSIGN_OR_RETURN(MetadataImage image, SnapshotBefore(file_system, directory, index));
  Q_ASSIGN_OR_RETURN(const auto scan, MetadataLogScan::Open(file_system, directory));
  if (index && image.index() >= *index) return image;
  bool is_reached = false;
  const auto take = [&](const MetadataBatchView& view) -> absl::StatusOr<bool> {
    const auto decoded = view.Decode();
    if (!decoded.ok()) {
      return absl::DataLossError(absl::StrFormat("%s: %s", directory, decoded.status().message()));
    }
    const MetadataBatch& batch = **decoded;
    if (batch.end() <= image.index()) return true;  // in the snapshot
    if (batch.first != image.index()) {
      if (image.index() > LogIndex(0)) {
        return absl::DataLossError(absl::StrFormat(
            "%s: the snapshot at %d is not continued by the log, which begins at %d", directory,
            image.index().value(), batch.first.value()));
      }
      return absl::OutOfRangeError(absl::StrFormat(
          "%s: the state at offset %d cannot be shown: the log starts at %d, and no readable "
          "snapshot is old enough (see `quorate metadata snapshots`)",
          directory, index ? index->value() : batch.first.value(), batch.first.value()));
    }
    if (!index || batch.end() <= *index) Q_RETURN_IF_ERROR(ReplayBatch(batch, &image));
    is_reached = index && batch.end() >= *index;
    return !is_reached;
  };
  Q_RETURN_IF_ERROR(scan->Read(LogIndex(0), take));
  if (index && !is_reached) {
    return absl::OutOfRangeError(absl::StrFormat("%s: offset %d is beyond the log end offset %d",
                                                 directory, index->value(), image.index().value()));
  }
  return image;
}

}  // namespace quorate
