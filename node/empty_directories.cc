#include "node/empty_directories.h"

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "node/config/environment.h"
#include "node/first_voters.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "raft/metadata_copy.h"

namespace quorate {

absl::StatusOr<std::vector<std::string>> FormatEmptyDirectories(
    FileSystem& files, const ServerConfig& config, const std::string& cluster_id, Random& random,
    const std::vector<ScramUser>& first_users, const FirstVotersChoice& choose) {
  // The start decides whether the node can do without a disk that has failed.
  for (const std::string& directory : config.log_dirs) {
    if (config.log_dirs.size() > 1 && !CheckDiskIsReadable(files, directory).ok())
      return std::vector<std::string>{directory + " cannot be read, so nothing is formatted"};
  }
  // A new disk may be the first in log.dirs now; the metadata stays where it is.
  Q_ASSIGN_OR_RETURN(const MetadataPlace place, FindMetadataPlace(files, config));
  const std::vector<std::string> directories = config.AllDirectories();
  FormatOptions format;
  format.cluster_id = cluster_id.empty() ? kDefaultClusterId : cluster_id;
  format.node_id = config.node_id;
  format.ignore_formatted = true;
  format.metadata_directory = place.directory;
  std::vector<std::string> said;
  size_t formatted = 0;
  for (const std::string& directory : directories) {
    const absl::StatusOr<DirectoryIdentity> found = ReadDirectoryIdentity(files, directory);
    if (absl::IsNotFound(found.status())) continue;
    if (!found.ok()) return found.status();
    if (formatted++ > 0) continue;  // FormatDirectories sees whether they agree.
    if (!cluster_id.empty() && found->cluster_id != cluster_id) {
      said.push_back(
          absl::StrFormat("%s belongs to cluster %s and stays there, whatever else the "
                          "cluster is called now (%s)",
                          directory, found->cluster_id, cluster_id));
    }
    format.cluster_id = found->cluster_id;
  }
  if (formatted == directories.size()) return said;
  if (FindMetadataTrace(files, place.directory) == MetadataTrace::kNone) {
    // A directory that keeps its meta.properties gets no first voters.
    const bool keeps_id = ReadDirectoryIdentity(files, place.directory).ok();
    Q_ASSIGN_OR_RETURN(const FirstVoters first, keeps_id ? FirstVoters()
                                                : choose ? choose(format.cluster_id)
                                                         : ChooseFirstVoters(config, {}, random));
    format.metadata_directory_id = first.directory_id;
    format.first_voters = first.voters;
    if (config.is_controller) format.first_users = first_users;
  }
  Q_ASSIGN_OR_RETURN(const auto fresh, FormatDirectories(files, directories, format, random));
  for (const std::string& directory : fresh) {
    said.push_back(absl::StrFormat("formatted %s for node %d of cluster %s", directory,
                                   config.node_id.value(), format.cluster_id));
  }
  return said;
}

}  // namespace quorate
