#include "diagnosis/clock_findings.h"

#include <cstdlib>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

// Clocks that agree so far are followed (controller/time_control.h).
constexpr WallMillis kFarMs = 60 * 1000;

}  // namespace

std::optional<WhyFinding> WrongClock(int32_t broker, const pb::NodeAnswer& answer) {
  const WallMillis ahead = answer.machine_ahead_ms();
  if (std::abs(ahead) <= kFarMs) return std::nullopt;
  WhyFinding finding;
  finding.weight = WhyFinding::Weight::kNext;
  finding.kind = "wrong-clock";
  finding.what = absl::StrFormat("the clock of broker %d is %s %s the time of the cluster", broker,
                                 SpanText(std::abs(ahead)), ahead > 0 ? "ahead of" : "behind");
  finding.because =
      "the broker goes by the cluster's time and deletes nothing too early; but when most clocks "
      "are wrong, new records get wrong times";
  finding.next = "run chrony or another NTP client on its machine";
  return finding;
}

}  // namespace quorate
