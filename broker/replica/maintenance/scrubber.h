// broker/replica/maintenance/scrubber.h
//
// Scrubber reads all logs of this broker back from their disks, each once in an interval, so that
// damage is found before somebody needs the records (scenario G21). It replaces damaged batches by
// those of another replica: on a follower by the leader's, on a leader by those of any follower
// that has them committed. Leaders and ISRs do not change.
//
//   allowance grows -> a piece of a log (BlockingPool) -> the next piece ...
//                            | damaged
//                            +-> BatchRequest to one replica after the other -> Partition::Mend
//
// If no replica has the batches undamaged, the server's log says so, and the next round tries
// again. If a reader then cannot use the records, the leader gives up its place
// (partition_damage.cc).
//
// Thread-compatible: owned by the data loop. One piece or one request is in progress at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/network.h"
#include "base/random.h"
#include "base/timer_id.h"
#include "broker/replica/maintenance/batch_request.h"
#include "broker/replica/partition/partition.h"
#include "storage/scrub.h"

namespace quorate {

class EventLoop;

// What a broker's scrubber has done since its start.
struct ScrubStats {
  int64_t bytes = 0;    // read back without damage
  int64_t damaged = 0;  // places
  int64_t mended = 0;
};

class Scrubber {
 public:
  using Partitions = std::map<TopicPartition, std::shared_ptr<Partition>>;
  // All outlive the scrubber.
  struct Env {
    EventLoop* loop = nullptr;
    BlockingPool* pool = nullptr;
    Network* network = nullptr;
    Random* random = nullptr;
    NodeId broker = kNoNode;                 // this one
    const Partitions* partitions = nullptr;  // those on this broker
    // Returns the address of a broker's replication listener; nullopt: unknown.
    std::function<std::optional<Endpoint>(NodeId)> endpoint_of;
  };

  // `interval`: the time in which everything is read once; zero: never. The first round begins at a
  // random place, so that frequent restarts do not leave out the same logs each time.
  Scrubber(Env env, Micros interval);
  ~Scrubber();

  // Call it once, when there are partitions.
  void Start();
  // Reads a replica's batches from `offset` on now, since a consumer may have failed on them. It is
  // ignored during another such read, and for a second after one. REQUIRES: an interval of zero.
  void Urge(const TopicPartition& id, Offset offset);
  // Running work has no effect from now on.
  void Stop();

  const ScrubStats& stats() const { return stats_; }

 private:
  struct Piece {
    ScrubJob job;
    absl::Status status;
  };

  void OnTick();
  // Reads the next piece if the allowance is not used up.
  void Continue();
  // The partition at at_, or the next existing one; null: there is none.
  std::shared_ptr<Partition> Current();
  // Begins a round at a random partition.
  std::shared_ptr<Partition> Begin();
  void Enter(const Partition& partition);
  void OnRead(const std::shared_ptr<Partition>& partition, Piece piece);
  // Asks the next replica for the batches at place_.
  void AskNext(const std::shared_ptr<Partition>& partition);
  void OnMended(const std::shared_ptr<Partition>& partition, NodeId from,
                const absl::Status& mended);
  void OnBatches(const std::shared_ptr<Partition>& partition, NodeId from,
                 const absl::StatusOr<SharedBytes>& batches);

  const Env env_;
  const Micros interval_;
  const Micros tick_;
  TimerId timer_ = TimerId::kNone;
  int64_t allowance_ = 0;  // bytes that may be read now
  int64_t paid_ = 0;       // part of it for at_ that is not read yet
  bool begun_ = false;
  MonoTime no_urge_before_;
  TopicPartition at_;
  bool done_ = false;  // with at_
  ScrubPlace place_;
  Offset until_{0};  // end of at_ when its turn began; later records wait
  bool reading_ = false;
  std::vector<NodeId> helpers_;  // still to be asked
  int attempts_ = 0;             // to repair the batches at place_
  std::unique_ptr<BatchRequest> request_;
  ScrubStats stats_;
  Guard guard_;
};

}  // namespace quorate
