// sim/backup/backup_client.h
//
// BackupClient takes one backup after the other with the production code, to a disk of its own. It
// copies slowly, prunes, and now and then loses power, also in the middle of a write.
//
// Thread-compatible: owned by its client's loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "backup/cluster_backup.h"
#include "base/sim/sim_disk.h"
#include "checking/sim_client.h"
#include "client/loop_operations.h"
#include "sim/cluster/scenario.h"

namespace quorate::sim {

// One command at a time.
class BackupClient {
 public:
  // Called before each attempt, and with each finished backup.
  struct Events {
    std::function<void()> on_attempt;
    std::function<void(const std::shared_ptr<BackupRepository>&)> on_backup;
    std::function<void(const std::string&)> on_violation;
  };

  BackupClient(SimClient& client, const Scenario& scenario, Events events);

  // Begins the next attempt.
  void Attempt();
  // It stops after one more backup, which is not disturbed.
  void Finish() { is_finishing_ = true; }
  bool is_done() const { return is_done_; }
  const absl::Status& last_error() const { return last_error_; }

 private:
  absl::Status StartCommand();
  absl::StatusOr<std::string> RunAttempt(BrokerClients& brokers);
  void OnResult(const absl::Status& status);
  absl::Status Pace(int64_t bytes);
  void LosePower();
  bool Disturbs(double chance) { return !is_finishing_ && client_.random().Chance(chance); }

  SimClient& client_;
  const Scenario& scenario_;
  const Events events_;
  SimDisk disk_{client_.random()};
  std::unique_ptr<SimFileSystem> files_;
  std::shared_ptr<BackupRepository> repository_;
  std::unique_ptr<BackupWriter> writer_;
  BrokerClients* brokers_ = nullptr;  // during an attempt
  std::string newest_;                // the last backup that was reported as created
  absl::Status last_error_;
  bool may_die_ = false;
  bool is_finishing_ = false;
  bool is_done_ = false;
  std::unique_ptr<LoopOperations> operations_;
};

}  // namespace quorate::sim
