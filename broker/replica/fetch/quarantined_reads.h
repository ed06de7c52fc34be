// broker/replica/fetch/quarantined_reads.h
//
// QuarantinedReads finds batches in the logs that a follower has quarantined as corrupt. If its
// leader is corrupt in another batch, the follower cannot copy that batch, and the quarantined log
// may have the only intact copy. Only repairs get these batches, and check their offsets and
// epochs.
//
// Thread-compatible: owned by a Partition. The search runs on the read pool of each directory.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "base/guard.h"
#include "base/ids.h"
#include "base/network.h"
#include "broker/replica/log_dirs/log_name.h"

namespace quorate {

class EventLoop;
class LogManager;

// One search at a time in the quarantined logs of one partition.
class QuarantinedReads {
 public:
  // Intact batches, and the leader epoch of the first one.
  struct Batches {
    FileSlice slice;
    LeaderEpoch epoch = kNoLeaderEpoch;
  };

  // `loop` and `logs` outlive the partition's requests. `on_found` runs when a search has ended.
  QuarantinedReads(EventLoop* loop, LogManager* logs, LogName name, std::function<void()> on_found)
      : loop_(loop), logs_(logs), name_(std::move(name)), on_found_(std::move(on_found)) {}

  // The consecutive intact batches from the one with `offset` on, up to the one that reaches
  // `max_bytes`; empty if no quarantined log has it. Null while a search runs.
  const FileSlice* Find(Offset offset, int64_t max_bytes);

 private:
  void OnSearched(Batches found);

  EventLoop* const loop_;
  LogManager* const logs_;
  const LogName name_;
  const std::function<void()> on_found_;
  Offset wanted_ = kNoOffset;  // of the present or the latest search
  int searching_ = 0;          // directories
  uint64_t searches_ = 0;
  Batches best_;  // with the highest epoch: the others were truncated later
  Guard guard_;
};

}  // namespace quorate
