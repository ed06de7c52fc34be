#include "backup/restore/restore_node.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "backup/restore/restore_replica.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "diagnosis/disk_findings.h"
#include "metadata/directory_note.h"
#include "metadata/image_records.h"
#include "metadata/restored_broker.h"
#include "raft/metadata_copy.h"
#include "raft/quorum_state_file.h"
#include "raft/snapshot_file.h"
#include "storage/inspect/stored_log.h"

namespace quorate {
namespace {

// The replicas of one log directory.
struct Share {
  std::vector<const pb::BackupPartition*> partitions;
  int64_t bytes = 0;
};
using Shares = std::map<std::string, Share>;

Shares ShareReplicas(const RestoreSource& source, const RestorePlan& plan,
                     const RestoreTarget& target, RestoredNode* total) {
  Shares shares;
  for (const std::string& directory : target.log_directories) shares[directory];
  for (const pb::BackupPartition& partition : source.manifest.partitions()) {
    if (!Contains(plan.StateOf(partition).replicas, target.format.node_id)) continue;
    QCHECK(!shares.empty());
    Share& smallest = std::ranges::min_element(shares, {}, [](const auto& one) {
                        return one.second.bytes;
                      })->second;
    const int64_t bytes = plan.BytesOf(partition);
    smallest.partitions.push_back(&partition);
    smallest.bytes += bytes;
    total->bytes += bytes;
    ++total->replicas;
  }
  return shares;
}

bool IsMarked(FileSystem& files, const std::string& directory) {
  return files.Exists(directory + "/" + kRestoreMarkName);
}

absl::StatusOr<std::vector<std::string>> ContentsOf(FileSystem& files,
                                                    const std::string& directory) {
  if (!files.Exists(directory)) return std::vector<std::string>();
  Q_ASSIGN_OR_RETURN(std::vector<std::string> names, files.List(directory));
  std::erase_if(names, [](const std::string& name) {
    return name == ".lock" || name == "lost+found" || name == kRestoreMarkName;
  });
  return names;
}

// A crash between the removal of two marks leaves a finished directory, which the other mark names.
bool IsUnfinished(FileSystem& files, const std::vector<std::string>& all,
                  const std::string& directory) {
  const auto identity = files.ReadFile(directory + "/meta.properties");
  return IsMarked(files, directory) ||
         (identity.ok() && !identity->empty() &&
          std::ranges::any_of(all, [&](const std::string& other) {
            return absl::StrContains(files.ReadFile(other + "/" + kRestoreMarkName).value_or(""),
                                     *identity);
          }));
}

absl::Status NameDirectoriesInLastMark(FileSystem& files, const std::vector<std::string>& all) {
  std::string identities;
  for (const std::string& directory : all) {
    Q_ASSIGN_OR_RETURN(const std::string identity, files.ReadFile(directory + "/meta.properties"));
    identities += identity;
  }
  return files.WriteFileAtomically(all.back() + "/" + kRestoreMarkName, identities);
}

absl::Status CheckEmpty(FileSystem& files, const std::vector<std::string>& all,
                        const std::string& directory) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, ContentsOf(files, directory));
  if (names.empty() || IsUnfinished(files, all, directory)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrFormat("%s is not empty (it has '%s'); a restore needs empty directories, so move "
                      "its contents away or change log.dirs",
                      directory, Printable(names.back())));
}

absl::Status RemoveContents(FileSystem& files, const std::string& directory) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, ContentsOf(files, directory));
  for (const std::string& name : names) Q_RETURN_IF_ERROR(files.RemoveTree(directory + "/" + name));
  return files.SyncDirectory(directory);
}

absl::Status CheckSpace(FileSystem& files, const RestoreTarget& target,
                        const std::string& directory, const Shares& shares) {
  if (!target.disk_space || !shares.contains(directory)) return absl::OkStatus();
  const int64_t free = target.disk_space(ExistingAncestor(files, directory)).free_bytes;
  if (free < 0 || free >= shares.at(directory).bytes) return absl::OkStatus();
  return absl::ResourceExhaustedError(
      absl::StrFormat("%s needs %s, and has %s free; use a larger disk, more brokers or --topic",
                      directory, SizeText(shares.at(directory).bytes), SizeText(free)));
}

absl::Status RestoreShare(FileSystem& files, const RestoreSource& source, const RestorePlan& plan,
                          const std::string& directory, const Share& share, BlockingPool* pool) {
  Mutex mu;
  OffsetCheckpointFile::Offsets starts;
  OffsetCheckpointFile::Offsets ends;
  JobGroup jobs(pool);
  for (const pb::BackupPartition* const partition : share.partitions) {
    Q_RETURN_IF_ERROR(jobs.Run([&, partition]() -> absl::Status {
      Q_ASSIGN_OR_RETURN(
          const LogBounds bounds,
          RestoreReplica(files, directory + "/" + NameOf(*partition), source, plan, *partition));
      const OffsetCheckpointFile::Key key(partition->topic(),
                                          PartitionIndex(partition->partition()));
      const MutexLock lock(&mu);
      if (bounds.start > Offset(0)) starts[key] = bounds.start;
      if (bounds.end > Offset(0)) ends[key] = bounds.end;
      return absl::OkStatus();
    }));
  }
  Q_RETURN_IF_ERROR(jobs.Wait());
  Q_RETURN_IF_ERROR(
      OffsetCheckpointFile(&files, directory + "/" + kLogStartCheckpointName).Write(starts));
  for (const char* const name : {kRecoveryPointCheckpointName, kHighWatermarkCheckpointName})
    Q_RETURN_IF_ERROR(OffsetCheckpointFile(&files, directory + "/" + name).Write(ends));
  return files.WriteFileAtomically(directory + "/" + kCleanStopName,
                                   R"({"version":0,"brokerEpoch":0})");
}

absl::Status WriteFirstSnapshot(FileSystem& files, const RestorePlan& plan,
                                const FormatOptions& format, WallMillis time) {
  const std::string log = MetadataLogIn(format.metadata_directory);
  Q_RETURN_IF_ERROR(files.CreateDirectories(log));
  SnapshotHeader header{{plan.image.index(), plan.image.term()}, time, format.cluster_id};
  if (!format.first_voters.empty()) header.voters = format.first_voters;
  Q_ASSIGN_OR_RETURN(
      const auto writer,
      SnapshotWriter::Create(&files, log + "/" + SnapshotFileName(header.id), header));
  Q_RETURN_IF_ERROR(WriteImageRecords(
      plan.image, 1 << 20,
      [&](const std::vector<std::string>& records) { return writer->Add(records); }));
  Q_RETURN_IF_ERROR(writer->Finish());
  Q_RETURN_IF_ERROR(WriteFirstBatchFile(files, log, plan.identity));
  return WriteQuorumState(&files, log + "/quorum-state", {header.id.term, {}, kNoNode});
}

}  // namespace

absl::StatusOr<RestoredNode> RestoreNode(FileSystem& files, const RestoreSource& source,
                                         const RestorePlan& plan, RestoreTarget target,
                                         Random& random) {
  std::vector<std::string> directories = target.log_directories;
  if (std::ranges::count(directories, target.format.metadata_directory) == 0)
    directories.push_back(target.format.metadata_directory);
  RestoredNode result;
  Shares shares = ShareReplicas(source, plan, target, &result);
  for (const std::string& directory : directories) {
    Q_RETURN_IF_ERROR(CheckEmpty(files, directories, directory));
    if (!IsUnfinished(files, directories, directory))
      Q_RETURN_IF_ERROR(CheckSpace(files, target, directory, shares));
  }
  target.format.completes_restore = true;
  Q_RETURN_IF_ERROR(FormatDirectories(files, {}, target.format, random).status());  // checks the id
  if (target.format.dry_run) return result;
  for (const std::string& directory : directories)
    Q_RETURN_IF_ERROR(files.CreateDirectories(directory));
  Q_ASSIGN_OR_RETURN(const auto locks, LockDirectories(files, directories));
  for (const std::string& directory : directories)
    Q_RETURN_IF_ERROR(CheckEmpty(files, directories, directory));
  const auto fill = [&]() -> absl::Status {
    for (const std::string& directory : directories) {
      Q_RETURN_IF_ERROR(files.Open(directory + "/" + kRestoreMarkName, OpenMode::kCreate).status());
      Q_RETURN_IF_ERROR(RemoveContents(files, directory));
      Q_RETURN_IF_ERROR(CheckSpace(files, target, directory, shares));
    }
    const BrokerImage* const broker = plan.image.FindBroker(target.format.node_id);
    for (const auto& [directory, share] : shares) {
      if (broker == nullptr) break;
      Q_RETURN_IF_ERROR(RestoreShare(files, source, plan, directory, share, target.pool));
      DirectoryNote note;
      note.first_batch = plan.identity;
      note.served_by = RestoredDirectoryMark(*broker, shares.size());
      Q_RETURN_IF_ERROR(files.WriteFileAtomically(directory + "/" + kDirectoryNoteName,
                                                  EncodeDirectoryNote(note)));
    }
    Q_RETURN_IF_ERROR(WriteFirstSnapshot(files, plan, target.format, source.manifest.time_ms()));
    Q_RETURN_IF_ERROR(FormatDirectories(files, directories, target.format, random).status());
    return NameDirectoriesInLastMark(files, directories);
  };
  absl::Status status = fill();
  const bool has_failed = !status.ok();
  for (const std::string& directory : directories) {
    if (has_failed && !RemoveContents(files, directory).ok()) continue;
    status.Update(files.RemoveTree(directory + "/" + kRestoreMarkName));
    status.Update(files.SyncDirectory(directory));
  }
  Q_RETURN_IF_ERROR(status);
  return result;
}

}  // namespace quorate
