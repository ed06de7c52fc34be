#include "storage/zeros_ahead.h"

#include <string>
#include <utility>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"

namespace quorate {

std::string_view ZerosAhead::Behind(int64_t begin, int64_t end, int64_t most_end,
                                    const Rule& rule) {
  static constexpr char kZeros[kLargestBlock] = {};
  const int64_t block = rule.block_bytes;
  QCHECK_LE(block, kLargestBlock);
  if (block == 0) return {};
  const int64_t block_end = (end + block - 1) / block * block;
  if (begin > block_end - block) return {};  // within one block
  const std::optional<WallMillis> before = std::exchange(block_begun_, rule.now);
  const bool is_fast = before.has_value() && rule.now - *before <= kFastMs;
  if (end - begin >= block || block_end > most_end || block_end + block > rule.segment_bytes)
    return {};
  if (!is_fast && !BUGGIFY("storage.zeros_in_slow_logs", 1.0)) return {};
  end_ = block_end;
  return {kZeros, static_cast<size_t>(block_end - end)};
}

absl::StatusOr<bool> AreZerosAhead(const File& file, int64_t position, int64_t size) {
  if (position >= size || size - position >= ZerosAhead::kLargestBlock) return false;
  std::string bytes(static_cast<size_t>(size - position), '\0');
  Q_RETURN_IF_ERROR(file.ReadAt(position, bytes.data(), bytes.size()).status());
  return bytes.find_first_not_of('\0') == std::string::npos;
}

}  // namespace quorate
