#include "node/open_directories.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>

#include "base/status_macros.h"
#include "node/metadata_place.h"
#include "raft/metadata_copy.h"

namespace quorate {

absl::StatusOr<OpenedDirectories> OpenDirectories(FileSystem& files, ServerConfig* config) {
  Q_ASSIGN_OR_RETURN(const MetadataPlace place, FindMetadataPlace(files, *config));
  config->metadata_log_dir = place.directory;
  const std::vector<std::string> directories = config->AllDirectories();
  OpenedDirectories opened;
  NodeIdentity& identity = opened.identity;
  Q_ASSIGN_OR_RETURN(identity, CheckDirectories(files, directories, config->node_id));
  Q_ASSIGN_OR_RETURN(opened.locks, LockDirectories(files, directories));
  if (!place.warning.empty()) LOG(WARNING) << place.warning;
  for (const std::string& directory : place.old_copies) {
    LOG(WARNING) << directory << " holds an older copy of the metadata log in " << place.directory
                 << ": it is set aside";
  }
  Q_RETURN_IF_ERROR(SetOldCopiesAside(files, place));
  const std::string log = MetadataLogIn(place.directory);
  const auto at = std::find(directories.begin(), directories.end(), place.directory);
  Q_ASSIGN_OR_RETURN(
      identity.metadata_replica,
      ReadReplicaId(files, log, config->node_id,
                    identity.directory_ids[static_cast<size_t>(at - directories.begin())]));
  // A full disk is no reason not to start, and the next start finds the id as this one did.
  const absl::Status kept = KeepReplicaId(files, log, identity.metadata_replica);
  if (!kept.ok() && !absl::IsResourceExhausted(kept)) return kept;
  for (size_t i = 0; i < directories.size(); ++i) {
    const std::string& directory = directories[i];
    const auto note = ReadDirectoryNote(files, directory);
    if (!note.ok()) {
      // It says no more than the notes of the other directories, and is written anew.
      if (!absl::IsDataLoss(note.status())) return note.status();
      LOG(WARNING) << "ignored: " << note.status();
    }
    DirectoryNote& found = identity.notes[directory];
    if (note.ok() && *note) found = **note;
    found.directory_id = identity.directory_ids[i];
  }
  return opened;
}

}  // namespace quorate
