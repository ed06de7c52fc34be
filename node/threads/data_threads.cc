#include "node/threads/data_threads.h"

#include <glog/logging.h>

#include <memory>
#include <vector>

namespace quorate {
namespace {

constexpr int kReadThreads = 2;

}  // namespace

DataThreads::DataThreads(const ThreadCounts& counts, const Clock* clock)
    : read_pool_(kReadThreads, "read", PosixBlockingPool::Priority::kLow) {
  LOG(INFO) << "threads: quorate.stream.loops=" << counts.stream_loops
            << ", quorate.validation.threads=" << counts.validation_threads;
  if (counts.validation_threads > 0)
    validation_pool_ =
        std::make_unique<PosixBlockingPool>(counts.validation_threads, kValidationThread);
  for (int i = 0; i < counts.stream_loops; ++i)
    stream_threads_.emplace_back(kStreamLoopPrefix + std::to_string(i), clock).Start();
}

void DataThreads::StopStreamLoops() {
  for (LoopThread& thread : stream_threads_) thread.StopAndJoin();
}

std::vector<EventLoop*> DataThreads::stream_loops() {
  std::vector<EventLoop*> loops;
  for (LoopThread& thread : stream_threads_) loops.push_back(thread.loop());
  return loops;
}

}  // namespace quorate
