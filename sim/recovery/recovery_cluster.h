// sim/recovery/recovery_cluster.h
//
// The nodes, producers and checkers of a run of Profile::kRecovery. Calls that wait move the
// simulated time on, and return at once after a violation.
//
// Thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checking/producer_id_checker.h"
#include "sim/checkers/quarantine_checker.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {

// A cluster for disasters (recovery_run.cc) and their operator (sim_operator.h) to act on.
class RecoveryCluster final : private History {
 public:
  RecoveryCluster(const Scenario& scenario, bool loud);
  ~RecoveryCluster() override;

  // Starts the nodes and creates the topics.
  void Start();
  void CreateTopics(const std::vector<TopicPlan>& topics);
  // Also lets Write and HealAndCheck cover them.
  void AddTopics(const std::vector<TopicPlan>& topics);
  // It knows `topics`, or by default all that were added.
  SimClient& NewClient(const std::string& host, std::vector<std::string> topics = {});
  Process& ProcessOf(const SimClient& client);
  void RunAs(const SimClient& client, const std::function<void()>& work);
  void Kill(const SimClient& client) { ProcessOf(client).Kill(); }
  // Starts another producer for all partitions, which runs until StopProducers, and waits a while.
  void Write();
  void StopProducers();

  // Turns off or on the random faults that can fence a running broker.
  void SetSessionFaults(bool happen);

  void RunFor(Micros time);
  // A violation if `missing` does not become empty in time.
  void Await(const std::function<std::string()>& missing);
  // Waits until the metadata shows exactly the running processes as active brokers.
  void AwaitBrokers();
  // Starts all nodes, waits until all replicas are in sync, and checks the records.
  void HealAndCheck();
  // Waits until the replicas of every topic, internal or not, have reached the returned offsets.
  std::map<PartitionName, Offset> AwaitLogEnds();

  // A recovery begins that has only the replicas that `image` assigns to `nodes`.
  void OnRecovery(const MetadataImage& image, const std::vector<SimNode*>& nodes);
  // Runs `destroy`, which overwrites files, and tells the checker which records went with them.
  void DestroyData(const std::function<void()>& destroy);
  // Adds an action to the run's log and figures.
  void Note(const std::string& kind, const std::string& text);
  void CountEffect(const std::string& name, size_t count) { effects_[name] += count; }
  RecordSet RecordsOnAllDisks() const;

  // The newest one that a running node has, or the last such.
  const MetadataImage& image();
  std::vector<SimNode*> nodes() const;
  const Scenario& scenario() const { return scenario_; }
  const std::vector<TopicPlan>& topics() const { return topics_; }
  const ClusterView& view() const { return view_; }
  History& history() { return *this; }
  World& world() { return world_; }
  Verdict& verdict() { return verdict_; }
  RunResult Result() const;

 private:
  // History. Consumers report to their CoordinatedRound.
  void OnSend(const PartitionName&, const RecordName&) override {}
  void OnAck(const PartitionName& partition, const RecordName& record, int64_t offset) override;
  void OnRead(const std::string&, bool, const PartitionName&, int64_t, const RecordName&) override {
  }
  void OnOutrage(const std::string& checker, const std::string& text,
                 const Subject& subject) override {
    verdict_.Add(checker, text, subject);
  }
  // False after a recovery: a leader that lost records may reject a sequence number.
  bool Leads(const PartitionName& partition, int32_t broker) const override;
  void OnCommittedUpTo(const PartitionName&, int32_t, int64_t) override {}
  int64_t LatestFloor(const PartitionName&, int32_t) const override { return -1; }
  void OnLatest(const PartitionName&, int32_t, int64_t, int64_t) override {}
  void OnProducerId(int64_t id) override { producer_ids_.OnProducerId(id); }

  void ListPartitions();
  void CheckRecords();

  // One client's machine.
  struct Machine {
    std::unique_ptr<Process> process;
    std::unique_ptr<SimNetwork> network;
    std::unique_ptr<SimClient> client;
    std::unique_ptr<SimProducer> producer;  // may be null
  };

  const Scenario scenario_;
  World world_;
  Links links_{world_};
  Internet internet_{links_};
  RpcExchange exchange_{links_};
  SimPoints points_;
  RunLog log_;
  Verdict verdict_;
  QuarantineChecker records_{verdict_};
  ProducerIdChecker producer_ids_{verdict_};
  std::vector<TopicPlan> topics_;
  std::vector<PartitionName> partitions_;
  std::vector<Machine> machines_;
  std::vector<std::unique_ptr<TopicMaker>> topic_makers_;
  std::vector<std::unique_ptr<SimNode>> nodes_;
  const ClusterView view_{nodes_, partitions_};
  ImagePtr image_ = std::make_shared<const MetadataImage>();
  bool may_lack_records_ = false;  // of the producers that run now
  std::map<std::string, uint64_t> effects_;
  uint64_t acked_ = 0;
  uint64_t read_ = 0;
  int actions_ = 0;
};

}  // namespace quorate::sim
