#include "sim/recovery/recovery_cluster.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "broker/broker.h"
#include "sim/recovery/stored_records.h"

namespace quorate::sim {
namespace {

constexpr Micros kRecoveryTimeout = std::chrono::seconds(120);
constexpr size_t kRecoveryStoryLines = 20;

}  // namespace

RecoveryCluster::RecoveryCluster(const Scenario& scenario, bool loud)
    : scenario_(scenario),
      world_(scenario.seed),
      points_(world_, scenario.seed, scenario.points_share, scenario.points_rate),
      log_(world_, loud) {
  links_.set_behaviour(scenario_.links);
}

RecoveryCluster::~RecoveryCluster() {
  for (const auto& node : nodes_) node->Crash(SimNode::End::kProcess);
  nodes_.clear();
  for (const Machine& machine : machines_) machine.process->Kill();
}

void RecoveryCluster::Start() {
  const Surroundings surroundings{world_, internet_, exchange_, scenario_, verdict_, log_};
  for (int id = 1; id <= scenario_.nodes; ++id)
    nodes_.push_back(std::make_unique<SimNode>(surroundings, NodeId(id)));
  for (const auto& node : nodes_) node->Start();
  AwaitBrokers();
  AddTopics(scenario_.topics);
  Write();
  HealAndCheck();
}

void RecoveryCluster::AddTopics(const std::vector<TopicPlan>& topics) {
  topics_.insert(topics_.end(), topics.begin(), topics.end());
  CreateTopics(topics);
}

void RecoveryCluster::CreateTopics(const std::vector<TopicPlan>& topics) {
  SimClient& client = NewClient("admin" + std::to_string(topic_makers_.size()));
  TopicMaker& maker = *topic_makers_.emplace_back(std::make_unique<TopicMaker>(client, topics));
  world_.RunAs(*machines_.back().process, [&maker] { maker.Start(); });
  Await([&maker] { return maker.done() ? "" : "topic not created: " + maker.last_error(); });
}

SimClient& RecoveryCluster::NewClient(const std::string& host, std::vector<std::string> topics) {
  internet_.AddHost(host);
  Machine& machine = machines_.emplace_back();
  machine.process = std::make_unique<Process>(world_, host, world_.random().Next());
  machine.network = std::make_unique<SimNetwork>(internet_, *machine.process);
  std::vector<Endpoint> bootstrap(nodes_.size());
  std::ranges::transform(nodes_, bootstrap.begin(), [](const auto& node) {
    return Endpoint{node->host(), 9092};
  });
  if (topics.empty()) std::ranges::transform(topics_, std::back_inserter(topics), &TopicPlan::name);
  const ClientGround ground{machine.process->loop(), *machine.network, machine.process->random()};
  machine.client = std::make_unique<SimClient>(ground, host, bootstrap, topics);
  return *machine.client;
}

Process& RecoveryCluster::ProcessOf(const SimClient& client) {
  const auto machine = std::ranges::find_if(
      machines_, [&client](const Machine& one) { return one.client.get() == &client; });
  QCHECK(machine != machines_.end());
  return *machine->process;
}

void RecoveryCluster::RunAs(const SimClient& client, const std::function<void()>& work) {
  world_.RunAs(ProcessOf(client), work);
}

void RecoveryCluster::Write() {
  if (!verdict_.ok()) return;
  ListPartitions();
  const auto number = static_cast<int32_t>(machines_.size());
  SimClient& client = NewClient("producer" + std::to_string(number));
  Machine& machine = machines_.back();
  History& history = *this;
  machine.producer =
      std::make_unique<SimProducer>(number, client, partitions_, scenario_.producer, history);
  world_.RunAs(*machine.process, [&machine] { machine.producer->Start(); });
  RunFor(Millis(world_.random().Between(300, 2000)));
}

void RecoveryCluster::StopProducers() {
  for (const Machine& machine : machines_) {
    if (machine.producer != nullptr && machine.process->alive()) machine.process->Kill();
  }
  may_lack_records_ = false;
}

bool RecoveryCluster::Leads(const PartitionName& partition, int32_t broker) const {
  const ImagePtr newest = view_.NewestImage();
  if (may_lack_records_ || newest == nullptr) return false;
  const PartitionState* const state = newest->FindPartition(IdIn(newest.get(), partition));
  return state != nullptr && state->leader == NodeId(broker);
}

void RecoveryCluster::OnAck(const PartitionName& partition, const RecordName& record,
                            int64_t offset) {
  world_.Trace(static_cast<uint64_t>(offset));
  records_.OnAck({partition, record});
  ++acked_;
}

void RecoveryCluster::SetSessionFaults(bool happen) {
  LinkBehaviour behaviour = scenario_.links;
  if (!happen) behaviour.reset = 0;
  links_.set_behaviour(behaviour);
  points_.suspended = {"broker.drop_session", "broker.heartbeat_late"};
  if (happen) points_.suspended.clear();
}

void RecoveryCluster::RunFor(Micros time) {
  if (verdict_.ok()) world_.RunUntil(world_.now() + time);
}

void RecoveryCluster::Await(const std::function<std::string()>& missing) {
  const MonoTime deadline = world_.now() + kRecoveryTimeout;
  while (verdict_.ok()) {
    const std::string what = missing();
    if (what.empty()) return;
    if (world_.now() >= deadline) verdict_.Add("liveness", what);
    RunFor(Millis(20));
  }
}

void RecoveryCluster::AwaitBrokers() {
  Await([this]() -> std::string {
    for (const auto& node : nodes_) {
      const BrokerImage* const broker = image().FindBroker(node->id());
      const bool is_active = broker != nullptr && broker->IsActive();
      if (!node->up() && is_active) return node->host() + " is not fenced";
      if (node->up() && !(is_active && broker->epoch == node->broker().epoch()))
        return node->host() + " does not join";
    }
    return "";
  });
}

void RecoveryCluster::HealAndCheck() {
  for (const auto& node : nodes_) node->Start();
  AwaitBrokers();
  StopProducers();
  const auto missing = [this] {
    ListPartitions();
    return view_.WhatIsMissing();
  };
  Await(missing);
  RunFor(std::chrono::seconds(1));  // for logs that are on their way into quarantine
  Await(missing);
  if (verdict_.ok()) CheckRecords();
}

std::map<PartitionName, Offset> RecoveryCluster::AwaitLogEnds() {
  std::vector<PartitionName> all;
  for (const auto& [id, topic] : image().topics()) {
    for (const auto& [index, state] : topic.partitions) all.push_back({topic.name, index.value()});
  }
  Await([&all, this] { return ClusterView(nodes_, all).WhatIsMissing(); });
  std::map<PartitionName, Offset> ends;
  if (!verdict_.ok()) return ends;
  for (const PartitionName& name : all) {
    const TopicPartition id = IdIn(&image(), name);
    SimNode& leader = *view_.NodeOf(image().FindPartition(id)->leader);
    ends[name] = leader.broker().replicas().Positions(id).value_or(PartitionPositions()).end_offset;
  }
  return ends;
}

void RecoveryCluster::CheckRecords() {
  RecordSet readable;
  for (const PartitionName& name : partitions_) {
    const TopicPartition id = IdIn(&image(), name);
    const PartitionState state = *image().FindPartition(id);
    const std::string batches = CommittedBatches(*view_.NodeOf(state.leader), id);
    AddRecordsIn(batches, name, &readable);
    for (const NodeId replica : Without(state.replicas, state.leader)) {
      if (CommittedBatches(*view_.NodeOf(replica), id) == batches) continue;
      verdict_.Add("replicas",
                   absl::StrFormat("%s on %s differs from its leader's log", name.ToString(),
                                   HostOf(replica)),
                   {name});
    }
  }
  RecordSet quarantined;
  for (const auto& node : nodes_) quarantined.merge(RecordsOnDisk(*node).quarantined);
  records_.Check(readable, quarantined);
  read_ = readable.size();
}

void RecoveryCluster::OnRecovery(const MetadataImage& image, const std::vector<SimNode*>& nodes) {
  RecordSet records;
  for (const SimNode* const node : nodes) {
    StoredRecords stored = RecordsOnDisk(*node);
    for (auto& [name, log] : stored.logs) {
      const PartitionState* const state = image.FindPartition(IdIn(&image, name));
      if (state != nullptr && Contains(state->replicas, node->id())) records.merge(log);
    }
  }
  records_.OnRecovery(records);
  may_lack_records_ = true;
}

RecordSet RecoveryCluster::RecordsOnAllDisks() const {
  RecordSet records;
  for (const auto& node : nodes_) {
    StoredRecords stored = RecordsOnDisk(*node);
    records.merge(stored.quarantined);
    for (auto& [name, log] : stored.logs) records.merge(log);
  }
  return records;
}

void RecoveryCluster::DestroyData(const std::function<void()>& destroy) {
  const RecordSet before = RecordsOnAllDisks();
  destroy();
  records_.OnDisksDestroyed(before, RecordsOnAllDisks());
  may_lack_records_ = true;
}

void RecoveryCluster::Note(const std::string& kind, const std::string& text) {
  if (verdict_.ok()) log_.Fault(++actions_, kind, text, {});
}

const MetadataImage& RecoveryCluster::image() {
  if (ImagePtr newest = view_.NewestImage()) image_ = std::move(newest);
  return *image_;
}

std::vector<SimNode*> RecoveryCluster::nodes() const {
  std::vector<SimNode*> all(nodes_.size());
  std::ranges::transform(nodes_, all.begin(), [](const auto& node) { return node.get(); });
  return all;
}

void RecoveryCluster::ListPartitions() {
  partitions_.clear();
  for (TopicPlan plan : topics_) {
    if (const TopicImage* const topic = image().FindTopicByName(plan.name)) {
      plan.partitions = static_cast<int32_t>(topic->partitions.size());
    }
    for (PartitionName& name : PartitionsOf(plan)) partitions_.push_back(std::move(name));
  }
}

RunResult RecoveryCluster::Result() const {
  RunResult result;
  result.violations = verdict_.violations();
  const auto& entries = log_.entries();
  const size_t told = verdict_.ok() ? 0 : std::min(entries.size(), kRecoveryStoryLines);
  for (size_t i = entries.size() - told; i < entries.size(); ++i)
    result.story.push_back(Timed(entries[i].at, entries[i].text));
  result.trace_hash = world_.trace_hash();
  result.events = world_.events_run();
  result.acked = acked_;
  result.read = read_;
  result.faults = log_.faults();
  result.effects.insert(effects_.begin(), effects_.end());
  result.effects["records in quarantine only"] = records_.quarantined();
  result.simulated_seconds = static_cast<double>(world_.now().since_zero().count()) / 1e6;
  result.node_hours = result.simulated_seconds / 3600 * scenario_.nodes;
  return result;
}

}  // namespace quorate::sim
