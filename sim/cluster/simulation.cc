#include "sim/cluster/simulation.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "broker/broker.h"
#include "broker/replica/partition/partition.h"
#include "broker/replica/replica_manager.h"
#include "broker/txn/transaction_record.h"
#include "metadata/group_placement.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/error.h"
#include "raft/raft_node.h"
#include "sim/backup/backups.h"
#include "sim/checkers/derived_state_checker.h"
#include "sim/checkers/epoch_cache_checker.h"
#include "sim/checkers/replica_checker.h"
#include "sim/clients/mixed_group.h"
#include "sim/cluster/share_workload.h"
#include "sim/cluster/stage.h"
#include "sim/schemas/schema_users.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log.h"
#include "storage/log_producers.h"
#include "storage/records/record_batch.h"

namespace quorate::sim {
namespace {

constexpr Micros kShutDownGrace = std::chrono::seconds(10);
constexpr Micros kIdleTime = std::chrono::seconds(5);
constexpr size_t kStoryLines = 20;
constexpr int kStorms = 3;
constexpr int32_t kFirstBriefWriter = 200;     // number among the producers
constexpr int32_t kCoordinatorPartitions = 2;  // of a topic, as SimNode asks for

// What a log answers from its indexes and its table of producers.
DerivedState DerivedStateOf(const Log& log) {
  DerivedState state;
  state.batch_at = [&log](int64_t offset) -> int64_t {
    const auto read = log.Read(Offset(offset), log.end_offset(), 1, /*at_least_one=*/true);
    const auto bytes = read.ok() ? read->ToBytes() : read.status();
    if (!bytes.ok() || bytes->empty()) return -1;
    return RecordBatchView::Parse(*bytes)->base_offset().value();
  };
  state.producers = &log.producers().table();
  state.compacted = log.compaction().gaps_to > Offset(0);
  state.offset_for_time = [&log](WallMillis timestamp) -> int64_t {
    const auto found = log.OffsetForTimestamp(timestamp, log.end_offset());
    return found.ok() && *found ? (*found)->offset.value() : -1;
  };
  return state;
}

bool HadDiskFault(const RunLog& log) {
  using enum FaultKind;
  return std::ranges::any_of(
      std::array{kFailedSync, kWipe, kOldDirectory, kReadError, kFlippedBit, kRot, kHands,
                 kFailedDirectory, kRevertedMachine, kEmptyMachine, kDamagedFile},
      [&log](FaultKind kind) { return log.faults().contains(FaultName(kind)); });
}

}  // namespace

Simulation::Simulation(const Scenario& scenario, bool loud)
    : scenario_(scenario),
      world_(scenario.seed),
      points_(world_, scenario.seed, scenario.points_share, scenario.points_rate),
      log_(world_, loud) {
  links_.set_behaviour(scenario_.links);
  const auto add = [this](const TopicPlan& topic) {
    for (PartitionName& one : PartitionsOf(topic)) all_partitions_.push_back(std::move(one));
  };
  for (const TopicPlan& topic : scenario_.topics) add(topic);
  partitions_ = all_partitions_;
  if (scenario_.strange_clients > 0) add(StrangeTopic());
  if (scenario_.key_writers > 0) add(KeysTopic());
  if (scenario_.brief_writers > 0) add(BriefTopic());
  if (scenario_.share_and_streams.members > 0)
    add({.name = std::string(kShareStateTopic),
         .partitions = ShareAndStreamsPlan::kStatePartitions});
  const int members =
      scenario_.group_members + scenario_.mixed_group.members + scenario_.share_and_streams.members;
  if (members + scenario_.committers + scenario_.transactors == 0) return;
  add({.name = std::string(kOffsetsTopic), .partitions = kCoordinatorPartitions});
  if (scenario_.transactors == 0) return;
  add({.name = std::string(kTransactionTopic), .partitions = kCoordinatorPartitions});
  add(TransactionsTopic());
}

Simulation::~Simulation() {
  // All end before any is gone: what one closes tells the processes of others.
  for (const auto& node : nodes_) node->Crash(SimNode::End::kProcess);
  nodes_.clear();
  for (const auto& process : client_processes_) process->Kill();
}

void Simulation::OnSend(const PartitionName& partition, const RecordName& record) {
  if (partition.topic == KeysTopic().name) {
    last_values_.OnSend(partition, record);
  } else if (partition.topic == BriefTopic().name) {
    retention_.OnSend(partition, record, world_.now());
  } else if (partition.topic == RenewedTopic().name) {
    renewals_.OnSend(partition, record);
  } else {
    records_.OnSend(partition, record);
  }
}

void Simulation::OnAck(const PartitionName& partition, const RecordName& record, int64_t offset) {
  world_.Trace(static_cast<uint64_t>(offset) << 20 ^ static_cast<uint64_t>(record.number));
  if (scenario_.script_reverts_voter) return;
  if (partition.topic == RenewedTopic().name) return renewals_.OnAck(partition, record);
  if (partition.topic == BriefTopic().name) {
    retention_.OnAck(partition, record, offset);
  } else if (partition.topic != KeysTopic().name) {
    records_.OnAck(partition, record, offset);
  }
  if (offset < 0) return;
  if (watcher_ != nullptr) watcher_->OnAck(partition, offset);
  auto& acks = acks_[partition];
  if (acks.empty() || offset > acks.back().second) acks.emplace_back(world_.now(), offset);
}

void Simulation::OnOutrage(const std::string& checker, const std::string& text,
                           const Subject& subject) {
  if (IsRefusal(checker, subject)) return;
  if (verdict_.count() < 3) {
    log_.Add({.kind = RunLogEntry::Kind::kViolation, .text = "a client sees: " + text});
  }
  verdict_.Add(checker, text, subject);
}

bool Simulation::Leads(const PartitionName& partition, int32_t broker) const {
  if (partition.topic == RenewedTopic().name) {  // nobody watches it
    const ImagePtr image = view_.NewestImage();
    // Those who know of a later leader may all be down.
    if (!image || !watcher_ || image->index().value() < watcher_->newest_index()) return false;
    const TopicPartition id = IdIn(image.get(), partition);
    const PartitionState* const state = image->FindPartition(id);
    if (state == nullptr || state->leader != NodeId(broker)) return false;
    // A broker that cannot store metadata goes on with the former topic of this name.
    SimNode* const node = view_.NodeOf(state->leader);
    return node->up() && node->broker().images().image()->FindTopic(id.topic_id) != nullptr;
  }
  return watcher_ != nullptr && watcher_->LeaderOf(partition) == NodeId(broker);
}

Process& Simulation::ProcessOf(SimClient& client) {
  return static_cast<SimEventLoop&>(client.loop()).process();
}

SimClient& Simulation::NewClient(const std::string& host) {
  internet_.AddHost(host);
  client_processes_.push_back(std::make_unique<Process>(world_, host, world_.random().Next()));
  Process& process = *client_processes_.back();
  client_networks_.push_back(std::make_unique<SimNetwork>(internet_, process));
  std::vector<Endpoint> bootstrap;
  for (const auto& node : nodes_) bootstrap.push_back({node->host(), 9092});
  std::vector<std::string> topics;
  for (const TopicPlan& topic : Topics()) topics.push_back(topic.name);
  const ClientGround ground{process.loop(), *client_networks_.back(), process.random(),
                            scenario_.client_patience};
  clients_.push_back(std::make_unique<SimClient>(ground, host, bootstrap, topics));
  Watch(*clients_.back());
  clients_.back()->on_request = [this](size_t size) {
    memory_.OnRequest(size);
    steps_.OnRequest(size);
  };
  return *clients_.back();
}

void Simulation::StartProducer(const std::string& host, int32_t number,
                               std::vector<PartitionName> partitions,
                               const ProducerOptions& options) {
  SimClient& client = NewClient(host);
  producers_.push_back(
      std::make_unique<SimProducer>(number, client, std::move(partitions), options, *this));
  producer_processes_.push_back(&ProcessOf(client));
  RunAs(client, [this] { producers_.back()->Start(); });
}

std::unique_ptr<SimConsumer> Simulation::StartConsumer(const std::string& host,
                                                       std::vector<PartitionName> partitions,
                                                       const ConsumerOptions& options) {
  SimClient& client = NewClient(host);
  ConsumerOptions chosen = options;
  if (client.random().Chance(0.5))
    chosen.skips_crc = [this](const PartitionName& name) { return !MaySendCorruptBytes(name); };
  auto consumer = std::make_unique<SimConsumer>(client, std::move(partitions), chosen, *this);
  RunAs(client, [&consumer] { consumer->Start(); });
  return consumer;
}

std::vector<TopicPlan> Simulation::Topics() const {
  std::vector<TopicPlan> topics = scenario_.topics;
  if (scenario_.strange_clients > 0) topics.push_back(StrangeTopic());
  if (scenario_.transactors > 0) topics.push_back(TransactionsTopic());
  if (scenario_.key_writers > 0) topics.push_back(KeysTopic());
  if (scenario_.brief_writers > 0) topics.push_back(BriefTopic());
  if (scenario_.profile == Profile::kSlow) topics.push_back(AcksOneTopic());
  if (scenario_.renews_topic) topics.push_back(RenewedTopic());
  topics.insert(topics.end(), scenario_.script_topics.begin(), scenario_.script_topics.end());
  if (scenario_.users > 0) {
    for (TopicPlan& topic : UserTopics()) topics.push_back(std::move(topic));
  }
  if (scenario_.mixed_group.members + scenario_.share_and_streams.members > 0) {
    for (TopicPlan& topic : MixedTopics()) topics.push_back(std::move(topic));
  }
  return topics;
}

void Simulation::StartNodes() {
  if (scenario_.users > 0) users_ = std::make_unique<Users>(scenario_.users, nodes_, verdict_);
  const Surroundings surroundings{world_,   internet_, exchange_,   scenario_,
                                  verdict_, log_,      users_.get()};
  for (int i = 1; i <= scenario_.nodes; ++i) {
    nodes_.push_back(std::make_unique<SimNode>(surroundings, NodeId(i)));
    nodes_.back()->StartLater(Micros(world_.random().Between(0, 500'000)));
  }
}

bool Simulation::MakeTopics() {
  SimClient& client = NewClient("admin");
  topic_maker_ = std::make_unique<TopicMaker>(client, Topics());
  RunAs(client, [this] { topic_maker_->Start(); });
  if (RunUntil([this] { return topic_maker_->done(); }, kStartPatience)) return true;
  verdict_.Add("liveness", "a fresh cluster does not make topics: " + topic_maker_->last_error());
  return false;
}

bool Simulation::StartGroups() {
  const auto start = [this](const std::string& host, const std::string& group, bool alone) {
    SimClient& client = NewClient(host);
    members_.push_back(std::make_unique<SimGroupMember>(client, GroupMemberOptions{group, alone},
                                                        partitions_, *this, *this));
    RunAs(client, [this] { members_.back()->Start(); });
  };
  for (int i = 0; i < scenario_.group_members; ++i) {
    start("member" + std::to_string(i), "group", false);
  }
  for (int i = 0; i < scenario_.committers; ++i) {
    start("committer" + std::to_string(i), "group" + std::to_string(i), true);
  }
  const bool found =
      RunUntil([this] { return std::ranges::all_of(members_, &SimGroupMember::found_coordinator); },
               kStartPatience);
  if (!found && verdict_.ok()) {
    verdict_.Add("liveness", "a group finds no coordinator: " + members_[0]->last_error());
  }
  return found;
}

void Simulation::AuditGroups() {
  if (members_.empty()) return;
  for (const auto& member : members_) {
    world_.ScheduleIn(Micros(0), nullptr, [this, &member = *member] {
      RunAs(member.client(), [&member] { member.Audit(); });
    });
  }
  world_.RunUntil(world_.now() + Millis(1));
  std::string missing;
  const bool well = RunUntil(
      [&, this] {
        missing.clear();
        std::map<std::string, std::set<PartitionName>> audited;
        for (const auto& member : members_) {
          audited[member->group()].insert(member->audited().begin(), member->audited().end());
          missing += ", " + member->last_error();
        }
        return std::all_of(audited.begin(), audited.end(), [this](const auto& group) {
          return group.second.size() == partitions_.size();
        });
      },
      kHealPatience);
  if (!well && verdict_.ok()) {
    verdict_.Add("liveness", "some committed offsets of a group are never read" + missing);
  }
}

void Simulation::StartClients() {
  for (int i = 0; i < scenario_.producers; ++i) {
    StartProducer("producer" + std::to_string(i), i, partitions_, scenario_.producer);
  }
  for (int i = 0; i < scenario_.consumers; ++i) {
    ConsumerOptions options = scenario_.consumer;
    options.rack = RackOf(scenario_, i);
    consumers_.push_back(StartConsumer("consumer" + std::to_string(i), partitions_, options));
  }
  StartStrangeClients();
  StartKeyWriters();
  StartBriefWriters();
  StartRenewals();
  StartUsers();
  StartQuotas();
  StartBackups();
  StartSchemaUsers();
}

void Simulation::StartStrangeClients() {
  for (int i = 0; i < scenario_.strange_clients; ++i) {
    SimClient& client = NewClient("strange" + std::to_string(i));
    StrangeOptions options;
    options.first_number = kFirstStrangeNumber + i * kStrangeNumbers;
    options.seed = scenario_.seed;
    options.skipped = scenario_.faults.skipped;
    options.topic = StrangeTopic().name;
    options.believes_answers = MUTANT("open-any-directory");
    // While a topic is away, others may make one of its name, and what is asked of it is refused.
    options.may_ask = [this] {
      return operators_.returner == nullptr || !operators_.returner->busy();
    };
    strange_.push_back(std::make_unique<StrangeClient>(
        client, options, *this,
        [this](int number, const std::string& text) { log_.Request(number, text); }));
    RunAs(client, [this] { strange_.back()->Start(); });
  }
}

void Simulation::StartBriefWriters() {
  for (int i = 0; i < scenario_.brief_writers; ++i) {
    StartProducer("brief-writer" + std::to_string(i), kFirstBriefWriter + i,
                  PartitionsOf(BriefTopic()), scenario_.producer);
  }
}

void Simulation::StopClients() {
  for (const auto& producer : producers_) producer->Stop();
  for (const auto& client : strange_) client->Stop();
  if (renewer_ != nullptr) renewer_->Stop();
  if (users_ != nullptr) users_->Stop();
  if (operators_.quotas != nullptr) operators_.quotas->changer().Relax();
  if (groups_.mixed != nullptr) groups_.mixed->Calm();
  if (groups_.streams != nullptr) groups_.streams->Calm();
  if (groups_.share != nullptr) groups_.share->context().is_calm = true;
  if (operators_.schemas == nullptr) return;
  for (const auto& client : operators_.schemas->clients) client->Stop();
}

Stage Simulation::MakeStage() {
  return Stage({world_, links_, exchange_, scenario_, nodes_, view_, all_partitions_, producers_,
                verdict_, log_, operators_.mover.get(), consumers_,
                operators_.quotas ? &operators_.quotas->changer() : nullptr});
}

void Simulation::RunSlow() {
  faults_ = std::make_unique<FaultInjector>(Targets());
  SimClient& client = NewClient("slow-rounds");
  operators_.slow_rounds = std::make_unique<SlowRounds>(SlowRounds::Parts{
      world_, view_, client, ProcessOf(client), [this] { return transactors_[0]->committed(); }});
  Stage stage = MakeStage();
  operators_.slow_rounds->Run(stage, scenario_.duration);
  StopClients();
}

// A script breaks what it breaks; nothing comes by chance.
void Simulation::RunScript() {
  if (scenario_.faults.Has(FaultKind::kMove)) MakeStorms();
  faults_ = std::make_unique<FaultInjector>(Targets());
  Stage stage = MakeStage();
  stage.WaitForAllInSync();
  if (stage.ok()) scenario_.script(stage);
  StopClients();
}

void Simulation::MakeStorms() {
  if (scenario_.faults.Has(FaultKind::kMove) || scenario_.faults.Has(FaultKind::kDiskMove)) {
    operators_.mover = std::make_unique<Mover>(NewClient("mover"));
  }
  if (scenario_.faults.Has(FaultKind::kReturn)) {
    operators_.returner = std::make_unique<TopicReturner>(NewClient("returner"));
  }
  if (!scenario_.faults.Has(FaultKind::kAdminStorm)) return;
  for (int i = 0; i < kStorms; ++i) {
    SimClient& client = NewClient("storm" + std::to_string(i));
    storms_.push_back(std::make_unique<AdminStorm>(client, AdminStormOptions{}, *this));
  }
}

void Simulation::Go(MonoTime time) {
  world_.RunUntil(time);
  const bool is_time_known = std::all_of(nodes_.begin(), nodes_.end(), [](const auto& node) {
    return node->process() == nullptr || node->process()->cluster_clock().Read().has_value();
  });
  retention_.OnTime(world_.now(), is_time_known);
  steps_.OnSteps(world_.most_at_once(), world_.most_by_one());
  for (const auto& node : nodes_) {
    if (!node->started()) continue;
    const Broker& broker = node->broker();
    memory_.OnUse(node->id().value(), broker.listeners().request_bytes(),
                  broker.listeners().request_bytes_max(), broker.listeners().connection_count());
  }
}

bool Simulation::RunUntil(const std::function<bool()>& condition, Micros patience) {
  const MonoTime end = world_.now() + patience * std::min(scenario_.client_patience, 4);
  while (!condition()) {
    if (world_.now() >= end || !verdict_.ok()) return false;
    Go(world_.now() + Millis(20));
  }
  return true;
}

void Simulation::ReadEverything() {
  std::vector<PartitionName> partitions = partitions_;
  if (scenario_.strange_clients > 0) partitions.push_back({StrangeTopic().name, 0});
  SimConsumer& reader = *readers_.emplace_back(StartConsumer(
      "final-reader", partitions, {.last = true, .unnamed_topic = StrangeTopic().name}));
  std::string missing;
  const bool all_read = RunUntil(
      [&, this] {
        for (const PartitionName& name : partitions) {
          const int64_t at = reader.position(name);
          if (reader.IsAtEnd(name) && at >= records_.acked_end(name)) continue;
          missing = absl::StrFormat(
              "%s: a fresh consumer is at %d, high watermark %d, acknowledged up to %d, last "
              "error %s",
              name.ToString(), at, reader.high_watermark(name), records_.acked_end(name),
              kafka::Name(kafka::ErrorFromCode(reader.last_error(name))));
          return false;
        }
        return true;
      },
      kReadPatience);
  if (!all_read && verdict_.ok()) verdict_.Add("unseen", missing, SubjectOf(missing));
  if (!all_read) return;
  AuditGroups();
  AuditTarget(groups_.mixed.get());
  AuditTarget(groups_.streams.get());
  AuditTransactions();
  AuditKeys();
  AuditRenewals();
  AuditShareGroup();
  AuditBackups();
  AuditSchemas();
  records_.Finish();
  reads_.Finish();
}

// What was refused made nothing.
void Simulation::CheckTopics() {
  if (MUTANT("open-any-directory")) return;
  std::set<std::string, std::less<>> known = {std::string(kOffsetsTopic),
                                              std::string(kTransactionTopic)};
  for (const TopicPlan& topic : Topics()) known.insert(topic.name);
  if (operators_.schemas != nullptr) known.emplace(kSchemasTopic);
  if (groups_.share != nullptr || scenario_.strange_clients > 0) known.emplace(kShareStateTopic);
  if (groups_.streams != nullptr) known.emplace(kStreamsChangelogTopic);
  for (const auto& [name, id] : view_.NewestImage()->topic_ids()) {
    if (known.contains(name) || name.starts_with(AdminStormOptions::kPrefix) ||
        StrangeClient::MayHaveMade(name)) {
      continue;
    }
    verdict_.Add("topics", absl::StrFormat("topic '%s' exists, but no client created it", name));
  }
}

void Simulation::CheckNoLeftovers(const PartitionName& name, const TopicPartition& partition) {
  const ImagePtr image = view_.NewestImage();
  for (const auto& node : nodes_) {
    if (Contains(image->FindPartition(partition)->replicas, node->id())) continue;
    const std::string left =
        node->disk().AnyFile(SimNode::kDirectory, "/" + name.ToString() + "/", world_.random());
    if (left.empty() && node->broker().replicas().Find(partition) == nullptr) continue;
    verdict_.Add("leftovers",
                 absl::StrFormat("%s has no replica of %s, and still has %s", node->host(),
                                 name.ToString(), left.empty() ? "its log open" : left),
                 {name});
  }
}

void Simulation::CompareReplicas() {
  CheckTopics();
  const ImagePtr image = view_.NewestImage();
  for (const PartitionName& name : all_partitions_) {
    const TopicPartition tp{image->FindTopicByName(name.topic)->id, PartitionIndex(name.index)};
    CheckNoLeftovers(name, tp);
    if (image->FindPartition(tp)->recovery.unclean_epoch > LeaderEpoch(0) && !scenario_.script &&
        !scenario_.faults.excess && !HadDiskFault(log_)) {
      verdict_.Add(
          "proven-leader",
          name.ToString() + " had a leader that was not proven complete, although no disk failed",
          {name});
    }
    std::vector<ReplicaBytes> replicas;
    for (const auto& node : nodes_) {
      ReplicaManager& manager = node->broker().replicas();
      const auto at = manager.Positions(tp);
      if (!at) continue;
      ReplicaBytes& replica = replicas.emplace_back();
      replica.node = node->id().value();
      Offset next = at->log_start_offset;
      if (IsTrimmedTopic(name.topic)) replica.start = next.value();
      while (next < at->high_watermark) {
        const auto read = manager.Read(tp, next, at->high_watermark, 1 << 20);
        const auto bytes = read.ok() ? read->ToBytes() : read.status();
        const Log& log = *manager.Find(tp)->log();
        if (bytes.ok() && bytes->empty() && next < log.compaction().gaps_to) break;
        if (!bytes.ok() || bytes->empty()) {
          verdict_.Add("replicas",
                       absl::StrFormat("%s on %s cannot be read at %d: %s", name.ToString(),
                                       node->host(), next.value(), bytes.status().ToString()));
          break;
        }
        replica.bytes += *bytes;
        next = read->next_offset;
      }
      const Log* log = manager.Find(tp)->log();
      if (log == nullptr || IsTrimmedTopic(name.topic)) continue;
      replica.gaps_to = log->compaction().gaps_to.value();
      const auto aborted = log->AbortedTransactions(at->log_start_offset, at->high_watermark);
      if (aborted.ok()) replica.aborted = *aborted;
      std::vector<EpochBegin> epochs;
      for (const EpochStart& start : log->epochs().entries()) {
        epochs.emplace_back(start.epoch.value(), start.start_offset.value());
      }
      CheckEpochCache(name, replica.node, epochs, replica.bytes, verdict_);
      CheckDerivedState(name, replica.node, replica.bytes, DerivedStateOf(*log), verdict_);
    }
    CheckReplicas(name, replicas, verdict_);
  }
}

FaultTargets Simulation::Targets() {
  return {world_,
          links_,
          internet_,
          exchange_,
          points_,
          scenario_,
          nodes_,
          producer_processes_,
          storms_,
          operators_.returner.get(),
          operators_.mover.get(),
          view_,
          log_};
}

void Simulation::StartFaults() {
  MakeStorms();
  faults_ = std::make_unique<FaultInjector>(Targets());
  faults_->Start();
}

void Simulation::RunUnderFaults(MonoTime end) {
  // One consumer now and then reads everything again.
  MonoTime next_rewind = world_.now() + scenario_.rewind_pause;
  while (world_.now() < end && verdict_.ok()) {
    Go(std::min(end, world_.now() + Millis(100)));
    if (!faults_->TakeWantsReader() && world_.now() < next_rewind) continue;
    next_rewind = world_.now() + scenario_.rewind_pause;
    if (!consumers_.empty()) consumers_[0]->Rewind();
  }
}

// The partition that a text names, for stories.
Subject Simulation::SubjectOf(const std::string& text) const {
  for (const PartitionName& name : all_partitions_) {
    if (text.find(name.ToString()) != std::string::npos) return {name};
  }
  return {};
}

bool Simulation::HealAndWait() {
  // Shutdowns that began before end by themselves or by their patience; then all start.
  faults_->Heal();
  const MonoTime healed = world_.now();
  std::string missing;
  MonoTime start_again = healed + kShutDownGrace;
  const bool well = RunUntil(
      [&, this] {
        if (world_.now() >= start_again) {
          for (const auto& node : nodes_) node->Start();
          faults_->HurryMoves();
          start_again = world_.now() + kShutDownGrace;
        }
        missing.clear();
        for (const auto& producer : producers_) {
          if (!producer->Idle()) missing = "not acknowledged:" + producer->Describe();
        }
        if (missing.empty() && operators_.returner != nullptr && operators_.returner->busy())
          missing = "a topic";
        if (missing.empty() && operators_.mover && operators_.mover->busy()) missing = "a move";
        if (missing.empty() && operators_.quotas && operators_.quotas->changer().busy())
          missing = "a change of quotas";
        if (missing.empty()) missing = view_.WhatIsMissing();
        if (missing.empty()) missing = faults_->Rotten();
        return missing.empty();
      },
      kHealPatience);
  healing_seconds_ = static_cast<double>((world_.now() - healed).count()) / 1e6;
  if (!well && verdict_.ok()) verdict_.Add("liveness", missing, SubjectOf(missing));
  return well;
}

bool Simulation::Settle() {
  world_.RunUntil(world_.now() + scenario_.settle_time / 2);
  answers_.Begin();
  world_.RunUntil(world_.now() + scenario_.settle_time / 2);
  answers_.Check();
  for (const auto& node : nodes_) node->Start();
  const bool well = RunUntil([this] { return view_.WhatIsMissing().empty(); }, kHealPatience);
  if (!well && verdict_.ok()) {
    const std::string missing = view_.WhatIsMissing();
    verdict_.Add("stability", "well, then no longer: " + missing, SubjectOf(missing));
  }
  return well;
}

namespace {

bool HasGroupMembers(const std::unique_ptr<SimNode>& node) {
  if (!node->started()) return false;
  return std::ranges::any_of(node->broker().groups().List().groups,
                             [](const GroupListing& group) { return group.state != "Empty"; });
}

}  // namespace

void Simulation::BeIdle() {
  for (const auto& process : client_processes_) process->Kill();
  // The members of the killed clients leave one by one as their sessions expire, and each time
  // their group rebalances.
  const MonoTime latest = world_.now() + std::chrono::minutes(1);
  do {
    world_.RunUntil(world_.now() + std::chrono::seconds(1));
  } while (world_.now() < latest && std::ranges::any_of(nodes_, HasGroupMembers));
  // After the last locks have expired, the share coordinators take cold snapshots and trim their
  // logs once more, by timers that are much shorter than in production.
  if (groups_.share != nullptr) world_.RunUntil(world_.now() + std::chrono::seconds(12));
  const IdleMoment begin = watcher_->Moment();
  world_.RunUntil(world_.now() + kIdleTime);
  IdleChecker(verdict_, scenario_.nodes).Check(begin, watcher_->Moment());
  // Not sooner: whoever joined a group is answered when that is complete, gone or not.
  const auto held_by = [](const std::unique_ptr<SimNode>& node) -> size_t {
    return node->started() ? node->broker().listeners().request_bytes() : 0;
  };
  // A fetch may wait for as long as a connection may be idle. What has leaked stays longer.
  if (std::ranges::any_of(nodes_, held_by))
    world_.RunUntil(world_.now() + BrokerConfig().connections_max_idle);
  for (const auto& node : nodes_) memory_.OnQuiet(node->id().value(), held_by(node));
}

RunResult Simulation::Run() {
  if (scenario_.abort_at > Micros(0)) {
    world_.ScheduleIn(scenario_.abort_at, nullptr, [] { std::abort(); });
  }
  StartNodes();
  const bool fences_in_steps =
      points_.IsOn("controller.batch_per_change") || points_.IsOn("controller.small_slices");
  watcher_ = std::make_unique<Watcher>(world_, scenario_, nodes_, all_partitions_, fences_in_steps,
                                       verdict_, log_);
  watcher_->on_log_start = [this](int32_t node, bool leads, const PartitionName& partition,
                                  int64_t start) {
    if (partition.topic != BriefTopic().name) return;
    retention_.OnLogStart(node, leads, partition, start, world_.now());
    if (groups_.share) groups_.share->context().checker.OnLogStart(partition, start);
  };
  watcher_->Start();
  exchange_.on_answer = [this](const Process& server, std::string_view method, MonoTime arrived) {
    watcher_->OnAnswer(server, method, arrived);
  };
  stale_ = std::make_unique<StaleMessages>(world_, exchange_, nodes_, partitions_, scenario_.seed,
                                           stale_messages_);
  stale_->Start(scenario_.stale_pause);
  if (MakeTopics() && StartGroups() && StartMixedGroup() && StartShareAndStreams() &&
      StartTransactors()) {
    StartClients();
    if (scenario_.faults.excess) {
      RunBeyond();
      return Result();
    }
    if (scenario_.script) {
      if (scenario_.script_reverts_voter) watcher_->Stop();
      RunScript();
      if (scenario_.script_reverts_voter) return Result();
    } else if (scenario_.profile == Profile::kSlow) {
      RunSlow();
    } else {
      StartFaults();
      // Disturbances can stretch the set-up beyond the end of a short run.
      RunUnderFaults(std::max(MonoTime(scenario_.duration), world_.now() + Millis(2000)));
      StopClients();
    }
    if (verdict_.ok() && HealAndWait()) ReadEverything();
    if (verdict_.ok() && Settle()) CompareReplicas();
    if (verdict_.ok()) BeIdle();
  }
  return Result();
}

std::vector<std::string> Simulation::Story() const {
  if (verdict_.ok()) return {};
  const Violation& violation = verdict_.violations()[0];
  std::optional<AckMoment> ack;
  const auto acks = acks_.find(violation.subject.partition);
  if (acks != acks_.end() && violation.subject.offset >= 0) {
    for (const auto& [at, offset] : acks->second) {
      if (offset < violation.subject.offset) continue;
      ack = AckMoment{
          at, absl::StrFormat("%s: offset %d is acknowledged",
                              violation.subject.partition.ToString(), violation.subject.offset)};
      break;
    }
  }
  return TellStory(log_.entries(), violation, ack, kStoryLines);
}

RunResult Simulation::Result() {
  RunResult result;
  result.violations = verdict_.violations();
  result.story = Story();
  result.trace_hash = world_.trace_hash();
  result.events = world_.events_run();
  result.faults = log_.faults();
  result.injected = log_.injected();
  result.requests = log_.requests();
  for (const auto& client : strange_) {
    for (const auto& [api, count] : client->tally().succeeded) {
      result.strange.succeeded[api] += count;
    }
    for (const auto& [error, count] : client->tally().errors) result.strange.errors[error] += count;
  }
  result.simulated_seconds = static_cast<double>(world_.now().since_zero().count()) / 1e6;
  result.node_hours = result.simulated_seconds / 3600 * scenario_.nodes;
  result.healing_seconds = healing_seconds_;
  for (const auto& node : nodes_) {
    result.effects["torn pages"] += node->disk().torn_pages();
    result.effects["starts refused by a full disk"] += node->refused_starts();
    for (const auto& [found, starts] : node->image_loads()) {
      result.effects["starts, metadata image " + std::string(ImageStore::NameOf(found))] += starts;
    }
    const RaftNode* raft = node->up() ? &node->raft() : nullptr;
    result.effects["snapshots taken"] += static_cast<uint64_t>(
        node->snapshots_taken() + (raft == nullptr ? 0 : raft->snapshots_taken()));
    result.effects["snapshots installed"] += static_cast<uint64_t>(
        node->snapshots_installed() + (raft == nullptr ? 0 : raft->snapshots_installed()));
    result.effects["failed reads"] += node->disk().failed_reads();
    const bool runs = node->up() && node->started();
    result.effects["logs compacted"] +=
        static_cast<uint64_t>(runs ? node->broker().replicas().compactor().stats().jobs : 0);
    result.effects["logs that changed their disk"] +=
        static_cast<uint64_t>(runs ? node->broker().replicas().stats().disk_changes : 0);
    result.effects["damaged batches mended"] +=
        static_cast<uint64_t>(node->mended_places() +
                              (runs ? node->broker().replicas().repairer().repaired_places() : 0));
  }
  result.effects["records that went by their age"] = static_cast<uint64_t>(retention_.gone());
  result.effects["stale messages"] = stale_messages_.count();
  result.effects["late calls"] = exchange_.late_calls();
  result.effects["late calls nobody waited for"] = exchange_.orphaned_calls();
  result.effects["calls delivered twice"] = exchange_.duplicated_calls();
  result.effects["frames cut"] = internet_.cut_frames();
  result.effects["bits flipped on their way"] = internet_.flipped_bits();
  for (const auto& storm : storms_) result.effects["admin requests answered"] += storm->answers();
  if (operators_.returner != nullptr)
    result.effects["topics returned"] += operators_.returner->returned();
  if (operators_.mover != nullptr) result.effects["replicas moved"] = watcher_->replicas_moved();
  if (renewer_ != nullptr) result.effects["topics made anew"] += renewer_->renewed();
  if (users_ != nullptr) users_->AddEffects(&result.effects);
  if (operators_.quotas != nullptr) operators_.quotas->AddEffects(&result.effects);
  if (excess_ != nullptr) {
    result.effects["partitions whole after the excess"] = after_excess_.whole;
    result.effects["partitions that refuse after the excess"] = after_excess_.refused;
  }
  if (groups_.mixed != nullptr) result.effects.merge(std::map(groups_.mixed->context().effects));
  if (groups_.share != nullptr) {
    result.effects.merge(std::map(groups_.share->context().effects));
    for (const auto& [effect, count] : groups_.streams->context().effects)
      result.effects["streams: " + effect] = count;
  }
  if (operators_.backups != nullptr) result.effects.merge(std::map(operators_.backups->effects()));
  if (operators_.schemas != nullptr)
    result.effects["schema IDs"] = operators_.schemas->checker.ids();
  result.points = points_.Counts();
  result.deadly_points = {log_.deadly_points().begin(), log_.deadly_points().end()};
  for (const auto& producer : producers_) {
    result.acked += producer->acked();
    result.retries += producer->retries();
  }
  for (const auto& member : members_) result.commits += member->commits();
  result.transactions = transactions_.committed();
  for (const auto& consumer : consumers_) result.read += consumer->records_read();
  return result;
}

}  // namespace quorate::sim
