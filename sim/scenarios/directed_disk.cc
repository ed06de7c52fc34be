// Power, disks and memory: groups G and H, F9.
#include "absl/strings/str_format.h"
#include "broker/broker.h"
#include "sim/cluster/rot.h"
#include "sim/scenarios/directed.h"
#include "storage/log_files.h"
#include "storage/trusted_batches.h"

namespace quorate::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using End = SimNode::End;

// The restarted node can read the batches whose fsync has failed. Once it counts them as flushed, a
// power loss must not take them.
void H1b(Stage& stage) {
  SimNode& node = stage.node(1);
  for (int round = 0; round < 4 && stage.ok(); ++round) {
    stage.RunFor(milliseconds(500));
    node.FailSegmentSyncs();
    stage.Wait("the node gives up", [&] { return !node.up(); });
    stage.PauseProducers(true);
    stage.Wait("it starts again", [&] { return node.started() && stage.At(node).has_value(); });
    stage.Restart(node, End::kMachine, milliseconds(100));
    stage.PauseProducers(false);
    stage.WaitForAllInSync();
    const std::vector<std::string> none;
    for (const std::string& name : node.disk().List(SimNode::kDirectory).value_or(none))
      stage.Expect(!name.ends_with(".stray"), "no log is corrupt, but there is " + name);
  }
}

void H3(Stage& stage) {
  for (int round = 0; round < 5 && stage.ok(); ++round) {
    stage.RunFor(milliseconds(300) * (1 + round));
    for (const auto& node : stage.nodes()) node->Crash(End::kMachine);
    for (const auto& node : stage.nodes()) {
      node->StartLater(milliseconds(5) + milliseconds(300) * (node->id().value() + round) % 1000);
    }
    stage.WaitForAllInSync();
  }
}

// One machine loses power while the others stand still or are cut off.
void H4(Stage& stage) {
  for (int round = 0; round < 4 && stage.ok(); ++round) {
    stage.RunFor(milliseconds(500));
    SimNode* const victim = round % 2 == 0 ? stage.LeaderOf() : stage.Follower();
    SimNode& other = stage.node(victim->id().value() % 3 + 1);
    if (round < 2) {
      stage.Isolate(other);
    } else {
      other.Pause();
    }
    stage.Restart(*victim, End::kMachine, milliseconds(200));
    stage.RunFor(seconds(2));
    stage.HealLinks();
    other.Resume();
    stage.WaitForAllInSync();
  }
}

// Stalls that come and go: what waits for the disk waits, the rest goes on. Then one that does not
// end: the process leaves, and another one leads.
void H5(Stage& stage) {
  for (int round = 0; round < 3 && stage.ok(); ++round) {
    SimNode* const victim = stage.LeaderOf();
    victim->SlowDown({seconds(1), seconds(5)});
    stage.RunFor(seconds(5));
    victim->SlowDown(stage.scenario().pool);
    stage.RunFor(seconds(5));
  }
  stage.WaitForAllInSync();
  SimNode* const victim = stage.LeaderOf();
  victim->Stick();
  stage.RunFor(seconds(5));
  victim->SlowDown(stage.scenario().pool);
  stage.Restart(*victim, End::kProcess, seconds(5));
  const uint64_t acked = stage.Acked();
  stage.Wait("the others go on", [&] { return stage.Acked() > acked + 20 && !victim->up(); });
  stage.WaitForAllInSync();
}

// The leader of the quorum falls while another controller reads back all its logs after an unclean
// stop, and without that one's vote there is no majority.
void H5b(Stage& stage) {
  for (int round = 0; round < 3 && stage.ok(); ++round) {
    stage.WaitForAllInSync();
    SimNode* const leader = stage.ActiveController();
    SimNode& recovering = stage.node(leader->id().value() % 3 + 1);
    stage.Restart(recovering, End::kMachine, milliseconds(100));
    stage.Wait("it has started", [&] { return recovering.started(); });
    const int32_t term = stage.QuorumTerm();
    stage.Restart(*leader, End::kProcess, seconds(10));
    stage.Wait(
        "another controller",
        [&] { return stage.ActiveController() != nullptr && stage.QuorumTerm() > term; },
        milliseconds(1'500));
  }
  stage.WaitForAllInSync();
}

// The leader of many partitions is cut off from the others, but not from clients. Back again, it
// has to cut what it wrote alone out of all of them, and goes on being there for everybody.
void H5c(Stage& stage) {
  for (int round = 0; round < 2 && stage.ok(); ++round) {
    stage.WaitForAllInSync();
    stage.RunFor(seconds(1));
    SimNode* const old = stage.LeaderOf();
    stage.Isolate(*old);
    stage.Wait("another leader", [&] { return stage.LeaderOf() != old; });
    stage.RunFor(seconds(1));
    stage.HealLinks();
    stage.WaitForAllInSync();
  }
  int64_t cuts = 0;
  for (const auto& node : stage.nodes()) cuts += node->broker().replicas().stats().truncations;
  stage.Expect(cuts >= 40, "deposed leaders had to cut 40 logs");
}

// The disk of a leader is full, then that of a follower: the others go on at once without it, and
// with it as soon as there is space.
void H7(Stage& stage) {
  for (int round = 0; round < 4 && stage.ok(); ++round) {
    stage.WaitForAllInSync();
    SimNode* const victim = round % 2 == 0 ? stage.LeaderOf() : stage.Follower();
    victim->SetDiskFull(true);
    stage.Say(absl::StrFormat("the disk of node %d is full", victim->id().value()));
    stage.Wait(
        "it is out of the ISR", [&] { return !stage.InIsr(*victim); }, seconds(1));
    stage.Expect(stage.LeaderOf() != victim, "another one leads");
    for (int i = 0; i < 100 && stage.ok(); ++i) {
      const uint64_t acked = stage.Acked();
      // Longer: clients may ask the full node who leads, and it has no space for metadata either.
      stage.Wait(
          "an acknowledgement", [&] { return stage.Acked() > acked; }, seconds(3));
      stage.RunFor(milliseconds(100));
    }
    stage.Expect(stage.LeaderOf() != victim && !stage.InIsr(*victim), "nobody waits for it");
    victim->SetDiskFull(false);
    stage.Wait(
        "it is in sync again", [&] { return stage.InIsr(*victim); }, seconds(5));
  }
}

void BusyPartitionsOnASlowDisk(Scenario* scenario) {
  scenario->topics[0].partitions = 160;  // a third of them led by each
  // Flushing them all takes seconds. With less, the ISRs are complete only by chance.
  scenario->replica_lag_ms = 15'000;
  scenario->pool = {milliseconds(20), milliseconds(50)};
  scenario->producer.pause_low = Micros(500);
  scenario->producer.pause_high = Micros(2'000);
}

void ABusyProducer(Scenario* scenario) { scenario->producer.pause_high = Micros(50'000); }

void ManyPartitionsOnASlowDisk(Scenario* scenario) {
  scenario->topics[0].partitions = 200;
  scenario->pool = {milliseconds(20), milliseconds(50)};
  scenario->producer.pause_high = Micros(50'000);
}

// Bits flip in a batch that the leader has long flushed: the first reader makes it repair
// the batch from another replica, and it keeps leading.
void G21(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  for (int round = 0; round < 3 && stage.ok(); ++round) {
    stage.WaitForAllInSync();
    // Else the lead may go back to it for no damage at all.
    stage.Wait("the preferred replica leads",
               [&] { return stage.State()->leader == stage.State()->replicas.front(); });
    stage.RunFor(seconds(3));
    SimNode* const leader = stage.LeaderOf();
    const int64_t end = stage.At(*leader)->flushed_end_offset.value();
    const std::string where =
        FlipBitAt(*leader, {"flush", 0}, static_cast<int64_t>(random.Below(end / 2)), random);
    stage.Say("a bit flips: " + where);
    const int64_t repaired = leader->broker().replicas().repairer().repaired_places();
    // Somebody has to read it, once the leader no longer trusts it: a follower with a new disk.
    SimNode* const follower = stage.Follower();
    follower->Crash(End::kProcess);
    follower->ReplaceDataDisk();
    follower->StartLater(TrustedBatches::kTrust);
    stage.Wait("the batch is repaired",
               [&] { return leader->broker().replicas().repairer().repaired_places() > repaired; });
    const std::string damage = DamageIn(*leader, {"flush", 0});
    stage.Expect(damage.empty(), damage);
    stage.Expect(stage.LeaderOf() == leader, "the leader stays");
  }
  stage.WaitForAllInSync();
}

// Bits flip where nobody reads: each replica finds its own and takes the batch from another one.
void G21b(Stage& stage) {
  SeededRandom random(stage.scenario().seed);
  stage.WaitForAllInSync();
  stage.Wait("the preferred replica leads",
             [&] { return stage.State()->leader == stage.State()->replicas.front(); });
  stage.RunFor(seconds(10));
  const LeaderEpoch epoch = stage.State()->leader_epoch;
  const int64_t end = stage.At(*stage.LeaderOf())->high_watermark.value();
  for (const auto& node : stage.nodes()) {
    // Far from each other.
    const int64_t offset = end * (3 * node->id().value() - 2) / 8;
    stage.Say("a bit flips: " + FlipBitAt(*node, {"flush", 0}, offset, random));
  }
  stage.Wait("all replicas are mended", [&] {
    return std::all_of(stage.nodes().begin(), stage.nodes().end(), [](const auto& node) {
      return node->broker().replicas().repairer().repaired_places() > 0;
    });
  });
  for (const auto& node : stage.nodes()) {
    const std::string damage = DamageIn(*node, {"flush", 0});
    stage.Expect(damage.empty(), damage);
  }
  stage.Expect(stage.State()->leader_epoch == epoch, "nobody else noticed");
}

void AllAreReadBack(Scenario* scenario) {
  scenario->leader_rots = true;
  scenario->scrub_ms = 5'000;
}

void ALeaderRots(Scenario* scenario) {
  scenario->leader_rots = true;
  scenario->two_disks = true;
  scenario->producer.pause_high = Micros(100'000);
}

// One request fills the memory for requests: what it waits for still gets through.
void F9(Stage& stage) {
  stage.WaitForAllInSync();
  const uint64_t before = stage.Acked();
  stage.RunFor(seconds(20));
  const uint64_t acked = stage.Acked() - before;
  stage.Expect(acked >= 1000, absl::StrFormat("%d records acknowledged in 20 s", acked));
}

void LittleMemory(Scenario* scenario) {
  scenario->request_memory_bytes = 500;
  scenario->consumer.pause = Micros(seconds(1));  // a fetch that waits is a request, too
}

}  // namespace

std::vector<DirectedScenario> DiskScenarios() {
  return {
      {"G21", "bits flip in a batch of a leader", G21, ALeaderRots},
      {"G21b", "bits flip in all replicas where no consumer reads", G21b, AllAreReadBack},
      {"F9", "memory for one request at a time", F9, LittleMemory},
      {"H1b", "an fsync fails, the node restarts, and then the power fails", H1b},
      {"H3", "all machines lose power at once", H3},
      {"H4", "one machine loses power, the others are cut off or stall", H4},
      {"H5", "a disk that stalls repeatedly for seconds, and then permanently", H5},
      {"H5b", "an election while 200 logs are read back from a slow disk", H5b,
       ManyPartitionsOnASlowDisk},
      {"H7", "the disk of a leader is full, then that of a follower", H7, ABusyProducer},
      {"H5c", "a follower cuts many diverging partitions on a slow disk", H5c,
       BusyPartitionsOnASlowDisk},
  };
}

}  // namespace quorate::sim
