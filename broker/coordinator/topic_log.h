// broker/coordinator/topic_log.h
//
// TopicLog is a coordinator's topic as CoordinatorLog needs it: the partitions this broker leads,
// batches appended to and read from them.
//
// Owned by the coordinator's loop. Callbacks come on that loop, within the call or later, each at
// most once; they may call TopicLog again.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "broker/coordinator/coordinator_fold.h"

namespace quorate {

class TopicLog {
 public:
  // Hears who leads. Calls come in order, as tasks of their own; what they say may be history by
  // then, so Find tells what is true now.
  class Observer {
   public:
    virtual ~Observer() = default;
    virtual void OnBecomeLeader(PartitionIndex partition, LeaderEpoch epoch) = 0;
    virtual void OnStopLeading(PartitionIndex partition) = 0;
    virtual void OnHighWatermark(PartitionIndex partition, Offset high_watermark) = 0;
  };

  struct Positions {
    LeaderEpoch epoch = kNoLeaderEpoch;
    Offset start{0};
    Offset high_watermark{0};
    Offset end{0};  // exclusive
  };

  struct Chunk {
    std::vector<CoordinatorBatch> batches;
    // Where to read on; > the offset asked for unless nothing lies below `upper`.
    Offset next{0};
  };

  virtual ~TopicLog() = default;

  // `observer` outlives this or is taken back with nullptr.
  virtual void Observe(Observer* observer) = 0;

  // nullopt unless this broker leads the partition and its log is open.
  virtual std::optional<Positions> Find(PartitionIndex partition) const = 0;

  // Appends `write` as one batch, if this broker leads in `epoch`. Answers with
  // the offset of the first once all are committed; commits of one partition come in the order of
  // the calls. After an error the records may be in the log all the same.
  // ERRORS: those of AppendOutcome::status.
  using AppendDone = absl::AnyInvocable<void(absl::StatusOr<Offset>)>;
  virtual void Append(PartitionIndex partition, LeaderEpoch epoch, const CoordinatorWrite& write,
                      AppendDone done) = 0;

  // Reads whole batches in [from, upper), about `max_bytes` of them. Both bounds are the log's
  // start, its end at some time, or a Chunk's `next`.
  // ERRORS: kNotFound, kOutOfRange, kDataLoss.
  using ReadDone = absl::AnyInvocable<void(absl::StatusOr<Chunk>)>;
  virtual void Read(PartitionIndex partition, Offset from, Offset upper, int64_t max_bytes,
                    ReadDone done) = 0;

  // Deletes the committed records below `before`, soon. Nobody hears of a failure, and a later
  // leader may have them again.
  virtual void Trim(PartitionIndex partition, Offset before) = 0;
};

}  // namespace quorate
