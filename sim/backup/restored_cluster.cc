#include "sim/backup/restored_cluster.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>

#include "absl/strings/str_format.h"
#include "backup/restore/restore_node.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/broker.h"
#include "storage/log_producers.h"

namespace quorate::sim {

RestoredCluster::RestoredCluster(uint64_t seed, Verdict& verdict) : world_(seed) {
  scenario_.nodes = static_cast<int>(world_.random().Between(1, 4));
  scenario_.controllers = scenario_.nodes < 3 ? 1 : 3;
  scenario_.two_disks = world_.random().Chance(0.5);
  scenario_.replica_lag_ms = 5000;
  const Surroundings surroundings{world_, internet_, exchange_, scenario_, verdict, log_};
  for (int id = 1; id <= scenario_.nodes; ++id)
    nodes_.push_back(std::make_unique<SimNode>(surroundings, NodeId(id)));
}

RestoredCluster::~RestoredCluster() {
  for (const auto& node : nodes_) node->Crash(SimNode::End::kProcess);
}

absl::Status RestoredCluster::Restore(const RestoreSource& source) {
  const ScopedMutants none;
  manifest_ = source.manifest;
  for (const pb::BackupPartition& one : manifest_.partitions())
    partitions_.push_back({one.topic(), one.partition()});
  RestoreSpec spec;
  for (const auto& node : nodes_) spec.brokers.push_back({node->id(), ""});
  Q_ASSIGN_OR_RETURN(const RestorePlan plan, PlanRestore(source, spec));
  for (const auto& node : nodes_) {
    RestoreTarget target{{manifest_.cluster_id(), node->id()}, {SimNode::kDirectory}};
    target.format.metadata_directory =
        scenario_.two_disks ? SimNode::kMetadataDirectory : SimNode::kDirectory;
    SimFileSystem files(node->disk());
    Q_RETURN_IF_ERROR(RestoreNode(files, source, plan, target, world_.random()).status());
    node->disk().Crash();
  }
  return absl::OkStatus();
}

absl::StatusOr<RecordsByOffset> RestoredCluster::RecordsOf(const pb::BackupPartition& partition) {
  const ScopedMutants none;
  const std::string directory = absl::StrFormat("%s/%s", SimNode::kDirectory, NameOf(partition));
  for (const auto& node : nodes_) {
    if (!SimFileSystem(node->disk()).Exists(directory)) continue;
    SimDisk copy(world_.random());  // opening a log changes its files
    SimFileSystem files(copy);
    Q_RETURN_IF_ERROR(files.CreateDirectories(directory));
    copy.Replace(directory, node->disk().Copy(directory));
    LogOpenOptions options;
    options.topic_id = Uuid::FromBytes(partition.topic_id());
    Q_ASSIGN_OR_RETURN(const auto log, Log::Open(&files, directory, options));
    return ReadRecordRange(*log, std::max(log->log_start_offset(), Offset(partition.log_start())),
                           std::min(log->end_offset(), Offset(partition.end())));
  }
  return RecordsByOffset();
}

std::string RestoredCluster::WhatIsMissing() const {
  if (std::string missing = view_.WhatIsMissing(); !missing.empty()) return missing;
  const ImagePtr image = view_.NewestImage();
  for (const pb::BackupPartition& one : manifest_.partitions()) {
    const TopicPartition id{Uuid::FromBytes(one.topic_id()), PartitionIndex(one.partition())};
    const Partition& leader =
        *view_.NodeOf(image->FindPartition(id)->leader)->broker().replicas().Find(id);
    if (leader.high_watermark() < Offset(one.end()) ||
        leader.log()->log_start_offset() != Offset(one.log_start()))
      return NameOf(one) + " has other offsets than its backup";
    if (leader.log()->producers().LastStableOffset(leader.high_watermark()) <
        leader.high_watermark())
      return NameOf(one) + " has an open transaction";
  }
  return "";
}

absl::Status RestoredCluster::StartAndCheck() {
  const ScopedMutants none;
  world_.RunUntil(world_.now() + std::chrono::hours(24));
  for (const auto& node : nodes_) node->StartLater(Millis(world_.random().Between(0, 500)));
  const MonoTime deadline = world_.now() + std::chrono::seconds(30);
  while (world_.now() < deadline) {
    world_.RunUntil(world_.now() + Millis(100));
    if (WhatIsMissing().empty()) return absl::OkStatus();
  }
  return absl::DeadlineExceededError(
      absl::StrFormat("restored to %d nodes: %s", scenario_.nodes, WhatIsMissing()));
}

}  // namespace quorate::sim
