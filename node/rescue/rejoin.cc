#include "node/rescue/rejoin.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/metadata_topic.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/partition/partition_directory.h"
#include "history/metadata_past.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "raft/fork/forked_nodes.h"
#include "raft/metadata_copy.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

// True for each directory that a broker might serve records from, now or later.
bool IsUsableLog(std::string name) {
  if (name.ends_with(kStraySuffix)) name = name.substr(0, name.rfind('.', name.rfind('.') - 1));
  return name != kMetadataLogName &&
         (ParsePartitionDirectory(name) || ParseKeptDirectory(name) || ParseMovingDirectory(name));
}

absl::StatusOr<std::vector<std::string>> UsableLogs(FileSystem& files, const ServerConfig& config) {
  std::vector<std::string> logs;
  for (const std::string& directory : config.log_dirs) {
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
    for (const std::string& name : names) {
      const std::string path = absl::StrFormat("%s/%s", directory, name);
      if (IsUsableLog(name) && files.IsDirectory(path)) logs.push_back(path);
    }
  }
  return logs;
}

absl::Status FindOnlyReplicas(FileSystem& files, NodeId self, RejoinPlan* plan) {
  Q_ASSIGN_OR_RETURN(const auto past,
                     MetadataPast::Open(&files, MetadataLogIn(plan->metadata_directory)));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  const auto is_on_this_side = [&](NodeId id) {
    return plan->forked.contains(id) == plan->forked.contains(self);
  };
  for (const auto& [id, topic] : walk.image().topics()) {
    for (const auto& [index, state] : topic.partitions) {
      if (Contains(state.replicas, self) && std::ranges::all_of(state.replicas, is_on_this_side)) {
        plan->without_other_replica.push_back(absl::StrFormat("%s/%d", topic.name, index.value()));
      }
    }
  }
  return absl::OkStatus();
}

// With a new id, the controller does not expect the directory to have any records.
absl::Status RenewDirectory(FileSystem& files, const std::string& directory, uint64_t first_batch,
                            Random& random) {
  Q_ASSIGN_OR_RETURN(DirectoryIdentity identity, ReadDirectoryIdentity(files, directory));
  identity.directory_id = Uuid::Generate(random);
  Q_RETURN_IF_ERROR(WriteDirectoryIdentity(files, directory, identity));
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  for (const std::string& name : names) {
    if (name.ends_with("-offset-checkpoint") || name == kCleanMarkName) {
      Q_RETURN_IF_ERROR(files.Remove(absl::StrFormat("%s/%s", directory, name)));
    }
  }
  DirectoryNote note;
  note.first_batch = first_batch;
  note.directory_id = identity.directory_id;
  return files.WriteFileAtomically(directory + "/" + kDirectoryNoteName, EncodeDirectoryNote(note));
}

absl::Status QuarantineForkedLog(FileSystem& files, const std::string& path) {
  constexpr size_t kMaxStemBytes = 230;  // a file name has at most 255
  const std::string stem = path.substr(0, path.rfind('/') + 1 + kMaxStemBytes);
  for (int number = 1;; ++number) {
    const std::string target = absl::StrFormat("%s.forked.%d%s", stem, number, kStraySuffix);
    if (!files.Exists(target)) return files.Rename(path, target);
  }
}

}  // namespace

absl::StatusOr<RejoinPlan> PlanRejoin(FileSystem& files, const ServerConfig& config) {
  Q_RETURN_IF_ERROR(CheckDirectories(files, config.AllDirectories(), config.node_id).status());
  Q_ASSIGN_OR_RETURN(const MetadataPlace place, FindMetadataPlace(files, config));
  RejoinPlan plan;
  plan.metadata_directory = place.directory;
  plan.forked = ReadForkedNodes(files, MetadataLogIn(place.directory));
  if (plan.forked.empty()) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "node %d knows of no fork of the metadata: start it as usual", config.node_id.value()));
  }
  Q_ASSIGN_OR_RETURN(plan.logs, UsableLogs(files, config));
  Q_RETURN_IF_ERROR(FindOnlyReplicas(files, config.node_id, &plan));
  return plan;
}

absl::Status Rejoin(FileSystem& files, const ServerConfig& config, const RejoinPlan& plan,
                    Random& random) {
  QCHECK(!plan.forked.empty());
  const std::vector<std::string> directories = config.AllDirectories();
  Q_ASSIGN_OR_RETURN(const auto locks, LockDirectories(files, directories));
  const std::string log = MetadataLogIn(plan.metadata_directory);
  for (const std::string& directory : directories) {
    // Its records belong into the logs that are quarantined. A start would create them again.
    Q_RETURN_IF_ERROR(ReplayWal(files, directory).status());
    Q_RETURN_IF_ERROR(RemoveWal(files, directory));
    Q_RETURN_IF_ERROR(RenewDirectory(files, directory, ReadFirstBatchFile(files, log), random));
  }
  // The node may have run since the plan was made.
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> logs, UsableLogs(files, config));
  for (const std::string& path : logs) Q_RETURN_IF_ERROR(QuarantineForkedLog(files, path));
  for (const std::string& directory : directories)
    Q_RETURN_IF_ERROR(files.SyncDirectory(directory));
  // Until here, the metadata log keeps the node from following the other history.
  Q_RETURN_IF_ERROR(SetLogAside(files, plan.metadata_directory));
  Q_ASSIGN_OR_RETURN(const DirectoryIdentity owner,
                     ReadDirectoryIdentity(files, plan.metadata_directory));
  return KeepReplicaId(files, log, owner.directory_id);
}

}  // namespace quorate
