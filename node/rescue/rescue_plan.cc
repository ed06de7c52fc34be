// Which copy of the metadata a rescue uses, and when it refuses. Part of rescue.h.
#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "history/metadata_past.h"
#include "metadata/deleted_topics.h"
#include "metadata/partition_health.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "node/rescue/rescue.h"
#include "raft/metadata_copy.h"
#include "raft/metadata_log_scan.h"
#include "raft/quorum_state_file.h"

namespace quorate {
namespace {

// The name of a topic of which `other` has partitions that `image` lacks; empty if there is none.
std::string TopicOnlyIn(const MetadataImage& other, const MetadataImage& image) {
  for (const auto& [id, topic] : other.topics()) {
    const TopicImage* const known = image.FindTopic(id);
    if (known == nullptr ? !IsDeletedTopic(image, id)
                         : known->partitions.size() < topic.partitions.size())
      return topic.name;
  }
  return "";
}

// False if the log of `find` is known not to contain the copy of `earlier`.
bool MayContinue(FileSystem& files, const MetadataFind& find, const MetadataFind& earlier) {
  if (earlier.copy.end > find.copy.end) return false;
  const auto past = MetadataPast::Open(&files, MetadataLogDirectory(&files, find.directory));
  if (!past.ok()) return true;
  const auto walk = (*past)->WalkTo(earlier.copy.end, RecordFocus(StatePath()));
  return !walk.ok() ||
         (walk->image().index() == earlier.copy.end && walk->last_time() == earlier.time);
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
  // `own`: the directories of the node that is rescued.
  Planner(FileSystem& files, std::string cluster_id, std::vector<std::string> own)
      : files_(files), cluster_id_(std::move(cluster_id)), own_(std::move(own)) {}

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

  absl::StatusOr<RescuePlan> Take(NodeId self) && {
    std::stable_sort(plan_.finds.begin(), plan_.finds.end(),
                     [](const auto& one, const auto& other) { return one.copy > other.copy; });
    if (images_.empty()) {
      return absl::NotFoundError(
          "no directory has a copy of the metadata that can be read: name those of other nodes, "
          "brokers too");
    }
    Q_RETURN_IF_ERROR(CheckOneRescue());
    if (!MUTANT("keep-first-rescue")) Q_RETURN_IF_ERROR(CorrectEarlierRescue());
    Q_RETURN_IF_ERROR(CheckOneHistory());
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
      return absl::FailedPreconditionError(
          absl::StrFormat("%s was rescued without the last changes of %s, and has run since: each "
                          "has changes that the "
                          "other lacks. To keep what was changed after that rescue, %s. %s",
                          rescued.directory, newer->directory, HowToLeaveOut(newer->directory),
                          HowToUndo(rescued)));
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
      const std::string topic = TopicOnlyIn(other, image);
      if (topic.empty()) continue;
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s is from before a rescue, and has partitions of topic %s that %s "
          "lacks. To do without them, %s. %s",
          directory, topic, chosen.directory, HowToLeaveOut(directory), HowToUndo(chosen)));
    }
    return absl::OkStatus();
  }

  // A controller that was restored alone reaches higher terms without the later records.
  absl::Status CheckOneHistory() const {
    const MetadataFind& chosen = plan_.finds.front();
    for (const MetadataFind& find : plan_.finds) {
      if (find.copy.end == LogIndex(0) ||
          RescuesBefore(find.copy.end) != RescuesBefore(chosen.copy.end))
        continue;
      const std::string topic =
          TopicOnlyIn(images_.at(find.directory), images_.at(chosen.directory));
      if ((topic.empty() && find.copy.end <= chosen.copy.end) || MayContinue(files_, chosen, find))
        continue;
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s has the highest term, but lacks %s that %s has. If the former was restored from a "
          "backup, %s. If the latter had lost contact with the quorum, its last changes were never "
          "committed: %s",
          chosen.directory, topic.empty() ? "records" : "partitions of topic " + topic,
          find.directory, HowToLeaveOut(chosen.directory), HowToLeaveOut(find.directory)));
    }
    return absl::OkStatus();
  }

  std::string HowToLeaveOut(const std::string& directory) const {
    if (std::ranges::count(own_, directory) == 0) return "leave out " + directory;
    return absl::StrFormat("move %s out of the log directories, and repeat this command",
                           MetadataLogDirectory(&files_, directory));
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
          "%s and %s are of different metadata logs: %s", named_by_, directory,
          std::ranges::count(own_, named_by_) == 0
              ? "leave one out"
              : "leave out the latter. Or, if this node was started with an empty disk, move its "
                "__cluster_metadata-0 out of the log directories, run `quorate format` with "
                "--ignore-formatted --forget-metadata, and repeat this command"));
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
  const std::vector<std::string> own_;
  RescuePlan plan_;
  std::map<std::string, MetadataImage> images_;  // by directory
  std::string named_by_;
};

}  // namespace

absl::StatusOr<RescuePlan> PlanRescue(FileSystem& files, const ServerConfig& config,
                                      const std::vector<std::string>& others) {
  if (!config.is_controller) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "node %d is no controller: give the settings of one, and name this node's directories",
        config.node_id.value()));
  }
  const std::vector<std::string> own = config.AllDirectories();
  Q_ASSIGN_OR_RETURN(const NodeIdentity identity, CheckDirectories(files, own, config.node_id));
  Planner planner(files, identity.cluster_id, own);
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
  return std::move(planner).Take(config.node_id);
}

}  // namespace quorate
