// broker/coordinator/coordinator_log.h
//
// CoordinatorLog keeps a coordinator's state and its topic the same. For each partition of the
// topic that this broker leads it makes a fold, reads the log into it from the start to the end
// found then, and lets it serve once all of that is committed. Start here.
//
//   coordinator --- Find, Append --> CoordinatorLog --- Apply, Serve, Stop --> CoordinatorFold
//   TopicLog --- who leads, high watermark -->  |                             (one per partition)
//            <-- Read, Append ------------------'
//
// The log is the truth, and every record that the topic gets here goes through Append. A fold that
// may differ from the log is stopped, and another is made from the log if this broker still leads:
//
//   the leadership is lost, or gained anew    stopped, whether it was loading or served; what the
//                                             broker leads now counts, not what it is told late
//   a read fails, or finds a gap              tried again after `load_retry`, from the start
//   an append fails, and its records may      the log decides: the load begins when the other
//   be in the log all the same                appends have ended, as those may still enter the log
//   an append of an earlier epoch is          the new fold may have been read up to below these
//   committed, and there is another fold      records: it is made anew
//
// A leader's log is cut only after it lost the leadership, and then led by another epoch: a fold
// never outlives its epoch.
//
// Thread-compatible: owned by one data loop; every call and callback happens there. Callbacks run
// within the call that gave them or later, each at most once, and may call CoordinatorLog again,
// but not destroy it; destruction drops those still waiting.
// Source: Kafka's CoordinatorRuntime.java; scenarios K1, K3, K10.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/timer_id.h"
#include "broker/coordinator/coordinator_fold.h"
#include "broker/coordinator/topic_log.h"
#include "proto/kafka/error.h"

namespace quorate {

class EventLoop;

struct CoordinatorLogOptions {
  std::string topic;  // for log lines
  int64_t load_chunk_bytes = 1 << 20;
  Micros load_retry = std::chrono::seconds(1);
};

class CoordinatorLog final : private TopicLog::Observer {
 public:
  using NewFold = std::function<std::unique_ptr<CoordinatorFold>(PartitionIndex)>;

  // `loop` and `log` outlive it. `new_fold` makes an empty fold.
  CoordinatorLog(EventLoop* loop, TopicLog* log, CoordinatorLogOptions options, NewFold new_fold);
  ~CoordinatorLog() override;
  CoordinatorLog(const CoordinatorLog&) = delete;
  CoordinatorLog& operator=(const CoordinatorLog&) = delete;

  // Follows the topic from now on. Call once, on the loop.
  void Start();

  // The fold that may answer for the partition now, even before this heard of a lost leadership;
  // valid until the next call or task. ERRORS: kNotCoordinator, kCoordinatorLoadInProgress; `fold`
  // is null then.
  struct Found {
    kafka::KafkaError error = kafka::KafkaError::kNone;
    CoordinatorFold* fold = nullptr;
  };
  Found Find(PartitionIndex partition) const;

  // All folds that serve, by partition. They may have lost their leadership a moment ago.
  std::vector<CoordinatorFold*> Serving() const;
  // Some partition led here does not serve yet.
  bool loading() const;

  // Appends `write` for the fold that serves the partition. Once it is committed the fold gets it;
  // after an error it does not, and is stopped if the batch may be in the log all the same
  // (MayBeInLog) or the write asks for that. Two hear of the end:
  //   `settle`  first, for what the fold notes about its appends. Not called if the fold is gone.
  //   `done`    last, for who is to be answered. What is OK for it no fold serves without. May be
  //             empty.
  // ERRORS: NOT_COORDINATOR if no fold serves (`done` alone is called) or not in the epoch
  // expected; those of AppendOutcome::status.
  using AppendEnd = absl::AnyInvocable<void(const absl::Status&)>;
  void Append(PartitionIndex partition, CoordinatorWrite write, AppendEnd settle, AppendEnd done);

  // Whether what an append with this error wanted to write may be in the log, or come to be.
  static bool MayBeInLog(const absl::Status& error);

 private:
  // A partition that is led here, from an election or a reload to the next.
  struct Tenure {
    uint64_t id = 0;  // never used for another
    LeaderEpoch epoch = kNoLeaderEpoch;
    std::unique_ptr<CoordinatorFold> fold;  // null: a load follows `retry`, or the last append
    bool serving = false;
    int appends = 0;  // in flight
    // Loading: the next offset to read, and where the log ended when it began.
    Offset next{0};
    Offset end{0};
    TimerId retry = TimerId::kNone;
  };

  // TopicLog::Observer
  void OnBecomeLeader(PartitionIndex partition, LeaderEpoch epoch) override;
  void OnStopLeading(PartitionIndex partition) override;
  void OnHighWatermark(PartitionIndex partition, Offset high_watermark) override;

  Tenure* FindTenure(PartitionIndex partition, uint64_t id);
  void Feed(CoordinatorFold& fold, CoordinatorBatch batch) const;
  void Load(PartitionIndex partition, const TopicLog::Positions& positions);
  void ContinueLoad(PartitionIndex partition, uint64_t id);
  void OnChunk(PartitionIndex partition, uint64_t id, absl::StatusOr<TopicLog::Chunk> chunk);
  void RetryLoad(PartitionIndex partition, const absl::Status& why);
  // The fold may have called back, so that `tenure` is gone afterwards.
  void MaybeServe(PartitionIndex partition, Tenure& tenure);
  struct PendingAppend {
    PartitionIndex partition;
    uint64_t tenure = 0;
    CoordinatorWrite write;
    AppendEnd settle;
    AppendEnd done;
  };
  void OnAppended(PendingAppend append, const absl::StatusOr<Offset>& base);
  // Stops the fold, and reloads once no append is in flight.
  void Discard(PartitionIndex partition, Tenure& tenure);
  // Loads anew if still leading, else drops.
  void Reload(PartitionIndex partition);
  void Drop(PartitionIndex partition, kafka::KafkaError why);

  EventLoop* const loop_;
  TopicLog* const log_;
  const CoordinatorLogOptions options_;
  const NewFold new_fold_;
  std::map<PartitionIndex, Tenure> tenures_;
  uint64_t last_tenure_ = 0;
  Guard guard_;
};

}  // namespace quorate
