// admin/partial.h
//
// The result of an operation that continues when a broker, partition or group is unavailable. The
// value cannot be had without deciding where the missing parts are reported:
//
//   const GroupList list = ListGroups(clients).Take(CommandGaps());
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate {

// What a result lacks, a line for each part: "offsets of orders/3: broker 2 is down".
using Gaps = std::vector<std::string>;

// Appends the lines that `gaps` does not have yet.
void AddGaps(Gaps more, Gaps* gaps);

// A value, which may be a Status or StatusOr, and its gaps.
template <typename T>
class [[nodiscard]] Partial {
 public:
  Partial(T value, Gaps gaps) : value_(std::move(value)), gaps_(std::move(gaps)) {}

  T Take(Gaps* gaps) && {
    AddGaps(std::move(gaps_), gaps);
    return std::move(value_);
  }
  // As with IgnoreError, the caller says why the gaps do not matter.
  T IgnoreGaps(std::string_view /*why*/) && { return std::move(value_); }

 private:
  T value_;
  Gaps gaps_;
};

// Makes a Partial of what `body` returns and what it adds to its `Gaps*` argument.
template <typename Body>
auto CollectGaps(Body body) {
  Gaps gaps;
  auto value = body(&gaps);
  return Partial<decltype(value)>(std::move(value), std::move(gaps));
}

}  // namespace quorate
