#include "raft/snapshot_receiver.h"

#include <glog/logging.h>

#include <string_view>

#include "base/check.h"
#include "base/status_macros.h"
#include "raft/snapshot_file.h"

namespace quorate {

void SnapshotReceiver::Write(const raft::SnapshotChunk& chunk, const SharedBytes& piece) {
  absl::Status written;
  if (chunk.position == 0) {
    const std::string path = store_->PartPathOf(chunk.snapshot, /*fetched=*/true);
    LOG(INFO) << "fetching snapshot " << chunk.snapshot << " to " << path;
    auto file = env_.file_system->Open(path, OpenMode::kCreateFresh);
    written = file.status();
    if (file.ok()) download_ = Download{chunk.download, chunk.snapshot, path, *file, nullptr};
  }
  if (written.ok()) {
    QCHECK(download_ && download_->number == chunk.download);
    const std::string_view bytes = piece.view();
    written = download_->file->WriteAt(chunk.position, {&bytes, 1});
  }
  if (!written.ok()) {
    LOG(ERROR) << "the snapshot fetched cannot be kept in " << config_.metadata_directory << ": "
               << written;
    steps_->Enqueue({raft::SnapshotChecked{chunk.download, false}});
  } else if (chunk.last) {
    Check();
  }
}

void SnapshotReceiver::Check() {
  env_.pool->RunThen(
      env_.loop,
      [file_system = env_.file_system, file = download_->file, path = download_->path,
       id = download_->snapshot,
       cluster = config_.cluster_id]() -> absl::StatusOr<std::shared_ptr<const MetadataSnapshot>> {
        Q_RETURN_IF_ERROR(file->Sync());
        return LoadSnapshotFile(file_system, path, id, cluster);
      },
      guard_.Wrap([this, number = download_->number](
                      const absl::StatusOr<std::shared_ptr<const MetadataSnapshot>>& checked) {
        if (steps_->state().failed || !download_ || download_->number != number) return;
        if (checked.ok()) {
          download_->checked = *checked;
        } else {
          LOG(ERROR) << download_->path
                     << ": the snapshot fetched is of no use: " << checked.status();
        }
        steps_->Enqueue({raft::SnapshotChecked{number, checked.ok(),
                                               checked.ok() ? (*checked)->voters : nullptr}});
      }));
}

void SnapshotReceiver::KeepOnly(std::optional<uint64_t> wanted) {
  if (!download_ || wanted == download_->number) return;
  // Now, not on the pool: the next download may have the same name.
  IgnoreError(env_.file_system->Remove(download_->path), "the next start tries again");
  download_.reset();
}

absl::StatusOr<std::shared_ptr<const MetadataSnapshot>> SnapshotReceiver::Publish(
    raft::SnapshotId id) {
  QCHECK(download_ && download_->snapshot == id && download_->checked);
  // From the moment it has its name the snapshot counts: should the node die before the log is
  // emptied, the next start does that (scenario E8).
  Q_RETURN_IF_ERROR(SnapshotStore::Publish(env_.file_system, download_->path, store_->PathOf(id)));
  Q_ASSIGN_OR_RETURN(const int64_t size, download_->file->Size());
  const std::shared_ptr<const MetadataSnapshot> snapshot = download_->checked;
  store_->Add(id, snapshot->append_time, size);
  download_.reset();
  ++published_;
  return snapshot;
}

}  // namespace quorate
