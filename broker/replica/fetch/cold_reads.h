// broker/replica/fetch/cold_reads.h
//
// ColdReads keeps the loop from waiting for the disk when a fetch asks for records of a partition
// that are not in memory. The read pool loads them first, and stays ahead of the reader. A
// partition has one load at a time, and one more that waits, so that no reader keeps others out.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "base/guard.h"
#include "base/ids.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/partition/partition_env.h"

namespace quorate {

class ColdReads {
 public:
  enum class Found : uint8_t {
    kInMemory,
    kLoading,  // ask again after `on_loaded`
    kOnDisk,   // no load was to begin
  };

  // `handle` outlives this.
  ColdReads(PartitionEnv* env, const LogHandle& handle, std::function<void()> on_loaded);
  ~ColdReads();

  // Where the records are that a read of `max_bytes` from `from` on would send. REQUIRES: a log.
  Found Find(Offset from, int64_t max_bytes, bool may_load);
  // The same for the aborted transactions that overlap [from, upper).
  Found FindAborted(Offset from, Offset upper, bool may_load);

 private:
  Found Start(LoadJob job, bool may_load);
  void Load(LoadJob job);
  void OnLoaded(const absl::StatusOr<LoadJob>& job);

  PartitionEnv* const env_;
  const LogHandle& handle_;
  const std::function<void()> on_loaded_;
  bool is_loading_ = false;
  bool is_awaited_ = false;  // somebody was told kLoading
  std::unique_ptr<LoadJob> next_;
  Guard guard_;
};

}  // namespace quorate
