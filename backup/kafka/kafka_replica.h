// backup/kafka/kafka_replica.h
//
// One log of a stopped Apache Kafka broker, read up to its last valid batch. The high watermark in
// Kafka's checkpoint lags, so it is not used.
//
// Thread-safe; calls BLOCK, and only read.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "backup/restore/restore_source.h"
#include "storage/inspect/stored_log.h"

namespace quorate {

// A value.
struct KafkaReplica {
  // Reads what was not flushed, and the headers of the last segment.
  // ERRORS: kFailedPrecondition (an old message format, an unfinished segment swap); kDataLoss.
  static absl::StatusOr<KafkaReplica> Open(FileSystem& files, const std::string& path,
                                           const StoredDirectory& around);

  // The batches from the log start on. ERRORS: as Open.
  absl::Status Read(FileSystem& files, BatchSink take) const;
  // The offset at which the last gap between batches ends, or 0. Reads all headers.
  absl::StatusOr<Offset> FindLastGap(FileSystem& files) const;

  StoredLog log;
  Offset end{0};
  LeaderEpoch last_epoch = kNoLeaderEpoch;
  int64_t size_bytes = 0;
  std::string torn_tail;  // what is wrong with the bytes after `end`; empty: there are none
};

}  // namespace quorate
