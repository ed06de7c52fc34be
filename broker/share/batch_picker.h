// broker/share/batch_picker.h
//
// Turns the file slices of a read into acquired records, and the slices that hold them.
//
// The leader verifies the CRC of each batch that it delivers, because a share consumer rejects a
// corrupt batch for good, although other replicas have its records.
//
// Reads from the page cache, where ColdReads has put the slices. Thread-compatible.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/replica/replica_requests.h"
#include "broker/share/share_partition.h"

namespace quorate {

// Keeps a read buffer between calls.
class BatchPicker {
 public:
  // Offers the batches of `read`, which began at offset `from`, to `window`, and skips control
  // batches, aborted batches and gaps. Adds the batches with acquired records to `picked`.
  // ERRORS: those of File::ReadAt, kDataLoss. The batches before the error count.
  absl::Status Pick(const FetchPartitionResult& read, int64_t from, const ShareLimits& limits,
                    SharePartition& window, Acquisition* acquisition,
                    std::vector<FileSlice>* picked);

 private:
  // Bytes of `slice`, valid until the next call; `position` counts from the slice's start.
  absl::StatusOr<std::string_view> BytesAt(const FileSlice& slice, size_t position, size_t length);

  std::string buffer_;  // only grows
  size_t buffered_from_ = 0;
  size_t buffered_ = 0;
};

}  // namespace quorate
