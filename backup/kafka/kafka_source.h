// backup/kafka/kafka_source.h
//
// The directories of a stopped KRaft cluster as the source of a restore. The metadata comes from
// the longest metadata log, and each partition from all its replicas (kafka_partition.h).
//
// Calls BLOCK. The directories are opened only through a ReadOnlyFileSystem.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/restore/restore_source.h"
#include "base/file_system.h"

namespace quorate {

// What --from-kafka and --kafka-config name.
struct KafkaLocation {
  std::vector<std::string> directories;  // log.dirs and metadata.log.dir of all nodes
  std::string config_file;
  std::function<bool(const std::string& path)> is_locked;
  std::function<bool()> is_interrupted = [] { return false; };  // thread-safe
  bool accepts_unknown_outcomes = false;  // see KafkaPartition::CheckOutcomesKnown
};

// `files` outlives the source. ERRORS: kFailedPrecondition with a remedy; kDataLoss; kCancelled.
absl::StatusOr<RestoreSource> OpenKafkaSource(FileSystem& files, const KafkaLocation& location);

}  // namespace quorate
