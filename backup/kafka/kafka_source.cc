#include "backup/kafka/kafka_source.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "backup/kafka/kafka_configs.h"
#include "backup/kafka/kafka_metadata.h"
#include "backup/kafka/kafka_partition.h"
#include "backup/restore/differences.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/read_only_files.h"
#include "base/status_macros.h"
#include "broker/replica/partition/partition_directory.h"
#include "history/kafka/kafka_log_files.h"
#include "metadata/acls.h"
#include "metadata/config/properties.h"
#include "metadata/config/topic_config.h"
#include "metadata/config/topic_defaults.h"
#include "metadata/features.h"
#include "metadata/image_records.h"
#include "proto/quorate/metadata.pb.h"
#include "raft/metadata_copy.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

constexpr int kMetadataVersionWithRanges = 32;  // 4.4-IV1

class ReadOnlyView final : public ReadOnlyFileSystem {
 public:
  ReadOnlyView(FileSystem& files, std::function<bool()> is_interrupted)
      : files_(files), is_interrupted_(std::move(is_interrupted)) {}
  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override {
    if (is_interrupted_()) return absl::CancelledError("interrupted");
    return mode == OpenMode::kRead ? files_.Open(path, mode) : OnlyRead(path);
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override {
    return files_.List(path);
  }
  bool Exists(const std::string& path) override { return files_.Exists(path); }
  bool IsDirectory(const std::string& path) override { return files_.IsDirectory(path); }

 private:
  FileSystem& files_;
  const std::function<bool()> is_interrupted_;
};

absl::StatusOr<ConfigMap> ReadKafkaProperties(FileSystem& files, const std::string& path) {
  Q_ASSIGN_OR_RETURN(const std::string text, files.ReadFile(path, 16 << 20));
  Q_ASSIGN_OR_RETURN(const std::vector<Property> properties, ParseProperties(text, path));
  ConfigMap values;
  for (const Property& property : properties)
    values[property.key] = std::string(absl::StripAsciiWhitespace(property.value));
  return values;
}

class StoppedKafka {
 public:
  StoppedKafka(FileSystem& files, const KafkaLocation& location)
      : files_(files, location.is_interrupted) {}
  const std::string& id() const { return id_; }

  absl::Status AddDirectory(const std::string& path) {
    if (!files_.Exists(path + "/meta.properties"))
      return absl::FailedPreconditionError(path +
                                           " has no meta.properties; --from-kafka needs the "
                                           "log.dirs and metadata.log.dir of all nodes");
    Q_ASSIGN_OR_RETURN(ConfigMap meta, ReadKafkaProperties(files_, path + "/meta.properties"));
    int32_t node = 0;
    if (meta["version"] != "1" || !absl::SimpleAtoi(meta["node.id"], &node))
      return absl::FailedPreconditionError(path + kUsesZooKeeper);
    if (id_.empty()) id_ = meta["cluster.id"];
    if (id_ != meta["cluster.id"])
      return absl::FailedPreconditionError(
          absl::StrFormat("%s belongs to cluster %s, and the first directory to %s", path,
                          Printable(meta["cluster.id"]), Printable(id_)));
    directories_[NodeId(node)][path] = StoredDirectory::Read(&files_, path);
    return absl::OkStatus();
  }

  absl::StatusOr<KafkaMetadata> ReadMetadata() {
    std::optional<KafkaReplica> best;
    for (const auto& [node, directories] : directories_) {
      for (const auto& [path, around] : directories) {
        if (!files_.Exists(MetadataLogIn(path)) || !HoldsKafkaLog(&files_, path)) continue;
        Q_ASSIGN_OR_RETURN(KafkaReplica log,
                           KafkaReplica::Open(files_, MetadataLogIn(path), around));
        if (!best || IsMoreComplete(log, *best)) best = std::move(log);
      }
    }
    if (!best)
      return absl::FailedPreconditionError(
          "no directory has a metadata log of Apache Kafka; add the controllers' metadata.log.dir");
    Q_ASSIGN_OR_RETURN(KafkaMetadata metadata, ReadKafkaMetadata(files_, *best));
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> unknown, UnknownLogs(metadata.image));
    if (!unknown.empty()) {
      const std::string logs =
          absl::StrFormat("%s that the metadata does not know, such as %s",
                          Counted(std::ssize(unknown), "log"), unknown.front());
      if (!best->torn_tail.empty() || metadata.image.topics().empty())
        return absl::DataLossError(
            absl::StrFormat("%s seems incomplete: the brokers have %s. Give a complete metadata "
                            "directory, or rename those logs to end in -stray",
                            best->log.path, logs));
      metadata.left_out.insert(logs);
    }
    if (!best->torn_tail.empty())
      metadata.left_out.insert("the rest of the metadata log (" + best->torn_tail + ")");
    for (const auto& [id, broker] : metadata.image.brokers()) {
      // A missing node may have newer metadata and records than all others.
      if (!directories_.contains(id))
        metadata.left_out.insert(absl::StrFormat(
            "anything that only broker %d has, whose directories were not given", id.value()));
    }
    return metadata;
  }

  absl::Status Choose(const TopicImage& topic, PartitionIndex index, bool is_compacted,
                      bool accepts_unknown_outcomes, RestoreSource* source) {
    pb::BackupPartition& partition = *source->manifest.add_partitions();
    partition.set_topic(topic.name);
    partition.set_topic_id(topic.id.ToBytes());
    partition.set_partition(index.value());
    std::vector<std::string>& notices = source->metadata.notices;
    Q_ASSIGN_OR_RETURN(Replicas replicas, ReplicasOf(topic, index, NameOf(partition)));
    Q_ASSIGN_OR_RETURN(KafkaPartition joined, KafkaPartition::Join(files_, std::move(replicas.all),
                                                                   replicas.in_sync, &notices));
    if (!accepts_unknown_outcomes) Q_RETURN_IF_ERROR(joined.CheckOutcomesKnown());
    const KafkaReplica& best = joined.best();
    if (best.end < replicas.committed) {
      notices.push_back(
          absl::StrFormat("COMMITTED RECORDS ARE MISSING: %s ends at offset %d, below its high "
                          "watermark %d; unless Kafka lost power, copy its directories again",
                          best.log.path, best.end.value(), replicas.committed.value()));
    } else if (!best.torn_tail.empty()) {
      notices.push_back("an unflushed tail is dropped: " + best.torn_tail);
    }
    const std::string starts =
        best.log.path.substr(0, best.log.path.rfind('/') + 1) + kLogStartCheckpointName;
    if (checked_files_.insert(starts).second && !files_.Exists(starts))
      notices.push_back(starts + " is missing, so deleted records may reappear");
    // A topic may have been compacted under an earlier policy, which no file may record.
    if (!is_compacted && joined.compacted_to() > std::max(joined.start(), best.cleaned_to))
      notices.push_back(
          absl::StrFormat("%s lacks offsets below %d, although it is not compacted now",
                          best.log.path, joined.compacted_to().value()));
    if (is_compacted) joined.AllowGaps();
    partition.set_log_start(joined.start().value());
    partition.set_end(best.end.value());
    partition.set_size_bytes(joined.size_bytes());
    partition.set_gaps_to(joined.gaps_to().value());
    chosen_.emplace(NameOf(partition), std::move(joined));
    return absl::OkStatus();
  }

  absl::Status Read(const pb::BackupPartition& partition, BatchSink take) {
    return chosen_.at(NameOf(partition)).Read(files_, take);
  }

 private:
  struct Replicas {
    std::vector<KafkaReplica> all;  // those that were in sync first
    size_t in_sync = 0;
    Offset committed{0};
  };

  absl::Status AddReplicasOn(NodeId node, const TopicImage& topic, PartitionIndex index,
                             bool is_in_sync, Replicas* replicas) {
    for (const auto& [directory, around] : directories_[node]) {
      const std::string path = absl::StrFormat("%s/%s-%d", directory, topic.name, index.value());
      const std::string owner = files_.ReadFile(path + "/partition.metadata", 4096).value_or("");
      if (!files_.IsDirectory(path)) continue;
      const bool is_of_topic = absl::StrContains(owner, topic.id.ToString());
      if (!is_of_topic && !is_in_sync) continue;
      if (!is_of_topic && !owner.empty())
        return absl::FailedPreconditionError(absl::StrFormat(
            "%s is of another topic id than %s, which the metadata names. Give metadata from the "
            "same time, or rename that directory to end in -stray",
            path, topic.id.ToString()));
      auto replica = KafkaReplica::Open(files_, path, around);
      if (!is_in_sync && absl::IsFailedPrecondition(replica.status())) continue;
      Q_RETURN_IF_ERROR(replica.status());
      replicas->all.push_back(*std::move(replica));
      if (!is_in_sync) continue;
      replicas->in_sync = replicas->all.size();
      replicas->committed =
          std::max(replicas->committed, HighWatermarkIn(directory, {topic.name, index}));
    }
    return absl::OkStatus();
  }

  absl::StatusOr<Replicas> ReplicasOf(const TopicImage& topic, PartitionIndex index,
                                      const std::string& name) {
    const PartitionState& state = *topic.FindPartition(index);
    ReplicaList in_sync = state.isr;
    in_sync.insert(in_sync.end(), state.elr.begin(), state.elr.end());
    if (in_sync.empty()) in_sync = state.last_known_elr;
    // Of equal logs the leader's counts, because a follower's log start may lag.
    std::ranges::stable_partition(in_sync, [&](NodeId node) { return node == state.leader; });
    Replicas replicas;
    for (const NodeId node : in_sync)
      Q_RETURN_IF_ERROR(AddReplicasOn(node, topic, index, /*is_in_sync=*/true, &replicas));
    if (replicas.all.empty())
      return absl::FailedPreconditionError(absl::StrFormat(
          "no directory has an in-sync replica of %s with topic id %s; give every directory in "
          "log.dirs of broker %s, and metadata from the same time",
          name, topic.id.ToString(), absl::StrJoin(NumbersOf(in_sync), " or ")));
    for (const auto& [node, directories] : directories_) {
      if (!Contains(in_sync, node))
        Q_RETURN_IF_ERROR(AddReplicasOn(node, topic, index, /*is_in_sync=*/false, &replicas));
    }
    return replicas;
  }

  // 0 if it is not known.
  Offset HighWatermarkIn(const std::string& directory, const OffsetCheckpointFile::Key& key) {
    const auto [offsets, is_new] = high_watermarks_.try_emplace(directory);
    if (is_new)
      offsets->second =
          OffsetCheckpointFile(&files_, directory + "/" + kHighWatermarkCheckpointName)
              .Read()
              .value_or(OffsetCheckpointFile::Offsets());
    const auto found = offsets->second.find(key);
    return found == offsets->second.end() ? Offset(0) : found->second;
  }

  // Of deleted topics, unless the metadata is stale.
  absl::StatusOr<std::vector<std::string>> UnknownLogs(const MetadataImage& image) {
    std::vector<std::string> unknown;
    for (const auto& [node, directories] : directories_) {
      for (const auto& [path, around] : directories) {
        Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files_.List(path));
        for (const std::string& name : names) {
          const auto key = ParsePartitionDirectory(name);
          if (!key || key->first == "__cluster_metadata") continue;
          const TopicImage* const topic = image.FindTopicByName(key->first);
          if (topic == nullptr || topic->FindPartition(key->second) == nullptr)
            unknown.push_back(path + "/" + name);
        }
      }
    }
    return unknown;
  }

  ReadOnlyView files_;
  std::string id_;
  std::map<NodeId, std::map<std::string, StoredDirectory>> directories_;
  std::map<std::string, KafkaPartition> chosen_;
  std::set<std::string> checked_files_;
  std::map<std::string, OffsetCheckpointFile::Offsets> high_watermarks_;  // by directory
};

absl::StatusOr<pb::ImageRecords> ImportedRecords(const ConfigMap& config,
                                                 const MetadataImage& image, bool matches_ranges) {
  pb::ImageRecords records;
  pb::MetadataRecord record;
  const auto add = [&](const std::vector<std::string>& all) {
    for (const std::string& bytes : all) {
      QCHECK(record.ParseFromString(bytes));
      if (const auto acl = AclOf(record.acl()); acl.ok())
        record.mutable_acl()->set_normalized(NeedsNormalizing(*acl) &&
                                             KafkaMatches(*acl, matches_ranges));
      if (!record.has_feature_level()) records.add_records(record.SerializeAsString());
    }
    return absl::OkStatus();
  };
  Q_RETURN_IF_ERROR(WriteImageRecords(image, 1 << 20, add));
  Q_RETURN_IF_ERROR(add(TopicDefaultRecords(image, config)));
  return records;
}

}  // namespace

absl::StatusOr<RestoreSource> OpenKafkaSource(FileSystem& files, const KafkaLocation& location) {
  const auto cluster = std::make_shared<StoppedKafka>(files, location);
  Q_ASSIGN_OR_RETURN(ConfigMap config, ReadKafkaConfig(files, location.config_file));
  for (const std::string& path : location.directories) {
    if (location.is_locked(path + "/.lock"))
      return absl::FailedPreconditionError("Apache Kafka is running in " + path +
                                           "; stop all its nodes first");
    Q_RETURN_IF_ERROR(cluster->AddDirectory(path));
  }
  Q_ASSIGN_OR_RETURN(KafkaMetadata metadata, cluster->ReadMetadata());
  RestoreSource source;
  Q_ASSIGN_OR_RETURN(metadata.image,
                     TranslateKafkaConfigs(metadata.image, &config, &source.metadata.notices));
  for (const auto& [name, value] : ComparedSettingsIn(config))
    AddSetting(name, value, &source.manifest);
  source.manifest.set_cluster_id(cluster->id());
  source.manifest.set_time_ms(metadata.time);
  source.manifest.set_is_from_kafka(true);
  for (const auto& [id, topic] : metadata.image.topics()) {
    const bool is_compacted =
        ResolveTopicConfig(metadata.image, topic.name, kNoNode, config).cleanup_compact;
    for (const auto& [index, state] : topic.partitions) {
      Q_RETURN_IF_ERROR(
          cluster->Choose(topic, index, is_compacted, location.accepts_unknown_outcomes, &source));
    }
  }
  const bool matches_ranges =
      FeatureLevel(metadata.image, "metadata.version", 0) >= kMetadataVersionWithRanges;
  Q_ASSIGN_OR_RETURN(const pb::ImageRecords records,
                     ImportedRecords(config, metadata.image, matches_ranges));
  const std::vector<std::string> first_notices = std::move(source.metadata.notices);
  Q_ASSIGN_OR_RETURN(source.metadata, MakePortable(records));
  source.metadata.log_directory_ids.clear();
  source.read = std::bind_front(&StoppedKafka::Read, cluster);
  std::vector<std::string>& notices = source.metadata.notices;
  for (const auto& more : {first_notices, KafkaAclDifferences(metadata.image, matches_ranges)})
    notices.insert(notices.end(), more.begin(), more.end());
  if (!metadata.left_out.empty())
    notices.push_back("not imported: " + absl::StrJoin(metadata.left_out, ", "));
  for (std::string& notice : notices) notice = Printable(notice);
  return source;
}

}  // namespace quorate
