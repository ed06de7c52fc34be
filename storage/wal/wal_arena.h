// storage/wal/wal_arena.h
//
// WalArena is the memory for the entries of one write-ahead log. Groups and the tails of logs
// (tail_buffer.h) share its blocks, so a deferred write costs no copy of its own.
//
// Thread-compatible. The last user of a block frees it, on any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "base/bytes.h"

namespace quorate {

// Hands out consecutive parts of large blocks.
class WalArena {
 public:
  static constexpr size_t kBlockBytes = 1 << 20;

  // A part of a block.
  struct Space {
    char* data = nullptr;  // to be filled before `bytes` is read
    SharedBytes bytes;
    bool is_adjacent = false;  // it continues the space before, in the same block
  };
  // REQUIRES: `size` is at most kBlockBytes.
  Space Take(size_t size);
  // Of all blocks that are still in use.
  int64_t held_bytes() const { return (blocks_.use_count() - 1) * int64_t{kBlockBytes}; }
  // The next space begins a new block, so that the present one can be freed.
  void Close() { block_.reset(); }

 private:
  struct Block;

  const std::shared_ptr<const char> blocks_ = std::make_shared<const char>();  // each has a copy
  std::shared_ptr<Block> block_;
  size_t used_ = 0;
};

}  // namespace quorate
