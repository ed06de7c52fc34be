#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checking/record_name.h"
#include "checking/verdict.h"
#include "storage/log_types.h"

namespace quorate::sim {

// What one replica holds up to the high watermark, as bytes on its disk.
struct ReplicaBytes {
  int32_t node = 0;
  std::string bytes;
  int64_t gaps_to = 0;  // it was compacted up to here
  std::vector<AbortedTransaction> aborted = {};
  // The log start offset of a trimmed topic, which replicas learn at different times.
  int64_t start = 0;
};

// Replicas of a partition are equal, byte for byte, up to the high watermark (LogMatching). Says
// at which batch they part. Where one of them was compacted they mean the same: each key has the
// same last value.
void CheckReplicas(const PartitionName& partition, const std::vector<ReplicaBytes>& replicas,
                   Verdict& verdict);

}  // namespace quorate::sim
