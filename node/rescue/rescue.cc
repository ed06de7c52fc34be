#include "node/rescue/rescue.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "history/metadata_past.h"
#include "metadata/deleted_topics.h"
#include "metadata/features.h"
#include "metadata/image_records.h"
#include "metadata/kinds.h"
#include "metadata/partition_health.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "proto/quorate/metadata.pb.h"
#include "raft/metadata_copy.h"
#include "raft/metadata_log_scan.h"
#include "raft/quorum_state_file.h"
#include "raft/snapshot_file.h"

namespace quorate {
namespace {

// Far more than the records that are not known can have used, and little of what there is.
constexpr int32_t kTermsSkipped = 1'000'000;
constexpr uint64_t kMaxRescueJitter = 50'000;
constexpr int64_t kProducerIdsSkipped = 1'000'000'000'000;
constexpr size_t kBatchBytes = 1 << 20;

template <typename Partition>
void SkipEpochs(Partition* partition, int32_t epochs) {
  partition->set_leader_epoch(partition->leader_epoch() + epochs);
  partition->set_partition_epoch(partition->partition_epoch() + epochs);
}

// The topic may have been restored and written since the copy, so any replica may be the most
// complete one; but not one whose broker was removed.
void AwaitLogsOfDeleted(pb::DeletedTopicRecord::Partition* partition, const MetadataImage& image) {
  partition->clear_whole();
  partition->add_whole(kNoNode.value());
  partition->clear_recovery();
  for (int i = partition->replicas_size() - 1; i >= 0 && partition->replicas_size() > 1; --i) {
    if (image.FindBroker(NodeId(partition->replicas(i))) != nullptr) continue;
    partition->mutable_replicas()->erase(partition->replicas().begin() + i);
    if (i < partition->directories_size()) partition->mutable_directories()->DeleteSubrange(i, 1);
  }
}

void MakeRescued(pb::MetadataRecord* record, const RescuePlan& plan) {
  const int32_t epochs = plan.epochs_skipped + plan.jitter;
  if (record->has_register_broker()) {
    if (plan.fences_brokers) record->mutable_register_broker()->set_fenced(true);
    // Later processes may have used the directories: none is an old copy for that.
    record->mutable_register_broker()->clear_noted_by();
  } else if (record->has_partition()) {
    pb::PartitionRecord* const partition = record->mutable_partition();
    SkipEpochs(partition, epochs);
    partition->set_leader(kNoNode.value());
    partition->clear_isr();
    partition->clear_elr();
    partition->clear_last_known_elr();
    partition->set_leader_recovering(true);
    partition->clear_recovery();
  } else if (record->has_deleted_topic()) {
    for (auto& partition : *record->mutable_deleted_topic()->mutable_partitions()) {
      SkipEpochs(&partition, epochs);
      AwaitLogsOfDeleted(&partition, plan.image);
    }
  }
}

// The state by the log at `log`, as far as that can be read.
absl::StatusOr<MetadataImage> ImageIn(FileSystem& files, const std::string& log,
                                      MetadataFind* find) {
  Q_ASSIGN_OR_RETURN(const auto past, MetadataPast::Open(&files, log));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->From(std::nullopt, RecordFocus(StatePath())));
  if (walk.image().index().value() % kIndexesSkippedByRescue == 0)
    find->rescue_term = walk.image().term();
  find->trouble = std::string(walk.GoTo(std::nullopt).message());
  find->time = walk.last_time();
  find->since = past->known_since().time;
  find->has_records = walk.image().index() > past->known_since().index;
  return walk.image();
}

class Planner {
 public:
  Planner(FileSystem& files, std::string cluster_id)
      : files_(files), cluster_id_(std::move(cluster_id)) {}

  // False if it has nothing.
  absl::StatusOr<bool> LookAt(const std::string& directory) {
    MetadataFind find;
    find.directory = directory;
    if (const auto owner = ReadDirectoryIdentity(files_, directory); owner.ok()) {
      if (owner->cluster_id != cluster_id_) {
        return absl::FailedPreconditionError(absl::StrFormat(
            "%s belongs to cluster %s, not to %s", directory, owner->cluster_id, cluster_id_));
      }
      find.node = owner->node_id;
    }
    if (const auto note = ReadDirectoryNote(files_, directory); note.ok() && *note) {
      Q_RETURN_IF_ERROR(Name((*note)->first_batch, directory));
      find.noted = (*note)->committed;
    }
    Q_RETURN_IF_ERROR(LookAtLog(&find));
    Know(find.noted);
    if (find.copy.end == LogIndex(0) && find.noted.end == LogIndex(0) && find.trouble.empty()) {
      return false;
    }
    plan_.finds.push_back(std::move(find));
    return true;
  }

  absl::StatusOr<RescuePlan> Take(NodeId self, const RescueBugSwitches& bugs) && {
    std::stable_sort(plan_.finds.begin(), plan_.finds.end(),
                     [](const auto& one, const auto& other) { return one.copy > other.copy; });
    if (images_.empty()) {
      return absl::NotFoundError(
          "no directory has a copy of the metadata that can be read: name those of other nodes, "
          "brokers too");
    }
    Q_RETURN_IF_ERROR(CheckOneRescue());
    if (!bugs.keep_first_rescue) Q_RETURN_IF_ERROR(CorrectEarlierRescue());
    plan_.image = images_.at(plan_.finds.front().directory);
    plan_.epochs_skipped *= 1 + RescuesBefore(plan_.known.end) - RescuesBefore(plan_.image.index());
    std::set<NodeId> seen = {self};
    for (const MetadataFind& find : plan_.finds) seen.insert(find.node);
    for (const auto& [id, broker] : plan_.image.brokers()) {
      if (!seen.contains(id)) plan_.unseen.push_back(id);
    }
    return std::move(plan_);
  }

 private:
  absl::Status CheckOneRescue() const {
    const MetadataFind& first = plan_.finds.front();
    for (const MetadataFind& find : plan_.finds) {
      if (RescuesBefore(find.copy.end) != RescuesBefore(first.copy.end) ||
          std::min(find.rescue_term, first.rescue_term) <= Term(0) ||
          find.rescue_term == first.rescue_term) {
        continue;
      }
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s and %s were rescued separately: each may have changes that the other lacks. Keep one "
          "of them: do not name the other, or if it is this node's own, move its "
          "__cluster_metadata-0 out of the log directories",
          first.directory, find.directory));
    }
    return absl::OkStatus();
  }

  // The result of a rescue has the highest term, but only the state of the copy that it was given.
  absl::Status CorrectEarlierRescue() {
    const MetadataFind& rescued = plan_.finds.front();
    const auto newer = std::ranges::find_if(plan_.finds, [&rescued](const MetadataFind& find) {
      return RescuesBefore(find.copy.end) < RescuesBefore(rescued.copy.end) &&
             find.copy.end > LogIndex(0) && find.time > rescued.since;
    });
    if (newer == plan_.finds.end()) return CheckNoTopicIsDropped();
    if (rescued.has_records) {
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s was rescued from an older copy than %s, and has run since: each has changes that the "
          "other lacks. To keep what was changed after that rescue, leave out %s. %s",
          rescued.directory, newer->directory, newer->directory, HowToUndo(rescued)));
    }
    std::rotate(plan_.finds.begin(), newer, std::next(newer));
    return absl::OkStatus();
  }

  // After further rescues or snapshots, the times no longer tell which copy the first one had.
  absl::Status CheckNoTopicIsDropped() const {
    const MetadataFind& chosen = plan_.finds.front();
    const MetadataImage& image = images_.at(chosen.directory);
    for (const auto& [directory, other] : images_) {
      const int32_t rescues = RescuesBefore(image.index()) - RescuesBefore(other.index());
      if (rescues < (chosen.rescue_term > Term(0) ? 2 : 1)) continue;
      for (const auto& [id, topic] : other.topics()) {
        const TopicImage* const known = image.FindTopic(id);
        if (known == nullptr ? IsDeletedTopic(image, id)
                             : known->partitions.size() >= topic.partitions.size())
          continue;
        return absl::FailedPreconditionError(
            absl::StrFormat("%s is from before a rescue, and has partitions of topic %s that %s "
                            "lacks. To do without them, leave out %s. %s",
                            directory, topic.name, chosen.directory, directory, HowToUndo(chosen)));
      }
    }
    return absl::OkStatus();
  }

  std::string HowToUndo(const MetadataFind& rescued) const {
    return absl::StrFormat(
        "To undo that rescue, stop all nodes, move %s out of the log directories, name no copy "
        "that was made after that rescue, and repeat this command",
        MetadataLogDirectory(&files_, rescued.directory));
  }

  absl::Status LookAtLog(MetadataFind* find) {
    const std::string log = MetadataLogDirectory(&files_, find->directory);
    if (const auto vote = ReadQuorumState(&files_, log + "/quorum-state"); vote.ok() && *vote) {
      Know({(*vote)->term, LogIndex(0)});
    }
    absl::StatusOr<MetadataImage> image = ImageIn(files_, log, find);
    if (absl::IsNotFound(image.status())) return absl::OkStatus();
    if (!image.ok()) {
      find->trouble = std::string(image.status().message());
      return absl::OkStatus();
    }
    Q_RETURN_IF_ERROR(Name(ReadFirstBatchFile(files_, log), find->directory));
    find->copy = {image->term(), image->index()};
    Know(find->copy);
    if (find->copy.end > LogIndex(0)) images_[find->directory] = *std::move(image);
    return absl::OkStatus();
  }

  absl::Status Name(uint64_t first_batch, const std::string& directory) {
    if (first_batch == 0 || first_batch == plan_.first_batch) return absl::OkStatus();
    if (plan_.first_batch != 0) {
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s and %s are of different metadata logs: leave one out", named_by_, directory));
    }
    plan_.first_batch = first_batch;
    named_by_ = directory;
    return absl::OkStatus();
  }

  void Know(const MetadataPosition& position) {
    plan_.known = {std::max(plan_.known.term, position.term),
                   std::max(plan_.known.end, position.end)};
  }

  FileSystem& files_;
  const std::string cluster_id_;
  RescuePlan plan_;
  std::map<std::string, MetadataImage> images_;  // by directory
  std::string named_by_;
};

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

std::vector<std::string> RescuedRecords(const RescuePlan& plan) {
  const MetadataImage& image = plan.image;
  std::vector<std::string> rescued;
  pb::MetadataRecord record;
  IgnoreError(WriteImageRecords(image, kBatchBytes,
                                [&](const std::vector<std::string>& records) {
                                  for (const std::string& bytes : records) {
                                    QCHECK(record.ParseFromString(bytes));
                                    MakeRescued(&record, plan);
                                    rescued.push_back(record.SerializeAsString());
                                  }
                                  return absl::OkStatus();
                                }),
              "only the sink has errors");
  record.Clear();
  record.mutable_producer_ids()->set_next_producer_id(image.next_producer_id().value() +
                                                      kProducerIdsSkipped);
  rescued.push_back(record.SerializeAsString());
  // Brokers of earlier versions would never tell of their logs.
  record.mutable_feature_level()->set_name(std::string(kMetadataLevelFeature));
  record.mutable_feature_level()->set_level(
      std::max(FeatureLevel(image, kMetadataLevelFeature, 0), kMovesLevel));
  rescued.push_back(record.SerializeAsString());
  return rescued;
}

absl::StatusOr<RescuePlan> PlanRescue(FileSystem& files, const ServerConfig& config,
                                      const std::vector<std::string>& others,
                                      const RescueBugSwitches& bugs) {
  if (!config.is_controller) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "node %d is no controller: give the settings of one, and name this node's directories",
        config.node_id.value()));
  }
  const std::vector<std::string> own = config.AllDirectories();
  Q_ASSIGN_OR_RETURN(const NodeIdentity identity, CheckDirectories(files, own, config.node_id));
  Planner planner(files, identity.cluster_id);
  for (const std::string& directory : own) {
    Q_RETURN_IF_ERROR(planner.LookAt(directory).status());
    if (FindMetadataTrace(files, directory) == MetadataTrace::kLog) continue;
    // A rescue was cut short.
    for (int i = 1; files.Exists(AsideLogIn(directory, i)); ++i) {
      IgnoreError(planner.LookAt(AsideLogIn(directory, i)).status(), "of another log");
    }
  }
  for (const std::string& directory : others) {
    if (std::count(own.begin(), own.end(), directory) > 0) continue;
    Q_ASSIGN_OR_RETURN(const bool has_something, planner.LookAt(directory));
    if (has_something) continue;
    return absl::NotFoundError(absl::StrFormat("%s has nothing of the metadata", directory));
  }
  return std::move(planner).Take(config.node_id, bugs);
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
