// broker/coordinator/coordinator_fold.h
//
// CoordinatorFold is what a coordinator makes of one partition of its topic: its state, batch by
// batch. CoordinatorLog feeds it, and throws it away as soon as it may differ from the log.
//
//   made --> Apply, Apply, .. --> Serve(epoch) --> Apply, Apply, .. --> Stop(why) --> destroyed
//                 \____________________________________________________/
//
// Owned by the coordinator's loop.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "proto/kafka/error.h"

namespace quorate {

// A record of a coordinator; nullopt = a tombstone.
struct LogRecord {
  std::string key;
  std::optional<std::string> value;
  bool operator==(const LogRecord&) const = default;
};

// One batch of the log. Compaction may have taken any of its records.
struct CoordinatorBatch {
  Offset base{0};
  Offset end{0};  // exclusive
  ProducerId producer_id = kNoProducerId;
  ProducerEpoch producer_epoch = kNoProducerEpoch;
  bool transactional = false;
  // Set: it has no records, and ends the producer's transaction in this partition; true = commit.
  std::optional<bool> marker;
  std::vector<LogRecord> records;
  bool operator==(const CoordinatorBatch&) const = default;
};

// What a coordinator appends, as one batch.
struct CoordinatorWrite {
  std::vector<LogRecord> records = {};  // at least one, or none and `marker`
  // Of records that count once a marker commits them, and of markers.
  ProducerId producer_id = kNoProducerId;
  ProducerEpoch producer_epoch = kNoProducerEpoch;
  Offset coordinator_asked_at = kNoOffset;  // see AppendRequest, and the next two
  bool ends_older_epochs_only = false;
  std::optional<bool> marker = std::nullopt;  // true = commit
  int32_t coordinator_epoch = -1;             // of the marker's coordinator
  // Set: refused with NOT_COORDINATOR if the partition is led in another epoch.
  LeaderEpoch expected_epoch = kNoLeaderEpoch;
  // The fold has applied the change already, so it is replaced after any failure.
  bool reloads_after_failure = false;
};

// Of one append of tombstones, so that it fits into whatever limit the topic has.
inline constexpr size_t kTombstonesAtOnce = 1000;
inline constexpr size_t kTombstoneBytesAtOnce = 256 << 10;

class CoordinatorFold {
 public:
  // Without Stop if the coordinator itself goes: who waits is not answered then.
  virtual ~CoordinatorFold() = default;

  // The next batch: each comes once, whole and in log order. Before Serve it may still be lost;
  // then Serve does not come, but Stop. From Serve on it is committed. May not call CoordinatorLog.
  virtual void Apply(const CoordinatorBatch& batch) = 0;

  // This broker leads in `epoch`, and all that the log held at the election is applied and
  // committed: requests are served from now on. Called at most once.
  virtual void Serve(LeaderEpoch epoch) = 0;

  // The last call: who waits for this fold is answered with `why`. NOT_COORDINATOR, or
  // COORDINATOR_LOAD_IN_PROGRESS if another fold is made from the log.
  virtual void Stop(kafka::KafkaError why) = 0;
};

}  // namespace quorate
