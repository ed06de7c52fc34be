#include "node/open_directories.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "node/config/initial_controllers.h"
#include "node/metadata_place.h"
#include "node/replica_id.h"

namespace quorate {
namespace {

// `one` and `other` have the same directory id. Different disks that only share their
// meta.properties have different partitions, and were last used by the same process.
bool AreCopiesOfOneDisk(FileSystem& files, const std::string& one, const std::string& other) {
  const auto last_user = [&files](const std::string& directory) {
    return ReadDirectoryNote(files, directory)
        .value_or(std::nullopt)
        .value_or(DirectoryNote())
        .served_by;
  };
  std::set<Uuid> users = {last_user(one), last_user(other)};
  users.erase(Uuid());
  const auto has_log = [&files](const std::string& directory, const std::string& name) {
    return files.Exists(absl::StrFormat("%s/%s/partition.metadata", directory, name));
  };
  return users.size() > 1 ||
         std::ranges::any_of(
             files.List(one).value_or(std::vector<std::string>()),
             [&](const std::string& name) { return has_log(one, name) && has_log(other, name); });
}

// The controller knows a disk by its id, so it could not tell which copy a replica is on.
absl::Status CheckNoDiskTwice(FileSystem& files, const std::vector<std::string>& log_dirs) {
  std::map<Uuid, std::string> paths;
  for (const std::string& path : log_dirs) {
    Q_ASSIGN_OR_RETURN(const DirectoryIdentity identity, ReadDirectoryIdentity(files, path));
    const std::string& first = paths.emplace(identity.directory_id, path).first->second;
    if (first == path || !AreCopiesOfOneDisk(files, first, path)) continue;
    return absl::FailedPreconditionError(
        absl::StrFormat("%s and %s are copies of one disk, with the same directory.id: keep only "
                        "the one with the newest records in log.dirs",
                        first, path));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckIsOfCluster(const ServerConfig& config, const std::string& cluster_id) {
  const std::string& wanted = config.Text(kClusterIdKey);
  if (wanted.empty() || wanted == cluster_id) return absl::OkStatus();
  return config.ErrorAt(
      kClusterIdKey,
      absl::StrFormat("%s belongs to cluster %s, not to %s: move it away, or set other log.dirs",
                      config.metadata_log_dir, cluster_id, wanted));
}

absl::StatusOr<OpenedDirectories> OpenDirectories(FileSystem& files, ServerConfig* config,
                                                  Random& random) {
  Q_ASSIGN_OR_RETURN(const MetadataPlace place, FindMetadataPlace(files, *config));
  config->metadata_log_dir = place.directory;
  const std::vector<std::string> directories = config->AllDirectories();
  OpenedDirectories opened;
  NodeIdentity& identity = opened.identity;
  Q_ASSIGN_OR_RETURN(identity, CheckDirectories(files, directories, config->node_id));
  Q_RETURN_IF_ERROR(CheckIsOfCluster(*config, identity.cluster_id));
  Q_ASSIGN_OR_RETURN(opened.locks, LockDirectories(files, directories));
  Q_RETURN_IF_ERROR(CheckNoDiskTwice(files, config->log_dirs));
  if (!place.warning.empty()) LOG(WARNING) << place.warning;
  for (const std::string& directory : place.old_copies) {
    LOG(WARNING) << directory << " holds an older copy of the metadata log in " << place.directory
                 << ": it is quarantined";
  }
  Q_RETURN_IF_ERROR(SetOldCopiesAside(files, place));
  for (size_t i = 0; i < directories.size(); ++i) {
    const std::string& directory = directories[i];
    IgnoreError(RepairDirectoryIdentity(files, directory), "readers correct the file too");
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
  Q_ASSIGN_OR_RETURN(identity.metadata_replica, SettleReplicaId(files, *config, identity, random));
  return opened;
}

}  // namespace quorate
