// base/file_pages.h
//
// FilePages is what memory keeps of an open file (the page cache). A loop asks it before it reads,
// and leaves it to the pool to wait for the disk.
//
// All of it is advice: memory may drop a page at any time, and a read brings any page back. Ranges
// are `length` bytes from `offset`, inside the file. This class itself stands for files that are
// always in memory.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "base/bytes.h"

namespace quorate {

class FilePages {
 public:
  virtual ~FilePages() = default;

  // How many bytes at the start of the range are in memory; `length` if that cannot be told. Never
  // waits for the disk.
  virtual int64_t InMemory(int64_t /*offset*/, int64_t length) const { return length; }

  // Brings the range into memory. It stops at an error, which the next read meets again.
  // BLOCKS: up to seconds.
  virtual void Load(int64_t /*offset*/, int64_t /*length*/) const {}

  // While the result lives, the calling thread counts as waiting for a read of this file, so that a
  // disk that hangs is noticed. May be null.
  virtual std::shared_ptr<void> WatchRead() const { return nullptr; }

  // Drops the pages of the range that the disk has: the next read shows what is on the disk.
  virtual void Drop(int64_t /*offset*/, int64_t /*length*/) const {}

  // Has the disk begin to write the changed pages of the range, which makes nothing durable. The
  // next sync reports any error.
  // BLOCKS: while the disk's queue is full.
  virtual void StartWriteback(int64_t /*offset*/, int64_t /*length*/) const {}

  // If the range begins with bytes that wait outside the file (File::written_end), adds those to
  // `pieces`, without a copy and in at most `max_pieces`.
  virtual void Peek(int64_t /*offset*/, int64_t /*length*/, size_t /*max_pieces*/,
                    std::vector<SharedBytes>* /*pieces*/) const {}
};

}  // namespace quorate
