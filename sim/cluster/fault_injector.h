// sim/cluster/fault_injector.h
//
// FaultInjector breaks things as the scenario's plan says, until it is told to heal.
//
// The plan is a list of (time, kind), and each fault draws what else it needs from a stream of its
// own: leaving one out does not change the others.
//
// The fault atlas, so that no run asks for more than the promise (docs/trust.md):
//   * One machine at a time has faulty disks, until all replicas are in sync again. While a topic
//     trusts the page cache (`os`), a machine that loses power is that one. Any processes may end
//     meanwhile, once the cluster keeps candidates (metadata/levels.h).
//   * A voter's metadata log is reverted only if the other voters have all that it forgets, and a
//     static voter's is lost only once all are bound. Anything else can fork the metadata, which
//     directed scenarios cover.
//   * A voter loses the disk of its metadata log only if, in no voter set that some node believes
//     in, more than a minority is without theirs; until it is replaced no other voter is removed.
//   * One disk is full at a time.
//   * Partitions begin to move only while no machine is without what it lost, and keep two or three
//     replicas.
//   * One machine's clock is off by more than half an hour at a time.
// Everything else may come together.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/sim/links.h"
#include "base/sim/sim_network.h"
#include "base/sim/sim_rpc.h"
#include "checking/admin_storm.h"
#include "raft/voter_change.h"
#include "sim/clients/mover.h"
#include "sim/clients/topic_returner.h"
#include "sim/cluster/cluster_view.h"
#include "sim/cluster/run_log.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/sim_node.h"
#include "sim/cluster/sim_points.h"

namespace quorate::sim {

// What faults happen to.
struct FaultTargets {
  World& world;
  Links& links;
  Internet& internet;
  RpcExchange& exchange;
  SimPoints& points;
  const Scenario& scenario;
  std::vector<std::unique_ptr<SimNode>>& nodes;
  const std::vector<Process*>& producers;
  const std::vector<std::unique_ptr<AdminStorm>>& storms;
  TopicReturner* returner;  // null: topics stay
  Mover* mover;             // null: partitions stay
  const ClusterView& view;
  RunLog& log;
};

class FaultInjector {
 public:
  explicit FaultInjector(const FaultTargets& targets)
      : targets_(targets), plan_(targets.scenario.seed * 0xd1342543de82ef95u + 7) {}

  void Start();
  // No more faults that end a process: what comes is beyond them all.
  void StandBack();
  // No faults from now on; links and disks are well, all nodes are started.
  void Heal();
  // After the healing, now and then: moves lose their speed limits, and drains end.
  void HurryMoves();
  // A machine is still without what it lost.
  bool Wounded();
  // Where a flipped bit waits to be found and mended; "" if nowhere.
  std::string Rotten();
  // True once after most flips by Rot: a consumer should read the batch before a scrub finds it.
  bool TakeWantsReader() { return std::exchange(wants_reader_, false); }
  // Readers may have got what Rot did to `partition`.
  bool MayBeRotten(const PartitionName& partition) const;

 private:
  void Next();
  void Inject(FaultKind kind);
  void InjectInto(FaultKind kind, SimNode& node, const char* what);
  // Notes a fault of the plan in the log of the run.
  void Fault(FaultKind kind, std::string text, std::vector<int32_t> nodes);
  // The same for a fault that hits `node` alone.
  void Fault(FaultKind kind, const SimNode& node, std::string text) {
    Fault(kind, std::move(text), {node.id().value()});
  }
  // A node that is up or down.
  SimNode& AnyNode() { return *targets_.nodes[draw_.Below(targets_.nodes.size())]; }
  // A node that is up, or null; `what` says how it was chosen.
  SimNode* Victim(const char** what);
  // The atlas (atlas_faults.cc).
  bool KeepsCandidates();
  bool MayHappen(FaultKind kind);
  bool MayEndProcess();
  bool MayDamage(const SimNode& node);
  // A machine other than `node` may have reported corruption that `image` does not show yet.
  bool IsDamageUndecided(const SimNode& node, const MetadataImage& image);
  bool MayLosePages(const SimNode& node);
  bool MayLoseMetadata(const SimNode& node) const;
  bool MayRevertMetadata(const SimNode& node) const;
  // machine_faults.cc
  struct MachineCopy {
    SimDisk::Tree tree;
    raft::ReplicaKey voter;
    MonoTime taken;
  };
  SimNode& MachineToDamage();
  void CopyMachine();
  void RevertMachine(SimNode& node, const MachineCopy& copy, int number);
  void EmptyMachine();
  void DamageFile();
  // Notes the fault, lets some other nodes crash, and starts all in any order.
  void RestartDamaged(FaultKind kind, int number, SimNode& node, std::string text);
  // Where a batch that DamageFile has corrupted still is; "" if nowhere.
  std::string Corrupt();
  void CrashMachine(SimNode& node, const char* what);
  void CrashAll();
  void Wipe(SimNode& node, const char* what);
  // Voters come and go, and lose their disks.
  void ChangeVoters();
  void WipeVoter(SimNode& node);
  void RequestChange(SimNode& leader, VoterChange change, const std::string& text);
  // How many of `voters` have lost their disks.
  size_t LostVoters(const raft::VoterSet& voters) const;
  bool MayLoseVoter(const SimNode& node) const;
  void Isolate();
  void CutLink();
  void Ring();
  void HealBetween(const std::vector<std::pair<std::string, std::string>>& links, Micros after,
                   const char* what);
  void Storm();
  // For a while some calls, at most `per_mille_high` in a thousand, suffer what `share` stands for.
  void DisturbCalls(FaultKind kind, double LinkBehaviour::*share, int64_t per_mille_high);
  void Pause(SimNode& node, const char* what);
  void JumpClock();
  void SetClockWrong();
  void TakeDescriptors(SimNode& node, const char* what);
  void FillDisk(SimNode& node, const char* what);
  void SlowDisk(SimNode& node, const char* what);
  void StickDisk(SimNode& node, const char* what);
  void RestoreOldDirectory(SimNode& node, const char* what);
  void SwapDirectories();
  // What people do to directories and settings between two starts (hand_faults.cc).
  void UseHands(SimNode& node, const char* what);
  // Ends the process, in order or not, and starts it soon.
  void Restart(SimNode& node);
  void BringDisksBack(SimNode& node);
  void FailDirectory(SimNode& node, const char* what);
  // A sync or a write fails, or all syncs of segments do while the node recovers from a power loss.
  void FailSync(SimNode& node, const char* what);
  // An operator restarts the present process of `node` some time after a directory has failed.
  void RestartAfterFailure(SimNode& node);
  // move_faults.cc
  void MovePartition();
  void MoveBetweenDisks();
  // Gives the partition a target that differs from the replicas it had; false if it is not there.
  bool Retarget(const PartitionName& partition, bool is_fault);
  void Drain(const MetadataImage& image);
  void FailReads(SimNode& node, const char* what);
  // What an operator does about partitions that errors of a disk took offline.
  void RestartIfNeeded(SimNode& node);
  void FlipBit(SimNode& node);
  // A bit flips in a batch, and no process ends of it: somebody has to find it.
  void Rot(SimNode& node, const char* what);
  // A file of a partition is gone when its process starts again; false if that must not be now.
  bool LoseFile(SimNode& node);
  PartitionName AnyPartition();
  // In a batch that the next start of its process reads back; false if there is none, or if it must
  // not be now.
  bool FlipBitOfBatch(SimNode& node);
  void CrashAtPoint();
  // Who comes to a failpoint that nobody came to in the first seconds ends there.
  void LieInWait();
  void DieAt(const std::string& point, const Process& process, int number);
  void CrashLoop(SimNode& node, const char* what);
  void CrashAgain(SimNode& node, int rounds, uint64_t stream);
  void DriftClock();
  void DisturbStream(FaultKind kind, StreamFault fault);
  void BlowStorm();
  void DeleteForAWhile();
  bool CanReturn() const;
  void PauseProducer();
  Micros RestartDelay();
  Micros CutTime();
  SimNode::End MachineEnd();
  // A power loss only if no topic trusts the page cache.
  SimNode::End AnyEnd();
  void RunLater(Micros delay, std::function<void()> task);

  const FaultTargets targets_;
  SeededRandom plan_;     // when which kind
  SeededRandom draw_{0};  // of the fault that is being injected
  int number_ = 0;        // its place in the plan, from 1 on
  bool healed_ = false;
  // Lost its page cache while a topic trusts it, or was wiped or damaged; null: all is there.
  SimNode* wounded_ = nullptr;
  struct Corruption {
    std::string batch;
    std::string log;  // its directory at the last look
    MonoTime next_look;
  };
  std::optional<Corruption> corruption_;  // on wounded_
  // Had reads fail, and the controller may not have decided on what it reported about them.
  SimNode* unreadable_ = nullptr;
  uint64_t failed_reads_before_ = 0;  // of unreadable_
  bool keeps_candidates_ = false;
  SimNode* rotten_ = nullptr;  // has a flipped bit ...
  PartitionName rotten_partition_;
  bool wants_reader_ = false;
  MonoTime rot_excused_until_;  // zero unless the node had just validated that batch
  MonoTime mended_at_;          // ... or had one until then
  bool disk_full_ = false;
  SimNode* mistimed_ = nullptr;  // the last one that got a wrong clock
  SimNode* stuck_ = nullptr;     // its disk stands still, and its process is about to leave
  bool beyond_ = false;          // StandBack
};

}  // namespace quorate::sim
