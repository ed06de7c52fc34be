// storage/records/sequence.h
//
// Sequence numbers of a producer's records: 0 to 2^31 - 1, then from 0 again.
//
// Pure.
#pragma once

#include <cstdint>

namespace quorate {

// True if `earlier` is `sequence` or one of the 2^30 - 1 numbers before it.
constexpr bool IsAtOrBehind(int32_t earlier, int32_t sequence) {
  return ((int64_t{sequence} - earlier) & INT32_MAX) < (1 << 30);
}

constexpr int32_t NextSequence(int32_t sequence) {
  return sequence == INT32_MAX ? 0 : sequence + 1;
}

}  // namespace quorate
