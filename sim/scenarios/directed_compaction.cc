// Compacted topics: group I.
#include <algorithm>
#include <chrono>

#include "broker/broker.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_manager.h"
#include "sim/scenarios/directed.h"
#include "storage/log.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

constexpr size_t kKeys = 1;     // the first partition of KeysTopic, behind the only other one
constexpr size_t kDeleter = 1;  // a writer of keys, behind the only other producer

// Up to where `node` has no deletions any more.
Offset PurgedTo(Stage& stage, SimNode& node) {
  const Partition* const partition =
      node.up() ? node.broker().replicas().Find(stage.Id(kKeys)) : nullptr;
  return partition == nullptr || partition->log() == nullptr
             ? Offset(0)
             : partition->log()->compaction().purged_to;
}

// A replica is away while keys that it has are deleted and the deletions go, too; then it leads.
void I6(Stage& stage) {
  stage.RunFor(seconds(2));
  SimNode& away = stage.node(stage.State(kKeys)->replicas[0].value());
  const auto before = stage.At(away, kKeys);
  away.Crash(SimNode::End::kProcess);
  stage.Expect(before.has_value(), "the preferred replica has a log");
  stage.WaitForAnotherLeader(&away, kKeys);
  stage.RunFor(seconds(1));
  // Its last records stay the last of their keys: some of them are deletions.
  stage.PauseProducer(kDeleter, true);
  stage.RunFor(seconds(1));
  const auto purged = [&](const auto& node) {
    return node.get() == &away || (before && PurgedTo(stage, *node) > before->end_offset);
  };
  stage.Wait(
      "the others compact deletions away that it lacks",
      [&] { return std::all_of(stage.nodes().begin(), stage.nodes().end(), purged); },
      std::chrono::minutes(3));
  away.Start();
  stage.WaitForAllInSync();
  stage.Wait("it leads again", [&] { return stage.LeaderOf(kKeys) == &away; });
}

}  // namespace

std::vector<DirectedScenario> CompactionScenarios() {
  return {
      {"I6", "keys are deleted, and the deletions compacted away, while a replica is away", I6,
       [](Scenario* scenario) {
         scenario->producers = 1;
         scenario->key_writers = 2;
       }},
  };
}

}  // namespace quorate::sim
