// controller/quorum_controller.h
//
// QuorumController runs on every voter of the metadata quorum, and makes decisions while its node
// leads the quorum: about brokers, topics, leaders, in-sync replicas, configs and producer ids.
// Other nodes send it the "Controller.*" calls of proto/quorate/controller.proto. A controller that
// is not active answers them with NOT_CONTROLLER and the leader it knows.
//
//   standby --OnBecomeActive--> active --OnLeaderChange--> standby
//
// When it becomes active, it gives every unfenced broker a full lease, finishes operations that its
// predecessor may have left half done, and elects leaders for partitions without one.
//
// Thread-compatible: owned by the Raft loop; calls and quorum events come there.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/cluster_clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/random.h"
#include "base/rpc.h"
#include "base/timer_id.h"
#include "controller/awaited_brokers.h"
#include "controller/broker_leases.h"
#include "controller/broker_reports.h"
#include "controller/cluster_control.h"
#include "controller/config_control.h"
#include "controller/controller_config.h"
#include "controller/deleted_topics_control.h"
#include "controller/handover/handovers.h"
#include "controller/log_election.h"
#include "controller/move_control.h"
#include "controller/replication_control.h"
#include "controller/restart_turns.h"
#include "controller/time_control.h"
#include "controller/topic_control.h"
#include "controller/upgrade_control.h"
#include "controller/write_path.h"
#include "metadata/image_loader.h"
#include "raft/metadata_quorum.h"

namespace quorate {

class EventLoop;

class QuorumController final : public MetadataListener, public CommitFollower {
 public:
  // Begins with the state in `state` and follows it; `quorum` reports the leader; `clock` is the
  // node's clock. All pointers outlive this object (the quorum makes no calls after it has
  // stopped). `network` is of `loop`, and probes brokers.
  QuorumController(ControllerConfig config, EventLoop* loop, Random* random, MetadataQuorum* quorum,
                   ImageLoader* state, ClusterClock* clock, Network* network);
  ~QuorumController() override;
  QuorumController(const QuorumController&) = delete;
  QuorumController& operator=(const QuorumController&) = delete;

  // Serves the "Controller.*" methods on the loop. Calls that come after the destruction of this
  // object are dropped.
  void RegisterMethods(RpcServer* server);

  // CommitFollower: the committed state.
  void OnCommitted(const MetadataImage& image, const MetadataDelta& delta) override;
  void OnReplaced(const MetadataImage& image) override;
  void OnStuck(const absl::Status& why) override;
  // MetadataListener: events of the quorum.
  void OnLeaderChange(const QuorumLeader& leader) override;
  void OnBecomeActive(Term term) override;

  bool active() const { return writes_.active(); }
  const MetadataImage& committed() const { return writes_.committed(); }
  const MetadataImage& speculative() const { return writes_.speculative(); }
  const PartitionLookup& partition_lookup() const { return writes_.lookup(); }
  // Not OK once a committed record could not be replayed: then this controller can never be active
  // again.
  const absl::Status& failure() const { return failure_; }

 private:
  friend class ControllerService;  // controller_service.cc: the calls

  // Keeps the time of this node's clock right, and notes jumps in the metadata log.
  void KeepTime();
  void MaybeExpireTokens();
  void OnBrokerLost(NodeId broker, BrokerEpoch epoch, BrokerLeases::Reason reason);
  // See BrokerLeases::Probe.
  void ProbeBroker(NodeId id, std::function<void(bool has_ended)> done);
  // A message of the broker's current registration came: renews its lease, and acts on a stall
  // that has lasted too long.
  void OnBrokerReport(NodeId id, BrokerEpoch epoch, const pb::BrokerStall& stall);
  // True if the leaders of all `partitions` may be replaced now. Otherwise they are asked.
  bool RequestHandovers(const std::vector<TopicPartition>& partitions);
  // Carries out the changes whose handovers are ready.
  void FinishHandovers();
  // No absent replica holds up an unclean election any longer.
  void ElectAfterWait();
  // Sets the timer that removes deleted topics when their time is over.
  void ScheduleExpiry(Micros at_least);
  void ExpireDeletedTopics();
  void SchedulePreferredElection();
  void ElectPreferred(Term term);
  // Looks from time to time whether quorate.balance has something to do.
  void ScheduleBalance();
  // Finishes an operation that was left half done: by a predecessor, or because it was interrupted.
  // Formatting with users is such an operation.
  void FinishHalfDone(const std::string& trigger, const std::string& reason);
  void FinishLater();
  void Resign(const std::string& why);
  // Commits an operation of the controller itself, for which no caller waits.
  void CommitOwn(ChangeSet changes, const std::string& trigger, const std::string& reason);

  const ControllerConfig config_;
  EventLoop* const loop_;
  Random* const random_;
  MetadataQuorum* const quorum_;
  ClusterClock* const clock_;
  Network* const network_;
  WritePath writes_;
  BrokerReports reports_;
  Handovers handovers_;
  ReplicationControl replication_;
  DeletedTopicsControl deleted_topics_;
  TimeControl time_;
  ClusterControl cluster_;
  TopicControl topics_;
  ConfigControl configs_;
  MoveControl moves_;
  UpgradeControl upgrade_;
  LogElection log_election_;
  BrokerLeases leases_;
  AwaitedBrokers awaited_;
  RestartTurns turns_{config_.leader_return_delay, config_.new_address_delay};

  absl::Status failure_;
  NodeId predecessor_ = kNoNode;  // the last other node known to have led the quorum
  // They run only while this controller is active.
  struct Timers {
    TimerId preferred = TimerId::kNone;
    TimerId expiry = TimerId::kNone;
    TimerId finish = TimerId::kNone;
    TimerId balance = TimerId::kNone;
    MonoTime next_token_check;
  };
  Timers timers_;
  Guard guard_;
};

}  // namespace quorate
