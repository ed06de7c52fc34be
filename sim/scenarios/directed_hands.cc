// What people do to disks between two starts: group G.

#include <optional>
#include <string>
#include <vector>

#include "base/sim/sim_disk.h"
#include "sim/scenarios/directed.h"
#include "storage/offset_checkpoint_file.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;
using End = SimNode::End;

constexpr size_t kPartitions = 4;

void SeveralDisks(Scenario* scenario) {
  scenario->log_dirs = 2;
  scenario->topics.front().partitions = kPartitions;
  scenario->producer.pause_high = Micros(100'000);
}

void StopInOrder(Stage& stage, SimNode& node) {
  node.ShutDown(seconds(10));
  stage.Wait(node.host() + " stops", [&] { return !node.up(); });
}

// A disk is away for one start, and its replicas are copied to the other one. It is back when its
// broker is the only one that has the newest records.
void G26b(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  SimNode& node = stage.node(1);
  stage.RunFor(seconds(2));  // An empty copy would pass for no log at all.
  StopInOrder(stage, node);
  stage.Expect(!node.TakeLogDirAway(random).empty(), "a disk can be spared");
  node.Start();
  stage.WaitForAllInSync();
  stage.RunFor(seconds(3));
  stage.node(2).Crash(End::kProcess);
  stage.Wait("the others go on", [&] { return !stage.InIsr(stage.node(2)); });
  stage.RunFor(seconds(3));
  stage.PauseProducers(true);
  stage.RunFor(seconds(2));
  StopInOrder(stage, stage.node(3));
  // After a clean stop it leads at once, with the copy that it has chosen.
  stage.scenario().seed % 3 == 0 ? node.Crash(End::kProcess) : StopInOrder(stage, node);
  node.BringLogDirsBack(random);
  node.Start();
  stage.node(2).Start();  // lacks the newest records
  stage.RunFor(seconds(5));
  stage.node(3).Start();
  stage.PauseProducers(false);
  stage.WaitForAllInSync();
}

// The same, but the disk is away when the others are down: its partitions wait for it.
void G26c(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  SimNode& node = stage.node(1);
  for (const int32_t other : {2, 3}) {
    stage.node(other).Crash(End::kProcess);
    stage.RunFor(seconds(3));
  }
  node.Crash(End::kProcess);
  stage.Expect(!node.TakeLogDirAway(random).empty(), "a disk can be spared");
  node.Start();
  stage.node(2).Start();
  stage.RunFor(seconds(8));
  node.BringLogDirsBack(random);
  node.Crash(End::kProcess);
  node.Start();
  stage.node(3).Start();
  stage.WaitForAllInSync();
}

// One controller is behind, one loses the disk of its metadata, and those two start first.
void C13b(Stage& stage) {
  stage.RunFor(seconds(8));
  stage.node(3).Crash(End::kProcess);
  stage.Wait("the others go on", [&] { return !stage.InIsr(stage.node(3)); });
  stage.RunFor(seconds(8));  // the disks take note
  for (const int32_t id : {1, 2}) stage.node(id).Crash(End::kProcess);
  stage.node(2).ReplaceMetadataDisk();
  for (const int32_t id : {2, 3}) stage.node(id).Start();
  stage.RunFor(seconds(5));
  stage.Expect(stage.ActiveController() == nullptr, "nobody leads who lacks what is committed");
  stage.node(1).Start();
  stage.WaitForAllInSync();
}

// A leader restarts with the epoch checkpoint that it had before another node led.
void G13b(Stage& stage) {
  const std::string log = std::string(SimNode::kDirectory) + "/flush-0";
  const std::string checkpoint = "/leader-epoch-checkpoint";
  stage.RunFor(seconds(2));
  SimNode& node = *stage.LeaderOf();
  StopInOrder(stage, node);
  const std::string stale = node.disk().Copy(log).files[checkpoint];
  stage.WaitForAnotherLeader(&node);
  node.Start();
  stage.WaitForAllInSync();
  stage.RunFor(seconds(2));
  stage.PauseProducers(true);
  stage.RunFor(seconds(2));
  SimNode& other = stage.node(node.id().value() % 3 + 1);
  SimNode& last = stage.node(other.id().value() % 3 + 1);
  const auto before = stage.At(other);
  StopInOrder(stage, last);
  StopInOrder(stage, other);
  StopInOrder(stage, node);
  SimDisk::Tree tree = node.disk().Copy(log);
  stage.Expect(!stale.empty() && tree.files[checkpoint] != stale, "the checkpoint is stale");
  tree.files[checkpoint] = stale;
  node.disk().Replace(log, tree);
  node.Start();
  other.Start();
  stage.Wait("the node leads again", [&] {
    const auto now = other.started() ? stage.At(other) : std::nullopt;
    stage.Expect(!now || (before && now->end_offset >= before->end_offset),
                 "the follower keeps its records");
    return node.started() && stage.LeaderOf() == &node && stage.InIsr(other);
  });
  last.Start();
  stage.PauseProducers(false);
  stage.WaitForAllInSync();
}

// The last leader restarts with a log start offset in its checkpoint that its log never had.
void G13c(Stage& stage) {
  stage.RunFor(seconds(2));
  SimNode& node = *stage.LeaderOf();
  SimNode& other = stage.node(node.id().value() % 3 + 1);
  SimNode& last = stage.node(other.id().value() % 3 + 1);
  for (SimNode* const one : {&last, &other, &node}) StopInOrder(stage, *one);
  SimDisk::Tree tree = node.disk().Copy(SimNode::kDirectory);
  std::string text = OffsetCheckpointFile::TextOf({{{"flush", PartitionIndex(0)}, Offset(0)}});
  text.replace(text.find(" 0\n"), 2, " 8");  // one bit
  tree.files[std::string("/") + kLogStartCheckpointName] = text;
  node.disk().Replace(SimNode::kDirectory, tree);
  for (SimNode* const one : {&node, &other, &last}) one->Start();
  stage.WaitForAllInSync();
  for (SimNode* const one : {&node, &other, &last}) {
    stage.Wait("the log opens", [&] { return stage.At(*one).has_value(); });
    stage.Expect(stage.At(*one).value_or(PartitionPositions()).log_start_offset == Offset(0),
                 one->host() + " keeps its first records");
  }
}

void SeparateBrokers(Scenario* scenario) {
  scenario->nodes = 6;
  scenario->faults.kinds = {FaultKind::kMove};
  scenario->replica_lag_ms = 30'000;
}

// Only two replicas are in sync. One commits an inherited tail without writing a record, and the
// other is then reverted to an uncommitted tail of a higher epoch.
void R7(Stage& stage) {
  stage.Move(std::vector<int32_t>{4, 5, 6});
  if (!stage.Wait("the reassignment ends", [&] { return stage.State()->move.empty(); })) return;
  stage.RunFor(seconds(2));
  SimNode& first = *stage.LeaderOf();
  const ReplicaList followers = Without(stage.State()->replicas, first.id());
  SimNode& reverted = stage.node(followers[0].value());
  SimNode& intact = stage.node(followers[1].value());
  const auto at = [&](SimNode& node) { return stage.At(node).value_or(PartitionPositions()); };

  stage.CutBoth(reverted, first);
  stage.CutBoth(reverted, intact);
  const Offset cut_at = at(first).end_offset;
  stage.Wait("one follower has a tail", [&] { return at(intact).end_offset > cut_at; });
  stage.PauseProducers(true);
  stage.RunFor(Millis(200));
  const Offset common = at(reverted).end_offset;
  first.Crash(End::kProcess);
  stage.Wait("the other writes its own", [&] { return at(reverted).end_offset > common; });
  stage.RunFor(Millis(200));
  const SimDisk::Tree copy = reverted.disk().Copy("");

  stage.Isolate(reverted);
  stage.Wait("the older tail leads", [&] { return stage.LeaderOf() == &intact; });
  stage.HealLinks();
  stage.Wait("the older tail commits", [&] { return at(intact).high_watermark > common; });
  for (SimNode* const one : {&intact, &reverted}) one->Crash(End::kProcess);
  reverted.disk().Replace("", copy);
  reverted.OnDisksChanged(SimNode::Metadata::kReverted);
  stage.Wait("the partition is offline", [&] { return stage.LeaderOf() == nullptr; });
  for (SimNode* const one : {&intact, &reverted}) one->Start();
  stage.WaitForAnotherLeader(nullptr);
  stage.Expect(stage.LeaderOf() == &intact, "the replica with the committed tail leads");
  first.Start();
  stage.PauseProducers(false);
  stage.WaitForAllInSync();
}

void TwoDisks(Scenario* scenario) { scenario->two_disks = true; }

}  // namespace

std::vector<DirectedScenario> HandScenarios() {
  return {
      {"C13b", "one controller is behind, one lost its metadata, and those two start first", C13b,
       TwoDisks},
      {"G13b", "a leader restarts with an older copy of its leader epoch checkpoint", G13b},
      {"G13c", "a bit flips in a leader's log start offset checkpoint", G13c},
      {"G26b", "a disk is away for one start, and comes back with an old copy", G26b, SeveralDisks},
      {"G26c", "a disk is away while its broker has the only replica that is up", G26c,
       SeveralDisks},
      {"R7", "one of two in-sync replicas is reverted to a tail that was truncated", R7,
       SeparateBrokers},
  };
}

}  // namespace quorate::sim
