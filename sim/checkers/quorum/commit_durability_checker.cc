#include "sim/checkers/quorum/commit_durability_checker.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace quorate::sim {

void CommitDurabilityChecker::Check(int32_t node, int64_t commit) {
  const auto majority_holds = [&](const std::set<int32_t>& voters) {
    const auto holding = std::count_if(voters.begin(), voters.end(), [&](int32_t voter) {
      const auto i = static_cast<size_t>(voter - 1);
      return std::max(durable_[i], lost_[i]) >= commit;
    });
    return static_cast<size_t>(holding) * 2 > voters.size();
  };
  if (majority_holds(first_) || std::any_of(sets_.begin(), sets_.end(), majority_holds)) return;
  verdict_.Add("commit-durability",
               absl::StrFormat("node %d takes all before %d for committed, the voters have flushed "
                               "up to %s",
                               node, commit, absl::StrJoin(durable_, " ")),
               {{}, commit, node});
}

}  // namespace quorate::sim
