#include "node/forget_metadata.h"

#include "base/metadata_topic.h"
#include "base/status_macros.h"
#include "broker/replica/partition/partition_directory.h"
#include "metadata/directory_note.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "raft/metadata_copy.h"

namespace quorate {

absl::StatusOr<ForgottenMetadata> WhatWouldBeForgotten(FileSystem& files,
                                                       const ServerConfig& config) {
  ForgottenMetadata what;
  for (const std::string& directory : config.AllDirectories()) {
    if (files.Exists(directory + "/" + kDirectoryNoteName)) what.notes.push_back(directory);
    const auto names = files.List(directory);
    if (absl::IsNotFound(names.status())) continue;
    if (!names.ok()) return names.status();
    for (const std::string& name : *names) {
      if (name != kMetadataLogName && ParsePartitionDirectory(name)) {
        what.partitions.push_back(directory + "/" + name);
      }
    }
  }
  // A controller's log may be the only one that is whole: it stays.
  if (!config.is_controller &&
      FindMetadataTrace(files, config.metadata_log_dir) == MetadataTrace::kLog) {
    what.log = MetadataLogIn(config.metadata_log_dir);
  }
  return what;
}

absl::Status ForgetMetadata(FileSystem& files, const ServerConfig& config,
                            const ForgottenMetadata& what) {
  Q_ASSIGN_OR_RETURN(const auto locks, LockDirectories(files, config.AllDirectories()));
  if (!what.log.empty()) Q_RETURN_IF_ERROR(SetLogAside(files, config.metadata_log_dir));
  for (const std::string& directory : what.notes) {
    const auto note = ReadDirectoryNote(files, directory);
    if (!note.ok() && !absl::IsDataLoss(note.status())) return note.status();
    // Who served from the directory stays known: an older copy of it is told by that.
    DirectoryNote left;
    if (note.ok() && *note) {
      left.directory_id = (*note)->directory_id;
      left.served_by = (*note)->served_by;
    }
    Q_RETURN_IF_ERROR(
        files.WriteFileAtomically(directory + "/" + kDirectoryNoteName, EncodeDirectoryNote(left)));
  }
  return absl::OkStatus();
}

}  // namespace quorate
