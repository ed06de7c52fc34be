// cli/backup/restore_commands.h
//
// --from and --from-kafka of `quorate format` and `quorate cluster up`.
//
// Composition root code; calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "cli/backup/backup_location.h"
#include "cluster/kept_clusters.h"
#include "node/config/server_config.h"
#include "node/node_directory.h"

namespace quorate {

// What to restore.
struct RestoreFlags {
  bool is_given() const { return !from.url.empty() || !kafka.directories.empty(); }

  BackupLocation from;
  KafkaLocation kafka;
  std::string backup;
  std::vector<std::string> topics;
  // Only of `format`.
  std::vector<std::string> brokers;
  std::string key_file;
  // Only of `cluster up`.
  bool dry_run = false;
};

// `flags` outlives the parse.
void AddRestoreToFormat(Command format, RestoreFlags* flags);
void AddRestoreToClusterUp(Command up, RestoreFlags* flags);

// Fills the directories of one node, and prints the result. Without a cluster id in `format`, that
// of the source stays. `users` are the values of --add-scram.
absl::Status FormatFromSource(const RestoreFlags& flags, const ServerConfig& config,
                              FormatOptions format, const std::vector<std::string>& users);

// Checks the source, says on stderr what will be restored, and sets `options->restore`.
absl::Status PrepareLocalRestore(RestoreFlags flags, KeepOptions* options);

}  // namespace quorate
