// Partitions that move, a log directory that fails, metadata that is rescued: B12, B17, F6, H11,
// E13.
#include <algorithm>
#include <vector>

#include "broker/broker.h"
#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

constexpr size_t kReassignedPartitions = 4;

void WithSpareBroker(Scenario* scenario) {
  scenario->nodes = 4;
  scenario->faults.kinds = {FaultKind::kMove};
}

void TwoLogDirs(Scenario* scenario) {
  scenario->log_dirs = 2;
  scenario->topics.front().partitions = kReassignedPartitions;
  scenario->producer.pause_high = Micros(100'000);
}

void TwoLogDirsWithWriters(Scenario* scenario) {
  TwoLogDirs(scenario);
  scenario->threads.writers = 0xff;
}

void MetadataApart(Scenario* scenario) {
  scenario->two_disks = true;
  scenario->dynamic_voters = true;
}

// The broker without a replica of the partition.
SimNode& Spare(Stage& stage) {
  const ReplicaList replicas = stage.State()->replicas;
  return **std::find_if(stage.nodes().begin(), stage.nodes().end(),
                        [&](const auto& node) { return !Contains(replicas, node->id()); });
}

// The partition's replicas, with `coming` in place of `leaving`.
std::vector<int32_t> Replacing(Stage& stage, NodeId leaving, NodeId coming) {
  std::vector<int32_t> target;
  for (const NodeId id : stage.State()->replicas) {
    target.push_back((id == leaving ? coming : id).value());
  }
  return target;
}

// The leader is to make way for a broker that is down. That is taken back, and asked for again.
void B12(Stage& stage) {
  SimNode& spare = Spare(stage);
  const NodeId leader = stage.State()->leader;
  const std::vector<int32_t> target = Replacing(stage, leader, spare.id());
  spare.Crash(SimNode::End::kProcess);
  stage.RunFor(seconds(3));
  stage.Move(target);
  const uint64_t acked = stage.Acked();
  stage.RunFor(seconds(5));
  stage.Expect(stage.State()->leader == leader && stage.State()->isr.size() == 3,
               "nobody leaves before the new replica is in sync");
  stage.Expect(stage.Acked() > acked, "producers go on");
  stage.Move(std::nullopt);
  stage.Expect(!Contains(stage.State()->replicas, spare.id()), "a cancelled move leaves nothing");
  stage.Move(target, /*bytes_per_second=*/200'000);
  spare.Start();
  stage.Wait("the move ends", [&] { return !Contains(stage.State()->replicas, leader); });
  stage.WaitForAllInSync();
}

// A request times out and is repeated, and the operator then reverts it. Only now does the first
// request reach the controller.
void B17(Stage& stage) {
  const ReplicaList original = stage.State()->replicas;
  stage.DelayNextCall("Controller.MovePartitions", seconds(15));
  stage.Move(Replacing(stage, stage.Follower()->id(), Spare(stage).id()));
  stage.Move(NumbersOf(original));
  stage.RunFor(seconds(20));
  stage.Expect(stage.State()->Target() == original, "the later reassignment stays");
}

// A replica moves away while its broker is down.
void F6(Stage& stage) {
  stage.RunFor(seconds(2));
  SimNode& leaving = *stage.Follower();
  const std::vector<int32_t> target = Replacing(stage, leaving.id(), Spare(stage).id());
  leaving.Crash(SimNode::End::kProcess);
  stage.RunFor(seconds(3));
  stage.Move(target);
  stage.Wait("the move ends", [&] { return !Contains(stage.State()->replicas, leaving.id()); });
  leaving.Start();
  stage.WaitForAllInSync();
  stage.RunFor(seconds(2));
  SeededRandom random(stage.scenario().seed);
  stage.Expect(leaving.disk().AnyFile(SimNode::kDirectory, "/flush-0", random).empty(),
               "its log is removed, not set aside");
}

void H11(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  SimNode& node = stage.node(1);
  const uint64_t incarnation = node.incarnation();
  const auto in_sync = [&] {
    size_t count = 0;
    for (size_t i = 0; i < kReassignedPartitions; ++i) count += stage.InIsr(node, i);
    return count;
  };
  // The topic may be older than the cluster's knowledge of directories.
  for (size_t i = 0; i < kReassignedPartitions; ++i) {
    stage.Wait("the metadata says where the replica is",
               [&] { return !stage.State(i)->DirectoryOf(node.id()).is_zero(); });
  }
  stage.RunFor(seconds(2));
  stage.Expect(!node.FailLogDir(random).empty(), "a disk can be spared");
  stage.Wait("the directory fails", [&] { return node.HasFailedDirectory(); });
  stage.Wait(
      "its replicas leave", [&] { return in_sync() == kReassignedPartitions / 2; }, seconds(1));
  const uint64_t acked = stage.Acked();
  stage.RunFor(seconds(40));
  stage.Expect(node.up() && node.incarnation() == incarnation, "the broker goes on");
  stage.Expect(in_sync() == kReassignedPartitions / 2,
               "no replica begins anew in the other directory");
  stage.Expect(stage.Acked() > acked, "producers go on");
  stage.Restart(node, SimNode::End::kProcess, seconds(1));
  stage.WaitForAllInSync();
}

// A directory stalls, is given up, and returns.
void T6(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  SimNode& node = stage.node(1);
  const uint64_t incarnation = node.incarnation();
  const auto has_in_sync = [&](size_t expected) {
    stage.Expect(node.up() && node.incarnation() == incarnation && node.broker().active(),
                 "the broker stays unfenced");
    size_t count = 0;
    for (size_t i = 0; i < kReassignedPartitions; ++i) count += stage.InIsr(node, i);
    return count == expected;
  };
  for (size_t i = 0; i < kReassignedPartitions; ++i) {
    stage.Wait("the metadata says where the replica is",
               [&] { return !stage.State(i)->DirectoryOf(node.id()).is_zero(); });
  }
  stage.RunFor(seconds(2));
  stage.Expect(!node.StallLogDir(random, seconds(30), seconds(20)).empty(), "a disk can be spared");
  stage.Wait(
      "its replicas fail over", [&] { return has_in_sync(kReassignedPartitions / 2); },
      seconds(18));
  const uint64_t acked = stage.Acked();
  stage.Wait("it is given up", [&] { return node.HasFailedDirectory(); });
  stage.Wait("it returns", [&] { return has_in_sync(kReassignedPartitions); });
  stage.Expect(stage.Acked() > acked, "producers continue");
}

// The only copy that is left is an old one, by which its node leads.
void E13(Stage& stage) {
  stage.RunFor(seconds(2));
  SimNode& survivor = *stage.LeaderOf();
  stage.Isolate(survivor);
  stage.Wait("another one leads", [&] { return stage.State()->leader != survivor.id(); });
  stage.RunFor(seconds(2));
  // Records are written in two leader epochs of which the copy knows nothing.
  const LeaderEpoch unknown = stage.State()->leader_epoch;
  stage.Restart(stage.node(stage.State()->leader.value()), SimNode::End::kProcess, seconds(1));
  stage.Wait("a later epoch",
             [&] { return stage.State() && stage.State()->leader_epoch > unknown; });
  const uint64_t acked = stage.Acked();
  stage.Wait("producers go on", [&] { return stage.Acked() > acked + 50; });
  for (const auto& node : stage.nodes()) {
    node->Crash(SimNode::End::kMachineNoticed);
    if (node.get() != &survivor && node->is_controller()) node->ReplaceMetadataDisk();
  }
  stage.HealLinks();
  survivor.Start(SimNode::Begin::kRescuing);
  stage.Wait("it is active", [&] { return stage.ActiveController() == &survivor; });
  stage.RunFor(seconds(5));
  stage.Expect(stage.State()->leader == kNoNode, "nobody leads until all replicas have told");
  for (const auto& node : stage.nodes()) node->Start();
  stage.WaitForAllInSync();
}

}  // namespace

std::vector<DirectedScenario> MoveScenarios() {
  return {
      {"B12", "a reassignment to a broker that is down, cancelled and restarted", B12,
       WithSpareBroker},
      {"B17", "a reassignment request arrives after a later one", B17, WithSpareBroker},
      {"F6", "a replica moves away while its broker is down", F6, WithSpareBroker},
      {"E13", "two of three voters lose their metadata, and the third is behind", E13,
       MetadataApart},
      {"H11", "one of two log directories fails while its broker runs", H11, TwoLogDirs},
      {"T6", "one of two log directories hangs, and returns", T6, TwoLogDirsWithWriters},
  };
}

}  // namespace quorate::sim
