// broker/replica/backup_barriers.h
//
// What a backup holds back on one broker. broker/handlers/backup/cut_pause.h closes and opens them.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <utility>
#include <vector>

#include "base/check.h"
#include "base/task.h"

namespace quorate {

// Postpones work while it is closed.
class WorkBarrier {
 public:
  bool is_closed() const { return is_closed_; }
  void Close() { is_closed_ = true; }
  void Open() {
    is_closed_ = false;
    for (Task& task : std::exchange(waiting_, {})) task();
  }
  // `task` runs in Open. Each partition and each request adds at most one. REQUIRES: is_closed().
  void Await(Task task) {
    QCHECK(is_closed_);
    waiting_.push_back(std::move(task));
  }

 private:
  bool is_closed_ = false;
  std::vector<Task> waiting_;
};

// Both are open unless a backup is being taken.
struct BackupBarriers {
  WorkBarrier commits;  // leaders advance no high watermark
  WorkBarrier cleanup;  // compaction swaps, retention and DeleteRecords wait
};

}  // namespace quorate
