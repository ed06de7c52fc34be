// Faults of processes, machines and their clocks. Part of FaultInjector (fault_injector.h).
#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "base/sim/process.h"
#include "broker/broker.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "sim/cluster/fault_injector.h"

namespace quorate::sim {
namespace {

// How long a process is waited for at a failpoint.
constexpr Micros kPatience = std::chrono::seconds(10);
// Numbers of what LieInWait does, apart from those of the plan.
constexpr int kFirstAmbush = 10'000;

// Place of a failpoint in the order of their names.
int PlaceOf(const std::string& name) {
  std::set<std::string_view> before;
  for (const FaultPoint* point : FaultPoints()) {
    if (point->kind == FaultPoint::Kind::kFailpoint && point->name < name)
      before.insert(point->name);
  }
  return static_cast<int>(before.size());
}

}  // namespace

void FaultInjector::CrashMachine(SimNode& node, const char* what) {
  Fault(FaultKind::kMachineCrash, node, absl::StrFormat("%s, %s", node.host(), what));
  if (targets_.scenario.has_os_topic) wounded_ = &node;
  node.Crash(MachineEnd());
  node.StartLater(RestartDelay());
}

void FaultInjector::CrashAll() {
  Fault(FaultKind::kAllCrash, "all nodes", {});
  for (const auto& node : targets_.nodes) {
    node->Crash(targets_.scenario.has_os_topic ? SimNode::End::kProcess : MachineEnd());
    node->StartLater(RestartDelay());
  }
}

void FaultInjector::Pause(SimNode& node, const char* what) {
  if (node.paused()) return;
  if (const int loops = targets_.scenario.threads.stream_loops;
      loops > 0 && node.started() && draw_.Chance(0.5)) {
    const Millis stall(draw_.Between(20, 3000));
    Fault(FaultKind::kPause, node,
          absl::StrFormat("a stream loop of %s, %s, %d ms", node.host(), what, stall.count()));
    return node.StallStreamLoop(draw_.Below(static_cast<uint64_t>(loops)), stall);
  }
  const Micros time(draw_.Between(
      100'000, std::max<int64_t>(targets_.scenario.faults.cut_high.count(), 6'000'000)));
  Fault(FaultKind::kPause, node,
        absl::StrFormat("%s, %s, %d ms", node.host(), what, time.count() / 1000));
  node.Pause();
  const uint64_t incarnation = node.incarnation();
  const auto is_it = [&node, incarnation] {
    return node.incarnation() == incarnation && node.up() && node.paused();
  };
  RunLater(Links::kPatience, [this, &node, is_it] {
    if (is_it()) node.TellPeersOfHang(targets_.exchange);
  });
  RunLater(time, [this, &node, is_it] {
    if (!is_it()) return;
    targets_.log.FaultEnds(node.host() + " resumes", {node.id().value()});
    node.Resume();
  });
}

void FaultInjector::TakeDescriptors(SimNode& node, const char* what) {
  const Micros time = CutTime();
  Fault(FaultKind::kDescriptors, node,
        absl::StrFormat("%s, %s, %d ms", node.host(), what, time.count() / 1000));
  node.SetOutOfDescriptors(true);
  RunLater(time, [this, &node] {
    node.SetOutOfDescriptors(false);
    targets_.log.FaultEnds(node.host() + " can open files again", {node.id().value()});
  });
}

void FaultInjector::JumpClock() {
  SimNode& node = AnyNode();
  if (!node.up()) return;
  const Millis by(draw_.Chance(0.5) ? draw_.Between(-1'800'000, 1'800'000)
                                    : draw_.Between(-3'000, 3'000));
  const bool for_good = draw_.Chance(0.5);
  Fault(FaultKind::kClockJump, node,
        absl::StrFormat("%s by %d ms%s", node.host(), by.count(), for_good ? "" : ", for a while"));
  node.JumpClock(by);
  if (!for_good) RunLater(CutTime(), [&node, by] { node.JumpClock(-by); });
}

void FaultInjector::SetClockWrong() {
  SimNode* node = &AnyNode();
  // Only one clock may be wrong. The controller counts it until its broker reports again.
  if (mistimed_ != nullptr &&
      (mistimed_->clock_is_wrong() || !mistimed_->started() || !mistimed_->broker().active()))
    node = mistimed_;
  mistimed_ = node;
  const int64_t hours = draw_.Chance(0.5) ? draw_.Between(2, 72) : draw_.Between(72, 3 * 8766);
  const auto by = std::chrono::hours(draw_.Chance(0.5) ? hours : -hours);
  const int starts = draw_.Chance(0.5) ? INT32_MAX : static_cast<int>(draw_.Below(2));
  Fault(FaultKind::kWrongClock, *node,
        absl::StrFormat("%s is off by %d h%s", node->host(), by.count(),
                        starts == 0   ? ", until its next start"
                        : starts == 1 ? ", until it has started twice"
                                      : ""));
  node->SetClockWrong(by, starts);
}

void FaultInjector::CrashAtPoint() {
  const std::vector<std::string> reached = targets_.points.reached();
  if (reached.empty() || targets_.points.armed()) return;
  targets_.points.Arm(reached[draw_.Below(reached.size())], static_cast<int>(draw_.Below(4)),
                      [this, number = number_](const std::string& point, const Process& process) {
                        DieAt(point, process, number);
                      });
  RunLater(kPatience, [this, number = number_] {
    if (number_ <= number + 20) targets_.points.Disarm();
  });
}

void FaultInjector::LieInWait() {
  const FaultPlan& plan = targets_.scenario.faults;
  if (!plan.Has(FaultKind::kCrashAtPoint) && !plan.Has(FaultKind::kProcessCrash)) return;
  // What comes this late comes seldom: CrashAtPoint would hardly meet it.
  const MonoTime begin = targets_.world.now() + kPatience;
  targets_.points.ArmFirst([this, begin](const std::string& point, const Process& process) {
    const int number = kFirstAmbush + PlaceOf(point);
    // Not at each: some lie behind others.
    SeededRandom draw(targets_.scenario.seed + static_cast<uint64_t>(number));
    if (targets_.world.now() < begin || draw.Chance(0.4)) return;
    if (!targets_.scenario.faults.LeavesOut(number, FaultKind::kCrashAtPoint)) {
      DieAt(point, process, number);
    }
  });
}

void FaultInjector::DieAt(const std::string& point, const Process& process, int number) {
  const auto found =
      std::find_if(targets_.nodes.begin(), targets_.nodes.end(),
                   [&process](const auto& node) { return node->process() == &process; });
  if (found == targets_.nodes.end()) return;
  SimNode& node = **found;
  // A start that has not come to its end has nothing yet that could be looked at.
  if (!node.started() || node.doomed()) return;
  // Who has a wound may fall again: it is one machine still.
  if (!MayEndProcess() && (wounded_ != &node || beyond_ || stuck_ != nullptr)) return;
  // While a topic trusts the page cache, a machine's end is chosen by the atlas and not by a point.
  SeededRandom draw(targets_.scenario.seed ^ static_cast<uint64_t>(number));
  SimNode::End end = SimNode::End::kProcess;
  if (!targets_.scenario.has_os_topic && draw.Chance(0.6)) {
    end = draw.Chance(0.5) ? SimNode::End::kMachine : SimNode::End::kMachineNoticed;
  }
  targets_.log.Fault(number, FaultName(FaultKind::kCrashAtPoint),
                     absl::StrFormat("%s at %s, %s", node.host(), point,
                                     end == SimNode::End::kProcess ? "the process" : "the machine"),
                     {node.id().value()});
  targets_.log.EndsAt(point);
  node.DieHere(end);
}

void FaultInjector::CrashLoop(SimNode& node, const char* what) {
  const int rounds = static_cast<int>(draw_.Between(3, 8));
  Fault(FaultKind::kCrashLoop, node,
        absl::StrFormat("%s, %d times, %s", node.host(), rounds, what));
  CrashAgain(node, rounds, draw_.Next());
}

void FaultInjector::CrashAgain(SimNode& node, int rounds, uint64_t stream) {
  SeededRandom draw(stream);
  if (node.up() && MayEndProcess()) {
    node.Crash(SimNode::End::kProcess);
    node.StartLater(Micros(draw.Between(10'000, 100'000)));
  }
  if (rounds <= 1) return;
  RunLater(Micros(draw.Between(120'000, 900'000)),
           [this, &node, rounds, next = draw.Next()] { CrashAgain(node, rounds - 1, next); });
}

void FaultInjector::DriftClock() {
  SimNode& node = AnyNode();
  if (!node.up()) return;
  const int64_t high = targets_.scenario.clock_drift_ppm;
  const int64_t ppm = draw_.Between(-high, high);
  Fault(FaultKind::kClockDrift, node,
        absl::StrFormat("%s, %.2f %%", node.host(), static_cast<double>(ppm) / 1e4));
  node.SetClockDrift(ppm);
}

void FaultInjector::BlowStorm() {
  const Micros time = std::min<Micros>(CutTime(), std::chrono::seconds(4));
  Fault(FaultKind::kAdminStorm,
        absl::StrFormat("%d clients, %d ms", targets_.storms.size(), time.count() / 1000), {});
  for (const auto& storm : targets_.storms) storm->BlowUntil(targets_.world.now() + time);
}

// All nodes know what a deleted topic is.
bool FaultInjector::CanReturn() const {
  return FeatureLevel(*targets_.view.NewestImage(), kMetadataLevelFeature, 0) >= MetadataLevel();
}

void FaultInjector::DeleteForAWhile() {
  std::vector<TopicPlan> topics = targets_.scenario.topics;
  if (targets_.scenario.transactors > 0) topics.push_back(TransactionsTopic());
  // What its replicas lose meanwhile nobody can bring back; and a full disk takes it at once.
  const FaultPlan& faults = targets_.scenario.faults;
  if (targets_.returner == nullptr || targets_.returner->busy() || topics.empty() || Wounded() ||
      !targets_.view.AllInSync() || !CanReturn() || faults.Has(FaultKind::kFullDisk) ||
      faults.Has(FaultKind::kOldDirectory) || faults.Has(FaultKind::kSwap)) {
    return;
  }
  const std::string& topic = topics[draw_.Below(topics.size())].name;
  const Micros away(draw_.Between(0, 3'000'000));
  Fault(FaultKind::kReturn, absl::StrFormat("%s, %d ms", topic, away.count() / 1000), {});
  targets_.returner->Begin(topic, away);
}

void FaultInjector::PauseProducer() {
  if (targets_.producers.empty()) return;
  Process* const producer = targets_.producers[draw_.Below(targets_.producers.size())];
  if (producer->paused()) return;
  const Micros time(draw_.Between(2'000'000, 30'000'000));
  Fault(FaultKind::kZombie, absl::StrFormat("%s, %d ms", producer->host(), time.count() / 1000),
        {});
  producer->Pause();
  RunLater(time, [producer] { producer->Resume(); });
}

}  // namespace quorate::sim
