#include "controller/producer_ids.h"

#include <algorithm>
#include <cstdint>

namespace quorate {
namespace {

constexpr int64_t kProducerIdsPerMs = 1000;
// Ids that are further ahead of the time than this come from a rescue or from a wrong clock.
constexpr int64_t kProducerIdLeadMax = 1000 * kProducerIdsPerMs;
constexpr uint64_t kProducerIdGapMax = uint64_t{1} << 36;

}  // namespace

ProducerId FirstFreeProducerId(ProducerId next, WallMillis now, Random* random) {
  const ProducerId by_time(std::clamp<int64_t>(now, 0, INT64_MAX / 4 / kProducerIdsPerMs) *
                           kProducerIdsPerMs);
  if (next <= by_time + kProducerIdLeadMax) return std::max(next, by_time);
  return next + static_cast<int64_t>(random->Next() % kProducerIdGapMax);
}

}  // namespace quorate
