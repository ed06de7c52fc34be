#include "chaos/verify/observation.h"

#include <numeric>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "history/moment.h"

namespace quorate::verify {

std::string TimeBase::Text(MonoTime at) const {
  const std::string with_date = TimeText(WallAt(at));
  const size_t start = with_date.find('T') + 1;
  return with_date.substr(start, with_date.find('Z') - start);
}

std::string SecondsText(Micros time) {
  return absl::StrFormat("%.2f s", static_cast<double>(time.count()) / 1e6);
}

std::string ClusterEvent::Text() const {
  const std::string name = partition.ToString();
  switch (kind) {
    case Kind::kUnreachable:
      return absl::StrFormat("broker %d is unreachable", broker);
    case Kind::kSilent:
      return absl::StrFormat("broker %d does not respond", broker);
    case Kind::kReachable:
      return absl::StrFormat("broker %d responds again", broker);
    case Kind::kUnlisted:
      return absl::StrFormat("broker %d is no longer in the metadata", broker);
    case Kind::kListed:
      return absl::StrFormat("broker %d is in the metadata", broker);
    case Kind::kNewAddress:
      return absl::StrFormat("broker %d has the new address %s", broker, address);
    case Kind::kLeaderMoved:
      if (broker == kNoBroker) return name + " has no leader";
      return absl::StrFormat("broker %d leads %s", broker, name);
    case Kind::kLeftIsr:
      return absl::StrFormat("broker %d leaves the ISR of %s", broker, name);
    case Kind::kJoinedIsr:
      break;
  }
  return absl::StrFormat("broker %d joins the ISR of %s", broker, name);
}

void Violations::Add(Violation violation) {
  QCHECK_GT(violation.count, 0);
  const auto kind = static_cast<size_t>(violation.kind);
  counts_.at(kind) += violation.count;
  if (added_.at(kind)++ < kKept) kept_.push_back(std::move(violation));
}

int64_t Violations::total() const {
  return std::accumulate(counts_.begin(), counts_.end(), int64_t{0});
}

}  // namespace quorate::verify
