// sim/checkers/memory_checker.h
//
// MemoryChecker: the requests that a broker holds keep to its budget of memory (I33), and give back
// what they took.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "checking/verdict.h"

namespace quorate::sim {

class MemoryChecker {
 public:
  explicit MemoryChecker(Verdict& verdict) : verdict_(verdict) {}

  // A client sends one of so many bytes.
  void OnRequest(size_t size) { largest_request_ = std::max(largest_request_, size); }

  // A connection that may read while there is room may go over the budget by one request.
  void OnUse(int32_t node, size_t used, size_t budget, size_t connections) {
    if (used <= budget || used - budget <= connections * largest_request_) return;
    verdict_.Add("memory",
                 absl::StrFormat("node %d holds requests of %d bytes on %d connections, its budget "
                                 "is %d",
                                 node, used, connections, budget),
                 {{}, -1, node});
  }

  // No client is connected any more.
  void OnQuiet(int32_t node, size_t used) {
    if (used == 0) return;
    verdict_.Add(
        "memory",
        absl::StrFormat("node %d has no clients and holds requests of %d bytes", node, used),
        {{}, -1, node});
  }

 private:
  Verdict& verdict_;
  size_t largest_request_ = 0;
};

}  // namespace quorate::sim
