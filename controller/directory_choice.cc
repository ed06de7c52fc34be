#include "controller/directory_choice.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <tuple>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "controller/broker_reports.h"
#include "controller/cause_text.h"
#include "controller/change_set.h"
#include "metadata/disks.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using Disk = pb::DisksRecord::Disk;

constexpr int64_t kBytesOfReplica = int64_t{1} << 30;
// A disk is noted again when its free space has changed by this part of it.
constexpr int64_t kSteps = 20;
constexpr char kOtherDisks[] = "its log directories changed";

std::string NewsOf(const Disk& known, const Disk& now) {
  const std::string path = now.path().substr(0, 200);
  if (known.id() != now.id() || known.path() != now.path()) return kOtherDisks;
  if (known.cordoned() != now.cordoned()) {
    return path + (now.cordoned() ? " is cordoned" : " is no longer cordoned");
  }
  const int64_t change = std::abs(now.usable_bytes() - known.usable_bytes());
  // A disk that stays at the line is not noted each time that it crosses.
  const bool has_room_again =
      known.nearly_full() && !now.nearly_full() && change > now.total_bytes() / (5 * kSteps);
  if (has_room_again) return path + " has room again";
  if (!known.nearly_full() && now.nearly_full()) return path + " is nearly full";
  if (now.total_bytes() <= 0 || change <= now.total_bytes() / kSteps) return {};
  const double free =
      static_cast<double>(now.usable_bytes()) / static_cast<double>(now.total_bytes());
  return absl::StrFormat("%s is %.0f %% full", path, 100 * (1 - free));
}

}  // namespace

bool KnowsDirectories(const MetadataImage& image) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= kDirectoriesLevel;
}

std::vector<Uuid> DirectoryChoice::For(const MetadataImage& image, const ReplicaList& replicas) {
  std::vector<Uuid> directories;
  if (!KnowsDirectories(image)) return directories;
  for (const NodeId id : replicas) {
    const BrokerImage* const broker = image.FindBroker(id);
    directories.push_back(broker == nullptr ? Uuid()
                                            : Choose(*broker, DisksOf(image, id), Outdated(image)));
  }
  return directories;
}

const std::set<Uuid>& DirectoryChoice::Outdated(const MetadataImage& image) {
  if (outdated_) return *outdated_;
  outdated_.emplace();
  for (const TopicPartition& tp : lookup_.leaderless()) {
    const PartitionState* const state = image.FindPartition(tp);
    if (state == nullptr) continue;
    for (const NodeId id : state->replicas) {
      if (HasWrongDisk(id, state->recovery)) outdated_->insert(state->DirectoryOf(id));
    }
  }
  return *outdated_;
}

bool DirectoryChoice::HasOnlyOutdated(const MetadataImage& image, NodeId id) {
  const BrokerImage* const broker = image.FindBroker(id);
  const std::set<Uuid>& outdated = Outdated(image);
  if (broker == nullptr || broker->log_directories.empty() || outdated.empty()) return false;
  return std::ranges::all_of(broker->log_directories, [&](const Uuid& directory) {
    return outdated.contains(directory) || broker->HasFailed(directory);
  });
}

absl::Status DirectoryChoice::CheckNotAllOutdated(const MetadataImage& image,
                                                  const ReplicaList& replicas) {
  if (!std::ranges::all_of(replicas, [&, this](NodeId id) { return HasOnlyOutdated(image, id); }))
    return absl::OkStatus();
  return kafka::KafkaStatus(
      kafka::KafkaError::kInvalidReplicaAssignment,
      absl::StrFormat(
          "every replica (%s) would be on an old or incomplete copy of a disk, so the records "
          "would be gone once the right disk is back: `quorate why` names the next step",
          absl::StrJoin(replicas, ", ", absl::StreamFormatter())));
}

Uuid DirectoryChoice::Choose(const BrokerImage& broker, const pb::DisksRecord& disks,
                             const std::set<Uuid>& outdated) {
  const std::vector<Uuid>& all = broker.log_directories;
  const bool knows_space = std::all_of(all.begin(), all.end(), [&](const Uuid& directory) {
    const Disk* const disk = FindDisk(disks, directory);
    return broker.HasFailed(directory) || (disk != nullptr && disk->usable_bytes() >= 0);
  });
  const Uuid* best = nullptr;
  std::tuple<bool, bool, bool, bool, int64_t> lowest;
  for (const Uuid& directory : all) {
    if (broker.HasFailed(directory)) continue;
    const Disk* const found = FindDisk(disks, directory);
    const Disk& disk = found != nullptr ? *found : Disk::default_instance();
    const auto chosen = chosen_.find(directory);
    const int64_t replicas =
        lookup_.ReplicasIn(directory) + (chosen == chosen_.end() ? 0 : chosen->second);
    const int64_t room = knows_space ? disk.usable_bytes() / kBytesOfReplica : 0;
    const std::tuple rank(outdated.contains(directory), reports_.IsDelayed(broker.id, directory),
                          disk.cordoned(), disk.nearly_full(), replicas - room);
    if (best != nullptr && rank >= lowest) continue;
    best = &directory;
    lowest = rank;
  }
  if (best == nullptr) return {};
  ++chosen_[*best];
  return *best;
}

std::string NoteDisks(NodeId broker, const pb::DisksRecord& told, ChangeSet* changes) {
  if (FeatureLevel(changes->image(), kMetadataLevelFeature, 0) < kDisksLevel) return {};
  const pb::DisksRecord known = DisksOf(changes->image(), broker);
  std::set<std::string> news;
  if (told.disks_size() != known.disks_size()) news.insert(kOtherDisks);
  for (int i = 0; i < told.disks_size() && i < known.disks_size(); ++i) {
    news.insert(NewsOf(known.disks(i), told.disks(i)));
  }
  news.erase("");
  if (news.empty()) return {};
  pb::MetadataRecord record;
  *record.mutable_disks() = told;
  record.mutable_disks()->set_broker_id(broker.value());
  changes->Add(record);
  return absl::StrFormat(cause_text::kDisksReported, broker.value(), absl::StrJoin(news, "; "));
}

}  // namespace quorate
