// sim/backup/backups.h
//
// The backups of a run of Profile::kBackup. Each is restored and compared with what the cluster had
// committed. One of the restored clusters is also started.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "sim/backup/backup_client.h"
#include "sim/backup/commit_history.h"
#include "sim/backup/restored_cluster.h"
#include "sim/cluster/fault_injector.h"

namespace quorate::sim {

// Connects the client with the checks.
class Backups {
 public:
  Backups(const FaultTargets& run, SimClient& client, Verdict& verdict);
  ~Backups();

  BackupClient& client() { return client_; }
  // REQUIRES: no event is running.
  void StartRestoredCluster();
  const std::map<std::string, uint64_t>& effects() const { return effects_; }

 private:
  void LookAt(SimNode& node);
  absl::Status Check(const std::shared_ptr<BackupRepository>& repository);
  void Expect(const absl::Status& status);

  const FaultTargets run_;
  Verdict& verdict_;
  CommitHistory history_{verdict_};
  std::map<PartitionName, TopicPartition> ids_;
  std::set<const SimNode*> looks_due_;
  MonoTime attempted_at_;
  std::unique_ptr<RestoredCluster> restored_;  // a random one of all
  std::map<std::string, uint64_t> effects_;
  BackupClient client_;
};

}  // namespace quorate::sim
