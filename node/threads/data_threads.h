// node/threads/data_threads.h
//
// DataThreads owns the threads that assist the data loop of a real node: the read pool, the
// validation pool and the stream loops.
//
// Thread-compatible: owned by the main thread.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "node/threads/thread_counts.h"

namespace quorate {

// Names of threads, in top and in metrics.
inline constexpr char kStreamLoopPrefix[] = "stream-";
inline constexpr char kValidationThread[] = "validation";

// Destroy it after the connections, and before the data loop, to which its threads post.
class DataThreads {
 public:
  // Starts the threads. `clock` outlives them.
  DataThreads(const ThreadCounts& counts, const Clock* clock);

  // After this, the calling thread may destroy connections.
  void StopStreamLoops();

  std::vector<EventLoop*> stream_loops();
  BlockingPool* read_pool() { return &read_pool_; }
  // Null if it would have no threads.
  BlockingPool* validation_pool() { return validation_pool_.get(); }

 private:
  PosixBlockingPool read_pool_;
  std::unique_ptr<PosixBlockingPool> validation_pool_;
  std::deque<LoopThread> stream_threads_;
};

}  // namespace quorate
