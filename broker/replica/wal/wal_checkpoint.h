// broker/replica/wal/wal_checkpoint.h
//
// WalCheckpoint has the logs of one generation of the write-ahead log sync their segments. They use
// a part of the pool, so that the WAL's own syncs never queue behind them. A log whose flush fails
// keeps the checkpoint from ending, until a later flush succeeds or its entries are voided.
//
// Each flush also takes some turns of the loop, which are long under load. So many wait for the
// pool at once, but no more than end within kFlushTime: a log may need its flush urgently.
//
// Thread-compatible: owned by a WriteAheadLog.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/guard.h"
#include "broker/replica/wal/wal_member.h"
#include "storage/wal/wal_writer.h"

namespace quorate {

class EventLoop;

// The flushes that one generation waits for.
class WalCheckpoint {
 public:
  static constexpr Micros kFlushTime = std::chrono::milliseconds(100);

  // All outlive this.
  struct Env {
    const WalWriter* writer = nullptr;
    EventLoop* loop = nullptr;
    std::function<void()> on_done;  // must not destroy the checkpoint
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
  void StartFlushes();

  const Env env_;
  const int64_t generation_;
  std::deque<Item> waiting_;
  std::vector<std::shared_ptr<WalMember>> failed_;
  int flushing_ = 0;
  int max_flushing_;
  bool is_starting_ = false;  // a flush may end within its call
  Guard guard_;
};

}  // namespace quorate
