#include "node/threads/pool_width.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace quorate {
namespace {

constexpr uint64_t kFileLimitPerThread = 16;

}  // namespace

PoolWidth::PoolWidth(uint64_t open_files_max)
    : most_(static_cast<int>(std::clamp<uint64_t>(open_files_max / kFileLimitPerThread,
                                                  BlockingPool::kUsualWidth, kMost))) {}

bool PoolWidth::NoteSync(Micros took, MonoTime now) {
  QCHECK(took >= Micros(0));
  const auto needed = static_cast<int>(
      std::clamp<int64_t>(took / kSyncTimePerThread, BlockingPool::kUsualWidth, most_));
  if (needed < width_ && now < needed_until_) return false;
  needed_until_ = now + kMemory;
  return std::exchange(width_, needed) != needed;
}

}  // namespace quorate
