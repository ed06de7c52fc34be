// sim/backup/restored_cluster.h
//
// A second simulated cluster, in a world of its own, whose disks are restored from a backup.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/restore/restore_source.h"
#include "sim/backup/commit_history.h"
#include "sim/cluster/cluster_view.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

// It has one to four nodes, whatever the source had. It checks a backup, so it has no mutants.
class RestoredCluster {
 public:
  RestoredCluster(uint64_t seed, Verdict& verdict);
  ~RestoredCluster();

  // Runs the code of `quorate format --from` for every node, and then cuts their power.
  absl::Status Restore(const RestoreSource& source);
  // What a restored replica holds below the cut. REQUIRES: restored, and not started.
  absl::StatusOr<RecordsByOffset> RecordsOf(const pb::BackupPartition& partition);
  // Starts the nodes a day later. All replicas must get in sync with nothing lost, and all
  // transactions must end.
  absl::Status StartAndCheck();

 private:
  std::string WhatIsMissing() const;

  Scenario scenario_;
  World world_;
  Links links_{world_};
  Internet internet_{links_};
  RpcExchange exchange_{links_};
  RunLog log_{world_, /*loud=*/false};
  std::vector<std::unique_ptr<SimNode>> nodes_;
  pb::BackupManifest manifest_;
  std::vector<PartitionName> partitions_;
  const ClusterView view_{nodes_, partitions_};
};

}  // namespace quorate::sim
