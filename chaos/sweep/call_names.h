// chaos/sweep/call_names.h
//
// CallNames names the calls of one service to its dependencies, so that another run finds them:
//
//   call db insert after input:3       the first such call since input 3 was sent
//   call db request (2)                the second without a known verb, before any input
//
// A name has only a verb from a fixed list, because calls carry passwords and random values. A call
// that repeats its predecessor's bytes, as polling does, has no name.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace quorate::chaos {

// The names that one run has given so far.
class CallNames {
 public:
  // Of each verb after each input.
  static constexpr size_t kMaxRepetitions = 6;

  // `inputs`: how many have been sent. Returns an empty name if the call is no injection point.
  std::string Of(std::string_view dependency, std::string_view bytes, int64_t inputs);

 private:
  int64_t inputs_ = 0;
  std::map<std::string, std::set<uint64_t>> hashes_;  // of the calls since then, by name
};

}  // namespace quorate::chaos
