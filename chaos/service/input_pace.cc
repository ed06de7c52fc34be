#include "chaos/service/input_pace.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "chaos/service/input_set.h"

namespace quorate::chaos {

int64_t InputPace::TakeDue(MonoTime now, int64_t unsent, Micros remaining) {
  QCHECK(now >= last_ && unsent >= 0);
  const auto passed = static_cast<double>((now - std::exchange(last_, now)).count());
  if (inputs_ == InputSet::kEndless) {
    due_ += passed / static_cast<double>(Micros(kUsualPause).count());
  } else if (passed > 0) {
    due_ +=
        static_cast<double>(unsent) * passed / (passed + static_cast<double>(remaining.count()));
  }
  const int64_t count = std::min(static_cast<int64_t>(due_), unsent);
  due_ -= static_cast<double>(count);
  return count;
}

int64_t InputPace::TakeBurst(int64_t wanted) {
  constexpr int64_t kMaxShare = 8;
  const int64_t count = std::clamp<int64_t>((inputs_ - in_bursts_) / kMaxShare, 1, wanted);
  in_bursts_ += count;
  return count;
}

std::string InputPace::Shortfall(Micros time) const {
  const int64_t needed = time / kLongestPause;
  if (inputs_ - in_bursts_ >= needed) return "";
  return absl::StrFormat(
      "%d inputs cannot keep the application busy through a plan of %d s; give --input at least %d "
      "lines, or shorten the plan",
      inputs_, time / Millis(1000), 2 * needed);
}

}  // namespace quorate::chaos
