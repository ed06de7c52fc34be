#include "admin/partitioner.h"

#include "base/check.h"

namespace quorate {

int32_t PartitionForKey(std::string_view key, int32_t partitions) {
  QCHECK_GT(partitions, 0);
  constexpr uint32_t kSeed = 0x9747b28c;
  constexpr uint32_t kFactor = 0x5bd1e995;
  const auto little_endian = [](std::string_view bytes) {
    uint32_t word = 0;
    for (size_t i = bytes.size(); i-- > 0;) word = word << 8 | static_cast<uint8_t>(bytes[i]);
    return word;
  };
  uint32_t hash = kSeed ^ static_cast<uint32_t>(key.size());
  for (; key.size() >= 4; key.remove_prefix(4)) {
    const uint32_t word = little_endian(key.substr(0, 4)) * kFactor;
    hash = (hash * kFactor) ^ ((word ^ (word >> 24)) * kFactor);
  }
  if (!key.empty()) hash = (hash ^ little_endian(key)) * kFactor;
  hash = (hash ^ (hash >> 13)) * kFactor;
  return static_cast<int32_t>((hash ^ (hash >> 15)) & INT32_MAX) % partitions;
}

}  // namespace quorate
