// sim/cluster/simulation.h
//
// Simulation: one run. Some nodes and their clients for a stretch of simulated time under faults
// (safety), then all is healed and the cluster must be well again within two simulated minutes
// (liveness), then a fresh consumer reads everything and the checkers judge. A run of
// Profile::kBeyond is asked for no more than a safe halt (excess.h).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/sim/process.h"
#include "base/sim/sim_network.h"
#include "base/sim/world.h"
#include "base/task.h"
#include "checking/admin_storm.h"
#include "checking/checked_history.h"
#include "checking/consumer.h"
#include "checking/group_member.h"
#include "checking/producer.h"
#include "checking/sim_client.h"
#include "checking/topic_maker.h"
#include "checking/transactor.h"
#include "sim/checkers/memory_checker.h"
#include "sim/checkers/renewal_checker.h"
#include "sim/checkers/retention_checker.h"
#include "sim/checkers/stale_message_checker.h"
#include "sim/checkers/step_checker.h"
#include "sim/clients/topic_renewer.h"
#include "sim/clients/topic_returner.h"
#include "sim/cluster/cluster_view.h"
#include "sim/cluster/excess.h"
#include "sim/cluster/fault_injector.h"
#include "sim/cluster/quotas.h"
#include "sim/cluster/run_log.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/sim_node.h"
#include "sim/cluster/stale_messages.h"
#include "sim/cluster/story.h"
#include "sim/cluster/users.h"
#include "sim/cluster/watcher.h"
#include "sim/slow/slow_rounds.h"
#include "sim/strange/strange_client.h"

namespace quorate::sim {

class Backups;
class MixedGroup;
class ShareWorkload;
struct MixedGroupContext;
struct SchemaUsers;

struct RunResult {
  std::vector<Violation> violations;
  std::vector<std::string> story;  // of the first violation, a few lines
  uint64_t trace_hash = 0;
  uint64_t events = 0;
  uint64_t acked = 0;
  uint64_t read = 0;
  uint64_t retries = 0;
  uint64_t commits = 0;                               // of the group's offsets
  uint64_t transactions = 0;                          // committed
  std::map<std::string, uint64_t> faults;             // injected, by kind
  std::map<std::string, uint64_t> effects;            // what came of them
  std::map<std::string, uint64_t> points;             // how often each fired or was reached
  std::vector<std::string> deadly_points;             // failpoints at which a process ended
  std::vector<std::pair<int, std::string>> injected;  // number in the plan, kind
  std::vector<int> requests;                          // numbers of the strange clients' requests
  StrangeTally strange;
  double simulated_seconds = 0;
  double node_hours = 0;       // simulated
  double healing_seconds = 0;  // from the healing until the cluster was well
};

class Simulation final : public CheckedHistory {
 public:
  // `loud`: the run's log goes to stderr as it comes.
  Simulation(const Scenario& scenario, bool loud);
  ~Simulation() override;

  RunResult Run();
  const RunLog& log() const { return log_; }

 private:
  static constexpr Micros kStartPatience = std::chrono::seconds(30);
  static constexpr Micros kHealPatience = std::chrono::seconds(120);
  static constexpr Micros kReadPatience = std::chrono::seconds(60);

  void OnSend(const PartitionName& partition, const RecordName& record) override;
  void OnAck(const PartitionName& partition, const RecordName& record, int64_t offset) override;
  void OnOutrage(const std::string& checker, const std::string& text,
                 const Subject& subject) override;
  bool Leads(const PartitionName& partition, int32_t broker) const override;
  void OnLatest(const PartitionName& partition, int32_t epoch, int64_t floor,
                int64_t offset) override {
    if (excess_ != nullptr && excess_->costs_tail()) return;  // a lower one tells of it
    CheckedHistory::OnLatest(partition, epoch, floor, offset);
  }

  SimClient& NewClient(const std::string& host);
  // Each client has one.
  static Process& ProcessOf(SimClient& client);
  void RunAs(SimClient& client, Task task) { world_.RunAs(ProcessOf(client), std::move(task)); }
  // Starts a producer on the new machine `host` and adds it to producers_.
  void StartProducer(const std::string& host, int32_t number, std::vector<PartitionName> partitions,
                     const ProducerOptions& options);
  // Starts a consumer on the new machine `host`.
  std::unique_ptr<SimConsumer> StartConsumer(const std::string& host,
                                             std::vector<PartitionName> partitions,
                                             const ConsumerOptions& options);
  std::vector<TopicPlan> Topics() const;
  void StartNodes();
  bool MakeTopics();
  // The group of consumers and those who commit alone; false if the topic of their offsets does not
  // come into being.
  bool StartGroups();
  // False if the topics of their coordinators do not come into being.
  bool StartTransactors();
  // They still get something done, and what they did is whole.
  void AuditTransactions();
  // Every committed offset is read again.
  void AuditGroups();
  // The group that mixes both protocols (mixed_groups.cc); false if it finds no coordinator.
  bool StartMixedGroup();
  // As MixedGroupContext::tenure_of.
  CoordinatorTenure TenureOf(const std::string& group, int32_t broker) const;
  MixedGroupContext MakeGroupContext(const std::string& group, Millis timeout);
  // The group, which may be null, reaches its target and reads its offsets again.
  void AuditTarget(const MixedGroup* group);
  // The share group and the streams group (share_and_streams.cc); false if one does not start.
  bool StartShareAndStreams();
  // The share group finishes every record. REQUIRES: all producers have stopped.
  void AuditShareGroup();
  // Producers of a compacted topic, and one who reads it all the time (keys.cc).
  void StartKeyWriters();
  // Whoever begins now ends with what was written last.
  void AuditKeys();
  // Producers of a topic that keeps its records for a short time.
  void StartBriefWriters();
  // A topic that comes and goes, and its producer (renewals.cc).
  void StartRenewals();
  void WatchRenewedStarts();
  void AuditRenewals();
  // People with few rights, and who changes these (users.cc).
  void StartUsers();
  // The client that changes quotas, and the check of who is throttled (quotas.cc).
  void StartQuotas();
  // In runs of Profile::kBackup (sim/backup/backups.cc).
  void StartBackups();
  void AuditBackups();
  // In runs of Profile::kRegistry (sim/schemas/schema_users.cc).
  void StartSchemaUsers();
  void AuditSchemas();
  void StartClients();
  void StartStrangeClients();
  void MakeStorms();
  // Goes on until `time`, then looks at how that went.
  void Go(MonoTime time);
  // Goes on until `condition` holds; false after `patience`.
  bool RunUntil(const std::function<bool()>& condition, Micros patience);
  FaultTargets Targets();
  void StartFaults();
  void RunUnderFaults(MonoTime end);
  void RunScript();
  void StopClients();
  // False if the cluster is not well in time.
  bool HealAndWait();
  void ReadEverything();
  // Some time passes, then the cluster must be well again.
  bool Settle();
  void CheckTopics();
  // A broker has nothing of a partition that has moved away from it (scenario F6).
  void CheckNoLeftovers(const PartitionName& name, const TopicPartition& partition);
  void CompareReplicas();
  // Faults, the excess, and whether that ends in a safe halt (beyond.cc).
  void RunBeyond();
  Stage MakeStage();
  // The rounds of Profile::kSlow.
  void RunSlow();
  void JudgeBeyond();
  // Of a broker's log, -1 if it has none.
  int64_t LogEndAt(NodeId broker, const PartitionName& partition) const;
  // Whether the guarantees allow that a client gets corrupt bytes of `partition` now.
  bool MaySendCorruptBytes(const PartitionName& partition) const;
  // Whether what a client sees tells it, after the excess, that something is lost.
  bool IsRefusal(const std::string& checker, const Subject& subject);
  // Without clients and faults nothing happens.
  void BeIdle();
  Subject SubjectOf(const std::string& text) const;
  RunResult Result();
  std::vector<std::string> Story() const;

  const Scenario scenario_;
  World world_;
  Links links_{world_};
  Internet internet_{links_};
  RpcExchange exchange_{links_};
  SimPoints points_;
  RunLog log_;
  StepChecker steps_{verdict_};
  MemoryChecker memory_{verdict_};
  StaleMessageChecker stale_messages_{verdict_};
  RetentionChecker retention_{verdict_, Millis(BriefTopic().retention_ms)};
  RenewalChecker renewals_{verdict_};

  std::vector<PartitionName> partitions_;      // with the producers' records
  std::vector<PartitionName> all_partitions_;  // and those of the group's offsets
  // When which offsets were acknowledged, for stories.
  std::map<PartitionName, std::vector<std::pair<MonoTime, int64_t>>> acks_;
  std::vector<std::unique_ptr<Process>> client_processes_;
  std::vector<std::unique_ptr<SimNetwork>> client_networks_;
  std::vector<std::unique_ptr<SimClient>> clients_;
  std::vector<std::unique_ptr<SimProducer>> producers_;
  std::vector<std::unique_ptr<SimConsumer>> consumers_;
  std::vector<std::unique_ptr<SimGroupMember>> members_;
  // Null where the run has no such group.
  struct Groups {
    std::unique_ptr<MixedGroup> mixed;
    std::unique_ptr<MixedGroup> streams;
    std::unique_ptr<ShareWorkload> share;
  };
  Groups groups_;
  std::vector<std::unique_ptr<StrangeClient>> strange_;
  std::vector<std::unique_ptr<SimTransactor>> transactors_;
  std::vector<std::unique_ptr<SimConsumer>> readers_;  // for audits; they never rewind
  std::unique_ptr<TopicMaker> topic_maker_;
  std::vector<std::unique_ptr<AdminStorm>> storms_;
  // Clients of operators; null where the run has no such faults.
  struct Operators {
    std::unique_ptr<TopicReturner> returner;
    std::unique_ptr<Mover> mover;
    std::unique_ptr<Quotas> quotas;
    std::unique_ptr<Backups> backups;
    std::unique_ptr<SchemaUsers> schemas;
    std::unique_ptr<SlowRounds> slow_rounds;
  };
  Operators operators_;
  std::unique_ptr<TopicRenewer> renewer_;
  std::unique_ptr<SimProducer> renewed_producer_;
  std::unique_ptr<Users> users_;  // null: nobody has to log in
  std::vector<Process*> producer_processes_;
  std::vector<std::unique_ptr<SimNode>> nodes_;
  const ClusterView view_{nodes_, all_partitions_};
  std::unique_ptr<Watcher> watcher_;
  std::unique_ptr<StaleMessages> stale_;
  std::unique_ptr<FaultInjector> faults_;
  double healing_seconds_ = 0;
  std::unique_ptr<Excess> excess_;    // once it began
  std::set<PartitionName> bad_crcs_;  // seen since
  struct {
    uint64_t whole = 0;
    uint64_t refused = 0;
  } after_excess_;  // partitions, by JudgeBeyond
};

}  // namespace quorate::sim
