#include "sim/checkers/recovery_checker.h"

#include "absl/strings/str_format.h"

namespace quorate::sim {

void RecoveryChecker::OnWipe(int32_t node) {
  std::erase_if(ended_, [node](const auto& entry) { return entry.first.first == node; });
}

void RecoveryChecker::OnSetAside(int32_t node, const std::string& log) {
  OnCut(node, log);
  if (!sound_disks_) return;
  verdict_.Add("recovery",
               absl::StrFormat("%s on node %d was reported corrupt, but no corruption was injected",
                               log, node),
               {{}, -1, node});
}

void RecoveryChecker::OnScrub(int32_t node, int64_t damaged) {
  if (!sound_disks_ || damaged == 0) return;
  verdict_.Add("recovery",
               absl::StrFormat("a scrub of node %d finds corruption, but none was injected", node),
               {{}, -1, node});
}

void RecoveryChecker::OnOpened(int32_t node, const std::string& log, int64_t end,
                               const std::string& directory) {
  const auto it = ended_.find({node, log});
  if (it == ended_.end()) return;
  if (end < it->second.synced) {
    verdict_.Add("recovery",
                 absl::StrFormat("%s on node %d ends at %d after a restart, and was synced up to "
                                 "%d before",
                                 log, node, end, it->second.synced),
                 {{}, end, node});
  } else if (end > it->second.appended && directory == it->second.directory) {
    verdict_.Add("recovery",
                 absl::StrFormat("%s on node %d ends at %d after a restart, and ended at %d before",
                                 log, node, end, it->second.appended),
                 {{}, end, node});
  }
  ended_.erase(it);
}

}  // namespace quorate::sim
