#include "node/node_directory.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <optional>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config/properties.h"
#include "node/config/config_keys.h"
#include "node/first_users.h"
#include "raft/metadata_copy.h"
#include "raft/voters_record.h"
#include "storage/verify/checksum_line.h"
#include "storage/wal/wal_mark.h"

namespace quorate {
namespace {

std::string MetaPath(const std::string& directory) { return directory + "/meta.properties"; }

// The text of meta.properties, with a flipped bit corrected. Another node id is left to CheckOwner,
// because an edit of it often changes a single bit too.
std::string CorrectedMetaText(const std::string& text) {
  const std::optional<std::string> original = UndoBitFlip(text);
  if (!original) return text;
  const auto at = static_cast<size_t>(std::ranges::mismatch(text, *original).in1 - text.begin());
  const bool is_in_node_id =
      text.substr(0, text.find_last_not_of("0123456789", at) + 1).ends_with("\nnode.id=") &&
      (*original)[at] != '\n';
  return is_in_node_id ? text : *original;
}

std::string HowToRewriteMeta(const std::string& directory) {
  return absl::StrFormat("remove %s and run: quorate format -g -t CLUSTER_ID -c FILE",
                         MetaPath(directory));
}

absl::Status CheckOwner(const std::string& directory, const DirectoryIdentity& found,
                        NodeId node_id, const std::string& cluster_id) {
  if (found.cluster_id != cluster_id) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "%s belongs to cluster %s, not to cluster %s", directory, found.cluster_id, cluster_id));
  }
  if (found.node_id != node_id) {
    return absl::FailedPreconditionError(
        absl::StrFormat("%s belongs to node %d, not to node %d: set node.id=%d, or mount this "
                        "node's own disk. Only if "
                        "meta.properties itself was changed, %s",
                        directory, found.node_id.value(), node_id.value(), found.node_id.value(),
                        HowToRewriteMeta(directory)));
  }
  return absl::OkStatus();
}

// Apache Kafka writes a meta.properties like ours. It begins with the two comment lines of Java's
// own writer, and a bootstrap.checkpoint lies beside it; who has a stored image has run since.
bool IsKafkas(FileSystem& files, const std::string& directory, const std::string& meta_text) {
  if (files.Exists(directory + "/__metadata_image")) return false;
  return meta_text.starts_with("#\n#") || files.Exists(directory + "/bootstrap.checkpoint");
}

absl::Status Kafkas(const std::string& directory, const char* with) {
  return absl::FailedPreconditionError(
      absl::StrFormat("%s was formatted by Apache Kafka%s, whose data cannot be read; give this "
                      "node a directory of its own (log.dirs)",
                      directory, with));
}

// Of a node that has other directories it may be the place of its data that was mistyped.
absl::Status NotFormatted(FileSystem& files, const std::vector<std::string>& all,
                          const std::string& directory) {
  for (const std::string& other : all) {
    const auto found = ReadDirectoryIdentity(files, other);
    if (!found.ok()) continue;
    return absl::NotFoundError(absl::StrFormat(
        "%s is not formatted, and %s is: if log.dirs named another directory before, name it "
        "again, as its partitions are there; for a new disk run: quorate format -g -t %s -c FILE",
        directory, other, found->cluster_id));
  }
  return absl::NotFoundError(
      absl::StrFormat("%s is not formatted; run: quorate format -t CLUSTER_ID -c FILE   # or, if "
                      "the file has quorate.cluster.id, with --auto in place of -t",
                      directory));
}

absl::Status CheckNoRestore(FileSystem& files, const std::string& directory) {
  if (!files.Exists(directory + "/" + kRestoreMarkName)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      directory + " holds an unfinished restore; run the restore again, or empty the directory");
}

}  // namespace

// Kafka takes any text without blanks as a cluster id; so do we, within reason. In meta.properties
// a backslash would change what follows it.
absl::Status CheckClusterId(const std::string& id) {
  if (id.empty() || id.size() > 64 || id.find_first_of(" \t\r\n\\") != std::string::npos) {
    return absl::InvalidArgumentError(
        absl::StrFormat("'%s' is no cluster id: 1 to 64 characters without blanks and backslashes "
                        "expected; make one with: quorate storage random-uuid",
                        id));
  }
  return absl::OkStatus();
}

absl::StatusOr<DirectoryIdentity> ReadDirectoryIdentity(FileSystem& files,
                                                        const std::string& directory) {
  const std::string path = MetaPath(directory);
  Q_ASSIGN_OR_RETURN(std::string text, files.ReadFile(path, 1 << 16));
  text = CorrectedMetaText(text);
  absl::StatusOr<std::vector<Property>> properties = ParseProperties(text, path);
  if (!properties.ok()) return absl::DataLossError(std::string(properties.status().message()));
  std::map<std::string, std::string> values;
  for (Property& property : *properties) values[property.key] = std::move(property.value);
  const std::optional<int64_t> node = ParseInteger(values["node.id"]);
  const std::optional<Uuid> id = Uuid::Parse(values["directory.id"]);
  if (values["version"] == "0" && values.contains("broker.id")) {
    return Kafkas(directory, " with ZooKeeper");
  }
  if (IsKafkas(files, directory, text)) return Kafkas(directory, "");
  if (values["version"] != "1" && !values["version"].starts_with(kVersionWithWal)) {
    return absl::DataLossError(
        absl::StrFormat("%s: version '%s', only 1 is known", path, values["version"]));
  }
  if (values["cluster.id"].empty() || !node || *node < 0 || *node > INT32_MAX || !id) {
    return absl::DataLossError(absl::StrFormat(
        "%s: corrupt: cluster.id, node.id or directory.id is missing or malformed", path));
  }
  return DirectoryIdentity{values["cluster.id"], NodeId(static_cast<int32_t>(*node)), *id};
}

absl::Status CheckDiskIsReadable(FileSystem& files, const std::string& directory) {
  for (const absl::Status& read :
       {files.ReadFile(MetaPath(directory), 1 << 16).status(), files.List(directory).status()}) {
    if (absl::IsDataLoss(read) || absl::IsInternal(read)) return read;
  }
  return absl::OkStatus();
}

absl::Status WriteDirectoryIdentity(FileSystem& files, const std::string& directory,
                                    const DirectoryIdentity& identity) {
  return files.WriteFileAtomically(
      MetaPath(directory),
      WithChecksumLine(absl::StrFormat("version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n",
                                       identity.cluster_id, identity.node_id.value(),
                                       identity.directory_id.ToString())));
}

absl::Status RepairDirectoryIdentity(FileSystem& files, const std::string& directory) {
  const std::string path = MetaPath(directory);
  Q_ASSIGN_OR_RETURN(const std::string found, files.ReadFile(path, 1 << 16));
  const std::string corrected = CorrectedMetaText(found);
  LOG_IF(WARNING, corrected != found) << path << " has a flipped bit, and is rewritten";
  const std::string wanted = WithChecksumLine(corrected);
  return wanted == found ? absl::OkStatus() : files.WriteFileAtomically(path, wanted);
}

absl::StatusOr<std::vector<std::string>> FormatDirectories(
    FileSystem& files, const std::vector<std::string>& directories, const FormatOptions& options,
    Random& random) {
  Q_RETURN_IF_ERROR(CheckClusterId(options.cluster_id));
  std::vector<std::string> fresh;
  for (const std::string& directory : directories) {
    if (!options.completes_restore) Q_RETURN_IF_ERROR(CheckNoRestore(files, directory));
    absl::StatusOr<DirectoryIdentity> found = ReadDirectoryIdentity(files, directory);
    if (absl::IsNotFound(found.status())) {
      fresh.push_back(directory);
      continue;
    }
    if (!found.ok()) return found.status();
    Q_RETURN_IF_ERROR(CheckOwner(directory, *found, options.node_id, options.cluster_id));
    if (!options.ignore_formatted) {
      return absl::AlreadyExistsError(absl::StrFormat(
          "%s is formatted already (cluster %s, node %d); --ignore-formatted accepts that",
          directory, found->cluster_id, found->node_id.value()));
    }
  }
  if (options.dry_run) return fresh;
  for (const std::string& directory : fresh) {
    Q_RETURN_IF_ERROR(files.CreateDirectories(directory));
    DirectoryIdentity identity{options.cluster_id, options.node_id, Uuid::Generate(random)};
    // Somebody has deleted meta.properties alone: the metadata knows the directory by its id.
    const auto note = ReadDirectoryNote(files, directory);
    const bool was_used = note.ok() && *note && !(*note)->directory_id.is_zero();
    if (was_used) identity.directory_id = (*note)->directory_id;
    if (directory == options.metadata_directory) {
      if (!options.metadata_directory_id.is_zero()) {
        identity.directory_id = options.metadata_directory_id;
      }
      if (!options.first_voters.empty()) {
        Q_RETURN_IF_ERROR(
            WriteBootstrapVoters(&files, MetadataLogIn(directory), options.first_voters));
      }
      // A start that finds neither a log nor this id assumes that both were lost.
      if (!was_used && FindMetadataTrace(files, directory) == MetadataTrace::kNone) {
        Q_RETURN_IF_ERROR(KeepReplicaId(files, MetadataLogIn(directory), identity.directory_id));
      }
      Q_RETURN_IF_ERROR(WriteFirstUsers(files, directory, options.first_users));
    }
    Q_RETURN_IF_ERROR(WriteDirectoryIdentity(files, directory, identity));
  }
  return fresh;
}

absl::StatusOr<NodeIdentity> CheckDirectories(FileSystem& files,
                                              const std::vector<std::string>& directories,
                                              NodeId node_id) {
  NodeIdentity identity;
  identity.node_id = node_id;
  for (const std::string& directory : directories) {
    Q_RETURN_IF_ERROR(CheckNoRestore(files, directory));
    absl::StatusOr<DirectoryIdentity> found = ReadDirectoryIdentity(files, directory);
    if (absl::IsNotFound(found.status())) return NotFormatted(files, directories, directory);
    if (absl::IsDataLoss(found.status())) {
      if (const absl::Status disk = CheckDiskIsReadable(files, directory); !disk.ok()) {
        return absl::DataLossError(std::string(disk.message()) + "; check the disk and its mount");
      }
      return absl::DataLossError(absl::StrFormat("%s; %s", std::string(found.status().message()),
                                                 HowToRewriteMeta(directory)));
    }
    if (!found.ok()) return found.status();
    if (identity.cluster_id.empty()) identity.cluster_id = found->cluster_id;
    Q_RETURN_IF_ERROR(CheckOwner(directory, *found, node_id, identity.cluster_id));
    identity.directory_ids.push_back(found->directory_id);
  }
  return identity;
}

absl::StatusOr<std::vector<std::unique_ptr<FileLock>>> LockDirectories(
    FileSystem& files, const std::vector<std::string>& directories) {
  std::vector<std::unique_ptr<FileLock>> locks;
  for (const std::string& directory : directories) {
    absl::StatusOr<std::unique_ptr<FileLock>> lock = files.Lock(directory + "/.lock");
    if (absl::IsFailedPrecondition(lock.status())) {
      return absl::FailedPreconditionError(
          absl::StrFormat("%s is in use by another process", directory));
    }
    if (!lock.ok()) return lock.status();
    locks.push_back(*std::move(lock));
  }
  return locks;
}

}  // namespace quorate
