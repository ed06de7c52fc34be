// Faults of the write-ahead log that need two steps on one machine: group G.

#include <cstddef>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/sim/sim_disk.h"
#include "broker/replica/wal/write_ahead_log.h"
#include "sim/recovery/stored_records.h"
#include "sim/scenarios/directed.h"
#include "storage/log_files.h"
#include "storage/wal/wal_format.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;
using End = SimNode::End;

constexpr size_t kWalPartitions = 24;

void SmallAppendsToManyLogs(Scenario* scenario) {
  scenario->topics.front().partitions = kWalPartitions;
  scenario->producer.pause_high = Micros(10'000);
}

void SmallAppendsOnTwoDisks(Scenario* scenario) {
  SmallAppendsToManyLogs(scenario);
  scenario->log_dirs = 2;
}

std::vector<Offset> HighWatermarksOf(Stage& stage, SimNode& node) {
  std::vector<Offset> committed;
  for (size_t i = 0; i < kWalPartitions; ++i)
    committed.push_back(stage.At(node, i).value_or(PartitionPositions()).high_watermark);
  return committed;
}

// The logs of `before` must still reach `committed` in `kept`.
void ExpectCommitted(Stage& stage, const std::vector<Offset>& committed,
                     const StoredRecords& before, StoredRecords kept) {
  for (const auto& [name, tip] : before.tips) {
    if (name.topic != stage.scenario().topics.front().name) continue;
    const Offset end = kept.tips[name].second;
    const Offset needed = committed[static_cast<size_t>(name.index)];
    stage.Expect(end >= needed, absl::StrFormat("%s ends at %d, but %d was committed",
                                                name.ToString(), end.value(), needed.value()));
  }
}

// The fsyncs of a checkpoint fail on one of two disks, and then the machine loses power. Its own
// files must still have every committed record.
void G28b(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  SimNode& node = stage.node(1);
  stage.RunFor(seconds(2));
  const std::vector<Offset> committed = HighWatermarksOf(stage, node);
  stage.PauseProducers(true);
  const std::string failed = node.FailLogDir(random);
  const StoredRecords before = RecordsOnDisk(node, failed);
  node.disk().before_change = [failed](DiskChange change, const std::string& path) {
    const bool fails =
        change == DiskChange::kSync && path.starts_with(failed + "/") && path.ends_with(".log");
    return fails ? absl::DataLossError(path + ": input/output error") : absl::OkStatus();
  };
  stage.Wait("a checkpoint fails", [&] { return node.HasFailedDirectory(); });
  stage.RunFor(4 * WriteAheadLog::kIdleAfter);
  node.Crash(End::kMachine);
  ExpectCommitted(stage, committed, before, RecordsOnDisk(node, failed));
  node.Start();
  stage.PauseProducers(false);
  stage.WaitForAllInSync();
}

// Both in-sync replicas lose power, and the WAL of one is corrupt. That one reports its fault and
// is switched off, so the other one must lead without it.
void G28c(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  SimNode& faulty = stage.node(1);
  SimNode& intact = stage.node(2);
  SimNode& behind = stage.node(3);
  behind.Crash(End::kProcess);
  stage.Wait("the others go on", [&] { return !stage.InIsr(behind); });
  stage.RunFor(seconds(3));
  for (SimNode* const one : {&faulty, &intact}) one->Crash(End::kMachine);
  const std::string wal = std::string(SimNode::kDirectory) + "/" + WalFileName(0);
  stage.Say("a bit flips: " + faulty.disk().FlipBitIn(wal, 0, kWalGroupHeaderBytes, random));
  faulty.OnDisksChanged(SimNode::Metadata::kKept);
  for (SimNode* const one : {&faulty, &behind}) one->Start();
  stage.RunFor(seconds(5));
  stage.Expect(stage.LeaderOf() == nullptr, "no replica leads that lacks committed records");
  faulty.Crash(End::kProcess);
  intact.Start();
  stage.Wait("the intact replica leads", [&] { return stage.LeaderOf() == &intact; });
  faulty.Start();
  stage.WaitForAllInSync();
}

// All nodes lose power, and one then has no space for the records in its WAL. It stays a voter, and
// its replicas return without a restart once there is space.
void G28d(Stage& stage) {
  SimNode& full = stage.node(1);
  stage.RunFor(seconds(3));
  for (int id = 1; id <= 3; ++id) stage.node(id).Crash(End::kMachine);
  full.disk().before_change = [](DiskChange change, const std::string& path) {
    const bool fails = change == DiskChange::kWrite && IsTopicSegment(path);
    return fails ? absl::ResourceExhaustedError(path + ": no space") : absl::OkStatus();
  };
  for (int id = 1; id <= 2; ++id) stage.node(id).Start();
  stage.Wait("the quorum has a leader", [&] { return stage.ActiveController() != nullptr; });
  stage.node(3).Start();
  const uint64_t acked = stage.Acked();
  stage.Wait("the others go on", [&] { return stage.Acked() > acked; });
  stage.RunFor(seconds(40));  // longer than a node bears a failure that no controller knows
  stage.Expect(full.HasFailedDirectory() && !stage.InIsr(full), "the full node waits");
  full.disk().before_change = nullptr;
  stage.Wait("it replays its WAL", [&] { return full.started() && !full.HasFailedDirectory(); });
  stage.WaitForAllInSync();
}

// The writes of a replay do not reach the disk, and then the power fails again. The node's own
// files must still have every committed record.
void G28e(Stage& stage) {
  SimNode& node = stage.node(1);
  stage.RunFor(seconds(2));
  const std::vector<Offset> committed = HighWatermarksOf(stage, node);
  const StoredRecords before = RecordsOnDisk(node, SimNode::kDirectory);
  node.Crash(End::kMachine);
  node.FailSegmentSyncs();
  node.Start();
  stage.Wait("the node gives up", [&] { return !node.up(); });
  node.disk().Crash();
  ExpectCommitted(stage, committed, before, RecordsOnDisk(node, SimNode::kDirectory));
  stage.WaitForAllInSync();
}

}  // namespace

std::vector<DirectedScenario> WalScenarios() {
  return {
      {"G28b", "the fsyncs of a checkpoint fail, and then the power", G28b, SmallAppendsOnTwoDisks},
      {"G28c", "both in-sync replicas lose power, and the WAL of one is corrupt", G28c,
       SmallAppendsToManyLogs},
      {"G28d", "after a power loss, a disk has no space for the replay", G28d,
       SmallAppendsToManyLogs},
      {"G28e", "the writes of a replay fail, and then the power", G28e, SmallAppendsToManyLogs},
  };
}

}  // namespace quorate::sim
