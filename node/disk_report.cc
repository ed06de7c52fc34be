#include "node/disk_report.h"

#include <sys/statvfs.h>

#include <algorithm>
#include <string_view>

#include "base/metadata_topic.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/partition/partition_directory.h"
#include "broker/replica/replica_manager.h"
#include "storage/records/record_batch.h"

namespace quorate {
namespace {

// Enough for a median.
constexpr int kSyncs = 9;

// When the first batch of a segment was appended, by its newest record; 0: it has none.
int64_t FirstTime(const File& segment) {
  char bytes[kBatchHeaderBytes];
  const auto got = segment.ReadAt(0, bytes, sizeof(bytes));
  if (!got.ok()) return 0;
  const auto header = RecordBatchView::ParseHeader({bytes, *got});
  return header.ok() ? std::max<int64_t>(header->max_timestamp(), 0) : 0;
}

void Measure(FileSystem* files, const std::string& directory, pb::Disks::Partition* out) {
  const auto names = files->List(directory);
  if (!names.ok()) return;
  for (const std::string& name : *names) {  // by offset, so the oldest segment comes first
    const auto file = files->Open(directory + "/" + name, OpenMode::kRead);
    if (!file.ok()) continue;  // it went just now
    out->set_size_bytes(out->size_bytes() + (*file)->Size().value_or(0));
    if (out->oldest_ms() == 0 && name.ends_with(".log")) out->set_oldest_ms(FirstTime(**file));
  }
}

void AddQuarantined(FileSystem* files, const std::string& name, pb::Disks::Directory* directory) {
  if (!name.ends_with(kStraySuffix) || name.starts_with(kMetadataLogName) ||
      name.starts_with("__metadata_image"))
    return;
  const std::string path = directory->path() + "/" + name + "/";
  int64_t bytes = 0;
  for (const std::string& segment :
       files->List(directory->path() + "/" + name).value_or(std::vector<std::string>())) {
    if (!segment.ends_with(".log")) continue;
    const auto file = files->Open(path + segment, OpenMode::kRead);
    if (file.ok()) bytes += (*file)->Size().value_or(0);
  }
  if (bytes == 0) return;
  auto* const out = directory->add_quarantined();
  out->set_name(name);
  out->set_size_bytes(bytes);
}

// Says how long it takes until `file` has one more byte on the disk.
absl::StatusOr<Micros> SyncOnce(File* file, int64_t position, const Clock& clock) {
  const std::string_view byte = "x";
  Q_RETURN_IF_ERROR(file->WriteAt(position, {&byte, 1}));
  const MonoTime begin = clock.Now();
  Q_RETURN_IF_ERROR(file->Sync());
  return clock.Now() - begin;
}

}  // namespace

DiskSpace RealDiskSpace(const std::string& path) {
  struct statvfs space;
  if (statvfs(path.c_str(), &space) != 0) return {};
  const auto block = static_cast<int64_t>(space.f_frsize);
  return {static_cast<int64_t>(space.f_bavail) * block,
          static_cast<int64_t>(space.f_blocks) * block};
}

bool IsNearlyFull(const DiskSpace& space) {
  return space.total_bytes > 0 && space.free_bytes < space.total_bytes / 10;
}

pb::Disks DescribeDisks(FileSystem* files, const std::vector<std::string>& directories,
                        const DiskSpaceOf& space, int32_t below_percent) {
  pb::Disks disks;
  for (const std::string& path : directories) {
    auto* directory = disks.add_directories();
    directory->set_path(path);
    const DiskSpace left = space ? space(path) : DiskSpace();
    directory->set_free_bytes(left.free_bytes);
    directory->set_total_bytes(left.total_bytes);
    const bool has_room =
        left.total_bytes <= 0 || left.free_bytes * 100 / left.total_bytes >= below_percent;
    const auto names = files->List(path);
    if (!names.ok()) continue;
    for (const std::string& name : *names) AddQuarantined(files, name, directory);
    if (below_percent > 0 && has_room) continue;
    for (const std::string& name : *names) {
      if (const auto kept = ParseKeptDirectory(name)) {
        auto* out = directory->add_deleted();
        out->set_topic(kept->topic_id.ToString());
        out->set_partition(kept->partition.value());
        Measure(files, path + "/" + name, out);
        continue;
      }
      const auto partition = ParsePartitionDirectory(name);
      if (!partition || name == kMetadataLogName || !files->IsDirectory(path + "/" + name)) {
        continue;
      }
      auto* out = directory->add_partitions();
      out->set_topic(partition->first);
      out->set_partition(partition->second.value());
      Measure(files, path + "/" + name, out);
    }
  }
  return disks;
}

pb::Disks DescribeUnreadableLogs(const ReplicaManager& replicas, NodeId self) {
  pb::Disks disks;
  for (const Partition* const partition : replicas.UnreadableReplicas()) {
    const LogName& name = partition->log_name();
    const absl::Status why = partition->lifecycle().unreadable_why();
    auto* const out = disks.add_unreadable();
    out->set_topic(name.topic);
    out->set_partition(name.partition.value());
    if (!partition->directory().empty())
      out->set_path(partition->directory() + "/" + name.DirectoryName());
    out->set_error(std::string(why.message()));
    out->set_corrupt(absl::IsDataLoss(why));
    out->set_has_other_leader(partition->metadata().leader != kNoNode &&
                              partition->metadata().leader != self);
    out->set_replicas(static_cast<int32_t>(partition->metadata().replication_factor()));
  }
  return disks;
}

pb::SyncTimes MeasureSyncs(FileSystem* files, const Clock& clock,
                           const std::vector<std::string>& directories) {
  pb::SyncTimes times;
  for (const std::string& path : directories) {
    auto* directory = times.add_directories();
    directory->set_path(path);
    const std::string probe = path + "/.sync-probe";
    const auto file = files->Open(probe, OpenMode::kCreateFresh);
    if (!file.ok()) continue;
    for (int i = 0; i < kSyncs; ++i) {
      const absl::StatusOr<Micros> took = SyncOnce(file->get(), i, clock);
      if (!took.ok()) break;
      directory->add_micros(took->count());
    }
    IgnoreError(files->Remove(probe), "it is a few bytes, and overwritten the next time");
  }
  return times;
}

std::string ExistingAncestor(FileSystem& files, std::string path) {
  while (!files.Exists(path)) {
    const size_t slash = path.rfind('/');
    if (slash == std::string::npos) return ".";
    if (slash == 0) return "/";
    path.resize(slash);
  }
  return path;
}

}  // namespace quorate
