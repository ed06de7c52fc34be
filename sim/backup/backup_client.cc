#include "sim/backup/backup_client.h"

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/prune.h"
#include "backup/store/directory_store.h"
#include "backup/verify.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

BackupClient::BackupClient(SimClient& client, const Scenario& scenario, Events events)
    : client_(client), scenario_(scenario), events_(std::move(events)) {}

void BackupClient::Attempt() {
  std::map<int32_t, std::string> brokers;
  for (int id = 1; id <= scenario_.nodes; ++id) brokers[id] = HostOf(NodeId(id));
  const auto address_of = [](NodeId id) { return Endpoint{HostOf(id), 9092}; };
  // Each attempt has new connections, as in the command.
  operations_ = std::make_unique<LoopOperations>(
      &client_.loop(),
      std::make_unique<KafkaLinks>(&client_.loop(), &client_.network(), address_of,
                                   KafkaClientConnection::Options()),
      LoopOperations::Options{[brokers] { return brokers; },
                              static_cast<int32_t>(client_.random().Between(1, scenario_.nodes)),
                              1000});
  events_.on_attempt();
  operations_->Run([this](BrokerClients& clients) { return RunAttempt(clients); },
                   [this](const absl::StatusOr<std::string>& name) {
                     if (name.ok()) newest_ = *name;
                     OnResult(name.status());
                   });
}

absl::Status BackupClient::StartCommand() {
  files_ = std::make_unique<SimFileSystem>(disk_);
  Q_ASSIGN_OR_RETURN(
      repository_,
      BackupRepository::Open(NewDirectoryStore(files_.get(), "/backups"), /*may_be_new=*/true));
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, repository_->Names());
  Q_ASSIGN_OR_RETURN(const VerifyResult verified,
                     VerifyBackups(*repository_, names, /*is_quick=*/false, nullptr));
  if (!verified.problems.empty()) return absl::DataLossError(verified.problems.front().Text());
  if ((names.empty() ? "" : names.back()) < newest_)
    return absl::DataLossError("backup " + newest_ + " is gone");
  Random& random = client_.random();
  may_die_ = Disturbs(0.15);
  if (may_die_) disk_.faults().changes_until_death = random.Between(0, 80);
  if (!names.empty() && random.Chance(0.4))
    Q_RETURN_IF_ERROR(PruneBackups(*repository_, {}).status());
  const BackupOptions options{.clock = &client_.loop().clock(),
                              .is_full = Disturbs(0.1),
                              .fetch_bytes = static_cast<int32_t>(random.Between(500, 50'000)),
                              .chunk_bytes = random.Between(500, 100'000),
                              .pace = [this](int64_t bytes) { return Pace(bytes); }};
  Q_ASSIGN_OR_RETURN(writer_, BackupWriter::Open(repository_.get(), options));
  return writer_->warnings().empty() ? absl::OkStatus()
                                     : absl::DataLossError(writer_->warnings().front());
}

absl::StatusOr<std::string> BackupClient::RunAttempt(BrokerClients& brokers) {
  brokers_ = &brokers;
  if (writer_ == nullptr) {
    const absl::Status started = StartCommand();
    if (!started.ok() && !may_die_) events_.on_violation(started.ToString());
    Q_RETURN_IF_ERROR(started);
  }
  ClusterBackup backup(writer_.get(), /*holds_cleanup=*/!Disturbs(0.8));
  absl::StatusOr<std::string> name = backup.Attempt(brokers);
  if (!name.ok() && !backup.MayRetry(name.status()) && !absl::IsCancelled(name.status()) &&
      !may_die_)
    events_.on_violation("the command gives up: " + name.status().ToString());
  return name;
}

absl::Status BackupClient::Pace(int64_t bytes) {
  if (bytes == 0) return absl::OkStatus();
  if (Disturbs(0.03)) brokers_->Sleep(Millis(client_.random().Between(100, 3000)));
  if (Disturbs(0.05)) Q_RETURN_IF_ERROR(writer_->SaveProgress());
  return Disturbs(0.01) ? absl::CancelledError("killed") : absl::OkStatus();
}

void BackupClient::OnResult(const absl::Status& status) {
  last_error_ = status;
  if (status.ok() || may_die_ || absl::IsCancelled(status)) LosePower();
  if (status.ok()) {
    SimFileSystem files(disk_);
    auto repository =
        BackupRepository::Open(NewDirectoryStore(&files, "/backups"), /*may_be_new=*/false);
    if (!repository.ok()) return events_.on_violation(repository.status().ToString());
    events_.on_backup(*std::move(repository));
  }
  is_done_ = status.ok() && is_finishing_;
  // Tombstones expire during a long pause, and quick retries meet leaders that are still new.
  const Millis pause(Disturbs(status.ok() ? 0.15 : 1) ? Millis(status.ok() ? 8000 : 150)
                                                      : ClusterBackup::kRetryPause);
  if (!is_done_) client_.loop().RunAfter(pause, [this] { Attempt(); });
}

void BackupClient::LosePower() {
  writer_.reset();
  repository_.reset();
  disk_.faults().changes_until_death = -1;
  may_die_ = false;
  disk_.Crash();
}

}  // namespace quorate::sim
