#include "node/replica_id.h"

#include <glog/logging.h>

#include <string>

#include "base/status_macros.h"
#include "raft/metadata_copy.h"

namespace quorate {
namespace {

// `note` is that of the metadata directory.
bool MayHaveLostVote(FileSystem& files, const ServerConfig& config, const DirectoryNote& note) {
  const std::string& directory = config.metadata_log_dir;
  const MetadataTrace trace = FindMetadataTrace(files, directory);
  if (trace == MetadataTrace::kLog) return false;
  if (note.committed.end > LogIndex(0)) return true;
  // Formatting leaves the first voters or the id.
  if (trace == MetadataTrace::kFormatted) return false;
  const std::string log = MetadataLogIn(directory);
  // A static voter that has run may have voted before it had any records.
  return !files.Exists(log + kReplicaIdName) ||
         (config.is_controller && !config.voters.empty() && files.Exists(log + "/recovery-point"));
}

}  // namespace

absl::StatusOr<Uuid> SettleReplicaId(FileSystem& files, const ServerConfig& config,
                                     const NodeIdentity& identity, Random& random) {
  const std::string& directory = config.metadata_log_dir;
  const std::string log = MetadataLogIn(directory);
  const DirectoryNote& note = identity.notes.at(directory);
  if (MayHaveLostVote(files, config, note)) {
    const Uuid id = Uuid::Generate(random);
    LOG(INFO) << log << " is empty, and becomes the new replica " << id;
    Q_RETURN_IF_ERROR(KeepReplicaId(files, log, id));
    return id;
  }
  const auto id = ReadReplicaId(files, log, identity.node_id, note.directory_id);
  if (!id.ok()) return WithCorruptLogRemedy(id.status(), files, directory);
  // A full disk is no reason not to start, and the next start finds the id as this one did.
  const absl::Status kept = KeepReplicaId(files, log, *id);
  if (!kept.ok() && !absl::IsResourceExhausted(kept)) return kept;
  return id;
}

}  // namespace quorate
