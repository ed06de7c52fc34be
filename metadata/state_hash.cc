#include "metadata/state_hash.h"

#include <bit>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

// The finaliser of SplitMix64: a bijection that spreads every bit.
uint64_t Mix(uint64_t z) {
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
  return z ^ (z >> 31);
}

// At most eight bytes as a number, the first of them the lowest.
uint64_t LittleEndian(std::string_view bytes) {
  uint64_t word = 0;
  if (std::endian::native == std::endian::little && bytes.size() == sizeof(word)) {
    std::memcpy(&word, bytes.data(), sizeof(word));
    return word;
  }
  for (size_t i = 0; i < bytes.size(); ++i) {
    word |= static_cast<uint64_t>(static_cast<uint8_t>(bytes[i])) << (8 * i);
  }
  return word;
}

constexpr uint64_t kHighSeed = 0x243f6a8885a308d3u;
constexpr uint64_t kLowSeed = 0x13198a2e03707344u;

// 64 bits of `bytes` for each seed; the same on every machine. In one loop, the processor works on
// both at once.
std::pair<uint64_t, uint64_t> HashBytes(std::string_view bytes) {
  constexpr uint64_t kFactor = 0x9e3779b97f4a7c15u;
  constexpr uint64_t kLast = 0x632be59bd9b4e019u;
  uint64_t high = Mix(kHighSeed ^ bytes.size());
  uint64_t low = Mix(kLowSeed ^ bytes.size());
  while (!bytes.empty()) {
    const size_t n = bytes.size() < 8 ? bytes.size() : 8;
    const uint64_t word = LittleEndian(bytes.substr(0, n));
    high = Mix(high * kFactor + word + kHighSeed);
    low = Mix(low * kFactor + word + kLowSeed);
    bytes.remove_prefix(n);
  }
  return {Mix(high + kLast), Mix(low + kLast)};
}

}  // namespace

void StateHash::Add(std::string_view entry) {
  const auto [high, low] = HashBytes(entry);
  high_ += high;
  low_ += low;
}

void StateHash::Remove(std::string_view entry) {
  const auto [high, low] = HashBytes(entry);
  high_ -= high;
  low_ -= low;
}

std::string StateHash::ToString() const { return absl::StrFormat("%016x%016x", high_, low_); }

}  // namespace quorate
