#include "node/rescue/rescue.h"

#include <map>
#include <utility>

#include "base/status_macros.h"
#include "metadata/image_records.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "raft/metadata_copy.h"
#include "raft/quorum_state_file.h"
#include "raft/snapshot_file.h"

namespace quorate {
namespace {

// Far more than the records that are not known can have used, and little of what there is.
constexpr int32_t kTermsSkipped = 1'000'000;
constexpr uint64_t kMaxRescueJitter = 50'000;
constexpr size_t kBatchBytes = 1 << 20;

absl::Status WriteSnapshot(FileSystem& files, const std::string& log, const SnapshotHeader& header,
                           const RescuePlan& plan) {
  Q_ASSIGN_OR_RETURN(const MetadataImage rescued,
                     ImageOfRecords(header.id.end, header.id.term, RescuedRecords(plan)));
  Q_ASSIGN_OR_RETURN(
      const auto writer,
      SnapshotWriter::Create(&files, log + "/" + SnapshotFileName(header.id), header));
  Q_RETURN_IF_ERROR(WriteImageRecords(rescued, kBatchBytes, [&](std::vector<std::string> records) {
    return writer->Add(records);
  }));
  return writer->Finish();
}

}  // namespace

int32_t DrawRescueJitter(Random& random) {
  return static_cast<int32_t>(random.Below(kMaxRescueJitter));
}

absl::Status Rescue(FileSystem& files, const ServerConfig& config, const RescuePlan& plan) {
  Q_ASSIGN_OR_RETURN(const auto locks, LockDirectories(files, config.AllDirectories()));
  Q_ASSIGN_OR_RETURN(const MetadataPlace place, FindMetadataPlace(files, config));
  Q_RETURN_IF_ERROR(SetOldCopiesAside(files, place));
  Q_ASSIGN_OR_RETURN(const DirectoryIdentity owner, ReadDirectoryIdentity(files, place.directory));
  const std::string log = MetadataLogIn(place.directory);
  const std::string part = log + ".rescue";
  if (files.Exists(part)) Q_RETURN_IF_ERROR(files.RemoveTree(part));
  Q_RETURN_IF_ERROR(files.CreateDirectories(part));

  const raft::SnapshotId id{LogIndex((RescuesBefore(plan.known.end) + 1) * kIndexesSkippedByRescue),
                            Term(plan.known.term.value() + kTermsSkipped + plan.jitter)};
  std::map<NodeId, raft::Voter> voters;
  voters[config.node_id] = {owner.directory_id, config.controller_listener->advertised};
  const SnapshotHeader header{id, plan.finds.front().time, owner.cluster_id,
                              raft::VoterSet(std::move(voters))};
  Q_RETURN_IF_ERROR(WriteSnapshot(files, part, header, plan));
  Q_RETURN_IF_ERROR(KeepReplicaId(files, part, owner.directory_id));
  if (plan.first_batch != 0) Q_RETURN_IF_ERROR(WriteFirstBatchFile(files, part, plan.first_batch));
  Q_RETURN_IF_ERROR(WriteQuorumState(&files, part + "/quorum-state", {id.term, {}, kNoNode}));

  if (files.Exists(log)) Q_RETURN_IF_ERROR(SetLogAside(files, place.directory));
  Q_RETURN_IF_ERROR(files.Rename(part, log));
  return files.SyncDirectory(place.directory);
}

}  // namespace quorate
