#include "broker/disk_teller.h"

#include <chrono>

#include "base/event_loop.h"
#include "base/printable.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

constexpr Micros kDiskReportInterval = std::chrono::seconds(2);

}  // namespace

void DiskTeller::Look() {
  replicas_->DescribeDirectories(
      std::set<TopicPartition>(),
      guard_.Wrap([this, look = ++looks_](const std::vector<DirectoryOutline>& directories) {
        if (look == looks_) OnDirectories(directories);
      }));
}

void DiskTeller::OnDirectories(const std::vector<DirectoryOutline>& directories) {
  pb::DisksRecord record;
  std::vector<bool> closed;
  for (const DirectoryOutline& directory : directories) {
    if (directories.size() == 1 && !directory.cordoned) break;
    pb::DisksRecord::Disk* const disk = record.add_disks();
    disk->set_id(directory.id.ToBytes());
    disk->set_path(IsUtf8(directory.path) ? directory.path : "a directory whose name is no text");
    disk->set_total_bytes(directory.total_bytes);
    disk->set_usable_bytes(directory.usable_bytes);
    disk->set_nearly_full(directory.nearly_full);
    disk->set_cordoned(directory.cordoned);
    closed.push_back(directory.cordoned || directory.nearly_full);
  }
  tell_(record.SerializeAsString(), std::exchange(closed_, closed) != closed);
  if (record.disks().empty()) return;
  loop_->RunAfter(kDiskReportInterval, guard_.Wrap([this, look = looks_] {
    if (look == looks_) Look();
  }));
}

}  // namespace quorate
