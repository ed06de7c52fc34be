// backup/cluster_backup.h
//
// ClusterBackup copies a running cluster. Each round takes a cut and copies up to it. A round that
// fails, or that took so long that its cut is old, is followed by one that copies only the rest.
//
// Thread-compatible; calls wait through their channel, and BLOCK on the target.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "backup/backup_writer.h"
#include "client/broker_channel.h"

namespace quorate {

// One backup.
class ClusterBackup {
 public:
  // Brokers accept one cut a second.
  static constexpr Millis kRetryPause{1020};

  // The hold on cleanup only makes further rounds rare; correctness does not need it.
  explicit ClusterBackup(BackupWriter* writer, bool holds_cleanup = true)
      : writer_(*writer), holds_cleanup_(holds_cleanup) {}

  // Returns the name of the finished backup.
  absl::StatusOr<std::string> Attempt(BrokerClients& brokers);
  // Whether another attempt may succeed after this error.
  bool MayRetry(const absl::Status& error) const;
  // The latest one, without its image.
  const pb::Cut& cut() const { return cut_; }
  // The bytes that were left to copy at the last attempt's first cut, if it took one.
  std::optional<int64_t> backlog() const { return backlog_; }
  // In the last attempt, retention deleted records before they were copied.
  bool was_overtaken() const { return was_overtaken_; }
  // The last round took longer than the one before it.
  bool is_falling_behind() const { return is_falling_behind_; }

 private:
  absl::Status TakeCut(BrokerClients& brokers);
  absl::Status CopyAll(BrokerClients& brokers);

  BackupWriter& writer_;
  const bool holds_cleanup_;
  pb::Cut cut_;
  PortableMetadata metadata_;
  int refreshes_ = 0;
  std::optional<int64_t> backlog_;
  bool was_overtaken_ = false;
  bool is_falling_behind_ = false;
};

}  // namespace quorate
