// base/disk_writer.h
//
// DiskWriter says where the writes and syncs of one log directory run, and shows a watchdog how
// long the present write has taken. A disk that hangs returns no error.
//
// Thread-safe. One write runs at a time.
#pragma once

#include <atomic>
#include <cstdint>

#include "base/blocking_pool.h"
#include "base/clock.h"

namespace quorate {

// The writer of one log directory.
class DiskWriter {
 public:
  // The threads of the write-ahead log. Null: the directory's other jobs share theirs.
  struct WalPools {
    BlockingPool* groups;  // runs work in order, one piece at a time
    BlockingPool* checkpoints;
  };

  // All outlive this. `thread` runs work in order, one piece at a time; null: the loop writes.
  DiskWriter(const Clock* clock, BlockingPool* thread, WalPools wal_pools = {})
      : clock_(clock), thread_(thread), wal_pools_(wal_pools) {}

  BlockingPool* thread() const { return thread_; }
  const WalPools& wal_pools() const { return wal_pools_; }

  void Begin() {
    is_on_this_thread() = true;
    since_.store((clock_->Now() - MonoTime()).count(), std::memory_order_relaxed);
  }
  void End() {
    is_on_this_thread() = false;
    since_.store(kIdle, std::memory_order_relaxed);
  }
  // Whether the calling thread is between Begin and End, so that nobody else has to time it.
  static bool IsTiming() { return is_on_this_thread(); }
  // Zero between writes.
  Micros Age() const {
    const int64_t since = since_.load(std::memory_order_relaxed);
    return since == kIdle ? Micros(0) : clock_->Now() - MonoTime() - Micros(since);
  }

 private:
  static constexpr int64_t kIdle = INT64_MIN;

  static bool& is_on_this_thread() {
    thread_local bool is_writing = false;
    return is_writing;
  }

  const Clock* const clock_;
  BlockingPool* const thread_;
  const WalPools wal_pools_;
  std::atomic<int64_t> since_ = kIdle;  // microseconds
};

}  // namespace quorate
