// node/threads/data_threads.h
//
// DataThreads owns the threads that assist the data loop of a real node: the read pool, the
// validation pool, the stream loops, the writers and the threads of the write-ahead logs.
//
// Thread-compatible: owned by the main thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/disk_writer.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "node/threads/thread_counts.h"

namespace quorate {

// Names of threads, in top and in metrics.
inline constexpr char kStreamLoopPrefix[] = "stream-";
inline constexpr char kValidationThread[] = "validation";
inline constexpr char kWriterPrefix[] = "writer-";

// Destroy it after the connections, and before the data loop, to which its threads post.
class DataThreads {
 public:
  // Starts the threads. `clock` outlives them.
  // `plain_clock` times writes.
  DataThreads(const ThreadCounts& counts, const Clock* clock, const Clock* plain_clock,
              const std::vector<std::string>& log_directories);

  // After this, the calling thread may destroy connections.
  void StopStreamLoops();

  std::vector<EventLoop*> stream_loops();
  BlockingPool* read_pool() { return &read_pool_; }
  // Null if it would have no threads.
  BlockingPool* validation_pool() { return validation_pool_.get(); }
  // By log directory.
  std::map<std::string, DiskWriter*> writers();
  // Null without writers.
  BlockingPool* journal_writer() { return journal_writer_.get(); }

 private:
  std::map<std::string, DiskWriter> writers_;
  std::deque<PosixBlockingPool> disk_threads_;
  std::unique_ptr<PosixBlockingPool> journal_writer_;
  PosixBlockingPool read_pool_;
  std::unique_ptr<PosixBlockingPool> validation_pool_;
  std::deque<LoopThread> stream_threads_;
};

}  // namespace quorate
