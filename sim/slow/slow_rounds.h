// sim/slow/slow_rounds.h
//
// SlowRounds is what happens in a run of Profile::kSlow: one fault at a time, on disks and links
// that stay slow. After each, the cluster must be complete again and make progress in a minute.
//
//   the active controller crashes   another one is elected, and the partitions fail over
//   a disk stalls for up to 8 s     nobody is fenced, and no record with acks=1 is lost
//   a disk stalls for longer        its broker is fenced; nothing that was sent since is lost
//   a process pauses                nothing that was sent since is lost
//   a node's connections are reset  nobody is fenced
//   a broker restarts               it registers again, and no record with acks=1 is lost
//   a reassignment removes a leader no record with acks=1 is lost
//   a backup takes its cut          it succeeds
//
// Thread-compatible: it runs outside of all processes, and moves the world on.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "base/clock.h"
#include "checking/sim_client.h"
#include "sim/cluster/cluster_view.h"
#include "sim/cluster/stage.h"
#include "sim/slow/acks_one_writer.h"

namespace quorate::sim {

// Lives as long as its client's process.
class SlowRounds {
 public:
  // All outlive it.
  struct Parts {
    World& world;
    const ClusterView& view;
    SimClient& client;  // for the rounds alone
    Process& client_process;
    std::function<uint64_t()> committed_transactions;
  };
  explicit SlowRounds(Parts parts) : p_(std::move(parts)), writer_(&p_.client) {}

  // One round after the other, until `time` is over or something is violated.
  void Run(Stage& stage, Micros time);

 private:
  void RunOne(Stage& stage);
  void CrashController(Stage& stage);
  void StallBriefly(Stage& stage);
  void StallForLong(Stage& stage);
  void PauseLeader(Stage& stage);
  void ResetLinks(Stage& stage);
  void RestartBroker(Stage& stage);
  void TakeCut(Stage& stage);
  void RemoveLeader(Stage& stage);
  // Until the writer's partition has these replicas.
  void Reassign(Stage& stage, const ReplicaList& replicas);

  // Waits until the cluster is complete, and all clients have got something done.
  void AwaitProgress(Stage& stage);
  // Lets the writer work from before `fault` until after it. Returns when the fault began.
  MonoTime WriteThrough(Stage& stage, const std::function<void()>& fault);
  // The records that were sent from `since` on, and acknowledged, are in the leader's log.
  void ExpectRecords(Stage& stage, MonoTime since);
  // Adds the brokers that are fenced within `time` to `fenced_`.
  void WatchFencing(Stage& stage, Micros time);
  void ExpectNobodyFenced(Stage& stage, const std::string& after);
  // Of the writer's partition; null if there is none.
  SimNode* WritersLeader() const;
  Micros Between(Micros low, Micros high) const;

  const Parts p_;
  AcksOneWriter writer_;
  std::set<int32_t> fenced_;
  std::string cut_outcome_;  // empty: under way
};

}  // namespace quorate::sim
