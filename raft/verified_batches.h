// raft/verified_batches.h
//
// Reads batches of the metadata log and verifies them, including the index and the term in their
// headers, which the CRC does not cover. Indexes are contiguous, and the term changes only with a
// leader-change record, which repeats it under the CRC.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "storage/log.h"
#include "storage/records/record_batch.h"

namespace quorate {

struct VerifiedBatches {
  SharedBytes bytes;
  std::vector<RecordBatchView> views;  // into `bytes`; not empty
};

// Returns the batch that has `from`, and those that follow before `end` and fit into `max_bytes`.
// REQUIRES: from < end. BLOCKS. ERRORS: kDataLoss with the directory and index; as Log::Read.
absl::StatusOr<VerifiedBatches> ReadVerifiedBatches(const Log& log, Offset from, Offset end,
                                                    int64_t max_bytes);

bool IsLeaderChange(const RecordBatchView& batch);

// The CRC and the time of `batch`. Those of a leader change identify a term (core/lineage.h).
uint64_t StampOfBatch(const RecordBatchView& batch);

}  // namespace quorate
