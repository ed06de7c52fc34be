#include "sim/recovery/recovery_run.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "broker/broker.h"
#include "sim/cluster/rot.h"
#include "sim/recovery/coordinated_round.h"
#include "sim/recovery/recovery_cluster.h"
#include "sim/recovery/sim_operator.h"
#include "sim/recovery/stored_records.h"

namespace quorate::sim {
namespace {

// Each disaster begins with a healthy cluster.
class Disasters {
 public:
  explicit Disasters(RecoveryCluster& cluster)
      : cluster_(cluster), operator_(cluster), random_(cluster.world().random()) {}

  // Returns how long the disaster and its recovery took.
  Micros RunOne() {
    static constexpr std::array kAll = {&Disasters::Outage,        &Disasters::Outage,
                                        &Disasters::CorruptLeader, &Disasters::LostQuorum,
                                        &Disasters::LostQuorum,    &Disasters::Restore,
                                        &Disasters::WrongDisk};
    rounds_.push_back(std::make_unique<CoordinatedRound>(cluster_, rounds_.size()));
    cluster_.HealAndCheck();  // Every node now knows the round's topics.
    const MonoTime begin = cluster_.world().now();
    (this->*kAll[random_.Below(kAll.size())])();
    cluster_.HealAndCheck();
    const Micros duration = cluster_.world().now() - begin;
    for (const auto& round : rounds_) round->Check();
    return duration;
  }

 private:
  using Nodes = std::vector<SimNode*>;

  void Outage();
  void CorruptLeader();
  void LostQuorum();
  void Restore();
  void WrongDisk();

  SimNode& Any(const Nodes& nodes) { return *nodes[random_.Below(nodes.size())]; }
  Nodes Running() const;
  // Nodes without which the quorum still has a majority, in random order.
  Nodes Dispensable();
  void Crash(SimNode& node);
  void ShutDown(const Nodes& nodes);
  // Either of the two.
  void Stop(SimNode& node);
  // As RecoveryCluster::OnRecovery, and also for the rounds.
  void OnRecovery(const MetadataImage& image, const Nodes& nodes);
  // Allows unclean elections until each partition with a running replica has a leader that works.
  void ElectUncleanly();
  // Reassigns replicas, adds a partition, and writes.
  void ChangeMetadata(const std::string& topic);
  void CheckEpochsAreAbove(const MetadataImage& lost);
  // Whether a partition without a leader has a replica that is corrupt, or has a torn tail.
  bool AwaitsCorruptLog();
  // Starts `victim`, rescues another controller from the current metadata, and stops `victim`.
  // Returns whether that disk has caught up and become the only in-sync replica of a partition.
  bool RescueWhileOnWrongDisk(SimNode& victim);

  RecoveryCluster& cluster_;
  SimOperator operator_;
  Random& random_;
  std::vector<std::unique_ptr<CoordinatedRound>> rounds_;
  SimNode* only_voter_ = nullptr;  // since a rescue
};

Disasters::Nodes Disasters::Running() const {
  Nodes nodes = cluster_.nodes();
  std::erase_if(nodes, [](const SimNode* node) { return !node->up(); });
  return nodes;
}

Disasters::Nodes Disasters::Dispensable() {
  Nodes nodes = cluster_.nodes();
  const SimNode* const spare_voter = nodes[random_.Below(3)];
  std::erase_if(nodes, [&, this](const SimNode* node) {
    return only_voter_ != nullptr ? node == only_voter_
                                  : node->is_controller() && node != spare_voter;
  });
  for (size_t i = nodes.size(); i > 1; --i) std::swap(nodes[i - 1], nodes[random_.Below(i)]);
  return nodes;
}

void Disasters::Crash(SimNode& node) {
  if (!node.up()) return;
  const bool loses_power = random_.Chance(0.5);
  cluster_.Note(loses_power ? "machine crash" : "process crash", node.host());
  node.Crash(loses_power ? SimNode::End::kMachineNoticed : SimNode::End::kProcess);
}

void Disasters::ShutDown(const Nodes& nodes) {
  for (SimNode* const node : nodes) node->ShutDown(std::chrono::seconds(10));
  cluster_.Await(
      [&nodes] { return std::ranges::any_of(nodes, &SimNode::up) ? "a node does not stop" : ""; });
  for (SimNode* const node : nodes) node->Crash(SimNode::End::kProcess);  // after a violation
}

void Disasters::Stop(SimNode& node) {
  if (random_.Chance(0.6)) return Crash(node);
  ShutDown({&node});
}

void Disasters::OnRecovery(const MetadataImage& image, const Nodes& nodes) {
  cluster_.OnRecovery(image, nodes);
  std::map<PartitionName, LogTip> best;
  std::map<PartitionName, LogTip> available;
  std::map<PartitionName, LastAborts> aborts;
  for (SimNode* const node : cluster_.nodes()) {
    StoredRecords stored = RecordsOnDisk(*node);
    for (const auto& [id, topic] : image.topics()) {
      for (const auto& [index, state] : topic.partitions) {
        const PartitionName name{topic.name, index.value()};
        best[name] = std::max(best[name], stored.tips[name]);
        for (const auto& [producer, offset] : stored.aborts[name])
          aborts[name][producer] = std::max(aborts[name][producer], offset);
        if (std::ranges::count(nodes, node) == 0 || !Contains(state.replicas, node->id())) continue;
        available[name] = std::max(available[name], stored.tips[name]);
      }
    }
  }
  for (const auto& [name, tip] : available) {
    if (tip == best[name]) continue;
    for (const auto& round : rounds_) round->OnIncomplete(name, tip.second, aborts[name]);
  }
}

void Disasters::ElectUncleanly() {
  // The checker expects every running replica to take part, and a fenced one cannot.
  cluster_.SetSessionFaults(false);
  cluster_.AwaitBrokers();
  OnRecovery(cluster_.image(), Running());
  operator_.AllowUncleanElections(true);
  cluster_.Await([&, this]() -> std::string {
    for (const auto& [id, topic] : cluster_.image().topics()) {
      for (const auto& [index, state] : topic.partitions) {
        bool is_available = false;
        bool is_led = false;
        for (SimNode* const node : Running()) {
          const auto at = node->broker().replicas().Positions({id, index});
          is_available |= Contains(state.replicas, node->id());
          is_led |= at && at->is_leader && state.leader == node->id();
        }
        if (is_available && !is_led)
          return absl::StrFormat("%s-%d is offline, although unclean elections are allowed",
                                 topic.name, index.value());
      }
    }
    return "";
  });
  operator_.AllowUncleanElections(false);
  cluster_.SetSessionFaults(true);
  cluster_.Write();
}

// Brokers fail one after the other, and some that failed early come back.
void Disasters::Outage() {
  const Nodes victims = Dispensable();
  cluster_.Write();
  for (SimNode* const victim : victims) {
    Stop(*victim);
    cluster_.RunFor(Millis(random_.Between(0, 2500)));
  }
  for (SimNode* const victim : victims) {
    if (victim != victims.back() && random_.Chance(0.6)) victim->Start();
  }
  cluster_.AwaitBrokers();
  if (random_.Chance(0.6)) operator_.ReplaceBroker(victims.back()->id(), Any(Running()).id());
  ElectUncleanly();
  // It may be saving its tail, or quarantining a log.
  victims.back()->Start();
  cluster_.RunFor(Millis(random_.Between(0, 600)));
  if (random_.Chance(0.5)) Crash(*victims.back());
}

// All nodes crash. The one that starts last is elected, and cannot open its logs.
void Disasters::CorruptLeader() {
  SimNode& victim = *Dispensable().front();
  const MetadataImage image = cluster_.image();
  for (SimNode* const node : cluster_.nodes()) Crash(*node);
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const PartitionName name{topic.name, index.value()};
      if (state.replicas.size() == 1 || !Contains(state.replicas, victim.id())) continue;
      const std::string where = FlipBitAt(victim, name, NotedEnd(victim, name) - 1, random_);
      if (!where.empty()) cluster_.Note("flipped bit", victim.host() + " " + where);
    }
  }
  for (SimNode* const node : cluster_.nodes()) {
    if (node != &victim) node->Start();
  }
  cluster_.AwaitBrokers();
  victim.Start();
  ElectUncleanly();
}

void Disasters::ChangeMetadata(const std::string& topic) {
  if (random_.Chance(0.6)) {
    const NodeId from = Any(cluster_.nodes()).id();
    operator_.ReplaceBroker(from, Any(Running()).id());
  }
  if (random_.Chance(0.6)) operator_.AddPartition(topic);
  cluster_.Write();
}

void Disasters::CheckEpochsAreAbove(const MetadataImage& lost) {
  for (const auto& [id, topic] : lost.topics()) {
    for (const auto& [index, old] : topic.partitions) {
      const PartitionState* const state = cluster_.image().FindPartition(id, index);
      if (state == nullptr || state->leader_epoch > old.leader_epoch) continue;
      cluster_.verdict().Add(
          "leader-epoch",
          absl::StrFormat("%s-%d has leader epoch %d after a rescue, and had %d before", topic.name,
                          index.value(), state->leader_epoch.value(), old.leader_epoch.value()));
    }
  }
}

bool Disasters::AwaitsCorruptLog() {
  for (const auto& [id, topic] : cluster_.image().topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const PartitionName name{topic.name, index.value()};
      const auto is_corrupt = [&](SimNode* node) {
        return Contains(state.replicas, node->id()) && !DamageIn(*node, name).empty();
      };
      if (state.leader == kNoNode && std::ranges::any_of(cluster_.nodes(), is_corrupt)) return true;
    }
  }
  return false;
}

// One controller falls behind, and the others lose their metadata.
void Disasters::LostQuorum() {
  Nodes spare = Dispensable();
  SimNode& survivor = **std::ranges::find_if(spare, &SimNode::is_controller);
  // The survivor knows this topic only with a retention that is lifted before its first record.
  const std::string brief =
      random_.Chance(0.3) ? absl::StrFormat("brief%d", cluster_.topics().size()) : "";
  if (!brief.empty()) {
    cluster_.AddTopics({{.name = brief, .replicas = 2, .durability = "flush-before-ack"}});
    operator_.SetRetentionBytes(brief, 0);
    cluster_.HealAndCheck();
  }
  MetadataImage given = cluster_.image();
  Stop(survivor);
  cluster_.AwaitBrokers();
  if (!brief.empty()) {
    operator_.SetRetentionBytes(brief, -1);
    cluster_.RunFor(std::chrono::seconds(2));  // until every broker knows it
  }
  const std::string topic = random_.Chance(0.5) ? "one" : "two";
  ChangeMetadata(topic);
  cluster_.StopProducers();
  // Until the reassignments that can end have ended, and every node knows that.
  LogIndex index(0);
  while (std::exchange(index, cluster_.image().index()) != cluster_.image().index())
    cluster_.RunFor(std::chrono::seconds(2));
  if (!cluster_.verdict().ok()) return;
  const MetadataImage lost = cluster_.image();
  const SimDisk::Tree newest = Running().back()->disk().Copy(SimNode::kMetadataDirectory);
  for (SimNode* const node : Running()) {
    if (node->is_controller() || random_.Chance(0.5)) Crash(*node);
    if (node->is_controller()) node->ReplaceMetadataDisk();
  }
  const bool corrects = random_.Chance(0.4);
  if (corrects) {
    given = lost;
    QCHECK(survivor.disk().CreateDirectories(SimNode::kCopyDirectory).ok());
    survivor.disk().Replace(SimNode::kCopyDirectory, newest);
  }
  OnRecovery(given, cluster_.nodes());
  cluster_.Note(corrects ? "rescue corrected" : "rescue from a stale copy", survivor.host());
  survivor.Start(corrects ? SimNode::Begin::kRescuingTwice : SimNode::Begin::kRescuing);
  only_voter_ = &survivor;
  if (random_.Chance(0.3)) {
    cluster_.RunFor(Millis(random_.Between(0, 2000)));
    Crash(survivor);
    cluster_.Note("rescue repeated", survivor.host());
    survivor.Start(SimNode::Begin::kRescuing);
  }
  for (SimNode* const node : cluster_.nodes()) {
    if (node->is_controller()) cluster_.AwaitBrokers();
    if (node->is_controller() || random_.Chance(0.5)) node->Start();
  }
  cluster_.AwaitBrokers();
  if (random_.Chance(0.7)) operator_.AddPartition(topic);
  if (cluster_.verdict().ok()) CheckEpochsAreAbove(lost);
  cluster_.Write();
  if (!brief.empty()) {
    cluster_.HealAndCheck();
    operator_.SetRetentionBytes(brief, -1);
  }
  operator_.ResumeCleanup();
  if (!AwaitsCorruptLog()) return;
  for (SimNode* const node : cluster_.nodes()) node->Start();
  cluster_.AwaitBrokers();
  cluster_.RunFor(std::chrono::seconds(3));  // until torn tails are cut
  // After a rescue, any replica may have the only copy of a record, so the operator must decide.
  if (AwaitsCorruptLog()) ElectUncleanly();
}

// All directories go back to a backup.
void Disasters::Restore() {
  const Nodes all = cluster_.nodes();
  ShutDown(all);
  std::map<std::pair<NodeId, std::string>, SimDisk::Tree> backup;
  constexpr std::array kDirectories = {SimNode::kDirectory, SimNode::kMetadataDirectory};
  for (SimNode* const node : all) {
    for (const char* directory : kDirectories)
      backup[{node->id(), directory}] = node->disk().Copy(directory);
    node->Start();
  }
  cluster_.AwaitBrokers();
  ChangeMetadata("two");
  for (SimNode* const node : all) Crash(*node);
  cluster_.RunFor(std::chrono::seconds(5));  // for responses that are on their way
  rounds_.back()->OnRestore();
  cluster_.Note("restore", "of all directories");
  cluster_.DestroyData([&] {
    for (SimNode* const node : all) {
      for (const char* directory : kDirectories)
        node->disk().Replace(directory, backup[{node->id(), directory}]);
    }
  });
  for (SimNode* const node : all) node->Start();
  cluster_.AwaitBrokers();
  cluster_.Write();
}

bool Disasters::RescueWhileOnWrongDisk(SimNode& victim) {
  const Nodes others = Running();
  victim.Start();
  cluster_.AwaitBrokers();
  cluster_.RunFor(std::chrono::seconds(3));  // until every node knows that the disk is wrong
  if (!cluster_.verdict().ok()) {
    Crash(victim);
    return false;
  }
  if (only_voter_ == nullptr) only_voter_ = *std::ranges::find_if(others, &SimNode::is_controller);
  for (SimNode* const node : cluster_.nodes()) {
    if (node->is_controller()) Crash(*node);
  }
  cluster_.Note("rescue beside a wrong disk", only_voter_->host());
  only_voter_->Start(SimNode::Begin::kRescuing);
  for (SimNode* const node : cluster_.nodes()) {
    cluster_.AwaitBrokers();
    node->Start();
  }
  cluster_.AwaitBrokers();
  operator_.ResumeCleanup();
  cluster_.RunFor(std::chrono::seconds(5));  // for the elections that are possible
  bool leads_alone = false;
  for (const auto& [id, topic] : cluster_.image().topics()) {
    for (const auto& [index, state] : topic.partitions)
      leads_alone |=
          state.leader == victim.id() && state.isr.size() == 1 && state.replicas.size() > 1;
  }
  Stop(victim);
  return leads_alone;
}

// A broker starts on an old or incomplete copy of its disk, and then on the right one.
void Disasters::WrongDisk() {
  const Nodes victims = Dispensable();
  SimNode& victim = *victims.back();
  Stop(victim);
  SimDisk::Tree wrong = victim.disk().Copy(SimNode::kDirectory);
  cluster_.HealAndCheck();
  cluster_.Write();
  for (SimNode* const node : victims) {
    if (node == &victim || random_.Chance(0.5)) Stop(*node);
    cluster_.AwaitBrokers();
  }
  cluster_.StopProducers();
  const SimDisk::Tree right = victim.disk().Copy(SimNode::kDirectory);
  const bool is_old = random_.Chance(0.5);
  if (!is_old) {
    wrong = right;
    std::erase_if(wrong.files, [](const auto& file) { return file.first.starts_with("/."); });
  }
  cluster_.Note("wrong disk",
                victim.host() + (is_old ? ", an old copy" : ", without hidden files"));
  victim.disk().Replace(SimNode::kDirectory, wrong);
  for (int64_t starts = random_.Between(1, 2); starts > 0; --starts) {
    victim.Start();
    cluster_.RunFor(Millis(random_.Between(0, 2000)));
    Stop(victim);
  }
  const bool loses_last_replica = random_.Chance(0.3) && RescueWhileOnWrongDisk(victim);
  cluster_.Note("right disk back", victim.host());
  victim.disk().Replace(SimNode::kDirectory, right);
  if (!loses_last_replica) return;
  // The swap has removed the only in-sync copy, so its partition rightly waits for an operator.
  victim.Start();
  ElectUncleanly();
}

}  // namespace

RunResult RunRecovery(const Scenario& scenario, bool loud) {
  RecoveryCluster cluster(scenario, loud);
  cluster.Start();
  Disasters disasters(cluster);
  Micros spent = cluster.world().now().since_zero();
  while (cluster.verdict().ok() && spent < scenario.duration) spent += disasters.RunOne();
  return cluster.Result();
}

}  // namespace quorate::sim
