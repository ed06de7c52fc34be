#include "diagnosis/flow_words.h"

#include <cmath>

#include "absl/strings/str_format.h"
#include "diagnosis/findings.h"

namespace quorate {
namespace {

// Clients commit every five seconds: so much of what they have read is lag all the same.
constexpr double kCommitSeconds = 7;
constexpr double kYearSeconds = 365.0 * 86400;

}  // namespace

std::string RateText(double rate) {
  if (std::isnan(rate)) return "?";
  if (rate > 0 && rate < 0.95) return absl::StrFormat("%.1f", std::fmax(rate, 0.1));
  return absl::StrFormat("%.0f", rate);
}

Outlook OutlookOf(int64_t lag, int64_t members, double reads, double writes) {
  if (lag == 0) return {writes == 0 ? "up to date; no new records" : "up to date"};
  if (std::isnan(reads) || std::isnan(writes)) return {"not known yet"};
  const auto records = static_cast<double>(lag);
  if (records <= reads * kCommitSeconds) return {"keeping up"};
  if (writes > reads) {
    const char* const why = members == 0 && reads == 0 ? ", no consumers" : "";
    return {"lag grows by " + RateText(writes - reads) + "/s" + why, true};
  }
  const double seconds = records / (reads - writes);
  if (seconds < kYearSeconds) {
    return {"catches up in " + SpanText(static_cast<WallMillis>(std::ceil(seconds) * 1000))};
  }
  if (reads > 0) return {"not catching up", true};
  return {members == 0 ? "no consumers" : "stalled", true};
}

}  // namespace quorate
