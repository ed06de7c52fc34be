#include "storage/wal/wal_arena.h"

#include <array>
#include <utility>

#include "base/check.h"

namespace quorate {

// Its bytes are not initialized.
struct WalArena::Block {
  std::shared_ptr<const char> count;
  std::unique_ptr<std::array<char, kBlockBytes>> bytes =
      std::make_unique_for_overwrite<std::array<char, kBlockBytes>>();
};

WalArena::Space WalArena::Take(size_t size) {
  QCHECK_LE(size, kBlockBytes);
  const bool fits = block_ != nullptr && size <= kBlockBytes - used_;
  if (!fits) {
    block_ = std::make_shared<Block>(Block{blocks_});
    used_ = 0;
  }
  char* const data = block_->bytes->data() + std::exchange(used_, used_ + size);
  return {data, SharedBytes(block_, {data, size}), fits};
}

}  // namespace quorate
