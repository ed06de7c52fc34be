#include "node/threads/data_threads.h"

#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <vector>

namespace quorate {
namespace {

constexpr int kReadThreads = 2;  // for each log directory
// Enough for 3,000 syncs a second at 5 ms each. More would queue in front of the WAL's own.
constexpr int kMaxCheckpointThreads = 16;

}  // namespace

DataThreads::DataThreads(const ThreadCounts& counts, const Clock* clock, const Clock* plain_clock,
                         const std::vector<std::string>& log_directories)
    : read_pool_(kReadThreads * std::max(static_cast<int>(log_directories.size()), 1), "read",
                 PosixBlockingPool::Priority::kLow) {
  LOG(INFO) << "threads: quorate.stream.loops=" << counts.stream_loops
            << ", quorate.validation.threads=" << counts.validation_threads
            << ", quorate.log.writers=" << (counts.has_writers ? "true" : "false");
  for (const std::string& directory : log_directories) {
    const auto start = [this, number = std::to_string(writers_.size())](const char* prefix) {
      return &disk_threads_.emplace_back(1, prefix + number);
    };
    PosixBlockingPool* const checkpoints = start("checkpoint-");
    checkpoints->WidenOnDemand(kMaxCheckpointThreads);
    writers_.try_emplace(directory, plain_clock,
                         counts.has_writers ? start(kWriterPrefix) : nullptr,
                         DiskWriter::WalPools{start("wal-"), checkpoints});
  }
  if (counts.has_writers) journal_writer_ = std::make_unique<PosixBlockingPool>(1, "journal");
  if (counts.validation_threads > 0)
    validation_pool_ =
        std::make_unique<PosixBlockingPool>(counts.validation_threads, kValidationThread);
  for (int i = 0; i < counts.stream_loops; ++i)
    stream_threads_.emplace_back(kStreamLoopPrefix + std::to_string(i), clock).Start();
}

std::map<std::string, DiskWriter*> DataThreads::writers() {
  std::map<std::string, DiskWriter*> all;
  for (auto& [directory, writer] : writers_) all[directory] = &writer;
  return all;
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
