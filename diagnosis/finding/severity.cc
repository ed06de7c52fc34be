#include "diagnosis/finding/severity.h"

#include <algorithm>

namespace quorate {

std::string_view SeverityOf(const FindingEntry& entry) {
  constexpr Problem kLasting[] = {
      Problem::kGroupEmpty,        Problem::kAclMissing,         Problem::kCleanupPaused,
      Problem::kLogQuarantined,    Problem::kTailQuarantined,    Problem::kThrottleLeftOver,
      Problem::kTransactionOpen,   Problem::kGroupMayBeStalled,  Problem::kGroupMayAwaitTransaction,
      Problem::kGroupMayBeStopped, Problem::kGroupMayFallBehind, Problem::kUpgradeUnfinished};
  if (entry.weight == FindingWeight::kNow) return "critical";
  if (entry.weight == FindingWeight::kNext) return "warning";
  return std::ranges::count(kLasting, entry.finding->problem) > 0 ? "note" : "resolved";
}

}  // namespace quorate
