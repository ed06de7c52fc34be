// sim/recovery/share_and_streams_round.h
//
// ShareAndStreamsRound is the share group and the streams group of one CoordinatedRound. The share
// group also reads the topics that lose records in unclean elections, and must get the new records
// at those offsets. A recovery may lose the state of the streams group, so the owners of its tasks
// are only checked at the end.
//
// Thread-compatible.
#pragma once

#include <vector>

#include "sim/clients/mixed_group.h"
#include "sim/cluster/share_workload.h"
#include "sim/recovery/recovery_cluster.h"
#include "sim/recovery/stored_records.h"

namespace quorate::sim {

// Lives as long as `cluster` runs.
class ShareAndStreamsRound {
 public:
  // Starts the clients, and waits until the state topic exists. `topic` is that of the round.
  ShareAndStreamsRound(RecoveryCluster& cluster, const TopicPlan& topic, GroupHistory& offsets);

  // As CoordinatedRound::OnIncomplete.
  void OnIncomplete(const PartitionName& partition, Offset end, const LastAborts& aborts);
  // Waits until all records are finished and each task has one owner, and then kills the clients.
  // REQUIRES: all nodes run, and the producers have stopped.
  void Finish(bool may_lack_transactions);
  void KillClients();

 private:
  RecoveryCluster& cluster_;
  Verdict ignored_;
  ShareWorkload share_;
  MixedGroup streams_;
  std::vector<SimClient*> clients_;
};

}  // namespace quorate::sim
