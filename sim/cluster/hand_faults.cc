// What people do to a node's directories and settings between two starts. Part of FaultInjector
// (fault_injector.h).
#include "absl/strings/str_format.h"
#include "sim/cluster/fault_injector.h"

namespace quorate::sim {

void FaultInjector::Restart(SimNode& node) {
  if (draw_.Chance(0.5) && !node.stopping() && !node.paused()) {
    node.ShutDown(std::chrono::seconds(6));
    node.StartLater(std::chrono::seconds(7));
    return;
  }
  node.Crash(SimNode::End::kProcess);
  node.StartLater(RestartDelay());
}

void FaultInjector::UseHands(SimNode& node, const char* what) {
  const std::string whom = absl::StrFormat("%s, %s, ", node.host(), what);
  const uint64_t trick = draw_.Below(10);
  if (trick < 4) {
    Fault(FaultKind::kHands, node, whom + "another order of log.dirs");
    node.ShuffleLogDirs(draw_);
    return Restart(node);
  }
  if (trick < 6) {
    // An emptied node that has fetched nothing yet has no metadata to miss.
    if (disk_full_ || !node.started() || node.Progress().end == LogIndex(0)) return;
    Fault(FaultKind::kHands, node, whom + "another place for the metadata");
    node.Crash(SimNode::End::kProcess);
    node.TryWithoutMetadata();
    return node.StartLater(RestartDelay());
  }
  if (!MayDamage(node)) return;
  if (trick < 7) {
    node.Crash(MachineEnd());
    const std::string replaced = node.ReplaceLogDir(draw_);
    Fault(FaultKind::kHands, node, whom + "an empty disk instead of " + replaced);
    if (!replaced.empty()) wounded_ = &node;
    return node.StartLater(RestartDelay());
  }
  const std::string gone = node.TakeLogDirAway(draw_);
  if (gone.empty()) return;
  Fault(FaultKind::kHands, node, whom + gone + " is away");
  wounded_ = &node;
  Restart(node);
  RunLater(Micros(draw_.Between(2'000'000, 25'000'000)), [this, &node] { BringDisksBack(node); });
}

void FaultInjector::BringDisksBack(SimNode& node) {
  if (!MayEndProcess() && wounded_ != &node) {
    return RunLater(std::chrono::seconds(1), [this, &node] { BringDisksBack(node); });
  }
  if (!node.BringLogDirsBack(draw_)) return;
  targets_.log.FaultEnds("all disks of " + node.host() + " are back", {node.id().value()});
  if (!node.up()) return;
  node.Crash(SimNode::End::kProcess);
  node.StartLater(std::chrono::milliseconds(50));
}

}  // namespace quorate::sim
