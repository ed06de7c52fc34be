#include "sim/cluster/fault_injector.h"

#include <cmath>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/sim/process.h"

namespace quorate::sim {

void FaultInjector::Start() {
  if (!targets_.scenario.faults.kinds.empty()) Next();
  LieInWait();
}

void FaultInjector::RunLater(Micros delay, std::function<void()> task) {
  targets_.world.ScheduleIn(delay, nullptr, [this, task = std::move(task)] {
    if (!healed_) task();
  });
}

void FaultInjector::Next() {
  // Exponential pauses, so that faults also come close together.
  const double uniform = static_cast<double>(plan_.Below(1'000'000) + 1) / 1e6;
  const double mean = static_cast<double>(targets_.scenario.faults.pause_mean.count());
  const Micros pause(static_cast<int64_t>(-std::log(uniform) * mean) + 1000);
  const auto& kinds = targets_.scenario.faults.kinds;
  const FaultKind kind = kinds[plan_.Below(kinds.size())];
  const uint64_t stream = plan_.Next();
  RunLater(pause, [this, kind, stream] {
    ++number_;
    draw_ = SeededRandom(stream);
    if (!targets_.scenario.faults.LeavesOut(number_, kind)) Inject(kind);
    Next();
  });
}

void FaultInjector::Fault(FaultKind kind, std::string text, std::vector<int32_t> nodes) {
  targets_.log.Fault(number_, FaultName(kind), std::move(text), std::move(nodes));
}

Micros FaultInjector::RestartDelay() {
  return Micros(draw_.Between(50'000, targets_.scenario.faults.restart_high.count()));
}

Micros FaultInjector::CutTime() {
  return Micros(draw_.Between(50'000, targets_.scenario.faults.cut_high.count()));
}

SimNode::End FaultInjector::MachineEnd() {
  return draw_.Chance(0.5) ? SimNode::End::kMachine : SimNode::End::kMachineNoticed;
}

SimNode::End FaultInjector::AnyEnd() {
  return targets_.scenario.has_os_topic || draw_.Chance(0.5) ? SimNode::End::kProcess
                                                             : MachineEnd();
}

SimNode* FaultInjector::Victim(const char** what) {
  if (draw_.Chance(targets_.scenario.faults.aimed)) {
    if (draw_.Chance(0.5)) {
      *what = "the active controller";
      for (const auto& node : targets_.nodes) {
        if (node->IsActiveController()) return node.get();
      }
    }
    *what = "a partition leader";
    if (SimNode* node = targets_.view.LeaderOfSome(draw_); node != nullptr && node->up())
      return node;
  }
  *what = "just anyone";
  SimNode& node = AnyNode();
  return node.up() ? &node : nullptr;
}

void FaultInjector::Inject(FaultKind kind) {
  switch (kind) {
    case FaultKind::kAllCrash:
      // Rare: it also ends what other faults are after.
      if (draw_.Chance(0.3) && MayEndProcess()) CrashAll();
      return;
    case FaultKind::kIsolate:
      return Isolate();
    case FaultKind::kCutLink:
      return CutLink();
    case FaultKind::kRing:
      return Ring();
    case FaultKind::kStorm:
      return Storm();
    case FaultKind::kLateCalls:
      return DisturbCalls(kind, &LinkBehaviour::late, 200);
    case FaultKind::kClockJump:
      return JumpClock();
    case FaultKind::kWrongClock:
      return SetClockWrong();
    case FaultKind::kClockDrift:
      return DriftClock();
    case FaultKind::kTwice:
      return DisturbCalls(kind, &LinkBehaviour::twice, 300);
    case FaultKind::kHalfOpen:
      return DisturbStream(kind, StreamFault::kHalfOpen);
    case FaultKind::kCutFrame:
      return DisturbStream(kind, StreamFault::kCutFrame);
    case FaultKind::kCorruptFrame:
      return DisturbStream(kind, StreamFault::kFlipBit);
    case FaultKind::kAdminStorm:
      return BlowStorm();
    case FaultKind::kReturn:
      return DeleteForAWhile();
    case FaultKind::kMove:
      return MovePartition();
    case FaultKind::kDiskMove:
      return MoveBetweenDisks();
    case FaultKind::kRevertedMachine:
      return CopyMachine();
    case FaultKind::kEmptyMachine:
      return EmptyMachine();
    case FaultKind::kDamagedFile:
      return DamageFile();
    case FaultKind::kZombie:
      return PauseProducer();
    case FaultKind::kCrashAtPoint:
      return CrashAtPoint();
    case FaultKind::kSwap:
      // Rare: two more starts of processes, and all their files copied, for one and the same rule.
      if (draw_.Chance(0.3) && !Wounded()) SwapDirectories();
      return;
    case FaultKind::kVoters:
      if (!beyond_) ChangeVoters();
      return;
    default:
      break;
  }
  const char* what = "";
  SimNode* node = Victim(&what);
  if (node != nullptr && MayHappen(kind)) InjectInto(kind, *node, what);
}

void FaultInjector::InjectInto(FaultKind kind, SimNode& node, const char* what) {
  const std::string whom = absl::StrFormat("%s, %s", node.host(), what);
  switch (kind) {
    case FaultKind::kProcessCrash:
      Fault(kind, node, whom);
      node.Crash(SimNode::End::kProcess);
      node.StartLater(RestartDelay());
      break;
    case FaultKind::kMachineCrash:
      if (MayLosePages(node)) CrashMachine(node, what);
      break;
    case FaultKind::kCrashInWrite: {
      if (targets_.scenario.has_os_topic) {
        if (!KeepsCandidates() || !MayDamage(node)) return;
        wounded_ = &node;
      }
      const auto changes = static_cast<int64_t>(draw_.Below(40));
      Fault(kind, node, absl::StrFormat("%s, after %d changes, %s", node.host(), changes, what));
      node.CrashInWrite(changes, MachineEnd());
      break;
    }
    case FaultKind::kCleanRestart:
      if (node.stopping() || node.paused()) return;
      Fault(kind, node, whom);
      node.ShutDown(std::chrono::seconds(6));
      node.StartLater(std::chrono::seconds(7));
      break;
    case FaultKind::kSlowDisk:
      return draw_.Chance(0.1) && !Wounded() ? StickDisk(node, what) : SlowDisk(node, what);
    case FaultKind::kFailedDirectory:
      return FailDirectory(node, what);
    case FaultKind::kFailedSync:
      return FailSync(node, what);
    case FaultKind::kPause:
      return Pause(node, what);
    case FaultKind::kFullDisk:
      return FillDisk(node, what);
    case FaultKind::kDescriptors:
      return TakeDescriptors(node, what);
    case FaultKind::kWipe:
      return Wipe(node, what);
    case FaultKind::kOldDirectory:
      return RestoreOldDirectory(node, what);
    case FaultKind::kCrashLoop:
      return CrashLoop(node, what);
    case FaultKind::kReadError:
      return FailReads(node, what);
    case FaultKind::kFlippedBit:
      return FlipBit(node);
    case FaultKind::kRot:
      return Rot(node, what);
    case FaultKind::kHands:
      return UseHands(node, what);
    default:
      break;
  }
}

void FaultInjector::StandBack() {
  beyond_ = true;
  // One that came right after rot would take the note that tells rot from a torn tail.
  for (const auto& node : targets_.nodes) node->CallOffCrashInWrite();
}

void FaultInjector::Heal() {
  healed_ = true;
  targets_.log.FaultEnds("all is healed", {});
  targets_.links.HealAll();
  targets_.links.set_behaviour(targets_.scenario.links);
  if (stuck_ != nullptr) std::exchange(stuck_, nullptr)->Crash(SimNode::End::kProcess);
  for (const auto& node : targets_.nodes) {
    node->HealDisk();
    if (node->BringLogDirsBack(targets_.world.random())) node->Crash(SimNode::End::kProcess);
    node->Resume();
    node->Start();
    RestartIfNeeded(*node);
  }
  // A sync that has failed just now is told a moment later.
  targets_.world.ScheduleIn(std::chrono::seconds(2), nullptr, [this] {
    for (const auto& node : targets_.nodes) {
      if (node->HasFailedDirectory()) RestartIfNeeded(*node);
    }
  });
  HurryMoves();
  for (Process* producer : targets_.producers) producer->Resume();
  for (const auto& storm : targets_.storms) storm->Stop();
  targets_.points.Stop();
}

}  // namespace quorate::sim
