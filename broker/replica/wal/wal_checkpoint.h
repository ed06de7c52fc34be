// broker/replica/wal/wal_checkpoint.h
//
// WalCheckpoint has the logs of one generation of the write-ahead log sync their segments. A log
// whose flush fails keeps the checkpoint from ending, until a later flush succeeds or its entries
// are voided.
//
// It aims to end shortly before the next generation does, and runs more flushes at once while it
// is behind that pace. So it follows any disk's latency, and takes no more of a volume's IOPS from
// the WAL's own syncs than it must.
//
// Thread-compatible: owned by a WriteAheadLog.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "base/guard.h"
#include "broker/replica/wal/wal_member.h"
#include "storage/wal/wal_writer.h"

namespace quorate {

// The flushes that one generation waits for.
class WalCheckpoint {
 public:
  // All outlive this.
  struct Env {
    const WalWriter* writer = nullptr;
    std::function<double()> filled;    // the part of the next generation that is used
    std::function<bool()> is_idle;     // no append waits behind its flushes
    std::function<void()> on_stopped;  // it is done, or waits for Continue; must not destroy it
  };
  WalCheckpoint(Env env, int64_t generation, std::vector<std::shared_ptr<WalMember>> members);

  // Starts the next flushes. Logs that have failed get another attempt.
  void Continue();
  bool is_done() const { return waiting_.empty() && failed_.empty() && flushing_ == 0; }

 private:
  // A log, and how many flushes it has had since the last Continue.
  struct Item {
    std::shared_ptr<WalMember> member;
    int flushes = 0;
  };

  bool IsFlushed(WalMember& member) const;
  int MaxFlushing() const;
  void StartFlushes();

  const Env env_;
  const int64_t generation_;
  const size_t logs_;
  std::deque<Item> waiting_;
  std::vector<std::shared_ptr<WalMember>> failed_;
  int flushing_ = 0;
  bool is_starting_ = false;  // a flush may end within its call
  Guard guard_;
};

}  // namespace quorate
