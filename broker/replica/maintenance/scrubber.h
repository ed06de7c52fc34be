// broker/replica/maintenance/scrubber.h
//
// Scrubber reads all logs of this broker back from their disks, each once in an interval, so that
// damage is found before somebody needs the records (scenario G21). The Repairer replaces damaged
// batches.
//
//   allowance grows -> a piece of a log (BlockingPool) -> the next piece ...
//                            | damaged
//                            +-> Repairer
//
// If no replica has the batches undamaged, the server's log says so, and the next round tries
// again. If a reader then cannot use the records, the leader gives up its place
// (replica_damage.h).
//
// Thread-compatible: owned by the data loop. One piece or one repair is in progress at a time.
#pragma once

#include <cstdint>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/replica/maintenance/repairer.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/timer.h"
#include "storage/scrub.h"

namespace quorate {

class Scrubber {
 public:
  // `interval`: the time in which everything is read once; zero: never. The first round begins at a
  // random place, so that frequent restarts do not leave out the same logs each time.
  // `env` outlives the scrubber.
  Scrubber(const PartitionEnv& env, Micros interval);

  // Call it once, when there are partitions.
  void Start();
  // Running work has no effect from now on.
  void Stop();

  // Read back without damage since the start.
  int64_t scrubbed_bytes() const { return scrubbed_bytes_; }

 private:
  struct Piece {
    ScrubJob job;
    absl::Status status;
  };

  void OnTick();
  // Reads the next piece if the allowance is not used up.
  void Continue();
  // The partition at at_, or the next existing one; null: there is none.
  Partition* Current();
  // Begins a round at a random partition.
  Partition* Begin();
  void Enter(const Partition& partition);
  // `partition` is null if it is gone.
  void OnRead(Partition* partition, const absl::StatusOr<Piece>& read);
  void OnRepaired(const Partition* partition, const absl::Status& outcome);

  const PartitionEnv& env_;
  const Micros interval_;
  const Micros tick_;
  Timer timer_;
  int64_t allowance_ = 0;  // bytes that may be read now
  int64_t paid_ = 0;       // part of it for at_ that is not read yet
  bool begun_ = false;
  TopicPartition at_;
  bool done_ = false;  // with at_
  ScrubPlace place_;
  Offset until_{0};       // end of at_ when its turn began; later records wait
  bool reading_ = false;  // or repairing
  int attempts_ = 0;      // to repair the batches at place_
  int64_t scrubbed_bytes_ = 0;
  Guard guard_;
};

}  // namespace quorate
