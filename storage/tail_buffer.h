// storage/tail_buffer.h
//
// TailBuffer has the newest bytes of a log's active segment, while they are only in the buffers of
// the write-ahead log. They reach the file later, in one large write.
//
//   segment:  [ in the file                  )[ extent )[ extent )[ extent )
//                                             ^ written end
//
// Invariant: the file is a gapless prefix of the segment, and the extents continue it. Whoever
// syncs, cuts, seals or writes to that file calls WriteOut first.
//
// Thread-safe. Readers and Add never wait for a write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "base/file_system.h"
#include "base/mutex.h"

namespace quorate {

// The deferred writes of one log. It outlives the log if they have failed (WalWriter::Void).
class TailBuffer : public std::enable_shared_from_this<TailBuffer> {
 public:
  // Defers a write of `bytes` to the end of `*file`, which becomes a file that shows the extents.
  // REQUIRES: no other file has extents.
  void Add(std::shared_ptr<File>* file, int64_t position, SharedBytes bytes);
  bool empty() const;

  // Writes the present extents to their file, without a sync. BLOCKS.
  // ERRORS: as File::WriteAt; the extents then stay.
  absl::Status WriteOut(bool starts_writeback = false);
  // Gives the extents up, because their segment is removed. BLOCKS.
  void Discard();

 private:
  class Reader;
  // The bytes of one append.
  struct Extent {
    int64_t position = 0;
    SharedBytes bytes;
    int64_t end() const { return position + static_cast<int64_t>(bytes.size()); }
  };

  // Frees the first `count` extents.
  void Remove(size_t count) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  Mutex write_mu_;  // held during a write, and taken first
  mutable Mutex mu_;
  std::shared_ptr<File> file_ ABSL_GUARDED_BY(mu_);  // null without extents
  std::vector<Extent> extents_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
